#include "actors/stores/postgres/effect_statements.hpp"

#include <string_view>

#include "actors/stores/postgres/binary_format.hpp"
#include "actors/stores/postgres/sql_builder.hpp"
#include "caf_gossip/entities/receipt_hold.hpp"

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
       (SELECT min(expires_at) FROM caf_gossip_receipts WHERE expires_at >= $3::bigint)
FROM deleted)"};

// No index has the positions alone, so it reads the inbox once.
constexpr sql_template check_holds_sql{R"(
WITH due AS MATERIALIZED (
  SELECT ${row_address}, expires_at & $4::bigint AS holder FROM caf_gossip_receipts
  WHERE expires_at >= $1::bigint AND expires_at < $2::bigint
  ORDER BY expires_at LIMIT $3::bigint FOR UPDATE SKIP LOCKED),
waiting AS MATERIALIZED (
  SELECT ARRAY(SELECT position & $4 FROM caf_gossip_inbox
               WHERE ((position & $4) IN (SELECT holder FROM due)) IS TRUE) AS holders),
checked AS (
  UPDATE caf_gossip_receipts
  SET expires_at = CASE WHEN (expires_at & $4) IN (SELECT unnest(holders) FROM waiting)
                        THEN $5::bigint + (expires_at & $4) ELSE $6::bigint END
  WHERE ${address_in:due} RETURNING 1)
SELECT count(*), set_config('synchronous_commit', 'off', true) FROM checked)"};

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

statement expire_receipts_statement(std::size_t limit, std::int64_t floor) {
  return {build_sql(expire_receipts_sql),
          {binary_bigint(bigint_limit(limit)), binary_bigint(floor),
           binary_bigint(detail::receipt_hold::first)}};
}

statement check_holds_statement(std::size_t limit, std::int64_t now) {
  using hold = detail::receipt_hold;
  return {build_sql(check_holds_sql),
          {binary_bigint(hold::first), binary_bigint(hold::due_at(now)),
           binary_bigint(bigint_limit(limit)), binary_bigint(hold::position_mask),
           binary_bigint(hold::due_at(now + hold::recheck_ms)),
           binary_bigint(now + hold::grace_ms)}};
}

statement entities_statement(std::span<const row_id> entities) {
  return {build_sql(entities_sql),
          {binary_array(entities, &row_id::type), binary_array(entities, &row_id::key)},
          entities.size() == 1 ? "load " + entities[0].type + '\t' + entities[0].key : ""};
}

} // namespace caf_gossip::postgres
