/// The event feed of a built-in store. Docs: internals/protocol/feed.md.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/stores/feed_timeline.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/effects/erasure_search.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::detail {

class feed_tables;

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

/// Thread-safe, without state, and cheap to copy. It must not outlive its store. The calls block,
/// and any host may make or repeat any call. Only `prepare`, and a `number` that
/// finds events, create the tables. `follower_table` has the followers.
///
/// Errors: state_not_found for a cursor that has expired or is of another history; invalid_argument
/// for a wrong argument or a missing privilege; invalid_state if the database fails.
class feed_store {
public:
  /// Of one statement.
  static constexpr std::size_t rows_max = 1000;
  static constexpr std::size_t bytes_max = std::size_t{4} << 20U;
  /// Only a page of this size can end inside a batch.
  static constexpr std::size_t page_bytes_max = std::size_t{256} << 20U;
  /// Positions that stand for the oldest retained event and for the head.
  static constexpr std::int64_t at_start = -1;
  static constexpr std::int64_t at_head = -2;
  /// Only for a move: where a stopped follower neither repeats nor skips an event.
  static constexpr std::int64_t at_resume = -3;

  /// Does not call the database. Fails for null, and for a store that is not built in.
  [[nodiscard]] static expected<feed_store> of(entity_store* store);

  /// Creates the tables unless they exist, and checks a host's privileges.
  expected<void> prepare() const;

  /// Appends all committed events to the feed, as one batch. Writes nothing if there are none.
  /// `has_more` means that another host is numbering, which may miss the caller's events.
  expected<feed_progress> number() const;

  /// Only reads. Returns `limit` events or `bytes_max`, and the rest of the last batch. Without
  /// `after`, it starts at the oldest retained event.
  expected<feed_page> read(std::optional<feed_cursor> after, const feed_filter& filter,
                           std::size_t limit) const;
  /// Returns the last events, oldest first, within `rows_max` and `bytes_max`. `next` is the head;
  /// `limit` may be 0.
  expected<feed_page> tail(const feed_filter& filter, std::size_t limit) const;
  expected<feed_status> status() const;
  /// For operators, because a bare position cannot reveal a restore.
  expected<feed_cursor> cursor_at(std::int64_t position) const;

  expected<std::optional<stored_timeline>> load_timeline() const;
  /// Changes nothing if the stored timeline has another time than `replaced`.
  expected<void> save_timeline(const feed_timeline& timeline,
                               std::chrono::milliseconds replaced) const;
  /// Deletes up to `rows_max` events up to the position `last`, as far as no follower needs them.
  expected<feed_progress> expire(std::int64_t last) const;
  /// For the purge: blanks the events of the entities that were deleted at least `grace` ago.
  expected<void> erase(const std::string& type, std::chrono::milliseconds grace,
                       const std::atomic<bool>& is_cancelled, purge_result& outcome) const;

  // For the `erasure_search`, which finds the entities whose deletion has added no event.

  /// Returns the type's next `rows_max` events, without payloads. An erased event has no source.
  expected<std::vector<searched_row>> list_sources(const std::string& type,
                                                   std::int64_t after) const;
  /// Also those that are dropped.
  expected<std::vector<searched_row>> list_follower_entities(const std::string& type) const;

  [[nodiscard]] transactional_store& store() const { return *store_; }
  [[nodiscard]] feed_tables& tables() const { return *tables_; }

private:
  feed_store(transactional_store& store, std::shared_ptr<feed_tables> tables);

  transactional_store* store_;
  std::shared_ptr<feed_tables> tables_;
};

} // namespace caf_gossip::detail
