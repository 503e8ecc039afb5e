/// What the membership of a node tells the node's key/value plane.
///
/// It is a part of `node_core`. The news wait here while others use the store.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/membership_coordinator.hpp"
#include "caf_gossip/state/gossiper.hpp"

namespace caf_gossip {

class membership_news {
public:
  explicit membership_news(const config& cfg);

  // -- from the membership; true = the key/value plane should hear of it at once ----------------

  /// A step of the membership has brought this about. Call it after each step, before the next one.
  bool step(const membership_coordinator& core, const membership_outcome& what, time_point now);
  /// The parts of a step.
  bool learn(const member_ref& self, bool has_formed, const std::vector<membership_event>& events);
  void vouch_for(const member_ref& who) { alive_.push_back(who); }

  /// A message shows that its sender lives, and the hash of its state. Messages of joining do not:
  /// others may have sent them. Left out and counted while too many wait. `own_hash` is that of
  /// this node.
  bool heard(const envelope& head, const membership_payload& what, std::uint64_t own_hash);

  /// Will the next `tell` make the writes of this node fail?
  [[nodiscard]] bool excludes_writes() const { return excluded_ && !excluded_->empty(); }

  // -- for the key/value plane ------------------------------------------------------------------

  /// Call it before each input of `state` that comes from the network or from a timer.
  void tell(gossiper& state, time_point now);

  /// Another process has taken the name of this node, which has to stop for that. True once.
  [[nodiscard]] bool take_defeat() { return std::exchange(is_defeated_, false); }

private:
  struct heard_frame {
    member_ref sender;
    std::uint64_t state_hash = 0;
  };

  void learn(const membership_event& what);
  void find_remote_zones(const member_table& table);

  bool stop_when_replaced_;
  std::string own_zone_;
  std::optional<duration> vouching_interval_;

  member_ref self_;
  bool has_formed_ = false;
  time_point next_vouching_{};
  bool is_defeated_ = false;

  // -- not told yet
  std::vector<heard_frame> heard_;
  std::uint64_t missed_ = 0;
  /// Members that the failure detector takes for alive, or has until now.
  std::vector<member_ref> alive_;
  std::optional<std::vector<member_ref>> members_;
  /// Of `members_`: those in other zones than this node, with their zones.
  std::map<node_id, std::string> remote_zones_;
  /// Why nobody sees what this node writes; empty = somebody does.
  std::optional<std::string> excluded_;

  /// What the last frame of a member has shown, with this node's hash at that time.
  std::unordered_map<node_id, std::uint64_t> shown_;
};

} // namespace caf_gossip
