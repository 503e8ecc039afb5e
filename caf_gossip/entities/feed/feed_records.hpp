/// The values that the event feed reads and writes. Docs: internals/protocol/feed.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/feed/feed_timeline.hpp"

namespace caf_gossip::detail {

/// Names an event. The default lies before the first event that the feed ever had.
struct feed_cursor {
  /// Dense, from 1.
  std::int64_t position = 0;
  /// Random, and below 2^52. After a restore, the same position gets another stamp.
  std::int64_t stamp = 0;

  friend bool operator==(const feed_cursor&, const feed_cursor&) = default;
};

struct feed_row {
  feed_cursor cursor;
  /// When it was numbered: milliseconds since the Unix epoch, by the database's clock.
  std::int64_t time_ms = 0;
  row_id source;
  /// For `decode_event`. An erased event has no payload and no key.
  std::string payload;
  bool is_erased = false;
};

struct feed_filter {
  /// Empty for all types.
  std::string type{};
  /// Needs `type`.
  std::optional<std::string> key{};
};

struct feed_page {
  std::vector<feed_row> events{};
  /// It also passes the events that the filter leaves out.
  feed_cursor next{};
  bool has_more = false;
};

/// The column `is_dropped` has these numbers. 0.6.0 takes the last two for `incomplete`.
enum class follower_state : std::uint8_t {
  active = 0,
  /// It can resume at its cursor.
  dropped = 1,
  /// Its entity lacks some events before its cursor.
  incomplete = 2,
  /// An operator has deleted its entity, which has got no event since.
  deleted = 3,
  /// The same, when no program followed it, or after a drop. The next `follow` starts it anew.
  retired = 4,
};

/// Rows of `caf_gossip_followers` with such a name are *notes*, in which the feed keeps its own
/// data. They count as dropped, so earlier releases and their tools keep and ignore them.
inline constexpr std::string_view feed_note_prefix = "\001";
inline constexpr std::string_view place_note_prefix = "\001p";
inline constexpr std::string_view former_name_prefix = "\001n";
inline constexpr std::string_view timeline_note = "\001timeline";

struct feed_follower {
  std::string name;
  /// Empty for a consumer outside the cluster, which has only a name and a cursor.
  std::string source_type{};
  row_id target{};
  feed_cursor cursor{};
  /// The age of the first event that it still has to get.
  std::optional<std::int64_t> lag_ms{};
  follower_state state = follower_state::active;
  /// Its cursor has neither expired, nor is it of another history.
  bool is_valid = true;
  /// The position before its first unread event, or else the head. The cursor can be lower, because
  /// it does not move for events of other types.
  std::int64_t read_up_to = 0;
  /// When it was read, by the database's clock.
  std::int64_t now_ms = 0;

  [[nodiscard]] bool is_same_as(const feed_follower& other) const {
    const bool is_same_consumer = !source_type.empty() || name == other.name;
    return source_type == other.source_type && target == other.target && is_same_consumer;
  }
  /// A delivery would change its row.
  [[nodiscard]] bool has_work() const {
    return state == follower_state::active && (lag_ms || cursor.stamp < 0);
  }
};

struct feed_status {
  /// Whether the database has the feed's tables.
  bool exists = false;
  /// The last expired event, and the last event.
  feed_cursor start{};
  feed_cursor head{};
  /// By name.
  std::vector<feed_follower> followers{};
};

struct feed_progress {
  std::size_t events = 0;
  /// Work is left, so the caller should call again soon.
  bool has_more = false;
  /// The events that a delivery has passed without a copy.
  std::size_t skipped = 0;
  /// The rows of a stalled inbox, which the next delivery has to count again.
  std::size_t counted_rows = 0;
};

struct stored_timeline {
  feed_timeline timeline;
  /// By the database's clock.
  std::int64_t saved_at_ms = 0;
};

} // namespace caf_gossip::detail
