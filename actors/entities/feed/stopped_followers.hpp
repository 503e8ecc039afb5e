/// How hosts gossip the followers that their programs follow, but that get no events.
///
/// They travel under `caf.stopped_followers`, by the store's identity, as a list of maps with the
/// names of the fields below. A host without such followers publishes nothing there.
#pragma once

#include <string>
#include <vector>

namespace caf_gossip {
class state_access;
} // namespace caf_gossip

namespace caf_gossip::detail {

struct stopped_follower {
  std::string name;
  std::string target_type;
  /// The text of its finding.
  std::string problem;
};

/// Writes only if they have changed. Omits the last followers if the value would be too large.
void publish_stopped_followers(state_access& node, const std::string& database,
                               const std::vector<stopped_follower>& followers);

/// Returns each follower once, sorted by name.
[[nodiscard]] std::vector<stopped_follower>
published_stopped_followers(const state_access& node, const std::string& database);

} // namespace caf_gossip::detail
