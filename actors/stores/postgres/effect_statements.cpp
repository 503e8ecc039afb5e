#include "actors/stores/postgres/effect_statements.hpp"

#include <string_view>

#include "actors/stores/postgres/binary_format.hpp"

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
constexpr const char* expire_receipts_sql = R"(
WITH deleted AS (
  DELETE FROM caf_gossip_receipts WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM caf_gossip_receipts
    WHERE expires_at <= floor(extract(epoch FROM statement_timestamp()) * 1000)::bigint
    ORDER BY expires_at LIMIT $1::bigint FOR UPDATE SKIP LOCKED))
  RETURNING 1)
SELECT count(*), set_config('synchronous_commit', 'off', true) FROM deleted)";

constexpr const char* inboxes_sql = R"(
SELECT pg_is_in_recovery(), k.ordinal - 1, m.position, m.sender_tag, m.sender_type, m.sender_key,
       m.payload
FROM unnest($1::bytea[], $2::bytea[]) WITH ORDINALITY AS k(type, key, ordinal) LEFT JOIN LATERAL (
  SELECT *, count(*) OVER so_far AS messages, sum(octet_length(payload)) OVER so_far AS bytes
  FROM caf_gossip_inbox WHERE type = k.type AND key_hash = sha256(k.key)
  WINDOW so_far AS (ORDER BY position ROWS UNBOUNDED PRECEDING)
  ORDER BY position LIMIT $3::bigint) m ON m.messages = 1 OR m.bytes <= $4::bigint
ORDER BY k.ordinal, m.position)";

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
constexpr const char* entities_sql = R"(
SELECT pg_is_in_recovery(), part.tag, part.state, part.xmin,
       (SELECT pg_snapshot_xmax(pg_current_snapshot())
        WHERE current_setting('synchronous_standby_names') <> ''),
       k.ordinal - 1, part.name
FROM unnest($1::bytea[], $2::bytea[]) WITH ORDINALITY AS k(type, key, ordinal) LEFT JOIN LATERAL (
  SELECT tag, state, xmin, NULL AS name FROM caf_gossip_states
  WHERE type = k.type AND key_hash = sha256(k.key)
  UNION ALL
  SELECT NULL, value, NULL, name FROM caf_gossip_items
  WHERE type = k.type AND key_hash = sha256(k.key) OFFSET 0) part ON true)";

} // namespace

statement receipts_statement(std::span<const receipt_key> keys) {
  return {receipts_sql,
          {binary_array(keys, [](const auto& key) { return std::string_view{key.entity.type}; }),
           binary_array(keys, [](const auto& key) { return std::string_view{key.entity.key}; }),
           binary_array(keys, &receipt_key::id)}};
}

statement expire_receipts_statement(std::size_t limit) {
  return {expire_receipts_sql, {binary_bigint(bigint_limit(limit))}};
}

statement inboxes_statement(std::span<const row_id> receivers, inbox_limits limits) {
  return {inboxes_sql,
          {binary_array(receivers, &row_id::type), binary_array(receivers, &row_id::key),
           binary_bigint(bigint_limit(limits.messages)),
           binary_bigint(bigint_limit(limits.bytes))}};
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
  return {entities_sql,
          {binary_array(entities, &row_id::type), binary_array(entities, &row_id::key)}};
}

} // namespace caf_gossip::postgres
