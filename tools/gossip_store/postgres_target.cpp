#include "tools/gossip_store/postgres_target.hpp"

#include <array>
#include <cstddef>
#include <string_view>
#include <utility>

#include "actors/stores/postgres/statements/binary_format.hpp"
#include "actors/stores/postgres/statements/schema.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace caf_gossip::tools {

using postgres::binary_bigint;

namespace {

constexpr const char* create_checkpoint_sql = R"(
CREATE TABLE IF NOT EXISTS caf_gossip_copy (
  id boolean PRIMARY KEY DEFAULT true, digest bigint NOT NULL, copied bigint NOT NULL,
  is_complete boolean NOT NULL DEFAULT false))";

constexpr const char* begin_copy_sql = R"(
WITH closed AS (UPDATE caf_gossip_meta SET format = -abs(format))
INSERT INTO caf_gossip_copy (digest, copied) VALUES ($1::bigint, 0))";

constexpr const char* restart_copy_sql = R"(
WITH claimed AS (
  UPDATE caf_gossip_copy SET digest = $1::bigint, copied = 0 WHERE NOT is_complete RETURNING 1),
states AS (DELETE FROM caf_gossip_states WHERE EXISTS (TABLE claimed)),
items AS (DELETE FROM caf_gossip_items WHERE EXISTS (TABLE claimed)),
receipts AS (DELETE FROM caf_gossip_receipts WHERE EXISTS (TABLE claimed)),
messages AS (DELETE FROM caf_gossip_inbox WHERE EXISTS (TABLE claimed))
DELETE FROM caf_gossip_key_types WHERE EXISTS (TABLE claimed))";

// It changes nothing once a batch of the new copy has committed.
constexpr const char* clear_feed_sql = R"(
WITH claimed AS (UPDATE caf_gossip_copy SET copied = 0 WHERE copied = 0 AND NOT is_complete RETURNING 1),
events AS (DELETE FROM caf_gossip_events WHERE EXISTS (TABLE claimed)),
followers AS (DELETE FROM caf_gossip_followers WHERE EXISTS (TABLE claimed))
UPDATE caf_gossip_feed_meta SET start_position = 0, start_stamp = 0 WHERE EXISTS (TABLE claimed))";

constexpr const char* count_feed_sql =
    "SELECT count(*), (SELECT count(*) FROM caf_gossip_followers) FROM caf_gossip_events";

// Later messages must sort behind the copied messages.
constexpr const char* count_copied_sql = R"(
SELECT (SELECT count(*) FROM caf_gossip_states), (SELECT count(*) FROM caf_gossip_items),
       (SELECT count(*) FROM caf_gossip_receipts), count(*),
       setval(pg_get_serial_sequence('caf_gossip_inbox', 'position'), max(position))
FROM caf_gossip_inbox)";

constexpr const char* complete_copy_sql = R"(
WITH claimed AS (
  UPDATE caf_gossip_copy SET is_complete = true
  WHERE digest = $1::bigint AND copied = $2::bigint RETURNING 1)
UPDATE caf_gossip_meta SET format = abs(format) WHERE EXISTS (TABLE claimed) RETURNING 1)";

// `insert` joins with `claimed`. The columns of the batch are the arrays from $4 on.
// clang-format off
#define CAF_GOSSIP_BATCH(insert) \
  "WITH claimed AS (UPDATE caf_gossip_copy SET copied = copied + $3::bigint WHERE digest = " \
  "$1::bigint AND copied = $2::bigint RETURNING 1), inserted AS (" insert ") TABLE claimed"

/// In the order of `row_kind`. sql_fragments.hpp describes the rows of epochs and erased keys.
constexpr std::array append_sql{
CAF_GOSSIP_BATCH(
  "INSERT INTO caf_gossip_key_types (type, key_type) "
  "SELECT r.* FROM claimed, unnest($4::bytea[], $5::bytea[]) r "
  "ON CONFLICT (type) DO UPDATE SET key_type = excluded.key_type"),
CAF_GOSSIP_BATCH(
  "INSERT INTO caf_gossip_leases AS l (name, token, holder, expires) "
  "SELECT r.*, '', '-infinity' FROM claimed, unnest($4::bytea[], $5::bigint[]) r "
  "ON CONFLICT (name) DO UPDATE SET token = greatest(l.token, excluded.token)"),
CAF_GOSSIP_BATCH(
  "INSERT INTO caf_gossip_states (type, key_hash, key, shard, tag, previous_tag, state) "
  "SELECT type, '', '', 0, ${epoch_0} + epoch, purged_at, '' "
  "FROM claimed, unnest($4::bytea[], $5::bigint[], $6::bigint[]) r(type, epoch, purged_at)"),
CAF_GOSSIP_BATCH(
  "INSERT INTO caf_gossip_states (type, key_hash, key, shard, tag, previous_tag, state, wake_at) "
  "SELECT type, sha256(key), key, shard, tag, 0, state, nullif(wake_at, 9223372036854775807) "
  "FROM claimed, unnest($4::bytea[], $5::bytea[], $6::bytea[], $7::bigint[], $8::bigint[], "
  "$9::bigint[]) r(type, key, state, shard, tag, wake_at)"),
CAF_GOSSIP_BATCH(
  "INSERT INTO caf_gossip_states (type, key_hash, key, shard, tag, previous_tag, state) "
  "SELECT type, key_hash, '', 0, tag, "
  "CASE stamp WHEN 0 THEN 0 ELSE (${epoch_0} + stamp) # 4294967296 END, '' "
  "FROM claimed, unnest($4::bytea[], $5::bytea[], $6::bigint[], $7::bigint[]) "
  "r(type, key_hash, tag, stamp)"),
CAF_GOSSIP_BATCH(
  "INSERT INTO caf_gossip_items (type, key_hash, name_hash, name, value) "
  "SELECT type, sha256(key), sha256(name), name, value "
  "FROM claimed, unnest($4::bytea[], $5::bytea[], $6::bytea[], $7::bytea[]) "
  "r(type, key, name, value)"),
CAF_GOSSIP_BATCH(
  "INSERT INTO caf_gossip_receipts (type, key_hash, id_hash, value, expires_at) "
  "SELECT type, key_hash, sha256(id), value, expires_at "
  "FROM claimed, unnest($4::bytea[], $5::bytea[], $6::bytea[], $7::bytea[], $8::bigint[]) "
  "r(type, key_hash, id, value, expires_at)"),
CAF_GOSSIP_BATCH(
  "INSERT INTO caf_gossip_inbox (key_hash, type, key, sender_type, sender_key, payload, "
  "last_error, context, position, shard, sender_tag, mark, sent_at, attempts, evidence) "
  "OVERRIDING SYSTEM VALUE SELECT sha256(key), r.* "
  "FROM claimed, unnest($4::bytea[], $5::bytea[], $6::bytea[], $7::bytea[], $8::bytea[], "
  "$9::bytea[], array_replace($10::bytea[], '', NULL), $11::bigint[], $12::bigint[], "
  "$13::bigint[], $14::bigint[], $15::bigint[], $16::bigint[], $17::bigint[]) r(type, key)"),
CAF_GOSSIP_BATCH(
  "UPDATE caf_gossip_feed_meta "
  "SET start_position = ($4::bigint[])[1], start_stamp = ($5::bigint[])[1] FROM claimed"),
CAF_GOSSIP_BATCH(
  "INSERT INTO caf_gossip_events (type, key_hash, key, context, payload, position, stamp, "
  "batch_end, time_ms, inbox_position, is_deletion) "
  "SELECT type, sha256(kept), kept, nullif(context, ''), nullif(payload, ''), position, stamp, "
  "batch_end, time_ms, inbox_position, is_deletion "
  "FROM claimed, unnest($4::bytea[], $5::bytea[], $6::bytea[], $7::bytea[], $8::bigint[], "
  "$9::bigint[], $10::bigint[], $11::bigint[], $12::bigint[], $13::bigint[]) "
  "r(type, key, context, payload, position, stamp, batch_end, time_ms, inbox_position, "
  "is_deletion), LATERAL (SELECT CASE WHEN payload <> '' THEN key END AS kept) k"),
CAF_GOSSIP_BATCH(
  "INSERT INTO caf_gossip_followers (name, source_type, target_type, target_key, position, stamp, "
  "is_dropped) SELECT convert_from(name, 'UTF8'), nullif(source_type, ''), target_type, "
  "target_key, position, stamp, is_dropped FROM claimed, unnest($4::bytea[], $5::bytea[], "
  "$6::bytea[], $7::bytea[], $8::bigint[], $9::bigint[], $10::bigint[]) "
  "r(name, source_type, target_type, target_key, position, stamp, is_dropped)")};
// clang-format on
static_assert(append_sql.size() == row_kind_names.size());

#undef CAF_GOSSIP_BATCH

constexpr const char* moved_checkpoint = "another session has moved the checkpoint of the copy";

} // namespace

postgres_target::postgres_target(const std::string& connection_string)
    : postgres_session(connection_string), connection_string_(connection_string) {}

std::optional<copy_checkpoint> postgres_target::connect() {
  constexpr const char* sql = "SELECT digest, copied, is_complete FROM caf_gossip_copy";
  reconnect();
  if (!has_rows(sql))
    return std::nullopt;
  const auto found = require(execute({sql}, batch_timeout));
  return copy_checkpoint{found.number(0, 0), found.number(0, 1), found.number(0, 2) != 0};
}

bool postgres_target::has_entities() {
  return has_rows("SELECT FROM caf_gossip_states ORDER BY type, key_hash LIMIT 1");
}

void postgres_target::begin(const source_summary& source) {
  if (has_entities() || has_rows("SELECT FROM caf_gossip_events ORDER BY position LIMIT 1"))
    refuse("it already contains entities or events; copy into an empty database or schema");
  if (has_rows("SELECT FROM caf_gossip_leases WHERE expires > clock_timestamp() LIMIT 1"))
    refuse("hosts are using it; stop them, and wait until their leases expire (usually 30 s)");
  const auto created =
      postgres_store::open(connection_string_, {batch_timeout}).and_then([](const auto& store) {
        return static_cast<postgres_store&>(*store).prepare_groups();
      });
  if (!created)
    throw std::runtime_error{created.error().text};
  require(execute({create_checkpoint_sql}, batch_timeout));
  require(execute({begin_copy_sql, {binary_bigint(source.digest)}}, batch_timeout));
}

void postgres_target::restart(const source_summary& source) {
  // 0.5.0 may have begun the copy.
  require(execute(postgres::add_inbox_details_statement(), batch_timeout));
  require(execute({restart_copy_sql, {binary_bigint(source.digest)}}, table_scan_timeout));
}

void postgres_target::prepare_feed(const source_summary& source) {
  if (source.count(row_kind::feed) > 0)
    require(execute(postgres::create_feed_statement(), batch_timeout));
  if (has_rows("SELECT FROM caf_gossip_feed_meta"))
    require(execute({clear_feed_sql}, table_scan_timeout));
}

void postgres_target::append(const copy_checkpoint& previous, std::span<const copied_row> batch) {
  const auto& first = batch.front();
  const auto kind = static_cast<std::size_t>(first.kind);
  postgres::statement request{
      postgres::build_sql({append_sql[kind]}),
      {binary_bigint(previous.digest), binary_bigint(previous.rows), binary_bigint(batch.size())}};
  for (std::size_t column = 0; column < first.strings.size(); ++column)
    request.parameters.push_back(postgres::binary_array(
        batch, [&](const copied_row& row) { return std::string_view{row.strings[column]}; }));
  for (std::size_t column = 0; column < first.numbers.size(); ++column)
    request.parameters.push_back(
        postgres::binary_array(batch, [&](const copied_row& row) { return row.numbers[column]; }));
  const auto context = std::string{"cannot write "} + row_kind_names[kind] + ": ";
  if (require(execute(request, batch_timeout), context).size() == 0)
    throw transient_failure{moved_checkpoint};
}

void postgres_target::complete(const source_summary& source) {
  auto counts = require(execute({count_copied_sql}, table_scan_timeout));
  const auto verify = [&](int column, const std::string& table, std::uint64_t copied) {
    if (const auto found = counts.number(0, column); found != copied)
      refuse(table + " has " + std::to_string(found) + " rows, expected " + std::to_string(copied)
             + "; remove the trigger or stop the program that changes it, then use --restart");
  };
  verify(0, "caf_gossip_states",
         source.count(row_kind::state) + source.count(row_kind::erased_key)
             + source.count(row_kind::epoch));
  verify(1, "caf_gossip_items", source.count(row_kind::item));
  verify(2, "caf_gossip_receipts", source.count(row_kind::receipt));
  verify(3, "caf_gossip_inbox", source.count(row_kind::message));
  if (source.count(row_kind::feed) > 0) {
    counts = require(execute({count_feed_sql}, table_scan_timeout));
    verify(0, "caf_gossip_events", source.count(row_kind::event));
    verify(1, "caf_gossip_followers", source.count(row_kind::follower));
  }
  if (source.count(row_kind::epoch) > 0)
    require(execute(postgres::erasure_guard_statement(), batch_timeout));
  const postgres::statement request{complete_copy_sql,
                                    {binary_bigint(source.digest), binary_bigint(source.rows)}};
  if (require(execute(request, batch_timeout)).size() == 0)
    throw transient_failure{moved_checkpoint};
}

} // namespace caf_gossip::tools
