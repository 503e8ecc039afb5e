#include "actors/stores/postgres/statements.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <random>
#include <type_traits>

namespace caf_gossip::postgres {

namespace {

// It changes no data, so its commit waits for neither the disk nor the standby.
constexpr const char* locked_rows_sql = R"(
SELECT string_agg(CASE
  WHEN (SELECT true FROM caf_gossip_states WHERE type = $1::bytea AND key_hash = sha256(k.key))
   AND (SELECT true FROM caf_gossip_states WHERE type = $1::bytea AND key_hash = sha256(k.key)
        FOR NO KEY UPDATE SKIP LOCKED) IS NULL THEN '1' ELSE '0' END, '' ORDER BY position),
  set_config('synchronous_commit', 'off', true)
FROM unnest($2::bytea[]) WITH ORDINALITY AS k(key, position))";

// The lateral subquery with LIMIT forces one index lookup for each key, whatever the statistics.
constexpr const char* load_sql = R"(
SELECT pg_is_in_recovery(), s.tag, CASE WHEN $3::boolean THEN s.state END, s.xmin,
       (SELECT pg_snapshot_xmax(pg_current_snapshot())
        WHERE $3 AND current_setting('synchronous_standby_names') <> '')
FROM unnest($2::bytea[]) WITH ORDINALITY AS k(key, position) LEFT JOIN LATERAL (
  SELECT tag, state, xmin FROM caf_gossip_states
  WHERE type = $1::bytea AND key_hash = sha256(k.key) LIMIT 1) s ON true
ORDER BY k.position)";

// Rows of other shards are skipped within the index. $2 has a digit for each shard, the highest
// first. The empty string sorts before all hashes.
constexpr const char* wakeups_sql = R"(
SELECT pg_is_in_recovery(), w.wake_at,
       (SELECT key FROM caf_gossip_states WHERE type = $1::bytea AND key_hash = w.key_hash)
FROM (SELECT) AS always LEFT JOIN (
  SELECT wake_at, key_hash FROM caf_gossip_states
  WHERE type = $1::bytea AND wake_at BETWEEN $3::bigint AND $4::bigint
    AND (wake_at, key_hash) > ($3, CASE WHEN $5::boolean THEN sha256($6::bytea) ELSE '' END)
    AND get_byte($2::bytea, 4095 - shard) = 49
  ORDER BY wake_at, key_hash LIMIT $7::bigint) w ON true
ORDER BY w.wake_at, w.key_hash)";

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

// Each write has this condition, which the server evaluates before it locks a row. The settings
// last until the commit. Behind a pooler, session settings belong to other clients. A higher
// `client_min_messages` would hide the warning of a cancelled commit.
#define CAF_GOSSIP_WRITE_SETTINGS                                                                  \
  "set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', "   \
  "CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE "       \
  "'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL"

// Takes a free one of the `writer_locks`, or waits for the first. In a preamble, the lock would be
// held while the rest of the request is lost in a partition.
#define CAF_GOSSIP_ROW_SETTINGS                                                                    \
  CAF_GOSSIP_WRITE_SETTINGS                                                                        \
  " AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS id WHERE "          \
  "pg_try_advisory_xact_lock(id) LIMIT 1), (SELECT pg_advisory_xact_lock($9) IS NOT NULL))"

// Only a transaction that has written to the log waits for the standby. The weakest row lock does
// that, and neither blocks a writer nor fires a trigger. While the standby is away, the advisory
// lock lets the retries of one process time out, so that they do not use up the server's sessions.
constexpr const char* barrier_sql = R"(
SELECT pg_snapshot_xmin(pg_current_snapshot()) FROM caf_gossip_states
WHERE type = $2::bytea AND key_hash = sha256($3::bytea)
  AND (SELECT pg_advisory_xact_lock($4::bigint) IS NOT NULL WHERE )" CAF_GOSSIP_WRITE_SETTINGS R"()
FOR KEY SHARE)";

// All writers lock rows in the order of their keys, so they cannot deadlock. A repeated write
// updates its row again: its commit then waits for the standby, which the first may not have done.
// The response has one byte for each write. A response larger than the server's send buffer would
// be sent before the commit, so a frozen or partitioned client would keep the rows locked.
constexpr const char* write_batch_sql = R"(
WITH done AS (
  INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state, wake_at)
  SELECT $2::bytea, w.key_hash, w.key, w.shard, w.tag, w.expected, w.state,
         nullif(w.wake_at, 9223372036854775807)
  FROM (SELECT *, sha256(key) AS key_hash
        FROM unnest($3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[], $7::bigint[], $8::bytea[])
          AS w(key, shard, tag, expected, wake_at, state)
        ORDER BY key OFFSET 0) w
  WHERE (SELECT )" CAF_GOSSIP_ROW_SETTINGS R"() AND (w.expected = 0 OR
    (SELECT true FROM caf_gossip_states WHERE type = $2::bytea AND key_hash = w.key_hash))
  ORDER BY w.key
  ON CONFLICT (type, key_hash) DO UPDATE
  SET shard = excluded.shard, tag = excluded.tag, previous_tag = excluded.previous_tag,
      state = excluded.state, wake_at = excluded.wake_at
  WHERE s.tag = excluded.previous_tag OR s.tag = excluded.tag
  RETURNING s.key)
SELECT string_agg(CASE WHEN key IN (SELECT key FROM done) THEN '1' ELSE '0' END, '' ORDER BY position)
FROM unnest($3::bytea[]) WITH ORDINALITY AS k(key, position))";

// Planning the batch statement takes longer than a commit on a fast disk. These two do the same for
// a single write.
constexpr const char* update_row_sql = R"(
UPDATE caf_gossip_states
SET shard = $4::bigint, tag = $5::bigint, previous_tag = $6::bigint, state = $8::bytea,
    wake_at = nullif($7::bigint, 9223372036854775807)
WHERE type = $2::bytea AND key_hash = sha256($3::bytea) AND (tag = $6 OR tag = $5)
  AND )" CAF_GOSSIP_ROW_SETTINGS " RETURNING '1'";

constexpr const char* insert_row_sql = R"(
INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state, wake_at)
SELECT $2::bytea, sha256($3::bytea), $3, $4::bigint, $5::bigint, $6::bigint, $8::bytea,
       nullif($7::bigint, 9223372036854775807)
WHERE )" CAF_GOSSIP_ROW_SETTINGS R"(
ON CONFLICT (type, key_hash) DO UPDATE SET tag = s.tag WHERE s.tag = $5 RETURNING '1')";

constexpr const char* record_key_type_sql = R"(
INSERT INTO caf_gossip_key_types AS k (type, key_type) SELECT $2::bytea, $3::bytea
WHERE )" CAF_GOSSIP_WRITE_SETTINGS R"(
ON CONFLICT (type) DO UPDATE SET key_type = k.key_type RETURNING k.key_type)";

// A new token is at least the time in microseconds, which a restore does not set back.
constexpr const char* acquire_sql = R"(
INSERT INTO caf_gossip_leases AS l (name, holder, token, expires)
SELECT $2::bytea, $3::bytea, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint,
       clock_timestamp() + $4::bigint * interval '1 ms'
WHERE )" CAF_GOSSIP_WRITE_SETTINGS R"(
ON CONFLICT (name) DO UPDATE
SET token = CASE WHEN l.holder = excluded.holder AND l.expires > clock_timestamp() THEN l.token
                 ELSE greatest(l.token + 1, excluded.token) END,
    holder = excluded.holder, expires = clock_timestamp() + $4::bigint * interval '1 ms'
WHERE l.holder = excluded.holder OR l.expires <= clock_timestamp()
RETURNING l.token)";

constexpr const char* release_sql = R"(
UPDATE caf_gossip_leases SET expires = '-infinity'
WHERE )" CAF_GOSSIP_WRITE_SETTINGS " AND name = $2::bytea AND holder = $3::bytea";

#undef CAF_GOSSIP_ROW_SETTINGS
#undef CAF_GOSSIP_WRITE_SETTINGS

void append_big_endian(std::string& bytes, std::uint64_t value, unsigned size) {
  while (size-- > 0)
    bytes += static_cast<char>(value >> (8 * size));
}

template <class Integer>
std::string binary_bigint(Integer value) {
  std::string bytes;
  append_big_endian(bytes, static_cast<std::uint64_t>(value), 8);
  return bytes;
}

std::string binary_boolean(bool value) {
  return {value ? '\1' : '\0'};
}

std::string binary_limit(std::size_t limit) {
  return binary_bigint(std::min<std::uint64_t>(limit, std::numeric_limits<std::int64_t>::max()));
}

/// Encodes one field of all items as a `bytea[]` or `bigint[]`, in the format of `array_recv`.
template <class Item, class Field>
std::string binary_array(std::span<const Item> items, Field field) {
  constexpr bool is_number =
      std::is_integral_v<std::remove_cvref_t<std::invoke_result_t<Field, const Item&>>>;
  constexpr std::size_t element_oid = is_number ? 20 : 17;
  std::string bytes;
  // Dimensions, flags, element type, length, lower bound.
  for (const auto word :
       {std::size_t{1}, std::size_t{0}, element_oid, items.size(), std::size_t{1}})
    append_big_endian(bytes, word, 4);
  for (const auto& item : items) {
    const auto& value = std::invoke(field, item);
    if constexpr (is_number) {
      append_big_endian(bytes, 8, 4);
      append_big_endian(bytes, static_cast<std::uint64_t>(value), 8);
    } else {
      append_big_endian(bytes, value.size(), 4);
      bytes += value;
    }
  }
  return bytes;
}

std::uint64_t random_lock_id() {
  std::random_device device;
  return std::uniform_int_distribution<std::uint64_t>{0, std::uint64_t{1} << 62U}(device);
}

} // namespace

statement lock_timeout_preamble(std::chrono::milliseconds lock_timeout) {
  return {"SELECT set_config('lock_timeout', $1::text, true)",
          {std::to_string(lock_timeout.count())}};
}

writer_locks make_writer_locks(std::size_t count) {
  constexpr std::size_t count_max = 256; // The server lists all ids for each write.
  const auto first = random_lock_id();
  return {first, first + std::min(count, count_max) - 1};
}

statement locked_rows_statement(const std::string& type, std::span<const store_write> writes) {
  return {locked_rows_sql, {type, binary_array(writes, &store_write::key)}};
}

statement load_statement(const std::string& type, std::span<const std::string> keys,
                         bool with_states) {
  return {load_sql, {type, binary_array(keys, std::identity{}), binary_boolean(with_states)}};
}

statement write_statement(const std::string& type, std::span<const store_write> writes,
                          std::chrono::milliseconds lock_timeout, writer_locks locks) {
  if (const auto& write = writes.front(); writes.size() == 1)
    return {write.expected_tag == no_row ? insert_row_sql : update_row_sql,
            {std::to_string(lock_timeout.count()), type, write.key, binary_bigint(write.shard),
             binary_bigint(write.tag), binary_bigint(write.expected_tag),
             binary_bigint(write.wake_at), write.state, binary_bigint(locks.first),
             binary_bigint(locks.last)}};
  statement request{
      write_batch_sql,
      {std::to_string(lock_timeout.count()), type, binary_array(writes, &store_write::key),
       binary_array(writes, &store_write::shard), binary_array(writes, &store_write::tag),
       binary_array(writes, &store_write::expected_tag),
       binary_array(writes, &store_write::wake_at)}};
  request.parameters.push_back(binary_array(writes, &store_write::state)); // Moves, unlike a list.
  request.parameters.push_back(binary_bigint(locks.first));
  request.parameters.push_back(binary_bigint(locks.last));
  return request;
}

statement barrier_statement(const std::string& type, const std::string& key,
                            std::chrono::milliseconds lock_timeout) {
  static const auto lock_of_process = random_lock_id();
  return {barrier_sql,
          {std::to_string(lock_timeout.count()), type, key, binary_bigint(lock_of_process)}};
}

statement wakeups_statement(const std::string& type, const wakeup_query& query) {
  return {wakeups_sql,
          {type, query.shards.to_string(), binary_bigint(query.from), binary_bigint(query.until),
           binary_boolean(query.after_key.has_value()), query.after_key.value_or(""),
           binary_limit(query.limit)}};
}

statement keys_statement(const std::string& type, const std::optional<std::string>& after,
                         std::size_t limit) {
  return {keys_sql,
          {type, binary_boolean(after.has_value()), after.value_or(""), binary_limit(limit)}};
}

statement load_key_type_statement(const std::string& type) {
  return {load_key_type_sql, {type}};
}

statement record_key_type_statement(const std::string& type, const std::string& key_type,
                                    std::chrono::milliseconds lock_timeout) {
  return {record_key_type_sql, {std::to_string(lock_timeout.count()), type, key_type}};
}

statement acquire_statement(const std::string& name, const std::string& holder,
                            std::chrono::milliseconds term,
                            std::chrono::milliseconds lock_timeout) {
  const auto term_ms = binary_bigint(term.count());
  return {acquire_sql, {std::to_string(lock_timeout.count()), name, holder, term_ms}};
}

statement release_statement(const std::string& name, const std::string& holder,
                            std::chrono::milliseconds lock_timeout) {
  return {release_sql, {std::to_string(lock_timeout.count()), name, holder}};
}

} // namespace caf_gossip::postgres
