#include "actors/stores/sql/feed_statements.hpp"

#include <array>

#include "caf_gossip/entities/feed/feed_records.hpp"

namespace caf_gossip::detail {

namespace {

// -- pages ----------------------------------------------------------------------------------------

// The events share their snapshot with the bounds, so no expiry can come between them.
// Arguments: after, last, limit, bytes, whether to read payloads, type, key.
constexpr const char* feed_slice_sql = R"(
SELECT start_position, start_stamp, head.position, head.stamp, {now},
       (SELECT stamp FROM caf_gossip_events WHERE position = ?1),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN ?5 = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE {index} > ?1 AND {index} <= ?2 AND {selection}
    ORDER BY {index} {direction} LIMIT ?3) found) page ON total - bytes < ?4)";

struct event_index {
  std::string_view parameters;
  std::string_view position;
  std::string_view selection;
};

constexpr event_index all_events{"iiiii", "position", "true"};
constexpr event_index events_by_type{"iiiiib", "{by_type}", "type = ?6"};
constexpr event_index events_by_entity{"iiiiibb", "{by_entity}",
                                       "type = ?6 AND {key} = {hash}(?7)"};

feed_sql slice_query(std::string_view name, const event_index& index, std::string_view direction) {
  return {name, index.parameters,
          replace_in_sql(feed_slice_sql, {{"{index}", index.position},
                                          {"{selection}", index.selection},
                                          {"{direction}", direction}})};
}

constexpr const char* last_older_event_sql = R"(
SELECT position FROM caf_gossip_events WHERE {now} - time_ms > ?1 ORDER BY position DESC LIMIT 1)";

// -- followers ------------------------------------------------------------------------------------

// A negative stamp names a note, which has the cursor.
constexpr const char* followers_sql = R"(
SELECT {name}, source_type, target_type, target_key, f.position, f.stamp, is_dropped,
  CASE WHEN f.position >= start_position AND (f.stamp < 0 OR f.stamp = coalesce(
         (SELECT stamp FROM caf_gossip_events WHERE position = f.position),
         CASE WHEN f.position = start_position THEN start_stamp END)) THEN 1 ELSE 0 END,
  {now}, (SELECT time_ms FROM caf_gossip_events WHERE position = first_unread),
  coalesce(first_unread - 1, (SELECT max(position) FROM caf_gossip_events), 0)
FROM caf_gossip_feed_meta, (
  SELECT *, CASE WHEN source_type IS NULL
    THEN (SELECT position FROM caf_gossip_events WHERE position > r.position ORDER BY position LIMIT 1)
    ELSE (SELECT position FROM caf_gossip_events WHERE type = r.source_type AND {by_type} > r.position
          ORDER BY {by_type} LIMIT 1) END AS first_unread
  FROM caf_gossip_followers r WHERE {selection}
  ORDER BY is_dropped, position LIMIT 1000) f)";

feed_sql followers_query(std::string_view name, std::string_view parameters,
                         std::string_view selection) {
  return {name, parameters, replace_in_sql(followers_sql, {{"{selection}", selection}})};
}

// The new version stops an expiry or erasure that has not seen this cursor.
constexpr const char* place_follower_guard =
    "UPDATE caf_gossip_feed_meta SET version = version + 1 WHERE start_position <= ?2";

// Arguments: name, position, stamp, source type, target type, target key, limit.
constexpr const char* add_follower_sql = R"(
INSERT INTO caf_gossip_followers (name, position, stamp, source_type, target_type, target_key)
SELECT ?1, ?2, ?3, CASE WHEN length(?4) > 0 THEN ?4 END, ?5, ?6
WHERE {guarded} AND (SELECT count(*) FROM caf_gossip_followers WHERE is_dropped = {active}) < ?7
ON CONFLICT DO NOTHING RETURNING 1)";

// Arguments: name, position, stamp, the range of the states that allow it, the prefix of a note,
// the highest position from which it may go back.
constexpr const char* place_follower_sql = R"(
UPDATE caf_gossip_followers SET position = ?2, stamp = ?3, is_dropped = {active}
WHERE name = ?1 AND is_dropped BETWEEN ?4 AND ?5 AND {guarded}
  AND (position <= ?2 OR position <= ?7)
  AND (is_dropped = {active} OR (SELECT count(*) FROM caf_gossip_followers WHERE is_dropped = {active}) < 1000)
RETURNING 1)";

// A place and its note commit together, so a note that no row names is obsolete.
constexpr const char* remove_obsolete_notes_sql = R"(
DELETE FROM caf_gossip_followers AS n
WHERE {guarded} AND substr(name, 1, 2) = ?6 AND NOT EXISTS (
  SELECT 1 FROM caf_gossip_followers WHERE stamp < 0 AND n.name = ?6 || (0 - stamp)))";

// Arguments: the old name, the new name, the name of the note that remembers the old one.
constexpr const char* rename_follower_guard = R"(
UPDATE caf_gossip_followers SET name = ?2
WHERE name = ?1 AND NOT EXISTS (SELECT 1 FROM caf_gossip_followers WHERE name = ?2))";

constexpr const char* rename_follower_sql = R"(
INSERT INTO caf_gossip_followers (name, is_dropped) SELECT ?3, {dropped} WHERE {guarded}
ON CONFLICT (name) DO UPDATE SET is_dropped = {dropped} RETURNING 1)";

constexpr const char* drop_follower_sql = R"(
UPDATE caf_gossip_followers
SET is_dropped = CASE is_dropped WHEN {active} THEN {dropped} ELSE {retired} END, credit = 0
WHERE name = ?1 AND is_dropped IN ({active}, {deleted}) RETURNING 1)";

// The follower becomes incomplete in the commit that discards an event, so no move can miss the
// loss. Arguments: name, target type, target key, source type, the first byte of an event, limit.
constexpr const char* discard_copies_guard = R"(
UPDATE caf_gossip_followers SET is_dropped = {incomplete}
WHERE name = ?1 AND is_dropped > {active} AND EXISTS (
    SELECT 1 FROM caf_gossip_inbox
    WHERE type = ?2 AND {key} = {hash}(?3) AND sender_type = ?4 AND substr(payload, 1, 1) = ?5)
  AND NOT EXISTS (SELECT 1 FROM caf_gossip_followers WHERE is_dropped = {active}
                  AND target_type = ?2 AND target_key = ?3 AND source_type = ?4))";

// With `= ANY (ARRAY(...))`, PostgreSQL looks each row up in the index.
constexpr const char* postgres_discard_copies_sql = R"(
DELETE FROM caf_gossip_inbox
WHERE type = ?2 AND key_hash = sha256(?3) AND {guarded} AND position = ANY (ARRAY(
  SELECT position FROM caf_gossip_inbox
  WHERE type = ?2 AND key_hash = sha256(?3) AND sender_type = ?4 AND substr(payload, 1, 1) = ?5
  ORDER BY position DESC LIMIT ?6))
RETURNING 1)";

constexpr const char* sqlite_discard_copies_sql = R"(
DELETE FROM caf_gossip_inbox WHERE position IN (
  SELECT position FROM caf_gossip_inbox
  WHERE type = ?2 AND key = ?3 AND sender_type = ?4 AND substr(payload, 1, 1) = ?5
  ORDER BY position DESC LIMIT ?6)
RETURNING 1)";

// Arguments: target type, target key, source type, the range of the states to change, the new
// state.
constexpr const char* mark_followers_sql = R"(
UPDATE caf_gossip_followers SET is_dropped = ?6
WHERE target_type = ?1 AND target_key = ?2 AND source_type = ?3 AND is_dropped BETWEEN ?4 AND ?5
RETURNING 1)";

// Arguments: target type, target key, source type, the rows to examine.
constexpr const char* count_copies_sql = R"(
SELECT sender_key, count(*) FROM (
  SELECT sender_type, sender_key FROM caf_gossip_inbox WHERE type = ?1 AND {key} = {hash}(?2)
  ORDER BY position LIMIT ?4) copies
WHERE sender_type = ?3 GROUP BY sender_key)";

// Arguments: 1 name, 2 target type, 3 target key, 4 shard, 5 source type; 6 and 7 the range of
// positions, 8 the stamp at its end; 9 and 10 the old cursor of the row, 11 and 12 the new one;
// 13 the positions to skip, between commas; 14 the prefix of the name of a note, 15 the new note.
constexpr const char* advance_follower_guard = R"(
UPDATE caf_gossip_followers SET position = ?11, stamp = ?12, credit = 0
WHERE name = ?1 AND target_type = ?2 AND target_key = ?3 AND source_type = ?5
  AND position = ?9 AND stamp = ?10 AND is_dropped = {active}
  AND ?8 = (SELECT stamp FROM caf_gossip_events WHERE position = ?7))";

constexpr const char* remove_note_sql = R"(
DELETE FROM caf_gossip_followers WHERE {guarded} AND ?10 < 0 AND name = ?14 || (0 - ?10))";

constexpr const char* add_note_sql = R"(
INSERT INTO caf_gossip_followers (name, target_key, is_dropped)
SELECT ?14 || (0 - ?12), ?15, {dropped} WHERE {guarded} AND ?12 < 0 ON CONFLICT DO NOTHING)";

// A copy has its position in front of its name: see `event_position_delimiter`.
constexpr const char* postgres_copy_events_sql = R"(
INSERT INTO caf_gossip_inbox AS m (type, key, key_hash, shard, sender_type, sender_key, sender_tag,
                                   mark, payload${if_details:, context})
SELECT ?2, ?3, (SELECT sha256(?3)), ?4, type, key, stamp, 0,
       overlay(payload PLACING convert_to(chr(1) || position || chr(1), 'UTF8') FROM 3 FOR 0)
       ${if_details:, context}
FROM caf_gossip_events
WHERE type = ?5 AND position + 0 > ?6 AND position + 0 <= ?7 AND payload IS NOT NULL AND {guarded}
  AND strpos((SELECT ?13), ',' || position || ',') = 0
ORDER BY position + 0 RETURNING ${in_order})";

constexpr const char* sqlite_copy_events_sql = R"(
INSERT INTO caf_gossip_inbox
  (type, key, shard, sender_type, sender_key, sender_tag, mark, payload, sent_at, context)
SELECT ?2, ?3, ?4, type, key, stamp, 0,
       CAST(substr(payload, 1, 2) || char(1) || position || char(1) || substr(payload, 3) AS BLOB),
       {now}, context
FROM caf_gossip_events
WHERE type = ?5 AND position > ?6 AND position <= ?7 AND payload IS NOT NULL
  AND instr(?13, ',' || position || ',') = 0
ORDER BY position RETURNING 1)";

// -- expiry ---------------------------------------------------------------------------------------

// Arguments: name, the feed's time, its checkpoints, the feed's time that it replaces.
constexpr const char* write_timeline_sql = R"(
INSERT INTO caf_gossip_followers AS n (name, position, stamp, target_key, is_dropped)
VALUES (?1, ?2, {now}, ?3, {dropped})
ON CONFLICT (name) DO UPDATE SET position = ?2, stamp = {now}, target_key = ?3 WHERE n.position = ?4
RETURNING 1)";

constexpr const char* expiry_bounds_sql = R"(
SELECT version, start_position, (SELECT coalesce(max(position), 0) - 1 FROM caf_gossip_events),
  (SELECT min(CASE WHEN source_type IS NULL OR stamp < 0 THEN position ELSE (
     SELECT position - 1 FROM caf_gossip_events WHERE type = f.source_type AND {by_type} > f.position
     ORDER BY {by_type} LIMIT 1) END)
   FROM caf_gossip_followers f WHERE is_dropped = {active})
FROM caf_gossip_feed_meta)";

// Arguments: version, the old start, the new start.
constexpr const char* expire_events_guard = R"(
UPDATE caf_gossip_feed_meta
SET start_position = ?3, start_stamp = (SELECT stamp FROM caf_gossip_events WHERE position = ?3)
WHERE version = ?1 AND start_position = ?2)";

// Also for dropped followers, which can then resume.
constexpr const char* pass_other_types_sql = R"(
UPDATE caf_gossip_followers AS f
SET position = ?3, stamp = (SELECT stamp FROM caf_gossip_events WHERE position = ?3)
WHERE {guarded} AND source_type IS NOT NULL AND is_dropped < {incomplete} AND stamp >= 0
  AND position >= ?2 AND position < ?3
  AND stamp = coalesce((SELECT stamp FROM caf_gossip_events WHERE position = f.position), stamp)
  AND coalesce((SELECT position FROM caf_gossip_events
                WHERE type = f.source_type AND {by_type} > f.position
                ORDER BY {by_type} LIMIT 1), ?3 + 1) > ?3)";

constexpr const char* expire_events_sql = R"(
DELETE FROM caf_gossip_events WHERE position > ?2 AND position <= ?3 AND {guarded} RETURNING 1)";

// -- erasure --------------------------------------------------------------------------------------

// The last of the next deletions that all followers of the type have passed.
// Arguments: type, grace period, after, limit.
constexpr const char* erasure_bound_sql = R"(
SELECT version, (SELECT max(position) FROM (
  SELECT position FROM caf_gossip_events
  WHERE is_deletion = 1 AND type = ?1 AND {now} - time_ms >= ?2 AND position > ?3 AND position <= (
    SELECT coalesce(min(position), 9223372036854775807) FROM caf_gossip_followers
    WHERE is_dropped = {active} AND coalesce(source_type, ?1) = ?1)
  ORDER BY position LIMIT ?4) due)
FROM caf_gossip_feed_meta)";

constexpr const char* erase_events_guard =
    "UPDATE caf_gossip_feed_meta SET version = version WHERE version = ?5";

// A dropped follower that has not got these deletions would keep the erased data.
constexpr const char* note_missed_deletions_sql = R"(
UPDATE caf_gossip_followers SET is_dropped = {incomplete}
WHERE {guarded} AND is_dropped = {dropped} AND source_type = ?1 AND position < ?3)";

// Arguments: type, the range of the deletions, limit, version, whether to erase the deletions.
constexpr const char* postgres_erase_events_sql = R"(
UPDATE caf_gossip_events
SET key = NULL, key_hash = NULL, payload = NULL, context = NULL, is_deletion = 0
WHERE {guarded} AND position = ANY (ARRAY(
  SELECT e.position FROM caf_gossip_events d, LATERAL (
    SELECT position FROM caf_gossip_events e
    WHERE e.type = ?1 AND e.key_hash = d.key_hash AND e.is_deletion = ?6
      AND e.position - 0 BETWEEN ?6 * d.position AND d.position ORDER BY position - 0) e
  WHERE d.is_deletion = 1 AND d.type = ?1 AND d.position > ?2 AND d.position <= ?3 LIMIT ?4))
RETURNING 1)";

constexpr const char* sqlite_erase_events_sql = R"(
UPDATE caf_gossip_events SET key = NULL, payload = NULL, context = NULL, is_deletion = 0
WHERE position IN (
  SELECT e.position FROM caf_gossip_events d CROSS JOIN caf_gossip_events e
    ON e.type = ?1 AND e.key = d.key AND e.is_deletion = ?6
      AND e.position BETWEEN ?6 * d.position AND d.position
  WHERE d.is_deletion = 1 AND d.type = ?1 AND d.position > ?2 AND d.position <= ?3 LIMIT ?4)
RETURNING 1)";

constexpr const char* event_sources_sql = R"(
SELECT position, key FROM caf_gossip_events WHERE type = ?1 AND {by_type} > ?2
ORDER BY {by_type} LIMIT ?3)";

// A follower handles a deletion after all other events of that entity.
constexpr const char* unread_deletions_sql = R"(
SELECT count(*) FROM caf_gossip_events WHERE is_deletion = 1 AND type = ?1 AND {now} - time_ms >= ?2
UNION ALL
SELECT (SELECT count(*) FROM caf_gossip_inbox
        WHERE type = target_type AND {key} = {hash}(target_key) AND sender_type = ?1
          AND substr(payload, 1, 2) = ?3)
FROM caf_gossip_followers WHERE source_type = ?1)";

// -- the table ------------------------------------------------------------------------------------

using feed_sql_table = std::array<feed_sql, feed_query_count>;

/// In the order of `feed_query`.
feed_sql_table make_feed_sql(bool is_postgres) {
  constexpr auto write = feed_access::write;
  constexpr auto long_write = feed_access::long_write;
  // clang-format off
  auto table = std::to_array<feed_sql>({
    slice_query("slice", all_events, "ASC"),
    slice_query("slice_of_type", events_by_type, "ASC"),
    slice_query("slice_of_entity", events_by_entity, "ASC"),
    slice_query("tail", all_events, "DESC"),
    slice_query("tail_of_type", events_by_type, "DESC"),
    slice_query("tail_of_entity", events_by_entity, "DESC"),
    {"last_older_event", "i", last_older_event_sql},
    {"any_row_of_type", "b", is_postgres ? "SELECT 1 FROM caf_gossip_states WHERE type = ?1 ORDER BY key_hash LIMIT 1"
                                         : "SELECT 1 FROM caf_gossip_tags WHERE type = ?1 LIMIT 1"},

    followers_query("active_followers", "", "is_dropped = {active}"),
    followers_query("matching_followers", "tbbb", "name = ?1 OR source_type = ?2 AND target_type = ?3 AND target_key = ?4"),
    followers_query("followers_of_entity", "bb", "target_type = ?1 AND target_key = ?2"),
    {"follower_entities", "b", "SELECT target_key FROM caf_gossip_followers WHERE target_type = ?1"},
    {"add_follower", "tiibbbi", add_follower_sql, write, place_follower_guard},
    {"place_follower", "tiiiiti", place_follower_sql, write, place_follower_guard, {remove_obsolete_notes_sql}},
    {"rename_follower", "ttt", rename_follower_sql, write, rename_follower_guard},
    {"drop_follower", "t", drop_follower_sql, write},
    {"remove_row", "t", "DELETE FROM caf_gossip_followers WHERE name = ?1 AND source_type IS NULL RETURNING 1", write},
    {"discard_copies", "tbbbbi", is_postgres ? postgres_discard_copies_sql : sqlite_discard_copies_sql, long_write, discard_copies_guard},
    {"mark_followers", "bbbiii", mark_followers_sql, write},
    {"count_copies", "bbbi", count_copies_sql},
    {"copy_events", "tbbibiiiiiiittb", is_postgres ? postgres_copy_events_sql : sqlite_copy_events_sql, write, advance_follower_guard, {remove_note_sql, add_note_sql}},

    {"read_note", "t", "SELECT position, stamp, target_key FROM caf_gossip_followers WHERE name = ?1"},
    {"write_timeline", "tibi", write_timeline_sql, write},
    {"expiry_bounds", "", expiry_bounds_sql},
    {"expire_events", "iii", expire_events_sql, long_write, expire_events_guard, {pass_other_types_sql}},

    {"erasure_bound", "biii", erasure_bound_sql},
    {"erase_events", "biiiii", is_postgres ? postgres_erase_events_sql : sqlite_erase_events_sql, long_write, erase_events_guard, {note_missed_deletions_sql}},
    {"event_sources", "bii", event_sources_sql},
    {"unread_deletions", "bib", unread_deletions_sql}});
  // clang-format on
  for (auto& sql : table) {
    sql.main = fill_follower_states(std::move(sql.main));
    sql.guard = fill_follower_states(std::move(sql.guard));
    for (auto& write : sql.side_writes)
      write = fill_follower_states(std::move(write));
  }
  return table;
}

} // namespace

const feed_sql& sql_of(feed_query query, feed_dialect dialect) {
  // Never destroyed, because a store's threads can outlive `main`.
  static const auto& tables = *new std::array{make_feed_sql(true), make_feed_sql(false)};
  return tables.at(static_cast<std::size_t>(dialect)).at(static_cast<std::size_t>(query));
}

std::string fill_follower_states(std::string sql) {
  using enum follower_state;
  const auto number = [](follower_state state) { return std::to_string(static_cast<int>(state)); };
  return replace_in_sql(std::move(sql), {{"{active}", number(active)},
                                         {"{dropped}", number(dropped)},
                                         {"{incomplete}", number(incomplete)},
                                         {"{deleted}", number(deleted)},
                                         {"{retired}", number(retired)}});
}

std::string
replace_in_sql(std::string sql,
               std::initializer_list<std::pair<std::string_view, std::string_view>> replacements) {
  for (const auto& [pattern, text] : replacements)
    for (auto at = sql.find(pattern); at != std::string::npos;
         at = sql.find(pattern, at + text.size()))
      sql.replace(at, pattern.size(), text);
  return sql;
}

} // namespace caf_gossip::detail
