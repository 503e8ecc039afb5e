/// The host's side of `gossipctl feed`.
///
/// For `doctor` and the metrics, one region for each database with events also polls the feed, and
/// gossips its `feed_report` under `caf.feed`.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/entities/inspection/inspection_jobs.hpp"
#include "actors/entities/messages/feed_messages.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {
class state_access;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// Only the handlers of the region's manager call this function and the next.
void execute_feed_request(shard_region& region, inspection_jobs& jobs, const feed_request& request,
                          const std::function<void(expected<feed_response>)>& finish);

/// Gossips the report if this region is elected or stands in, and otherwise withdraws it.
void report_feed(shard_region& region, inspection_jobs& jobs, std::function<void()> done);

/// An entity type and one of its hosts. Readers prefer the report of the lowest pair.
using reporter_id = std::pair<std::string, node_id>;

/// The elected host reports nothing if its program has no events yet, as in a rollout. So the owner
/// of the empty key reports until a preceding region has `published`.
[[nodiscard]] inline bool stands_in(const reporter_id& self, const std::optional<node_id>& owner,
                                    const std::optional<reporter_id>& published) {
  return owner == self.second && self <= published.value_or(self);
}

/// Returns one report for each database, with the host that has made it.
[[nodiscard]] std::vector<std::pair<node_id, feed_report>>
published_feeds(const state_access& node);

} // namespace caf_gossip::detail
