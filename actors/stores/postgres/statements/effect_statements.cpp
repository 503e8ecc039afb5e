#include "actors/stores/postgres/statements/effect_statements.hpp"

#include <string_view>

#include "actors/stores/postgres/statements/binary_format.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"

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
  WHERE expires_at BETWEEN $2::bigint AND ${statement_ms}
  ORDER BY expires_at LIMIT $1::bigint FOR UPDATE SKIP LOCKED),
deleted AS (
  DELETE FROM caf_gossip_receipts WHERE ${address_in:expired} RETURNING expires_at)
SELECT count(*), CASE WHEN count(*) < $1 THEN ${statement_ms} ELSE max(expires_at) END,
       set_config('synchronous_commit', 'off', true), ${statement_ms},
       coalesce((SELECT expires_at FROM caf_gossip_receipts WHERE expires_at >= $3::bigint
                 ORDER BY expires_at LIMIT 1), 9223372036854775807)
FROM deleted)"};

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

} // namespace

statement receipts_statement(std::span<const receipt_key> keys) {
  return {receipts_sql,
          {binary_array(keys, [](const auto& key) { return std::string_view{key.entity.type}; }),
           binary_array(keys, [](const auto& key) { return std::string_view{key.entity.key}; }),
           binary_array(keys, &receipt_key::id)}};
}

statement expire_receipts_statement(std::size_t limit, std::int64_t floor,
                                    std::int64_t hold_floor) {
  return {build_sql(expire_receipts_sql),
          {binary_bigint(bigint_limit(limit)), binary_bigint(floor), binary_bigint(hold_floor)}};
}

statement entities_statement(std::span<const row_id> entities) {
  return {build_sql(entities_sql),
          {binary_array(entities, &row_id::type), binary_array(entities, &row_id::key)},
          entities.size() == 1 ? "load " + entities[0].type + '\t' + entities[0].key : ""};
}

} // namespace caf_gossip::postgres
