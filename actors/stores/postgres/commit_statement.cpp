#include "actors/stores/postgres/commit_statement.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/stores/postgres/binary_format.hpp"
#include "actors/stores/postgres/erasure_sql.hpp"
#include "actors/stores/postgres/json_sql.hpp"
#include "actors/stores/postgres/row_address_sql.hpp"
#include "actors/stores/postgres/write_settings.hpp"
#include "caf_gossip/group_support.hpp"

namespace caf_gossip::postgres {

namespace {

// It occurs as a value in the server's error message, so it is the same in all languages.
#define CAF_GOSSIP_LOST_RACE "caf_gossip repeats this statement; rows changed concurrently: "
#define CAF_GOSSIP_ABORT_IF_MISSING(detail)                                                        \
  "(CASE missing WHEN 0 THEN 'true' ELSE '" CAF_GOSSIP_LOST_RACE "' || missing" detail             \
  " END)::boolean"

// 1. `verdicts` checks all conditions in the snapshot, without locks. A group's verdict is 0 to
//    apply it, 1 for a conflict, and 2 for a repetition.
// 2. `written` locks and writes the rows in the order of all writers, if their tags are still those
//    of the snapshot. Each effect on an entity changes its tag, so all conditions then still hold.
//    A repetition takes the weakest row lock instead, so that its commit waits for the standby.
// 3. `verified` aborts the statement by a failing cast if a row was not written. Only a first write
//    may insert. Other writes propose the complement of their shard, which only an update reverts.
//    (`xmax` would tell too, but a partitioned table cannot return it.)
// 4. The effects follow. A receipt that the snapshot lacks may have just been deleted, so its
//    expiry is compared with a later time than the snapshot's. `put` reads `erased`, because
//    their order is otherwise unspecified. An effect without its row aborts the statement too.
//    Only then `marked` runs. It finds the messages that have a newer version than the snapshot's.
//
// Correlated subqueries force index lookups, whatever the statistics. The client computes the
// hashes, because the server's `sha256` sets up an OpenSSL context for each call.
constexpr const char* commit_sql = R"(
WITH changes AS MATERIALIZED (
  SELECT *, coalesce((SELECT s.tag FROM caf_gossip_states s
                      WHERE s.type = c.type AND s.key_hash = c.key_hash), 0) AS stored_tag
  FROM unnest($2::bytea[], $3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[], $7::bigint[],
              $8::bytea[], $11::bigint[], $12::bytea[] )" CAF_GOSSIP_AND_JSON_GROUP_ARRAYS R"()
    AS c(type, key, shard, tag, expected, wake_at, state, group_number, key_hash
         )" CAF_GOSSIP_AND_JSON_INPUTS R"()),
effects AS MATERIALIZED (
  SELECT *
  FROM unnest($13::bigint[], $14::bytea[], $15::bytea[], $16::bytea[], $17::bytea[], $18::bytea[],
              $19::bigint[], $20::bigint[], $21::bytea[], $22::bytea[], $23::bytea[])
    AS e(group_number, kind, type, key, name, value, number, tag, sender_type, key_hash, name_hash)
  LEFT JOIN LATERAL (
    SELECT )" CAF_GOSSIP_ROW_ADDRESS R"( FROM caf_gossip_inbox i
    WHERE kind = 'consume'
      AND (i.type, i.key_hash, i.position, i.sender_tag) = (e.type, e.key_hash, e.number, e.tag)
    LIMIT 1) message ON true),
verdicts AS MATERIALIZED (
  SELECT array_agg(verdict ORDER BY group_number) AS by_group FROM (
    SELECT group_number, max(verdict) AS verdict FROM (
      SELECT group_number, CASE WHEN stored_tag = tag THEN 2 WHEN CASE stored_tag
        WHEN 0 THEN )" CAF_GOSSIP_MAY_INSERT R"( WHEN expected THEN true
        ELSE (SELECT )" CAF_GOSSIP_ROW_ACCEPTS("w.expected") R"( FROM caf_gossip_states s
              WHERE s.type = w.type AND s.key_hash = w.key_hash) END THEN 0 ELSE 1 END AS verdict
      FROM changes w
      UNION ALL
      SELECT group_number, 1 FROM effects e WHERE CASE kind
        WHEN 'add' THEN number <= (SELECT floor(extract(epoch FROM clock_timestamp()) * 1000)::bigint)
          OR (SELECT true FROM caf_gossip_receipts r
              WHERE (r.type, r.key_hash, r.id_hash) = (e.type, e.key_hash, e.name_hash))
        WHEN 'consume' THEN row_id IS NULL END) checks
    GROUP BY group_number) grouped),
settings AS MATERIALIZED (
  SELECT )" CAF_GOSSIP_KNOWS_ERASURE R"( AND )" CAF_GOSSIP_ROW_SETTINGS R"(),
repeated AS MATERIALIZED (
  SELECT count(*) FROM changes c, LATERAL (
    SELECT FROM caf_gossip_states s WHERE s.type = c.type AND s.key_hash = c.key_hash
    FOR KEY SHARE) locked
  WHERE (TABLE settings) AND stored_tag = tag),
written AS (
  INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state, wake_at
    )" CAF_GOSSIP_AND_JSON_COLUMNS R"()
  SELECT type, key_hash, )" CAF_GOSSIP_STORED_KEY R"(,
         CASE stored_tag WHEN 0 THEN shard ELSE ~shard END, tag, stored_tag, state,
         nullif(wake_at, 9223372036854775807) )" CAF_GOSSIP_AND_JSON_VALUES R"(
  FROM changes w
  WHERE (TABLE settings) AND (SELECT by_group FROM verdicts)[group_number] = 0
  ON CONFLICT (type, key_hash) DO UPDATE
  SET shard = greatest(excluded.shard, ~excluded.shard), tag = excluded.tag,
      previous_tag = excluded.previous_tag
      )" CAF_GOSSIP_AND_SET_JSON R"(,
      state = excluded.state, wake_at = excluded.wake_at, )" CAF_GOSSIP_SET_KEY R"(
  WHERE s.tag = excluded.previous_tag
  RETURNING s.shard >= 0 AS is_applied),
verified AS MATERIALIZED (
  SELECT )" CAF_GOSSIP_ABORT_IF_MISSING("") R"(
  FROM (SELECT count(*) - (SELECT count(*) FROM written WHERE is_applied) AS missing FROM changes
        WHERE (SELECT by_group FROM verdicts)[group_number] = 0) counted),
applied AS MATERIALIZED (
  SELECT * FROM effects
  WHERE (TABLE verified) AND (SELECT by_group FROM verdicts)[group_number] = 0),
added AS (
  INSERT INTO caf_gossip_receipts (type, key_hash, id_hash, expires_at, value)
  SELECT type, key_hash, name_hash, number, value FROM applied WHERE kind = 'add' RETURNING 1),
updated AS (
  INSERT INTO caf_gossip_receipts (type, key_hash, id_hash, expires_at, value)
  SELECT type, key_hash, name_hash, expires_at, value FROM applied e, LATERAL (
    SELECT expires_at FROM caf_gossip_receipts r
    WHERE (r.type, r.key_hash, r.id_hash) = (e.type, e.key_hash, e.name_hash) FOR UPDATE) present
  WHERE kind = 'update'
  ON CONFLICT (type, key_hash, id_hash) DO UPDATE SET value = excluded.value),
consumed AS (
  DELETE FROM caf_gossip_inbox
  WHERE )" CAF_GOSSIP_ADDRESS_IN("applied WHERE kind = 'consume'") R"(
  RETURNING 1),
sent AS (
  INSERT INTO caf_gossip_inbox (type, key_hash, key, shard, sender_type, sender_key, sender_tag,
                                payload)
  SELECT type, key_hash, key, number, sender_type, name, tag, value FROM applied WHERE kind = 'send'
  RETURNING 1),
obsolete AS MATERIALIZED (
  SELECT item.* FROM applied e, LATERAL (
    SELECT )" CAF_GOSSIP_ROW_ADDRESS R"( FROM caf_gossip_items i
    WHERE (i.type, i.key_hash, i.name_hash) = (e.type, e.key_hash, e.name_hash) OFFSET 0) item
  WHERE kind = 'erase'
  UNION ALL
  SELECT item.* FROM applied e, LATERAL (
    SELECT )" CAF_GOSSIP_ROW_ADDRESS R"( FROM caf_gossip_items i
    WHERE (i.type, i.key_hash) = (e.type, e.key_hash) OFFSET 0) item
  WHERE kind = 'clear'),
erased AS (
  DELETE FROM caf_gossip_items WHERE )" CAF_GOSSIP_ADDRESS_IN("obsolete") R"( RETURNING 1),
put AS (
  INSERT INTO caf_gossip_items (type, key_hash, name_hash, name, value)
  SELECT type, key_hash, name_hash, name, value FROM applied
  WHERE kind = 'put' AND (SELECT count(*) FROM erased) >= 0
  ON CONFLICT (type, key_hash, name_hash) DO UPDATE SET value = excluded.value RETURNING 1),
marked AS MATERIALIZED (
  SELECT CASE count(*) WHEN 0 THEN '' ELSE ' (mark_messages)' END FROM applied e
  WHERE kind = 'consume' AND row_id
     <> (SELECT i.ctid FROM caf_gossip_inbox i
         WHERE (i.type, i.key_hash, i.position) = (e.type, e.key_hash, e.number) FOR UPDATE)),
effects_verified AS MATERIALIZED (
  SELECT )" CAF_GOSSIP_ABORT_IF_MISSING(" || (TABLE marked)") R"( FROM (
    SELECT count(*) - (SELECT count(*) FROM (TABLE added UNION ALL TABLE consumed UNION ALL
                                             TABLE sent UNION ALL TABLE put) done) AS missing
    FROM applied WHERE kind IN ('add', 'consume', 'send', 'put')) counted)
SELECT translate(array_to_string(by_group, ''), '012', '101') AS group_results
FROM verdicts WHERE (TABLE verified) AND (TABLE effects_verified) AND (TABLE repeated) >= 0)";

constexpr std::string_view lost_race_text = CAF_GOSSIP_LOST_RACE;

#undef CAF_GOSSIP_ABORT_IF_MISSING
#undef CAF_GOSSIP_LOST_RACE

/// A row of `effects`. For "send", the entity is the receiver, and `name` is the sender's key.
struct effect_row {
  std::string_view kind;
  std::string_view type;
  std::string_view key;
  /// A receipt's id, or an item's name.
  std::string_view name{};
  std::string_view value{};
  /// A receipt's expiry, a consumed message's position, or a receiver's shard.
  std::int64_t number = 0;
  write_tag sender_tag = no_row;
  std::string_view sender_type{};
  /// From 1.
  std::size_t group_number = 0;
};

std::string effect_key_hash(const effect_row& row) {
  return detail::key_hash(row.key);
}

std::string effect_name_hash(const effect_row& row) {
  return row.kind == "send" || row.kind == "consume" ? std::string{} : detail::key_hash(row.name);
}

template <class Visit>
void visit_effects(const entity_change& change, const Visit& visit) {
  const std::string_view type = change.type;
  const std::string_view key = change.row.key;
  for (const auto& [id, receipt] : change.added_receipts)
    visit({"add", type, key, id, receipt.value, receipt.expires_at});
  for (const auto& [id, value] : change.updated_receipts)
    visit({"update", type, key, id, value});
  for (const auto& id : change.consumed)
    visit({"consume", type, key, {}, {}, id.position, id.sender_tag});
  for (const auto& [receiver, shard, payload] : change.sent)
    visit({"send", receiver.type, receiver.key, key, payload, shard, change.row.tag, type});
  if (detail::clears_items(change))
    visit({"clear", type, key});
  for (const auto& [name, value] : change.items)
    visit(value ? effect_row{"put", type, key, name, *value}
                : effect_row{"erase", type, key, name});
}

} // namespace

statement commit_statement(std::span<const commit_group* const> groups,
                           const session_limits& limits) {
  using numbered_write = std::pair<typed_write, std::size_t>;
  std::vector<numbered_write> numbered;
  std::vector<effect_row> effects;
  for (std::size_t number = 1; number <= groups.size(); ++number)
    for (const auto& change : *groups[number - 1]) {
      numbered.emplace_back(typed_write{change.type, &change.row}, number);
      visit_effects(
          change, [&](const effect_row& row) { effects.emplace_back(row).group_number = number; });
    }
  std::ranges::sort(numbered, {},
                    [](const numbered_write& write) { return lock_order(write.first); });
  std::vector<typed_write> writes(numbered.size());
  std::ranges::transform(numbered, writes.begin(), &numbered_write::first);
  statement request{commit_sql, batch_parameters(writes, limits)};
  request.parameters.push_back(binary_array<numbered_write>(numbered, &numbered_write::second));
  request.parameters.push_back(binary_array<typed_write>(
      writes, [](const typed_write& write) { return detail::key_hash(write.row->key); }));
  const auto append = [&](auto... fields) {
    (request.parameters.push_back(binary_array<effect_row>(effects, fields)), ...);
  };
  append(&effect_row::group_number, &effect_row::kind, &effect_row::type, &effect_row::key,
         &effect_row::name, &effect_row::value, &effect_row::number, &effect_row::sender_tag,
         &effect_row::sender_type, effect_key_hash, effect_name_hash);
  return request;
}

bool is_lost_race(const failure& cause) {
  return cause.kind == failure_kind::data
         && cause.message.find(lost_race_text) != std::string::npos;
}

bool is_lost_to_mark(const failure& cause) {
  return cause.message.find("(mark_messages)") != std::string::npos;
}

std::size_t statement_bytes(const commit_group& group) {
  constexpr std::size_t row_overhead = 144; // Numbers, hashes and the lengths of the strings.
  std::size_t bytes = 0;
  for (const auto& change : group) {
    bytes += row_overhead + change.type.size() + change.row.key.size() + change.row.state.size();
    visit_effects(change, [&](const effect_row& row) {
      bytes += row_overhead + row.type.size() + row.key.size() + row.name.size() + row.value.size()
               + row.sender_type.size();
    });
  }
  return bytes;
}

} // namespace caf_gossip::postgres
