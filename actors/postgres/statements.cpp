#include "actors/postgres/statements.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <type_traits>

namespace caf_gossip::postgres {

namespace {

// The lateral subquery with LIMIT forces one index lookup for each key, whatever the statistics.
constexpr const char* load_sql = R"(
SELECT pg_is_in_recovery(), s.tag, CASE WHEN $3::boolean THEN s.state END
FROM unnest($2::bytea[]) WITH ORDINALITY AS k(key, position) LEFT JOIN LATERAL (
  SELECT tag, state FROM caf_gossip_states
  WHERE type = $1::bytea AND key_hash = sha256(k.key) LIMIT 1) s ON true
ORDER BY k.position)";

// Each write has this condition, which the server evaluates before it locks a row. The settings
// last until the commit. Behind a pooler, session settings belong to other clients.
#define CAF_GOSSIP_WRITE_SETTINGS                                                                  \
  "set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', "   \
  "CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE "       \
  "'on' END, true) IS NOT NULL"

// All writers lock rows in the order of their keys, so they cannot deadlock. A repeated write
// updates its row again: its commit then waits for the standby, which the first may not have done.
// The response has one byte for each write. A response larger than the server's send buffer would
// be sent before the commit, so a frozen or partitioned client would keep the rows locked.
constexpr const char* write_batch_sql = R"(
WITH done AS (
  INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state)
  SELECT $2::bytea, sha256(w.key), w.key, w.shard, w.tag, w.expected, w.state
  FROM unnest($3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[], $7::bytea[])
    AS w(key, shard, tag, expected, state)
  WHERE (SELECT )" CAF_GOSSIP_WRITE_SETTINGS R"() AND (w.expected = 0 OR
    (SELECT true FROM caf_gossip_states WHERE type = $2::bytea AND key_hash = sha256(w.key)))
  ORDER BY w.key
  ON CONFLICT (type, key_hash) DO UPDATE
  SET shard = excluded.shard, tag = excluded.tag, previous_tag = excluded.previous_tag,
      state = excluded.state
  WHERE s.tag = excluded.previous_tag OR s.tag = excluded.tag
  RETURNING s.key)
SELECT string_agg(CASE WHEN key IN (SELECT key FROM done) THEN '1' ELSE '0' END, '' ORDER BY position)
FROM unnest($3::bytea[]) WITH ORDINALITY AS k(key, position))";

// Planning the batch statement takes longer than a commit on a fast disk. These two do the same for
// a single write.
constexpr const char* update_row_sql = R"(
UPDATE caf_gossip_states
SET shard = $4::bigint, tag = $5::bigint, previous_tag = $6::bigint, state = $7::bytea
WHERE type = $2::bytea AND key_hash = sha256($3::bytea) AND (tag = $6 OR tag = $5)
  AND )" CAF_GOSSIP_WRITE_SETTINGS " RETURNING '1'";

constexpr const char* insert_row_sql = R"(
INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state)
SELECT $2::bytea, sha256($3::bytea), $3, $4::bigint, $5::bigint, $6::bigint, $7::bytea
WHERE )" CAF_GOSSIP_WRITE_SETTINGS R"(
ON CONFLICT (type, key_hash) DO UPDATE SET tag = s.tag WHERE s.tag = $5 RETURNING '1')";

constexpr const char* acquire_sql = R"(
INSERT INTO caf_gossip_leases AS l (name, holder, token, expires)
SELECT $2::bytea, $3::bytea, 1, clock_timestamp() + $4::bigint * interval '1 ms'
WHERE )" CAF_GOSSIP_WRITE_SETTINGS R"(
ON CONFLICT (name) DO UPDATE
SET token = l.token + (l.holder <> excluded.holder OR l.expires <= clock_timestamp())::int,
    holder = excluded.holder, expires = clock_timestamp() + $4::bigint * interval '1 ms'
WHERE l.holder = excluded.holder OR l.expires <= clock_timestamp()
RETURNING l.token)";

constexpr const char* release_sql = R"(
UPDATE caf_gossip_leases SET expires = '-infinity'
WHERE )" CAF_GOSSIP_WRITE_SETTINGS " AND name = $2::bytea AND holder = $3::bytea";

#undef CAF_GOSSIP_WRITE_SETTINGS

void append_big_endian(std::string& bytes, std::uint64_t value, unsigned size) {
  while (size-- > 0)
    bytes += static_cast<char>(value >> (8 * size));
}

std::string binary_bigint(std::uint64_t value) {
  std::string bytes;
  append_big_endian(bytes, value, 8);
  return bytes;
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
      append_big_endian(bytes, value, 8);
    } else {
      append_big_endian(bytes, value.size(), 4);
      bytes += value;
    }
  }
  return bytes;
}

} // namespace

statement load_statement(const std::string& type, std::span<const std::string> keys,
                         bool with_states) {
  return {load_sql,
          {type, binary_array(keys, std::identity{}), std::string(1, with_states ? '\1' : '\0')}};
}

statement write_statement(const std::string& type, std::span<const store_write> writes,
                          std::chrono::milliseconds lock_timeout) {
  if (const auto& write = writes.front(); writes.size() == 1)
    return {write.expected_tag == no_row ? insert_row_sql : update_row_sql,
            {std::to_string(lock_timeout.count()), type, write.key, binary_bigint(write.shard),
             binary_bigint(write.tag), binary_bigint(write.expected_tag), write.state}};
  statement request{
      write_batch_sql,
      {std::to_string(lock_timeout.count()), type, binary_array(writes, &store_write::key),
       binary_array(writes, &store_write::shard), binary_array(writes, &store_write::tag),
       binary_array(writes, &store_write::expected_tag)}};
  request.parameters.push_back(binary_array(writes, &store_write::state)); // Moves, unlike a list.
  return request;
}

statement acquire_statement(const std::string& name, const std::string& holder,
                            std::chrono::milliseconds term,
                            std::chrono::milliseconds lock_timeout) {
  const auto term_ms = binary_bigint(static_cast<std::uint64_t>(term.count()));
  return {acquire_sql, {std::to_string(lock_timeout.count()), name, holder, term_ms}};
}

statement release_statement(const std::string& name, const std::string& holder,
                            std::chrono::milliseconds lock_timeout) {
  return {release_sql, {std::to_string(lock_timeout.count()), name, holder}};
}

} // namespace caf_gossip::postgres
