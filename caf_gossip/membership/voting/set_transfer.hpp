/// Fetches the voter sets that this node knows only by their digests, and serves its own.
#pragma once

#include <cstdint>

#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/voting/voter_set.hpp"

namespace caf_gossip::detail {

/// One request is in flight at a time. It goes to a random member that has the set, so a set
/// spreads like a rumor.
class set_transfer {
public:
  explicit set_transfer(node_context& node) : node_(node) {}

  /// Asks for the set that `voters` wants. Returns when to call it again.
  [[nodiscard]] time_point fetch(const voter_set& voters, const voting_view& members);
  void serve(const envelope& head, const voters_request& request, const voter_set& voters);
  void receive(const envelope& head, const voters_response& response, voter_set& voters);
  /// Returns whether the correlation id is that of the request.
  bool failed(std::uint64_t correlation);

private:
  node_context& node_;
  std::uint64_t correlation_ = 0;
  time_point next_request_{};
};

} // namespace caf_gossip::detail
