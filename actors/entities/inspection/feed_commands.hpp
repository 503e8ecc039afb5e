/// The host's side of `gossipctl feed`.
///
/// For `doctor` and the metrics, one region for each database with events also polls the feed, and
/// gossips its `feed_report` under `caf.feed`.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include <caf/fwd.hpp>

#include "actors/entities/inspection/inspection_jobs.hpp"
#include "actors/entities/messages/feed_messages.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {
class state_access;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// A part of the `region_manager`. Only that actor's handlers call it.
class feed_commands {
public:
  static constexpr std::chrono::seconds poll_interval{10};
  static constexpr std::size_t published_followers_max = 32;

  /// The references must outlive this object.
  feed_commands(caf::event_based_actor& manager, shard_region& region, inspection_jobs& jobs)
      : manager_(manager), region_(region), jobs_(jobs) {}

  void execute(const feed_request& request,
               const std::function<void(expected<feed_response>)>& finish);
  /// Starts the polls.
  void schedule();

private:
  [[nodiscard]] bool is_responsible() const;
  void publish_and_schedule(expected<feed_response> response);

  caf::event_based_actor& manager_;
  shard_region& region_;
  inspection_jobs& jobs_;
};

/// Returns one report for each database, with the host that has made it.
[[nodiscard]] std::vector<std::pair<node_id, feed_report>>
published_feeds(const state_access& node);

} // namespace caf_gossip::detail
