/// Finds out whether the crash mark that parks an entity was left by a process that still runs.
///
/// An owner cannot remove its mark after it has lost the shard. So the owner that parks an entity
/// asks all members. The writer responds once, so that each mark allows one more attempt at most.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_notice.hpp"

namespace caf_gossip::detail {

class mark_inquiry {
public:
  /// The oldest marks are forgotten, so their entities stay parked.
  static constexpr std::size_t marks_max = 256;

  explicit mark_inquiry(entity_actions& actions) : actions_(actions) {}

  /// The store may have a mark for the entity's last attempt, which this process has survived.
  void remember(const std::string& key) {
    forget(key);
    if (keys_.size() == marks_max)
      keys_.pop_front();
    keys_.push_back(key);
  }
  bool forget(const std::string& key) { return std::erase(keys_, key) > 0; }

  void ask(const std::vector<member_ref>& members, const std::vector<std::string>& parked) {
    for (const auto& member : members)
      send(member, {.parked = parked});
  }

  void respond(const member_ref& owner, std::vector<std::string> parked) {
    std::erase_if(parked, [this](const std::string& key) { return !forget(key); });
    if (!parked.empty())
      send(owner, {.survived = std::move(parked)});
  }

private:
  void send(const member_ref& receiver, entity_notice notice) {
    actions_.emplace_back(
        entity_action::notify{receiver, std::make_unique<entity_notice>(std::move(notice))});
  }

  entity_actions& actions_;
  std::deque<std::string> keys_;
};

} // namespace caf_gossip::detail
