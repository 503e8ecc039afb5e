#include "actors/stores/postgres/effect_statements.hpp"

#include <string_view>
#include <vector>

#include "actors/stores/postgres/binary_format.hpp"
#include "actors/stores/postgres/sql_builder.hpp"

namespace caf_gossip::postgres {

namespace {

constexpr const char* receipts_sql = R"(
SELECT pg_is_in_recovery(), r.expires_at, r.value, r.xmin,
       (SELECT pg_snapshot_xmax(pg_current_snapshot())
        WHERE current_setting('synchronous_standby_names') <> '')
FROM unnest($1::bytea[], $2::bytea[], $3::bytea[]) WITH ORDINALITY AS k(type, key, id, ordinal)
LEFT JOIN LATERAL (
  SELECT expires_at, value, xmin FROM caf_gossip_receipts
  WHERE (type, key_hash, id_hash) = (k.type, sha256(k.key), sha256(k.id)) LIMIT 1) r ON true
ORDER BY k.ordinal)";

// A lost deletion is harmless, so the commit waits for neither the disk nor the standby.
constexpr sql_template expire_receipts_sql{R"(
WITH expired AS MATERIALIZED (
  SELECT ${row_address} FROM caf_gossip_receipts
  WHERE expires_at <= floor(extract(epoch FROM statement_timestamp()) * 1000)::bigint
  ORDER BY expires_at LIMIT $1::bigint FOR UPDATE SKIP LOCKED),
deleted AS (
  DELETE FROM caf_gossip_receipts WHERE ${address_in:expired} RETURNING 1)
SELECT count(*), set_config('synchronous_commit', 'off', true) FROM deleted)"};

static_assert(static_cast<int>(message_mark::parked) == 3, "the statements contain this number");

constexpr const char* inboxes_sql = R"(
WITH skipped AS MATERIALIZED (SELECT * FROM unnest($5::bigint[], $6::bytea[], $7::bytea[]))
SELECT pg_is_in_recovery(), k.ordinal - 1, m.position, m.sender_tag, m.sender_type, m.sender_key,
       m.payload, m.mark
FROM unnest($1::bytea[], $2::bytea[]) WITH ORDINALITY AS k(type, key, ordinal) LEFT JOIN LATERAL (
  SELECT *, count(*) OVER so_far AS messages, sum(octet_length(payload)) OVER so_far AS bytes
  FROM caf_gossip_inbox WHERE type = k.type AND key_hash = sha256(k.key) AND mark <> 3
    AND (k.ordinal - 1, sender_type, sender_key) NOT IN (TABLE skipped)
  WINDOW so_far AS (ORDER BY position ROWS UNBOUNDED PRECEDING)
  ORDER BY position LIMIT $3::bigint) m ON m.messages = 1 OR m.bytes <= $4::bigint
ORDER BY k.ordinal, m.position)";

constexpr const char* inbox_sizes_sql = R"(
SELECT pg_is_in_recovery(), m.waiting, m.parked
FROM unnest($1::bytea[], $2::bytea[]) WITH ORDINALITY AS k(type, key, ordinal), LATERAL (
  SELECT count(*) FILTER (WHERE mark <> 3) AS waiting, count(*) FILTER (WHERE mark = 3) AS parked
  FROM caf_gossip_inbox WHERE type = k.type AND key_hash = sha256(k.key)) m
ORDER BY k.ordinal)";

// It waits for no row, so it cannot deadlock. A mark has to survive only the crash of a host, so
// the commit waits for neither the disk nor the standby.
constexpr sql_template mark_sql{R"(
WITH selected AS MATERIALIZED (
  SELECT m.*, c.mark
  FROM unnest($1::bytea[], $2::bytea[], $3::bigint[], $4::bigint[], $5::bigint[], $6::bigint[])
    AS c(type, key, has_id, position, sender_tag, mark), LATERAL (
    SELECT ${row_address} FROM caf_gossip_inbox
    WHERE type = c.type AND key_hash = sha256(c.key) AND position BETWEEN c.position
        AND CASE c.has_id WHEN 1 THEN c.position ELSE 9223372036854775807 END
      AND CASE c.has_id WHEN 1 THEN sender_tag = c.sender_tag ELSE mark = 3 END AND mark <> c.mark
    FOR UPDATE SKIP LOCKED) m),
marked AS (
  UPDATE caf_gossip_inbox
  SET mark = ((SELECT jsonb_object_agg(concat(table_id, row_id), s.mark) FROM selected s)
              -> concat(tableoid, ctid))::smallint
  WHERE ${address_in:selected})
SELECT set_config('synchronous_commit', 'off', true))"};

// The recursion reads one row of each inbox, and ends when the page is full. The empty string sorts
// before all hashes.
constexpr const char* receivers_sql = R"(
SELECT pg_is_in_recovery(), q.ordinal - 1, page.key
FROM unnest($1::bytea[], $2::bytea[], $3::bigint[], $4::bytea[], $5::bigint[]) WITH ORDINALITY
  AS q(type, shards, has_after_key, after_key, rows_max, ordinal)
LEFT JOIN LATERAL (
  WITH RECURSIVE receivers(key_hash, key, shard) AS (
    SELECT CASE WHEN q.has_after_key = 1 THEN sha256(q.after_key) ELSE '' END, NULL::bytea,
           NULL::smallint
    UNION ALL
    SELECT successor.* FROM receivers r, LATERAL (
      SELECT key_hash, key, shard FROM caf_gossip_inbox
      WHERE type = q.type AND key_hash > r.key_hash ORDER BY key_hash LIMIT 1) successor)
  SELECT key_hash, key FROM receivers
  WHERE key IS NOT NULL AND CASE WHEN q.shards = '' THEN true ELSE get_bit(q.shards, shard) = 1 END
  LIMIT q.rows_max) page ON true
ORDER BY q.ordinal, page.key_hash)";

// No item is newer than its entity's row, so the row's `xmin` stands for all.
constexpr sql_template entities_sql{R"(
SELECT pg_is_in_recovery(), part.tag, part.state, part.xmin,
       (SELECT pg_snapshot_xmax(pg_current_snapshot())
        WHERE current_setting('synchronous_standby_names') <> ''),
       k.ordinal - 1, part.name
FROM unnest($1::bytea[], $2::bytea[]) WITH ORDINALITY AS k(type, key, ordinal) LEFT JOIN LATERAL (
  SELECT ${loaded_tag} AS tag, s.state, s.xmin, NULL AS name
  FROM (SELECT) AS always
  LEFT JOIN caf_gossip_states s ON s.type = k.type AND s.key_hash = sha256(k.key)
  UNION ALL
  SELECT NULL, value, NULL, name FROM caf_gossip_items
  WHERE type = k.type AND key_hash = sha256(k.key) OFFSET 0) part ON true)"};

constexpr auto receiver_type = [](const auto& item) {
  return std::string_view{item.receiver.type};
};
constexpr auto receiver_key = [](const auto& item) { return std::string_view{item.receiver.key}; };

} // namespace

statement receipts_statement(std::span<const receipt_key> keys) {
  return {receipts_sql,
          {binary_array(keys, [](const auto& key) { return std::string_view{key.entity.type}; }),
           binary_array(keys, [](const auto& key) { return std::string_view{key.entity.key}; }),
           binary_array(keys, &receipt_key::id)}};
}

statement expire_receipts_statement(std::size_t limit) {
  return {build_sql(expire_receipts_sql), {binary_bigint(bigint_limit(limit))}};
}

statement inboxes_statement(std::span<const inbox_query> queries, inbox_limits limits) {
  struct skipped_sender {
    std::size_t query = 0;
    std::string_view type;
    std::string_view key;
  };
  std::vector<skipped_sender> skipped;
  for (std::size_t index = 0; index < queries.size(); ++index)
    for (const auto& sender : queries[index].skipped_senders)
      skipped.push_back({index, sender.type, sender.key});
  return {inboxes_sql,
          {binary_array(queries, receiver_type), binary_array(queries, receiver_key),
           binary_bigint(bigint_limit(limits.messages)), binary_bigint(bigint_limit(limits.bytes)),
           binary_array<skipped_sender>(skipped, &skipped_sender::query),
           binary_array<skipped_sender>(skipped, &skipped_sender::type),
           binary_array<skipped_sender>(skipped, &skipped_sender::key)}};
}

statement inbox_sizes_statement(std::span<const row_id> receivers) {
  return {inbox_sizes_sql,
          {binary_array(receivers, &row_id::type), binary_array(receivers, &row_id::key)}};
}

statement mark_statement(std::span<const mark_change> changes) {
  const auto id_of = [](const mark_change& change) { return change.id.value_or(inbox_id{}); };
  return {
      build_sql(mark_sql),
      {binary_array(changes, receiver_type), binary_array(changes, receiver_key),
       binary_array(changes, [](const auto& change) { return change.id.has_value(); }),
       binary_array(changes, [&](const auto& change) { return id_of(change).position; }),
       binary_array(changes, [&](const auto& change) { return id_of(change).sender_tag; }),
       binary_array(changes, [](const auto& change) { return static_cast<int>(change.mark); })}};
}

statement receivers_statement(std::span<const receiver_query> queries) {
  return {receivers_sql,
          {binary_array(queries, &receiver_query::type),
           binary_array(queries, [](const auto& query) { return shard_mask(query.shards); }),
           binary_array(queries, [](const auto& query) { return query.after_key.has_value(); }),
           binary_array(queries, [](const auto& query) { return query.after_key.value_or(""); }),
           binary_array(queries, [](const auto& query) { return bigint_limit(query.limit); })}};
}

statement entities_statement(std::span<const row_id> entities) {
  return {build_sql(entities_sql),
          {binary_array(entities, &row_id::type), binary_array(entities, &row_id::key)},
          entities.size() == 1 ? "load " + entities[0].type + '\t' + entities[0].key : ""};
}

} // namespace caf_gossip::postgres
