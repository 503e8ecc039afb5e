// The calls that enable erasure and purge tombstones.
#include <atomic>
#include <chrono>
#include <string>
#include <thread>
#include <utility>

#include "actors/stores/deletion_markers.hpp"
#include "actors/stores/feed_store.hpp"
#include "actors/stores/postgres/binary_format.hpp"
#include "actors/stores/postgres/calls.hpp"
#include "actors/stores/postgres/connection.hpp"
#include "actors/stores/postgres/group_tables.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/schema.hpp"
#include "actors/stores/postgres/sql_builder.hpp"
#include "caf_gossip/group_support.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace caf_gossip {

namespace {

/// Lets a waiting call take the connection, because the pool is not fair.
constexpr std::chrono::milliseconds purge_page_pause{2};

constexpr postgres::sql_template add_epoch_sql{R"(
INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state)
SELECT $2::bytea, $3::bytea, '', 0, ${epoch_0}, 0, ''
WHERE ${knows_erasure} AND ${serial_settings}
ON CONFLICT (type, key_hash) DO UPDATE SET tag = s.tag)"};

// Writes check the epoch in their snapshots, without a lock. So the epoch advances only when each
// snapshot contains the last purge. A frozen row can have a negative age.
constexpr postgres::sql_template advance_epoch_sql{R"(
WITH epoch AS MATERIALIZED (
  SELECT tag, age(xmin) AS age FROM caf_gossip_states WHERE type = $2::bytea AND key_hash = ''),
advanced AS (
  UPDATE caf_gossip_states
  SET tag = tag + 1, previous_tag = floor(extract(epoch FROM clock_timestamp()) * 1000)
  WHERE type = $2 AND key_hash = '' AND tag = (SELECT tag FROM epoch)
    AND extract(epoch FROM clock_timestamp()) * 1000 - previous_tag >= $3::bigint
    AND NOT EXISTS (SELECT FROM pg_stat_activity, epoch
                    WHERE datname = current_database() AND usesysid IS NOT NULL
                      AND pid <> pg_backend_pid() AND epoch.age BETWEEN 0 AND age(backend_xmin))
    AND ${knows_erasure} AND ${serial_settings}
  RETURNING 1)
SELECT EXISTS (TABLE epoch), EXISTS (TABLE advanced))"};

// The lock on the epoch row keeps a stamp ahead of the epoch until its commit. The statement waits
// for no other row, so it cannot deadlock.
constexpr postgres::sql_template purge_page_sql{R"(
WITH epoch AS (
  UPDATE caf_gossip_states SET previous_tag = floor(extract(epoch FROM clock_timestamp()) * 1000)
  WHERE type = $2::bytea AND key_hash = ''
    AND ${knows_erasure} AND ${serial_settings}
  RETURNING tag),
page AS MATERIALIZED (
  SELECT ${row_address}, key_hash FROM caf_gossip_states
  WHERE type = $2 AND key_hash > $3::bytea AND EXISTS (TABLE epoch) ORDER BY key_hash LIMIT 1024),
tombstones AS MATERIALIZED (
  SELECT ${row_address},
    CASE WHEN ${is_stamped} THEN ${stamp} END AS stamp
  FROM caf_gossip_states s
  WHERE ${address_in:page} AND NOT is_live AND wake_at IS NULL
  FOR UPDATE SKIP LOCKED),
stamped AS (
  UPDATE caf_gossip_states SET key = '', previous_tag = ((TABLE epoch) + 1) # 4294967296
  WHERE ${address_in:tombstones WHERE stamp IS NULL}),
deleted AS (
  DELETE FROM caf_gossip_states
  WHERE ${address_in:tombstones WHERE stamp < (TABLE epoch)} RETURNING 1)
SELECT count(*), (SELECT key_hash FROM page ORDER BY key_hash DESC LIMIT 1) FROM deleted)"};

// Erases the effects of the entities whose tombstones the same page is about to remove. The locks
// on the tombstones keep these entities from being created meanwhile. A receipt stays without its
// response, so that a late duplicate of its request cannot create the entity. Messages are only
// counted.
constexpr postgres::sql_template purge_effects_sql{R"(
WITH page AS MATERIALIZED (
  SELECT ${row_address} FROM caf_gossip_states
  WHERE type = $2::bytea AND key_hash > $3::bytea AND ${serial_settings}
  ORDER BY key_hash LIMIT 1024),
due AS MATERIALIZED (
  SELECT key_hash FROM caf_gossip_states s
  WHERE ${address_in:page} AND wake_at IS NULL AND ${is_stamped}
    AND ${stamp} < (SELECT tag FROM caf_gossip_states WHERE type = $2 AND key_hash = '')
  FOR UPDATE SKIP LOCKED),
messages AS MATERIALIZED (
  SELECT found.* FROM due, LATERAL (
    SELECT 1 FROM caf_gossip_inbox WHERE type = $2 AND key_hash = due.key_hash
    LIMIT 1024) found LIMIT 1024),
items AS MATERIALIZED (
  SELECT found.* FROM due, LATERAL (
    SELECT ${row_address} FROM caf_gossip_items WHERE type = $2 AND key_hash = due.key_hash
    FOR UPDATE SKIP LOCKED) found LIMIT 1024),
receipts AS MATERIALIZED (
  SELECT found.* FROM due, LATERAL (
    SELECT ${row_address} FROM caf_gossip_receipts
    WHERE type = $2 AND key_hash = due.key_hash AND value <> ''
    FOR UPDATE SKIP LOCKED) found LIMIT 1024),
erased AS (DELETE FROM caf_gossip_items WHERE ${address_in:items} RETURNING 1),
emptied AS (UPDATE caf_gossip_receipts SET value = '' WHERE ${address_in:receipts} RETURNING 1)
SELECT (SELECT count(*) FROM messages), EXISTS (TABLE erased UNION ALL TABLE emptied),
  (SELECT count(*) FROM (
    SELECT FROM due, LATERAL (
      SELECT FROM caf_gossip_receipts WHERE type = $2 AND key_hash = due.key_hash
      LIMIT 1024) found LIMIT 1024) kept))"};

expected<postgres::row_set> run_for_type(postgres::pool& connections, postgres::sql_template sql,
                                         const std::string& type, std::string argument) {
  const auto& limits = connections.limits();
  const postgres::statement request{build_sql(sql),
                                    {std::to_string(limits.lock_timeout.count()), type,
                                     std::move(argument),
                                     postgres::binary_bigint(limits.last_lock)}};
  return run_statement(connections, request, postgres::access::write);
}

} // namespace

expected<void> postgres_store::enable_erasure(const std::string& type) {
  return run_alteration(*pool_, postgres::erasure_guard_statement())
      .and_then([&](const auto&) { return run_for_type(*pool_, add_epoch_sql, type, ""); })
      .map([](const postgres::row_set&) {});
}

expected<purge_result> postgres_store::purge_tombstones(const std::string& type,
                                                        std::chrono::milliseconds grace) {
  return purge_until_cancelled(type, grace, std::atomic<bool>{false});
}

expected<purge_result>
postgres_store::purge_until_cancelled(const std::string& type, std::chrono::milliseconds grace,
                                      const std::atomic<bool>& is_cancelled) {
  const auto has_effects = postgres::poll_group_tables(*pool_);
  if (!has_effects && has_effects.error().code != errc::invalid_argument)
    return tl::unexpected<error>{has_effects.error()};
  const auto epoch =
      run_for_type(*pool_, advance_epoch_sql, type, postgres::binary_bigint(grace.count()));
  if (!epoch)
    return tl::unexpected<error>{epoch.error()};
  if (epoch->number(0, 0) == 0)
    return fail(errc::invalid_argument, detail::erasure_disabled_error(type));
  purge_result outcome{.has_run = epoch->number(0, 1) != 0, .has_skipped_effects = !has_effects};
  if (outcome.has_run && has_effects.value_or(false))
    if (const auto done = detail::purge_markers(*this, *inboxes(), type, is_cancelled, outcome);
        !done)
      return tl::unexpected<error>{done.error()};
  for (std::string after; outcome.has_run && !is_cancelled;) {
    std::this_thread::sleep_for(purge_page_pause);
    if (has_effects.value_or(false)) {
      const auto erased = run_for_type(*pool_, purge_effects_sql, type, after);
      if (!erased)
        return tl::unexpected<error>{erased.error()};
      if (erased->number(0, 1) != 0)
        continue;
      outcome.kept_messages += erased->number(0, 0);
      outcome.kept_receipts += erased->number(0, 2);
    }
    const auto page = run_for_type(*pool_, purge_page_sql, type, after);
    if (!page)
      return tl::unexpected<error>{page.error()};
    outcome.deleted += page->number(0, 0);
    if (page->is_null(0, 1))
      break;
    after = page->bytes(0, 1);
  }
  if (!outcome.has_run || !has_effects.value_or(true))
    return outcome;
  return detail::feed_store::of(this)->erase(type, grace, is_cancelled, outcome).map([&] {
    return outcome;
  });
}

} // namespace caf_gossip
