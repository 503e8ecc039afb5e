/// Lets the host of a singleton know that a majority still counts it as a member.
///
/// The small side of a partition can take arbitrarily long to detect all its losses. So a host
/// runs only while a majority has responded to pings that it sent within the last `lease`. A member
/// responds only until it has declared the host dead. Thus a successor that waits for `margin`
/// after such a death finds the singleton stopped (Gray and Cheriton 1989, "Leases").
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/voting/attendance.hpp"

namespace caf_gossip::detail {

class roll_call {
public:
  explicit roll_call(node_context& node) : node_(node) {}

  [[nodiscard]] duration lease() const { return node_.cfg.suspicion_timeout; }
  /// Also covers the spread of a death, and the time that an actor takes to stop.
  [[nodiscard]] duration margin() const { return lease() + lease() / 6; }

  void clear();
  /// Sends the pings that are due. While `is_held`, a new member counts as if it had responded.
  /// Returns when to call it again.
  [[nodiscard]] time_point call(const voting_view& members, bool is_held);
  [[nodiscard]] bool owns(std::uint64_t correlation) const {
    return sent_at_.contains(correlation);
  }
  /// Returns whether the message responds to the roll call.
  bool responded(const envelope& head);
  /// Returns this node, and the members that have responded within the lease.
  [[nodiscard]] voting_view responders(const voting_view& members) const;

private:
  struct callee {
    std::uint64_t incarnation = 0;
    time_point asked_at = time_point::min();
    /// When the last ping was sent that has got a response.
    time_point confirmed_at = time_point::min();
  };

  node_context& node_;
  std::map<node_id, callee> callees_;
  /// By correlation id. The pings of one call share it.
  std::map<std::uint64_t, time_point> sent_at_;
  time_point next_burst_{};
};

} // namespace caf_gossip::detail
