/// One host's part in the retention: keeps the `feed_timeline`, and deletes the events that have
/// aged by it. Docs: internals/protocol/feed.md.
#pragma once

#include <chrono>
#include <optional>

#include "actors/stores/feed/feed_store.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/feed/feed_timeline.hpp"

namespace caf_gossip::detail {

struct feed_slice;

/// Not thread-safe. Any number of hosts may run it, because each adopts the timeline that another
/// has stored. It must not outlive the store.
class feed_expiry {
public:
  using milliseconds = std::chrono::milliseconds;

  /// A crash loses at most this much of the timeline.
  static constexpr std::chrono::minutes save_interval{1};
  /// Only the database's clock tells how long no host has run. So at most this part of the
  /// retention counts for it.
  static constexpr std::int64_t downtime_divisor = 16;

  feed_expiry(feed_store feed, milliseconds retention)
      : feed_(std::move(feed)), retention_(retention) {}

  /// Blocks. `now` is from a steady clock.
  [[nodiscard]] expected<feed_progress> run(time_point now);

private:
  expected<void> update_timeline(time_point now);
  /// For a feed without a timeline, whose events have only their time of day.
  expected<void> sample_history(const feed_slice& last);

  const feed_store feed_;
  const milliseconds retention_;
  feed_timeline timeline_;
  /// The time of the stored timeline, as this host has last read or written it.
  std::optional<milliseconds> stored_time_;
  std::optional<time_point> last_run_;
};

} // namespace caf_gossip::detail
