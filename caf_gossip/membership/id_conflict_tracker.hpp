/// Remembers that another process has taken this node's id, so that readiness can name the cause.
#pragma once

#include <optional>
#include <variant>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/readiness.hpp"

namespace caf_gossip {

class id_conflict_tracker {
public:
  void learn(const membership_event& event, const member_ref& self) {
    const auto* conflict = std::get_if<conflict_detected>(&event);
    if (conflict != nullptr && conflict->id == self.id && conflict->refused == self.address
        && conflict->kept != self.address)
      current_ =
          not_ready_reason{"the node at " + to_string(conflict->kept)
                               + " has taken this node's id '" + self.id + "'",
                           "give each node its own gossip.node-id and its own gossip.state-dir; a "
                           "generated id is replaced at this node's next start"};
    const auto* change = std::get_if<member_status_changed>(&event);
    if (change != nullptr && change->member.id == self.id && change->member.address == self.address
        && change->to == member_status::up)
      current_.reset();
  }

  /// Returns nothing once this node is up again.
  [[nodiscard]] const std::optional<not_ready_reason>& current() const { return current_; }

private:
  std::optional<not_ready_reason> current_;
};

} // namespace caf_gossip
