/// Calls the seeds at which no member is, so that a restarted seed finds its cluster at once.
///
/// A beacon is a ping with the sender's own record, on a new connection. A receiver that does not
/// know the sender asks it for admission. Docs: internals/protocol/admission.md.
///
/// Invariant: at most one beacon to a seed is in flight, so a frozen seed collects few connections.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "caf_gossip/membership/admission/joining.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip::detail {

class seed_beacons final : public protocol {
public:
  /// So many members send beacons, because some may be frozen or cut off.
  static constexpr std::size_t senders = 3;
  /// Beacons that one member sends within `join-retry-min`.
  static constexpr std::size_t per_round_max = 8;

  seed_beacons(node_context& node, joining& joins) : node_(node), joins_(joins) {}

  void clear() override;
  void changed(const member_change& change) override;
  /// The seeds may have changed.
  void schedule();
  /// Sends the beacons that are due.
  void tick();
  [[nodiscard]] time_point next_deadline() const override { return next_round_; }

  /// Acknowledges the beacon of a member, or asks the sender of another cluster's beacon for
  /// admission. Returns false if the message is left to the other protocols.
  bool handle(const membership_message& message);

  /// Each returns whether the correlation id is that of a beacon. A beacon that comes back to its
  /// sender is its own response.
  bool responded(const envelope& head);
  bool failed(std::uint64_t correlation, errc reason);

  /// A founder calls its seeds in every round, however old it is.
  void set_founding(bool is_founding);
  /// Returns the seeds that may hide a cluster: no member is there, and they refuse no connection.
  /// Empty unless this node is founding.
  [[nodiscard]] std::vector<authority> silent_seeds() const;
  /// An operator says that no cluster is behind this seed. Returns whether it was silent.
  bool write_off(const authority& seed);

private:
  /// The last beacon to a seed, and the last result.
  struct call {
    std::uint64_t correlation = 0;
    bool is_in_flight = false;
    time_point sent_at{};
    /// Who has responded; empty if nobody has.
    node_id responder;
    /// The seed has refused the connection, or has another cluster name.
    bool is_vacant = false;
  };

  [[nodiscard]] bool is_sender() const;
  [[nodiscard]] bool has_reached_member(const call& last) const;
  [[nodiscard]] call* find(std::uint64_t correlation);

  node_context& node_;
  joining& joins_;
  std::map<authority, call> calls_;
  std::set<authority> written_off_;
  bool is_founding_ = false;
  time_point last_round_{};
  time_point next_round_ = never;
};

} // namespace caf_gossip::detail
