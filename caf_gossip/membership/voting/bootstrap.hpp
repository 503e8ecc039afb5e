/// Decides when a node without a voter set may take its cluster for a new one.
///
/// A seed that restarts without a state directory cannot tell a cold start from a cluster that it
/// does not reach yet. So it waits for `bootstrap-expect` members, for the beacons that members
/// send to absent seeds, until no seed is silent, and on a network for a second member. Only
/// `bootstrap-expect=1` skips all that. Docs: internals/protocol/voting.md.
///
/// Invariant: a cluster that has had enough members never waits for members again.
#pragma once

#include <cstdint>
#include <string_view>

#include "caf_gossip/membership/admission/joining.hpp"
#include "caf_gossip/membership/admission/seed_beacons.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip::detail {

class bootstrap final : public protocol {
public:
  bootstrap(node_context& node, joining& joins, seed_beacons& beacons)
      : node_(node), joins_(joins), beacons_(beacons) {}

  void clear() override;
  void changed(const member_change& change) override;
  [[nodiscard]] time_point next_deadline() const override { return never; }

  /// Another cluster has called this node. The wait for survivors begins again.
  void survivor_heard() { held_until_ = node_.now + survivor_wait(); }
  /// The same if the sender still monitors an earlier process at this node's address. It sends no
  /// beacon until it misses that process.
  void observe(const membership_message& message);

  struct progress {
    /// A `bootstrap_stage`.
    std::string_view stage;
    /// When the stage may end, unless it waits for a change of the members.
    time_point deadline = never;
  };
  /// Only a node that `wants_to_vote` waits for survivors. Precondition: this node is up.
  [[nodiscard]] progress advance(bool wants_to_vote);
  /// The same for a node with saved voters, which waits for neither members nor seeds. A majority
  /// of them can restart before the survivors, which have the states, notice it.
  [[nodiscard]] progress resume() const;

private:
  [[nodiscard]] progress next_stage(bool wants_to_vote);
  /// How long a node that has formed a cluster waits for the members of an older one to find it.
  [[nodiscard]] duration survivor_wait() const;
  [[nodiscard]] time_point survivor_deadline(std::uint64_t oldest_incarnation) const;

  node_context& node_;
  joining& joins_;
  seed_beacons& beacons_;
  bool has_enough_members_ = false;
  time_point up_since_ = never;
  time_point held_until_{};
};

} // namespace caf_gossip::detail
