/// Reads a range of the feed's events, with the feed's bounds from the same snapshot.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "actors/stores/feed/feed_store.hpp"

namespace caf_gossip::detail {

struct feed_range {
  std::int64_t after = 0;
  std::int64_t last = INT64_MAX;
  std::size_t limit = 0;
  bool is_from_end = false;
  bool has_payloads = true;
};

struct feed_slice {
  bool exists = false;
  feed_cursor start{};
  feed_cursor head{};
  /// By the database's clock.
  std::int64_t now_ms = 0;
  /// The cursor at `feed_range::after`, unless that lies outside the feed.
  std::optional<feed_cursor> origin{};
  std::vector<feed_row> events{};
  /// Of the last event.
  std::int64_t batch_end = 0;
  std::size_t bytes = 0;
  /// The range has no further event.
  bool is_complete = false;

  /// `position` is the range's `after`.
  [[nodiscard]] expected<feed_cursor> cursor_at(std::int64_t position) const;
  /// Fails unless the range begins at `cursor`.
  [[nodiscard]] expected<void> check(feed_cursor cursor) const;
};

[[nodiscard]] expected<feed_slice> read_feed_slice(feed_tables& tables, feed_range range,
                                                   const feed_filter& filter = {});

} // namespace caf_gossip::detail
