/// The event feed of a built-in store. Docs: internals/protocol/feed.md.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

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

struct feed_follower {
  std::string name;
  /// Empty for a consumer outside the cluster, which has only a name and a cursor.
  std::string source_type{};
  row_id target{};
  feed_cursor cursor{};
  /// The age of the first event that it still has to get.
  std::optional<std::int64_t> lag_ms{};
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
};

/// Thread-safe, without state, and cheap to copy. It must not outlive its store. The calls block,
/// and any host may make or repeat any call. Only `prepare`, `add_follower`, and a `number` that
/// finds events create the tables.
///
/// Errors: state_not_found for a cursor that has expired or is of another history; invalid_argument
/// for a wrong argument or a missing privilege; invalid_state if the database fails.
class feed_store {
public:
  static constexpr std::size_t followers_max = 1000;
  /// Of one statement.
  static constexpr std::size_t rows_max = 1000;
  static constexpr std::size_t bytes_max = std::size_t{4} << 20U;
  /// Only a page of this size can end inside a batch.
  static constexpr std::size_t page_bytes_max = std::size_t{256} << 20U;
  /// Positions that stand for the oldest retained event and for the head.
  static constexpr std::int64_t at_start = -1;
  static constexpr std::int64_t at_head = -2;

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

  /// A new follower gets the events behind `position`. An existing follower keeps its cursor, and
  /// must have the same source and target.
  expected<void> add_follower(const feed_follower& follower, std::int64_t position) const;
  expected<void> move_follower(const std::string& name, std::int64_t position) const;
  /// Also discards the events in its inbox. Only `move_follower` restores a dropped follower
  /// entity.
  expected<void> drop_follower(const std::string& name) const;
  /// Copies the follower's next events into its inbox, as messages from their sources, and advances
  /// its cursor in that commit. Copies nothing while the inbox has a backlog.
  expected<feed_progress> deliver(const std::string& name, std::size_t inbox_max) const;

  /// Deletes up to `rows_max` events that are older than `age`, and that all followers have passed.
  expected<feed_progress> expire(std::chrono::milliseconds age) const;
  /// For the purge: blanks the events of the entities that were deleted at least `grace` ago.
  expected<void> erase(const std::string& type, std::chrono::milliseconds grace,
                       const std::atomic<bool>& is_cancelled, purge_result& outcome) const;

  // For the `erasure_search`, which finds the entities whose deletion has added no event.

  /// Returns the type's next `rows_max` events, without payloads. An erased event has no source.
  expected<std::vector<searched_row>> list_sources(const std::string& type,
                                                   std::int64_t after) const;
  /// Also those that are dropped.
  expected<std::vector<searched_row>> list_follower_entities(const std::string& type) const;
  /// See `erasure_source::erase_events`. The positions ascend.
  expected<std::size_t> erase_passed(const std::string& type,
                                     std::span<const std::int64_t> positions) const;

private:
  feed_store(transactional_store& store, std::shared_ptr<feed_tables> tables);

  transactional_store* store_;
  std::shared_ptr<feed_tables> tables_;
};

} // namespace caf_gossip::detail
