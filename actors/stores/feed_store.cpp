#include "actors/stores/feed_store.hpp"

#include <algorithm>
#include <iterator>
#include <span>
#include <thread>
#include <utility>

#include "actors/stores/feed_tables.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/batching_store.hpp"
#include "caf_gossip/entities/event_format.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

namespace {

using feed_access = feed_statement::access;
using feed_result = std::vector<feed_values>;

constexpr auto feed_rows_max = static_cast<std::int64_t>(feed_store::rows_max);

// -- pages ----------------------------------------------------------------------------------------

// The events share their snapshot with the bounds, so no expiry can come between them.
constexpr const char* feed_slice_sql = R"(
SELECT start_position, start_stamp, head.*,
       (SELECT stamp FROM caf_gossip_events WHERE position = ?1), page.*,
       CASE WHEN ?5 = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE {index} > ?1 AND {index} <= ?2 {filter}
    ORDER BY {index} {order} LIMIT ?3) found) page ON total - bytes < ?4)";

struct feed_range {
  std::int64_t after = 0;
  std::int64_t last = INT64_MAX;
  std::size_t limit = 0;
  bool is_from_end = false;
  bool has_payloads = true;
};

/// What one statement has read of a range.
struct feed_slice {
  bool exists = false;
  feed_cursor start{};
  feed_cursor head{};
  /// The cursor at `feed_range::after`, unless that lies outside the feed.
  std::optional<feed_cursor> origin{};
  std::vector<feed_row> events{};
  /// Of the last event.
  std::int64_t batch_end = 0;
  std::size_t bytes = 0;
  /// The range has no further event.
  bool is_complete = false;

  /// `position` is the range's `after`.
  [[nodiscard]] expected<feed_cursor> cursor_at(std::int64_t position) const {
    if (position == feed_store::at_start || position == feed_store::at_head)
      return position == feed_store::at_start ? start : head;
    if (origin)
      return *origin;
    return fail(errc::invalid_argument, "the feed has no position " + std::to_string(position)
                                            + "; expected " + std::to_string(start.position)
                                            + " to " + std::to_string(head.position));
  }

  [[nodiscard]] expected<void> check(feed_cursor cursor) const {
    if (origin == cursor)
      return {};
    const auto subject = "the cursor at position " + std::to_string(cursor.position);
    if (cursor.position >= 0 && cursor.position < start.position)
      return fail(errc::state_not_found, subject + " has expired; the oldest event has position "
                                             + std::to_string(start.position + 1));
    return fail(errc::state_not_found,
                subject
                    + " is of another history of the feed, as after a restored backup; rebuild "
                      "what was derived from its events");
  }
};

feed_slice to_feed_slice(feed_result rows, const feed_range& range) {
  feed_slice slice{.exists = !rows.empty()};
  std::ranges::sort(rows, {}, [](const feed_values& row) { return row[5].integer; });
  for (auto& row : rows) {
    slice.start = {row[0].integer, row[1].integer};
    slice.head = {row[2].integer, row[3].integer};
    if (!row[4].is_null)
      slice.origin = {range.after, row[4].integer};
    if (row[5].is_null)
      break;
    slice.events.push_back({{row[5].integer, row[6].integer},
                            row[8].integer,
                            {std::move(row[9].bytes), std::move(row[10].bytes)},
                            std::move(row[13].bytes)});
    slice.batch_end = row[7].integer;
    slice.bytes += static_cast<std::size_t>(row[11].integer);
  }
  if (range.after == slice.start.position)
    slice.origin = slice.start;
  slice.is_complete = slice.events.size() < range.limit && slice.bytes < feed_store::bytes_max;
  return slice;
}

expected<feed_slice> read_feed_slice(feed_tables& tables, feed_range range,
                                     const feed_filter& filter = {}) {
  if (filter.key && filter.type.empty())
    return fail(errc::invalid_argument, "selecting the events of an entity needs its type");
  range.limit = std::min(range.limit, feed_store::rows_max);
  feed_statement request{"",
                         {range.after, range.last, static_cast<std::int64_t>(range.limit),
                          std::int64_t{feed_store::bytes_max}, std::int64_t{range.has_payloads}}};
  std::string condition;
  if (!filter.type.empty()) {
    condition = "AND type = ?6";
    request.arguments.emplace_back(filter.type);
  }
  if (filter.key) {
    condition += " AND {key} = {hash}(?7)";
    request.arguments.emplace_back(*filter.key);
  }
  const auto* index = filter.key ? "{by_entity}" : filter.type.empty() ? "position" : "{by_type}";
  request.sql = replace_in_sql(
      feed_slice_sql,
      {{"{index}", index}, {"{filter}", condition}, {"{order}", range.is_from_end ? "DESC" : ""}});
  return tables.execute(request).map(
      [&](feed_result rows) { return to_feed_slice(std::move(rows), range); });
}

// -- followers ------------------------------------------------------------------------------------

/// Messages in the inbox of a follower that keeps up: two full deliveries.
constexpr std::size_t follower_window = 2 * feed_store::rows_max;
/// An older message probably holds its source's later events, which must not block other sources.
constexpr std::int64_t follower_stall_ms = 10'000;
/// Held messages gather at the front of an inbox, so these rows show whether a stall persists.
constexpr std::size_t follower_front_rows = 128;
constexpr std::size_t follower_name_bytes_max = 255;

constexpr const char* followers_sql = R"(
SELECT name, source_type, target_type, target_key, position, stamp, is_dropped, {now},
  CASE WHEN source_type IS NULL
  THEN (SELECT time_ms FROM caf_gossip_events WHERE position > f.position ORDER BY position LIMIT 1)
  ELSE (SELECT time_ms FROM caf_gossip_events WHERE type = f.source_type AND {by_type} > f.position
        ORDER BY {by_type} LIMIT 1) END, credit
FROM caf_gossip_followers f WHERE )";

constexpr const char* other_follower_sql = R"(
SELECT name FROM caf_gossip_followers
WHERE name <> {name} AND is_dropped = 0 AND source_type = ?2 AND target_type = ?3 AND target_key = ?4)";

// The new version stops an expiry or erasure that has not seen this cursor.
constexpr const char* place_follower_guard =
    "UPDATE caf_gossip_feed_meta SET version = version + 1 WHERE start_position <= ?2";

constexpr const char* add_follower_sql = R"(
INSERT INTO caf_gossip_followers (name, position, stamp, source_type, target_type, target_key)
SELECT {name}, ?2, ?3, CASE WHEN length(?4) > 0 THEN ?4 END, ?5, ?6
WHERE {guarded} AND (SELECT count(*) FROM caf_gossip_followers WHERE is_dropped = 0) < ?7
ON CONFLICT DO NOTHING RETURNING 1)";

constexpr const char* move_follower_sql = R"(
UPDATE caf_gossip_followers SET position = ?2, stamp = ?3, is_dropped = 0
WHERE name = {name} AND (is_dropped < 2 OR ?4 <= 0) AND {guarded} RETURNING 1)";

// `is_dropped` becomes 2 in the commit that discards an event, so no move can miss the loss.
constexpr const char* discard_copies_guard = R"(
UPDATE caf_gossip_followers SET is_dropped = 2
WHERE name = {name} AND is_dropped > 0 AND EXISTS ({copies})
  AND NOT EXISTS (SELECT 1 FROM caf_gossip_followers WHERE is_dropped = 0
                  AND target_type = ?2 AND target_key = ?3 AND source_type = ?4))";

constexpr const char* discard_copies_sql = R"(
DELETE FROM caf_gossip_inbox WHERE type = ?2 AND {key} = {hash}(?3) AND {guarded}
  AND position {in} ({copies} ORDER BY position DESC LIMIT ?6))
RETURNING 1)";

constexpr const char* follower_copies_sql = R"(
SELECT position FROM caf_gossip_inbox
WHERE type = ?2 AND {key} = {hash}(?3) AND sender_type = ?4 AND substr(payload, 1, 1) = ?5)";

constexpr const char* advance_follower_guard = R"(
UPDATE caf_gossip_followers SET position = ?7, stamp = ?8, credit = ?9
WHERE name = {name} AND position = ?6 AND is_dropped = 0
  AND ?8 = (SELECT stamp FROM caf_gossip_events WHERE position = ?7))";

constexpr const char* copy_events_sql = R"(
INSERT INTO caf_gossip_inbox AS m
  (type, key, shard, sender_type, sender_key, sender_tag, mark, payload, {inbox_columns})
SELECT ?2, ?3, ?4, type, key, stamp, 0, payload, {inbox_values} FROM caf_gossip_events
WHERE type = ?5 AND {by_type} > ?6 AND {by_type} <= ?7 AND payload IS NOT NULL AND {guarded}
ORDER BY {by_type} RETURNING {in_order})";

struct follower_row : feed_follower {
  /// The row stays, so that a restarted host cannot deliver all events again.
  bool is_dropped = false;
  std::int64_t now_ms = 0;
  /// The events that its stalled inbox takes before it is counted again.
  std::size_t credit = 0;
};

follower_row to_follower_row(const feed_values& row) {
  return {{row[0].bytes,
           row[1].bytes,
           {row[2].bytes, row[3].bytes},
           {row[4].integer, row[5].integer},
           row[8].is_null
               ? std::nullopt
               : std::optional{std::max<std::int64_t>(row[7].integer - row[8].integer, 0)}},
          row[6].integer != 0,
          row[7].integer,
          static_cast<std::size_t>(row[9].integer)};
}

tl::unexpected<error> follower_error(const std::string& name, const std::string& problem) {
  return fail(errc::invalid_argument, "the follower " + in_quotes(name) + ' ' + problem);
}

tl::unexpected<error> unknown_follower_error(const std::string& name) {
  return follower_error(name, "does not exist; gossipctl feed lists the followers");
}

tl::unexpected<error> dropped_follower_error(const std::string& name) {
  return follower_error(name,
                        "was dropped; use a new name and entity id, or run gossipctl feed move");
}

expected<follower_row> find_follower(feed_tables& tables, const std::string& name) {
  return tables.execute({std::string{followers_sql} + "name = {name}", {name}})
      .and_then([&](const feed_result& rows) -> expected<follower_row> {
        if (rows.empty())
          return unknown_follower_error(name);
        return to_follower_row(rows.front());
      });
}

/// Under two names, an entity would get each event twice. A unique index prevents that, and this
/// explains the refusal.
expected<void> check_sole_follower(feed_tables& tables, const feed_follower& follower) {
  return tables
      .execute({other_follower_sql,
                {follower.name, follower.source_type, follower.target.type, follower.target.key}})
      .and_then([&](const feed_result& rows) -> expected<void> {
        if (rows.empty())
          return {};
        return follower_error(follower.name, "would repeat the events that its entity gets as "
                                                 + in_quotes(rows.front()[0].bytes)
                                                 + "; use another entity id");
      });
}

/// Runs a write whose second and third argument are the cursor at `position`. Returns whether it
/// has changed a row.
expected<bool> place_follower(feed_tables& tables, std::int64_t position, feed_statement request) {
  for (std::optional<feed_cursor> tried;;) {
    const auto slice = read_feed_slice(tables, {position});
    if (!slice)
      return tl::unexpected<error>{slice.error()};
    if (tried && tried->position >= slice->start.position) // Otherwise it has just expired.
      return false;
    const auto cursor = slice->cursor_at(position);
    if (!cursor)
      return tl::unexpected<error>{cursor.error()};
    tried = *cursor;
    request.arguments[1] = tried->position;
    request.arguments[2] = tried->stamp;
    if (const auto rows = tables.execute(request); !rows || !rows->empty())
      return rows.map([](const feed_result&) { return true; });
  }
}

struct inbox_capacity {
  std::size_t events = 0;
  /// The follower's credit before this delivery.
  std::size_t credit = 0;
};

/// Returns how many further events the follower's inbox takes. Other senders keep half of it.
expected<inbox_capacity> follower_capacity(transactional_store& store, const follower_row& follower,
                                           std::size_t inbox_max) {
  const auto count_rows = [&](std::size_t rows_max) {
    const count_query query{follower.target, 0, rows_max};
    return store.count_inboxes({&query, 1}).map([](const std::vector<inbox_count>& counts) {
      return counts.front();
    });
  };
  const auto is_stalled = [&](const inbox_count& count) {
    return count.size.parked > count.size.interrupted
           || message_age(count.oldest_sent_at, follower.now_ms) > follower_stall_ms;
  };
  const auto half = std::max<std::size_t>(inbox_max / 2, 1);
  if (follower.credit > 0 && follower.credit < half)
    if (const auto front = count_rows(follower_front_rows); !front || is_stalled(*front))
      return front.map([&](const inbox_count&) {
        return inbox_capacity{follower.credit, follower.credit};
      });
  return count_rows(half).map([&](const inbox_count& count) {
    const auto window = std::clamp<std::size_t>(inbox_max / 16, 1, follower_window);
    if (!is_stalled(count))
      return inbox_capacity{window - std::min(window, count.size.waiting)};
    const auto credit = half - std::min(half, count.size.waiting + count.size.parked);
    // A smaller credit would need a long count for every few events.
    return credit < half / 100 ? inbox_capacity{} : inbox_capacity{credit, credit};
  });
}

// -- expiry and erasure ---------------------------------------------------------------------------

// The last three columns each bound the events that may expire.
constexpr const char* expiry_bounds_sql = R"(
SELECT version, start_position, (SELECT coalesce(max(position), 0) - 1 FROM caf_gossip_events),
  (SELECT min(position) FROM caf_gossip_followers WHERE is_dropped = 0),
  (SELECT position - 1 FROM caf_gossip_events
   WHERE position > start_position AND position <= start_position + ?2 AND {now} - time_ms < ?1
   ORDER BY position LIMIT 1)
FROM caf_gossip_feed_meta)";

constexpr const char* expire_events_guard = R"(
UPDATE caf_gossip_feed_meta
SET start_position = ?3, start_stamp = (SELECT stamp FROM caf_gossip_events WHERE position = ?3)
WHERE version = ?1 AND start_position = ?2)";

constexpr const char* expire_events_sql = "DELETE FROM caf_gossip_events WHERE position > ?2 AND "
                                          "position <= ?3 AND {guarded} RETURNING 1";

// The last of the next deletions that all followers of the type have passed.
constexpr const char* erasure_bound_sql = R"(
SELECT version, (SELECT max(position) FROM (
  SELECT position FROM caf_gossip_events
  WHERE is_deletion = 1 AND type = ?1 AND {now} - time_ms >= ?2 AND position > ?3 AND position <= (
    SELECT coalesce(min(position), 9223372036854775807) FROM caf_gossip_followers
    WHERE is_dropped = 0 AND coalesce(source_type, ?1) = ?1)
  ORDER BY position LIMIT ?4) due)
FROM caf_gossip_feed_meta)";

constexpr const char* erase_events_guard =
    "UPDATE caf_gossip_feed_meta SET version = version WHERE version = ?5";

constexpr const char* erase_events_sql = R"(
UPDATE caf_gossip_events SET {blank_key}, payload = NULL, context = NULL, is_deletion = 0
WHERE {guarded} AND position {in} (
  SELECT e.position FROM caf_gossip_events d {events_with}
    e.type = ?1 AND e.{key} = d.{key} AND e.is_deletion = ?6
    AND e.{by_entity} BETWEEN ?6 * d.position AND d.position {end}
  WHERE d.is_deletion = 1 AND d.type = ?1 AND d.position > ?2 AND d.position <= ?3 LIMIT ?4))
RETURNING 1)";

constexpr const char* event_sources_sql = R"(
SELECT position, key FROM caf_gossip_events WHERE type = ?1 AND {by_type} > ?2
ORDER BY {by_type} LIMIT ?3)";

// ?3 has one byte for each position from ?2 on, and ?4 is the byte that selects it.
constexpr const char* erase_selected_sql = R"(
UPDATE caf_gossip_events SET {blank_key}, payload = NULL, context = NULL, is_deletion = 0
WHERE {guarded} AND position {in} (
  SELECT position FROM caf_gossip_events
  WHERE type = ?1 AND {by_type} >= ?2 AND {by_type} < ?2 + length(?3)
    AND substr(?3, CAST(position - ?2 + 1 AS integer), 1) = ?4 AND position <= (
      SELECT coalesce(min(position), 9223372036854775807) FROM caf_gossip_followers
      WHERE is_dropped = 0 AND coalesce(source_type, ?1) = ?1)))
RETURNING 1)";
/// The range of positions in one such statement.
constexpr std::int64_t selection_span = 1 << 16;

// A follower handles a deletion after all other events of that entity.
constexpr const char* unread_deletions_sql = R"(
SELECT count(*) FROM caf_gossip_events WHERE is_deletion = 1 AND type = ?1 AND {now} - time_ms >= ?2
UNION ALL
SELECT (SELECT count(*) FROM caf_gossip_inbox
        WHERE type = target_type AND {key} = {hash}(target_key) AND sender_type = ?1
          AND substr(payload, 1, 2) = ?3)
FROM caf_gossip_followers WHERE source_type = ?1)";

/// Repeats a write until it changes no row, and returns the sum. Entities get
/// half of the time, because the locks of the stores are not fair.
expected<std::size_t> repeat_feed_write(feed_tables& tables, const feed_statement& request,
                                        const std::atomic<bool>& is_cancelled) {
  std::size_t changed = 0;
  while (!is_cancelled) {
    const auto begun = std::chrono::steady_clock::now();
    const auto rows = tables.execute(request);
    if (!rows)
      return tl::unexpected<error>{rows.error()};
    changed += rows->size();
    if (rows->empty())
      break;
    std::this_thread::sleep_for(std::chrono::steady_clock::now() - begun);
  }
  return changed;
}

} // namespace

feed_store::feed_store(transactional_store& store, std::shared_ptr<feed_tables> tables)
    : store_(&store), tables_(std::move(tables)) {}

expected<feed_store> feed_store::of(entity_store* store) {
  auto* transactional = dynamic_cast<transactional_store*>(store);
  auto* batching = dynamic_cast<batching_store*>(store);
  if (auto tables = batching != nullptr ? batching->feed() : nullptr;
      tables && transactional != nullptr)
    return feed_store{*transactional, std::move(tables)};
  return fail(errc::invalid_argument, "the event feed needs a postgres_store or an sqlite_store");
}

expected<void> feed_store::prepare() const {
  return tables_->prepare_feed();
}

expected<feed_progress> feed_store::number() const {
  constexpr std::size_t counted_max = 1U << 17U; // More would not lengthen the first deadline.
  const count_query query{feed_receiver(), 0, counted_max};
  return store_->count_inboxes({&query, 1}).and_then([&](const std::vector<inbox_count>& counts) {
    const auto pending = counts.front().size.waiting + counts.front().size.parked;
    return pending == 0 ? feed_progress{} : tables_->number_events(pending);
  });
}

expected<feed_page> feed_store::read(std::optional<feed_cursor> after, const feed_filter& filter,
                                     std::size_t limit) const {
  if (limit == 0)
    return fail(errc::invalid_argument, "the limit of a page of events must be 1 or more");
  feed_page page;
  std::size_t bytes = 0;
  for (feed_range range{after.value_or(feed_cursor{}).position, INT64_MAX, limit};;) {
    auto slice = read_feed_slice(*tables_, range, filter);
    if (!slice)
      return tl::unexpected<error>{slice.error()};
    if (const auto valid = after ? slice->check(*after) : expected<void>{}; !valid)
      return tl::unexpected<error>{valid.error()};
    std::ranges::move(slice->events, std::back_inserter(page.events));
    bytes += slice->bytes;
    const bool is_full = page.events.size() >= limit || bytes >= bytes_max;
    if (!slice->is_complete) {
      page.next = page.events.back().cursor;
      range.last = is_full ? slice->batch_end : range.last;
    } else if (range.last == INT64_MAX) {
      page.next = slice->head;
    } else {
      page.next.position = range.last; // The events of a batch have one stamp.
    }
    page.has_more = page.next != slice->head;
    if (!page.has_more || page.next.position == range.last || bytes >= page_bytes_max)
      return page;
    after = page.next;
    range = {page.next.position, range.last, is_full ? rows_max : limit - page.events.size()};
  }
}

expected<feed_page> feed_store::tail(const feed_filter& filter, std::size_t limit) const {
  return read_feed_slice(*tables_, {.limit = limit, .is_from_end = true}, filter)
      .map([](feed_slice slice) {
        return feed_page{std::move(slice.events), slice.head};
      });
}

expected<feed_cursor> feed_store::cursor_at(std::int64_t position) const {
  return read_feed_slice(*tables_, {position}).and_then([&](const feed_slice& slice) {
    return slice.cursor_at(position);
  });
}

expected<feed_status> feed_store::status() const {
  // The head is read last, so that no follower is ahead of it.
  return tables_
      ->execute({std::string{followers_sql} + "is_dropped = 0 ORDER BY position LIMIT ?1",
                 {std::int64_t{followers_max}}})
      .and_then([&](const feed_result& rows) {
        return read_feed_slice(*tables_, {}).map([&](const feed_slice& slice) {
          feed_status found{slice.exists, slice.start, slice.head};
          std::ranges::transform(rows, std::back_inserter(found.followers), to_follower_row);
          std::ranges::sort(found.followers, {}, &feed_follower::name);
          return found;
        });
      });
}

expected<void> feed_store::add_follower(const feed_follower& follower,
                                        std::int64_t position) const {
  const auto& name = follower.name;
  if (name.empty() || name.size() > follower_name_bytes_max || !is_utf8(name)
      || std::ranges::any_of(name, [](unsigned char byte) { return byte < ' '; }))
    return follower_error(
        name, "must have a name of 1 to 255 bytes of UTF-8, without control characters");
  if (auto prepared = prepare(); !prepared)
    return prepared;
  auto stored = find_follower(*tables_, name);
  const auto is_absent = [&] { return !stored && stored.error().code == errc::invalid_argument; };
  // A restore has lost a follower that started at the head, `lag_ms` ago.
  if (is_absent() && position == at_head && follower.lag_ms) {
    const auto earlier = tables_->execute({"SELECT position FROM caf_gossip_events WHERE {now} - "
                                           "time_ms > ?1 ORDER BY position DESC LIMIT 1",
                                           {*follower.lag_ms}});
    if (!earlier)
      return tl::unexpected<error>{earlier.error()};
    position = earlier->empty() ? at_start : earlier->front()[0].integer;
  }
  if (is_absent())
    if (const auto added = place_follower(*tables_, position,
                                          {add_follower_sql,
                                           {name,
                                            {},
                                            {},
                                            follower.source_type,
                                            follower.target.type,
                                            follower.target.key,
                                            std::int64_t{followers_max}},
                                           feed_access::write,
                                           place_follower_guard});
        added.value_or(true))
      return added.map([](bool) {});
  if (is_absent()) // Another host may have been first.
    stored = find_follower(*tables_, name);
  if (auto sole = is_absent() ? check_sole_follower(*tables_, follower) : expected<void>{}; !sole)
    return sole;
  if (is_absent())
    return fail(errc::limit_reached, "the feed has reached the limit of "
                                         + std::to_string(followers_max)
                                         + " followers; run gossipctl feed drop");
  if (stored && stored->is_dropped)
    return dropped_follower_error(name);
  if (stored && (stored->source_type != follower.source_type || stored->target != follower.target))
    return follower_error(name, "already exists with another source or target; use a new name");
  return stored.map([](const follower_row&) {});
}

expected<void> feed_store::move_follower(const std::string& name, std::int64_t position) const {
  const auto follower = find_follower(*tables_, name);
  if (!follower)
    return tl::unexpected<error>{follower.error()};
  const auto moved = place_follower(
      *tables_, position,
      {move_follower_sql, {name, {}, {}, position}, feed_access::write, place_follower_guard});
  if (!moved)
    return (follower->is_dropped ? check_sole_follower(*tables_, *follower) : expected<void>{})
        .and_then([&] { return moved.map([](bool) {}); });
  if (*moved)
    return {};
  if (follower->source_type.empty())
    return unknown_follower_error(name);
  return follower_error(name, "cannot resume at a position, because its drop discarded unhandled "
                              "events; delete its entity and move it to start to rebuild it, or "
                              "move it to end to accept the loss");
}

expected<void> feed_store::drop_follower(const std::string& name) const {
  return find_follower(*tables_, name).and_then([&](const follower_row& follower) {
    const std::string change = follower.source_type.empty()
                                   ? "DELETE FROM caf_gossip_followers"
                                   : "UPDATE caf_gossip_followers SET is_dropped = 1, credit = 0";
    const feed_statement discard{
        replace_in_sql(discard_copies_sql, {{"{copies}", follower_copies_sql}}),
        {name, follower.target.type, follower.target.key, follower.source_type,
         std::string_view{&payload_prefix::event, 1}, feed_rows_max},
        feed_access::long_write,
        replace_in_sql(discard_copies_guard, {{"{copies}", follower_copies_sql}})};
    return tables_
        ->execute({change + " WHERE name = {name} AND is_dropped = 0 RETURNING 1",
                   {name},
                   feed_access::write})
        .and_then([&](const feed_result&) {
          return repeat_feed_write(*tables_, discard, std::atomic<bool>{false});
        })
        .and_then([&](std::size_t discarded) {
          return follower.is_dropped && discarded == 0 ? unknown_follower_error(name)
                                                       : expected<void>{};
        });
  });
}

expected<feed_progress> feed_store::deliver(const std::string& name, std::size_t inbox_max) const {
  const auto follower = find_follower(*tables_, name);
  if (!follower)
    return tl::unexpected<error>{follower.error()};
  if (follower->is_dropped)
    return dropped_follower_error(name);
  if (follower->source_type.empty())
    return follower_error(name, "reads with SQL, and has no inbox");
  // Without a lag, the cursor only has to pass the events of other types.
  const auto capacity = follower->lag_ms ? follower_capacity(*store_, *follower, inbox_max)
                                         : inbox_capacity{1, follower->credit};
  if (!capacity || capacity->events == 0)
    return capacity.map([](inbox_capacity) { return feed_progress{0, true}; });
  const auto cursor = follower->cursor;
  const auto slice = read_feed_slice(
      *tables_, {.after = cursor.position, .limit = capacity->events, .has_payloads = false},
      {follower->source_type});
  const auto valid = slice.and_then([&](const feed_slice& found) { return found.check(cursor); });
  if (!valid || slice->head == cursor)
    return valid.map([] { return feed_progress{}; });
  const auto next = slice->is_complete ? slice->head : slice->events.back().cursor;
  const auto credit = capacity->credit - std::min(capacity->credit, slice->events.size());
  const auto& [type, key] = follower->target;
  return tables_
      ->execute({copy_events_sql,
                 {name, type, key, std::int64_t{shard_of(key, shard_count)}, follower->source_type,
                  cursor.position, next.position, next.stamp, static_cast<std::int64_t>(credit)},
                 feed_access::write,
                 advance_follower_guard})
      .map([&](const feed_result& copies) {
        return feed_progress{copies.size(),
                             next != slice->head || copies.size() < slice->events.size()};
      });
}

expected<feed_progress> feed_store::expire(std::chrono::milliseconds age) const {
  const auto rows = tables_->execute({expiry_bounds_sql, {age.count(), feed_rows_max}});
  if (!rows || rows->empty())
    return rows.map([](const feed_result&) { return feed_progress{}; });
  const auto& bounds = rows->front();
  const auto start = bounds[1].integer;
  auto last = start + feed_rows_max;
  for (const auto& bound : std::span{bounds}.last(3))
    last = bound.is_null ? last : std::min(last, bound.integer);
  if (last <= start)
    return feed_progress{};
  return tables_
      ->execute({expire_events_sql,
                 {bounds[0].integer, start, last},
                 feed_access::long_write,
                 expire_events_guard})
      .map([](const feed_result& deleted) {
        return feed_progress{deleted.size(), deleted.size() == rows_max};
      });
}

expected<void> feed_store::erase(const std::string& type, std::chrono::milliseconds grace,
                                 const std::atomic<bool>& is_cancelled,
                                 purge_result& outcome) const {
  if (const auto slice = read_feed_slice(*tables_, {}); !slice || !slice->exists)
    return slice.map([](const feed_slice&) {});
  if (const auto numbered = number(); !numbered)
    return tl::unexpected<error>{numbered.error()};
  for (std::int64_t after = 0; !is_cancelled;) {
    const auto rows =
        tables_->execute({erasure_bound_sql, {type, grace.count(), after, feed_rows_max}});
    if (!rows)
      return tl::unexpected<error>{rows.error()};
    if (rows->empty() || rows->front()[1].is_null)
      break;
    const auto version = rows->front()[0].integer;
    const auto last = rows->front()[1].integer;
    // The deletions go last, so that the next purge can complete an interrupted erasure.
    for (const std::int64_t is_deletion : {0, 1}) {
      const feed_statement request{erase_events_sql,
                                   {type, after, last, feed_rows_max, version, is_deletion},
                                   feed_access::long_write,
                                   erase_events_guard};
      const auto erased = repeat_feed_write(*tables_, request, is_cancelled);
      if (!erased)
        return tl::unexpected<error>{erased.error()};
      outcome.erased_events += *erased;
    }
    after = last;
  }
  return tables_->execute({unread_deletions_sql, {type, grace.count(), "fd"}})
      .map([&](const feed_result& counts) {
        for (const auto& count : counts) // A deletion can be in the feed and in several inboxes.
          outcome.unread_deletions =
              std::max(outcome.unread_deletions, static_cast<std::size_t>(count[0].integer));
      });
}

expected<std::vector<searched_row>> feed_store::list_sources(const std::string& type,
                                                             std::int64_t after) const {
  return tables_->execute({event_sources_sql, {type, after, feed_rows_max}})
      .map([&](const feed_result& rows) {
        std::vector<searched_row> events;
        for (const auto& row : rows)
          events.push_back({.owner = row[1].is_null ? row_id{} : row_id{type, row[1].bytes},
                            .position = row[0].integer});
        std::ranges::sort(events, {}, &searched_row::position);
        return events;
      });
}

expected<std::vector<searched_row>>
feed_store::list_follower_entities(const std::string& type) const {
  return tables_
      ->execute({"SELECT target_key FROM caf_gossip_followers WHERE target_type = ?1", {type}})
      .map([&](const feed_result& rows) {
        std::vector<searched_row> followers;
        for (const auto& row : rows)
          followers.push_back({{type, row[0].bytes}});
        return followers;
      });
}

expected<std::size_t> feed_store::erase_passed(const std::string& type,
                                               std::span<const std::int64_t> positions) const {
  const auto meta = tables_->execute({"SELECT version FROM caf_gossip_feed_meta"});
  if (!meta || meta->empty())
    return meta.map([](const feed_result&) { return std::size_t{0}; });
  std::size_t erased = 0;
  for (std::size_t next = 0; next == erased && next < positions.size();) {
    const auto first = positions[next];
    std::string selection;
    for (; next < positions.size() && positions[next] - first < selection_span; ++next) {
      selection.resize(static_cast<std::size_t>(positions[next] - first), '-');
      selection += 'x';
    }
    const auto rows = tables_->execute({erase_selected_sql,
                                        {type, first, selection, "x", meta->front()[0].integer},
                                        feed_access::long_write,
                                        erase_events_guard});
    if (!rows)
      return tl::unexpected<error>{rows.error()};
    erased += rows->size();
  }
  return erased;
}

} // namespace caf_gossip::detail
