#include "actors/stores/postgres/statements/statements.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <random>
#include <string_view>
#include <vector>

#include "actors/stores/postgres/statements/binary_format.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"
#include "caf_gossip/detail/group_support.hpp"

namespace caf_gossip::postgres {

namespace {

// A pooler invents the process id that it reports at the start.
constexpr sql_template direct_session_sql{R"(
SELECT set_config('plan_cache_mode', 'force_generic_plan', false), ${planner_settings:false},
       set_config('default_transaction_isolation', 'read committed', false),
       set_config('lock_timeout', $1::text, false),
       ${client_check:false}
WHERE pg_backend_pid()::text = $2::text)"};

// It changes no data, so its commit waits for neither the disk nor the standby.
constexpr const char* locked_rows_sql = R"(
SELECT string_agg(CASE
  WHEN (SELECT true FROM caf_gossip_states WHERE type = k.type AND key_hash = sha256(k.key))
   AND (SELECT true FROM caf_gossip_states WHERE type = k.type AND key_hash = sha256(k.key)
        FOR NO KEY UPDATE SKIP LOCKED) IS NULL THEN '1' ELSE '0' END, '' ORDER BY position),
  set_config('synchronous_commit', 'off', true)
FROM unnest($1::bytea[], $2::bytea[]) WITH ORDINALITY AS k(type, key, position))";

// The lateral subquery with LIMIT forces one index lookup for each key, whatever the statistics.
constexpr sql_template load_sql{R"(
SELECT pg_is_in_recovery(), ${loaded_tag},
       CASE WHEN $3::boolean THEN s.state END, s.xmin,
       (SELECT pg_snapshot_xmax(pg_current_snapshot())
        WHERE $3 AND current_setting('synchronous_standby_names') <> '')
FROM unnest($1::bytea[], $2::bytea[]) WITH ORDINALITY AS k(type, hash, position) LEFT JOIN LATERAL (
  SELECT tag, previous_tag, is_live, state, xmin FROM caf_gossip_states
  WHERE type = k.type AND key_hash = k.hash LIMIT 1) s ON true
ORDER BY k.position)"};

// Rows of other shards are skipped within the index. The empty string sorts before all hashes.
constexpr const char* wakeups_sql = R"(
SELECT pg_is_in_recovery(), q.position - 1, w.wake_at,
       (SELECT key FROM caf_gossip_states WHERE type = q.type AND key_hash = w.key_hash)
FROM unnest($1::bytea[], $2::bytea[], $3::bigint[], $4::bigint[], $5::bigint[], $6::bytea[],
            $7::bigint[]) WITH ORDINALITY
  AS q(type, shards, earliest, latest, has_after_key, after_key, rows_max, position)
LEFT JOIN LATERAL (
  SELECT wake_at, key_hash FROM caf_gossip_states
  WHERE type = q.type AND wake_at BETWEEN q.earliest AND q.latest
    AND (wake_at, key_hash)
      > (q.earliest, CASE WHEN q.has_after_key = 1 THEN sha256(q.after_key) ELSE '' END)
    AND CASE WHEN q.shards = '' THEN true ELSE get_bit(q.shards, shard) = 1 END
  ORDER BY wake_at, key_hash LIMIT q.rows_max) w ON true
ORDER BY q.position, w.wake_at, w.key_hash)";

// $4 and $5 are the prefixes of the holder's and the rival's row. All claims lock the holders' rows
// in the order of their types, and a rival's row only after its holder's, so they cannot deadlock.
// A lost claim is harmless, so the commit waits for neither the disk nor the standby.
// A host does not wait for another host that is renewing the same claims: such waits would add up
// with the hosts, and occupy all sessions of a pooler.
constexpr const char* claim_sql = R"(
WITH skipped AS (
  SELECT type, holder, expires FROM unnest($2::bytea[]) AS type, LATERAL (
    SELECT holder, expires FROM caf_gossip_leases WHERE name = $4::bytea || type LIMIT 1) l
  WHERE holder = $1::bytea AND expires > statement_timestamp()
    AND NOT (SELECT pg_try_advisory_xact_lock(hashtext($1::text), hashtext($2::text)))),
holders AS (
  INSERT INTO caf_gossip_leases AS l (name, holder, token, expires)
  SELECT $4::bytea || type, $1::bytea, 0, statement_timestamp() + $3::bigint * interval '1 ms'
  FROM unnest($2::bytea[]) AS type
  WHERE (SELECT set_config('synchronous_commit', 'off', true) IS NOT NULL)
    AND type NOT IN (SELECT type FROM skipped) ORDER BY type
  ON CONFLICT (name) DO UPDATE
  SET holder = CASE WHEN l.expires <= statement_timestamp() THEN excluded.holder ELSE l.holder END,
      expires = CASE WHEN l.expires <= statement_timestamp() OR l.holder = excluded.holder
                     THEN excluded.expires ELSE l.expires END
  RETURNING substr(name, length($4) + 1) AS type, holder, expires),
rivals AS (
  INSERT INTO caf_gossip_leases (name, holder, token, expires)
  SELECT $5::bytea || type, $1, 0, statement_timestamp() + $3 * interval '1 ms'
  FROM holders WHERE holder <> $1
  ON CONFLICT (name) DO UPDATE SET holder = excluded.holder, expires = excluded.expires)
SELECT h.holder, CASE WHEN h.holder <> $1 THEN $1 ELSE (
  SELECT holder FROM caf_gossip_leases
  WHERE name = $5 || h.type AND holder <> $1 AND expires > statement_timestamp()) END, h.expires
FROM (TABLE holders UNION ALL TABLE skipped) h ORDER BY array_position($2, h.type))";

constexpr const char* keys_sql = R"(
SELECT pg_is_in_recovery(), s.key FROM (SELECT) AS always LEFT JOIN (
  SELECT key, key_hash FROM caf_gossip_states
  WHERE type = $1::bytea AND key_hash > CASE WHEN $2::boolean THEN sha256($3::bytea) ELSE '' END
    AND is_live
  ORDER BY key_hash LIMIT $4::bigint) s ON true
ORDER BY s.key_hash)";

constexpr const char* load_key_type_sql = R"(
SELECT pg_is_in_recovery(), (SELECT key_type FROM caf_gossip_key_types WHERE type = $1::bytea))";

static_assert(no_wake == 9223372036854775807, "the writes store this number as NULL");

// Only a transaction that has written to the log waits for the standby. The weakest row lock does
// that, and neither blocks a writer nor fires a trigger. The epoch row stands in for a purged row.
constexpr sql_template barrier_sql{R"(
SELECT pg_snapshot_xmin(pg_current_snapshot()) FROM caf_gossip_states
WHERE type = $2::bytea AND key_hash IN (sha256($3::bytea), '')
  AND ${serial_settings}
LIMIT 1 FOR KEY SHARE)"};

// For rows of other tables. Any state will do, so no locked or deleted row can stop the barrier.
// The search starts at $2 and $3.
constexpr sql_template general_barrier_sql{R"(
SELECT pg_snapshot_xmin(pg_current_snapshot()) FROM caf_gossip_states
WHERE (type, key_hash) >= ($2::bytea, $3::bytea) AND ${serial_settings}
ORDER BY type, key_hash LIMIT 1 FOR KEY SHARE SKIP LOCKED)"};

// All writers lock rows in the order of type and key, so they cannot deadlock. A repeated write
// updates its row again: its commit then waits for the standby, which the first may not have done.
// The response has one byte for each write. A response larger than the server's send buffer would
// be sent before the commit, so a frozen or partitioned client would keep the rows locked.
constexpr sql_template update_batch_sql{R"(
WITH done AS (${update_rows:unnest($12::bytea[]), unnest($13::bytea[]), unnest($14::bytea[]),
               unnest($15::bigint[])} AND s.tag IN (w.expected, w.tag)
  RETURNING w.position)
SELECT CASE WHEN count(*) = cardinality($2) THEN repeat('1', cardinality($2)) ELSE (
  SELECT string_agg(CASE WHEN position IN (TABLE done) THEN '1' ELSE '0' END, '' ORDER BY position)
  FROM generate_series(1, cardinality($2)) AS position) END
FROM done)"};

// The same for a batch that creates or deletes an entity. A purge can delete a stamped row during
// the statement, so such a row is checked in the snapshot too. Without erasure, a first write needs
// no lookup.
constexpr sql_template write_batch_sql{R"(
WITH has_erasure AS (
  SELECT count((SELECT true FROM caf_gossip_states WHERE type = t.type AND key_hash = '')) > 0
  FROM (SELECT DISTINCT unnest($2::bytea[]) AS type) t),
done AS (
  INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state, wake_at
    ${if_json:, ${json_columns}})
  SELECT w.type, w.key_hash, ${stored_key}, w.shard, w.tag, w.expected, w.state,
         nullif(w.wake_at, 9223372036854775807) ${if_json:, ${json_values:w.tag}}
  FROM (SELECT *, sha256(key) AS key_hash
        FROM unnest($2::bytea[], $3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[],
                    $7::bigint[], $8::bytea[] ${if_json:, ${json_arrays}}) WITH ORDINALITY
          AS w(type, key, shard, tag, expected, wake_at, state
               ${if_json:, ${json_inputs}}, position)
        ORDER BY position OFFSET 0) w
  WHERE (SELECT ${knows_erasure} AND ${row_settings})
    AND (w.expected = 0 AND NOT (TABLE has_erasure) OR coalesce(
    (SELECT NOT ${is_stamped} OR s.tag = w.tag
       OR ${row_accepts:w.expected}
     FROM caf_gossip_states s WHERE s.type = w.type AND s.key_hash = w.key_hash),
    ${may_insert}))
  ORDER BY w.position
  ON CONFLICT (type, key_hash) DO UPDATE
  SET shard = excluded.shard, tag = excluded.tag, previous_tag = excluded.previous_tag
      ${if_json:, ${set_json}},
      state = excluded.state, wake_at = excluded.wake_at, ${set_key}
  WHERE ${row_accepts:excluded.previous_tag} OR s.tag = excluded.tag
  RETURNING s.type, s.key_hash)
SELECT CASE WHEN count(*) = cardinality($3::bytea[]) THEN repeat('1', cardinality($3)) ELSE (
  SELECT string_agg(CASE WHEN (type, sha256(key)) IN (TABLE done) THEN '1' ELSE '0' END, ''
                    ORDER BY position)
  FROM unnest($2::bytea[], $3::bytea[]) WITH ORDINALITY AS k(type, key, position)) END
FROM done)"};

// Planning a batch statement takes longer than a commit on a fast disk. These two do the same for
// a single write that expects no epoch, and does not insert a tombstone.
constexpr sql_template update_row_sql{R"(
UPDATE caf_gossip_states
SET shard = $4::bigint, tag = $5::bigint, previous_tag = $6::bigint, state = $8::bytea
    ${if_json:, (${json_columns}) = (SELECT ${json_row})},
    wake_at = nullif($7::bigint, 9223372036854775807),
    key = CASE ${if_erasure:WHEN (SELECT true FROM caf_gossip_states
                     WHERE type = $2 AND key_hash = '') THEN ''} WHEN key = '' THEN $3 ELSE key END
WHERE type = $2::bytea AND key_hash = sha256($3::bytea) AND (tag = $6 OR tag = $5)
  AND ${knows_erasure} AND ${row_settings} RETURNING '1')"};

constexpr sql_template insert_row_sql{R"(
INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state, wake_at
    ${if_json:, ${json_columns}})
SELECT $2::bytea, sha256($3::bytea), $3, $4::bigint, $5::bigint, $6::bigint, $8::bytea,
       nullif($7::bigint, 9223372036854775807) ${if_json:, ${json_row}}
WHERE ${knows_erasure} AND ${row_settings}
  AND ((SELECT tag > ${epoch_0} + 1 FROM caf_gossip_states
        WHERE type = $2 AND key_hash = '') IS NOT TRUE
       OR (SELECT tag = $5 FROM caf_gossip_states WHERE type = $2 AND key_hash = sha256($3)))
ON CONFLICT (type, key_hash) DO UPDATE SET tag = s.tag WHERE s.tag = $5 RETURNING '1')"};

constexpr sql_template record_key_type_sql{R"(
INSERT INTO caf_gossip_key_types AS k (type, key_type) SELECT $2::bytea, $3::bytea
WHERE ${serial_settings}
ON CONFLICT (type) DO UPDATE SET key_type = k.key_type RETURNING k.key_type)"};

// A new token is at least the time in microseconds, which a restore does not set back.
constexpr sql_template acquire_sql{R"(
INSERT INTO caf_gossip_leases AS l (name, holder, token, expires)
SELECT $2::bytea, $3::bytea, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint,
       clock_timestamp() + $5::bigint * interval '1 ms'
WHERE ${serial_settings}
ON CONFLICT (name) DO UPDATE
SET token = CASE WHEN l.holder = excluded.holder AND l.expires > clock_timestamp() THEN l.token
                 ELSE greatest(l.token + 1, excluded.token) END,
    holder = excluded.holder, expires = clock_timestamp() + $5::bigint * interval '1 ms'
WHERE l.holder = excluded.holder OR l.expires <= clock_timestamp()
RETURNING l.token)"};

constexpr sql_template release_sql{R"(
UPDATE caf_gossip_leases SET expires = '-infinity'
WHERE ${serial_settings} AND name = $2::bytea AND holder = $3::bytea)"};

template <class Field>
std::string write_array(std::span<const typed_write> writes, Field store_write::*field) {
  return binary_array(
      writes, [field](const typed_write& write) -> const Field& { return write.row->*field; });
}

std::string timeout_text(const session_limits& limits) {
  return std::to_string(limits.lock_timeout.count());
}

std::string row_timeout_text(const session_limits& limits) {
  // All rows of the batch wait while one of them is locked.
  constexpr std::chrono::milliseconds row_lock_timeout{100};
  return std::to_string(std::min(limits.lock_timeout, row_lock_timeout).count());
}

} // namespace

session_limits make_session_limits(std::chrono::milliseconds lock_timeout,
                                   std::size_t entity_calls_max) {
  constexpr std::size_t locks_max = 256; // The server lists all ids for each write.
  std::random_device device;
  const auto first =
      std::uniform_int_distribution<std::uint64_t>{0, std::uint64_t{1} << 62U}(device);
  return {lock_timeout, first, first + std::min(entity_calls_max, locks_max) - 1};
}

std::string limits_preamble(const session_limits& limits) {
  return "SELECT set_config('lock_timeout', '" + timeout_text(limits) + "', true), "
         + build_sql({"${planner_settings:true}, ${client_check:true}"});
}

statement direct_session_statement(int process_id, const session_limits& limits) {
  return {build_sql(direct_session_sql), {timeout_text(limits), std::to_string(process_id)}};
}

statement locked_rows_statement(std::span<const typed_write> writes) {
  return {locked_rows_sql,
          {binary_array(writes, &typed_write::type), write_array(writes, &store_write::key)}};
}

statement load_statement(std::span<const typed_key> keys, bool with_states) {
  return {build_sql(load_sql),
          {binary_array(keys, &typed_key::type),
           binary_array(keys, [](const typed_key& key) { return detail::key_hash(*key.row); }),
           binary_boolean(with_states)}};
}

std::vector<std::string> batch_parameters(std::span<const typed_write> writes,
                                          const session_limits& limits) {
  std::vector parameters{row_timeout_text(limits),
                         binary_array(writes, &typed_write::type),
                         write_array(writes, &store_write::key),
                         write_array(writes, &store_write::shard),
                         write_array(writes, &store_write::tag),
                         write_array(writes, &store_write::expected_tag),
                         write_array(writes, &store_write::wake_at)};
  parameters.push_back(write_array(writes, &store_write::state)); // Moves, unlike a list.
  parameters.push_back(binary_bigint(limits.first_lock));
  parameters.push_back(binary_bigint(limits.last_lock));
  return parameters;
}

std::vector<std::string> update_parameters(std::span<const typed_write> writes,
                                           const session_limits& limits) {
  auto parameters = batch_parameters(writes, limits);
  parameters.push_back(binary_array(
      writes, [](const typed_write& write) { return detail::key_hash(write.row->key); }));
  return parameters;
}

std::vector<std::string> row_parameters(const typed_write& write, const session_limits& limits) {
  const auto& row = *write.row;
  std::vector parameters{
      row_timeout_text(limits),  std::string{write.type}, row.key,
      binary_bigint(row.shard),  binary_bigint(row.tag),  binary_bigint(row.expected_tag),
      binary_bigint(row.wake_at)};
  parameters.push_back(row.state); // A list would copy it twice.
  parameters.push_back(binary_bigint(limits.first_lock));
  parameters.push_back(binary_bigint(limits.last_lock));
  return parameters;
}

bool depends_on_epoch(std::span<const typed_write> writes) {
  return std::ranges::any_of(writes, [](const typed_write& write) {
    const auto& row = *write.row;
    return row.expected_tag == no_row || detail::is_epoch_tag(row.expected_tag)
           || (row.state.empty() && row.wake_at == no_wake);
  });
}

statement append_json(statement request, std::span<const detail::json_row> rows) {
  using detail::json_row;
  if (rows.empty())
    return request;
  for (const auto field : {&json_row::id, &json_row::state, &json_row::problem})
    request.parameters.push_back(binary_array(rows, field));
  request.parameters.push_back(binary_array(rows, &json_row::format));
  return request;
}

statement write_statement(std::span<const typed_write> writes, const session_limits& limits,
                          std::span<const detail::json_row> json) {
  const sql_features features{.json = !json.empty(), .erasure = depends_on_epoch(writes)};
  const auto& write = *writes.front().row;
  if (writes.size() > 1 && !features.erasure)
    return append_json({build_sql(update_batch_sql, features), update_parameters(writes, limits)},
                       json);
  if (writes.size() > 1 || (write.state.empty() && write.expected_tag == no_row)
      || detail::is_epoch_tag(write.expected_tag))
    return append_json({build_sql(write_batch_sql, features), batch_parameters(writes, limits)},
                       json);
  return append_json(
      {build_sql(write.expected_tag == no_row ? insert_row_sql : update_row_sql, features),
       row_parameters(writes.front(), limits)},
      json);
}

statement barrier_statement(const typed_key& key, const session_limits& limits) {
  // Writes take the last lock only when all others are in use.
  return {build_sql(barrier_sql),
          {timeout_text(limits), std::string{key.type}, *key.row, binary_bigint(limits.last_lock)}};
}

statement general_barrier_statement(const session_limits& limits) {
  return {build_sql(general_barrier_sql),
          {timeout_text(limits), "", "", binary_bigint(limits.last_lock)}};
}

statement wakeups_statement(std::span<const detail::typed_query> queries) {
  const auto array_of = [&](auto field) {
    return binary_array(queries,
                        [&](const detail::typed_query& typed) { return field(*typed.query); });
  };
  return {wakeups_sql,
          {binary_array(queries, &detail::typed_query::type),
           array_of([](const wakeup_query& query) { return shard_mask(query.shards); }),
           array_of([](const wakeup_query& query) { return query.from; }),
           array_of([](const wakeup_query& query) { return query.until; }),
           array_of([](const wakeup_query& query) { return query.after_key.has_value(); }),
           array_of([](const wakeup_query& query) { return query.after_key.value_or(""); }),
           array_of([](const wakeup_query& query) { return bigint_limit(query.limit); })}};
}

statement claim_statement(const std::string& cluster, std::span<const std::string> types,
                          std::chrono::milliseconds term) {
  return {claim_sql,
          {cluster, binary_array(types, std::identity{}), binary_bigint(term.count()),
           std::string{detail::holder_prefix}, std::string{detail::rival_prefix}}};
}

statement keys_statement(const std::string& type, const std::optional<std::string>& after,
                         std::size_t limit) {
  return {keys_sql,
          {type, binary_boolean(after.has_value()), after.value_or(""),
           binary_bigint(bigint_limit(limit))}};
}

statement load_key_type_statement(const std::string& type) {
  return {load_key_type_sql, {type}};
}

statement record_key_type_statement(const std::string& type, const std::string& key_type,
                                    const session_limits& limits) {
  return {build_sql(record_key_type_sql),
          {timeout_text(limits), type, key_type, binary_bigint(limits.last_lock)}};
}

statement acquire_statement(const std::string& name, const std::string& holder,
                            std::chrono::milliseconds term, const session_limits& limits) {
  return {build_sql(acquire_sql),
          {timeout_text(limits), name, holder, binary_bigint(limits.last_lock + 1),
           binary_bigint(term.count())}};
}

statement release_statement(const std::string& name, const std::string& holder,
                            const session_limits& limits) {
  return {build_sql(release_sql),
          {timeout_text(limits), name, holder, binary_bigint(limits.last_lock + 1)}};
}

} // namespace caf_gossip::postgres
