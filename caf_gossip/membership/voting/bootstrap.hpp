/// Decides when a node without a voter set may take its cluster for a new one.
///
/// A seed that restarts without a state directory cannot tell a cold start from a cluster that it
/// does not reach yet. So it waits for `bootstrap-expect` members, and for the beacons that voters
/// send to absent seeds. Docs: internals/protocol/voting.md.
///
/// Invariant: a cluster that has had enough members never waits for members again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "caf_gossip/membership/admission/joining.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip::detail {

class bootstrap final : public protocol {
public:
  /// A founder waits for so many `reconnect-interval`s. With the profile lan that is less than the
  /// default `wait` of entities, so the first requests of a new cluster succeed.
  static constexpr int beacon_rounds = 4;
  /// So many voters send beacons, because datagrams get lost.
  static constexpr std::size_t beacon_senders = 3;

  bootstrap(node_context& node, joining& joins) : node_(node), joins_(joins) {}

  void clear() override;
  void changed(const member_change& change) override;
  /// Sends the beacons that are due.
  void tick();
  [[nodiscard]] time_point next_deadline() const override { return next_beacon_; }

  /// Joins the sender of a ping with these records if the ping is a beacon.
  void on_ping(const envelope& head, const shared_records& updates);
  [[nodiscard]] bool is_beacon(std::uint64_t correlation) const {
    return correlation != 0 && correlation == beacon_correlation_;
  }

  struct progress {
    /// A `bootstrap_stage`.
    std::string_view stage;
    /// When the stage ends, unless it waits for a change of the members.
    time_point deadline = never;
  };
  /// Only a node that `wants_to_vote` waits for survivors. Precondition: this node is up.
  [[nodiscard]] progress advance(bool wants_to_vote);

private:
  [[nodiscard]] duration survivor_wait() const;
  [[nodiscard]] bool is_beacon_sender() const;

  node_context& node_;
  joining& joins_;
  bool has_voted_ = false;
  bool has_enough_members_ = false;
  time_point up_since_ = never;
  /// A beacon has shown that there are survivors.
  time_point held_until_{};
  time_point next_beacon_ = never;
  std::uint64_t beacon_correlation_ = 0;
};

} // namespace caf_gossip::detail
