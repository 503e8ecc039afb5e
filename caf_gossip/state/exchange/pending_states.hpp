/// Entries of members that the membership has not announced yet.
///
/// State and membership travel separately, so the state of a member may come first. It must not be
/// refused: the peer that sent it takes it as delivered and does not send it again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/state_context.hpp"

namespace caf_gossip {

class pending_states final : public state_protocol {
public:
  static constexpr std::size_t members_max = 1024;
  /// All keys and values together may take this part of `state-bytes-max`.
  static constexpr std::size_t share = 16;
  /// The longest time that entries are kept.
  static constexpr duration time_max = std::chrono::seconds{30};

  explicit pending_states(state_context& node) : node_(node) {}

  /// Keeps the newest entries of each incarnation, because it cannot know yet which one is real.
  /// Drops and counts what does not fit.
  void add(const node_id& id, const gossip_state::member& what);
  /// Removes and returns the entries of this incarnation. Drops those of older ones.
  std::optional<gossip_state::member> take(const node_id& id, std::uint64_t incarnation);
  /// Drops and counts what was kept for longer than `time_max`.
  void expire();
  void restart() override { expire(); }
  void clear() override;
  void add_to(state_metrics& result) const override { result.waiting = pending_.size(); }

private:
  struct pending {
    gossip_state::member state;
    std::size_t bytes = 0;
    time_point since{};
  };

  /// By id and incarnation.
  using pending_map = std::map<std::pair<node_id, std::uint64_t>, pending>;

  void add_entry(pending& to, const std::string& key, const gossip_key_value& what);
  pending_map::iterator erase(pending_map::iterator where);

  state_context& node_;
  std::size_t bytes_ = 0;
  pending_map pending_;
};

} // namespace caf_gossip
