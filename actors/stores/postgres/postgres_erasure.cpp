// The calls that enable erasure and purge tombstones.
#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "actors/stores/erasure/purge_run.hpp"
#include "actors/stores/postgres/calls.hpp"
#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/group_tables.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements/binary_format.hpp"
#include "actors/stores/postgres/statements/schema.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"
#include "actors/stores/sql/erasure_tables.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/entities/receipt_hold.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace caf_gossip {

namespace {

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
  RETURNING tag)
SELECT EXISTS (TABLE epoch), (TABLE advanced))"};

// Stamps and lists a page, and removes the tombstones $6 of the previous page.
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
  SELECT ${row_address}, key_hash,
    CASE WHEN ${is_stamped} THEN ${stamp} END AS stamp
  FROM caf_gossip_states s
  WHERE ${address_in:page} AND NOT is_live AND wake_at IS NULL
  FOR UPDATE SKIP LOCKED),
stamped AS (
  UPDATE caf_gossip_states SET key = '', previous_tag = ((TABLE epoch) + 1) # 4294967296
  WHERE ${address_in:tombstones WHERE stamp IS NULL}),
removable AS MATERIALIZED (
  SELECT found.* FROM unnest($6::bytea[]) AS due(hash), LATERAL (
    SELECT ${row_address} FROM caf_gossip_states s
    WHERE type = $2 AND key_hash = due.hash AND wake_at IS NULL AND ${is_stamped}
      AND ${stamp} < $5::bigint ${if_messages: AND NOT EXISTS (
        SELECT FROM caf_gossip_receipts WHERE type = $2 AND key_hash = due.hash OFFSET 0)}
    FOR UPDATE SKIP LOCKED) found
  WHERE EXISTS (TABLE epoch)),
deleted AS (DELETE FROM caf_gossip_states WHERE ${address_in:removable} RETURNING 1)
SELECT (SELECT count(*) FROM deleted), (SELECT key_hash FROM page ORDER BY key_hash DESC LIMIT 1),
  (SELECT count(*) FROM tombstones), due.key_hash
FROM (SELECT) AS always LEFT JOIN (SELECT key_hash FROM tombstones WHERE stamp < $5) due ON true)"};

// Erases the effects of the entities whose tombstones $3 are still due. The locks on the tombstones
// keep these entities from being created meanwhile. A receipt stays without its response, so that a
// late duplicate of its request cannot create the entity. A receipt that is `kept_until_purge` ($6)
// is deleted instead, if its time has come and its tombstone is among the removable tombstones $5.
constexpr postgres::sql_template purge_effects_sql{R"(
WITH due AS MATERIALIZED (
  SELECT found.key_hash, listed.hash = ANY ($5::bytea[]) AS is_removable
  FROM unnest($3::bytea[]) AS listed(hash), LATERAL (
    SELECT key_hash FROM caf_gossip_states s
    WHERE type = $2::bytea AND key_hash = listed.hash AND wake_at IS NULL AND ${is_stamped}
      AND ${stamp} < (SELECT tag FROM caf_gossip_states WHERE type = $2 AND key_hash = '')
    FOR UPDATE SKIP LOCKED) found
  WHERE ${serial_settings}),
items AS MATERIALIZED (
  SELECT found.* FROM due, LATERAL (
    SELECT ${row_address} FROM caf_gossip_items WHERE type = $2 AND key_hash = due.key_hash
    FOR UPDATE SKIP LOCKED) found LIMIT 1024),
receipts AS MATERIALIZED (
  SELECT found.* FROM due, LATERAL (
    SELECT ${row_address},
      due.is_removable AND expires_at - $6::bigint BETWEEN 0 AND ${statement_ms} AS has_ended
    FROM caf_gossip_receipts
    WHERE type = $2 AND key_hash = due.key_hash
      AND (value <> '' OR due.is_removable AND expires_at - $6 BETWEEN 0 AND ${statement_ms})
    FOR UPDATE SKIP LOCKED) found LIMIT 1024),
erased AS (DELETE FROM caf_gossip_items WHERE ${address_in:items} RETURNING 1),
ended AS (DELETE FROM caf_gossip_receipts WHERE ${address_in:receipts WHERE has_ended} RETURNING 1),
emptied AS (
  UPDATE caf_gossip_receipts SET value = '' WHERE ${address_in:receipts WHERE NOT has_ended}
  RETURNING 1)
SELECT EXISTS (TABLE erased UNION ALL TABLE ended UNION ALL TABLE emptied),
  (SELECT count(*) FROM (
    SELECT FROM due, LATERAL (
      SELECT FROM caf_gossip_receipts WHERE type = $2 AND key_hash = due.key_hash
      LIMIT 1024) found LIMIT 1024) kept))"};

constexpr postgres::sql_template row_status_sql{R"(
SELECT pg_is_in_recovery(), coalesce((
  SELECT CASE WHEN is_live OR wake_at IS NOT NULL THEN 1
              WHEN ${is_stamped} AND ${stamp} <= $3::bigint THEN 3 ELSE 2 END
  FROM caf_gossip_states s WHERE type = $1::bytea AND key_hash = k.hash), 0)::bigint
FROM unnest($2::bytea[]) WITH ORDINALITY AS k(hash, ordinal) ORDER BY ordinal)"};

// Returns the records with open calls or unfinished work, which has an adoption mark. The bytes in
// hex are the magic and the length of a plain header, so a plain state is not decompressed.
constexpr postgres::sql_template record_page_sql{R"(
WITH page AS MATERIALIZED (
  SELECT type, key_hash, key,
    CASE WHEN wake_at < 4294967296 THEN state
         WHEN substr(state, 5, 8) = decode('7fc6677209000000', 'hex') THEN NULL
         WHEN position('caf.calls'::bytea IN state) > 0 THEN state END AS record
  FROM caf_gossip_states WHERE is_live AND (type, key_hash) > ($1::bytea, $2::bytea)
  ORDER BY type, key_hash LIMIT 1024)
SELECT pg_is_in_recovery(), type, key_hash, key, record FROM (SELECT) AS always LEFT JOIN (
  SELECT *, sum(octet_length(record)) OVER (
    ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS earlier_bytes FROM page) counted
  ON coalesce(earlier_bytes, 0) < $3::bigint
ORDER BY type, key_hash)"};

/// `arguments` are $3, $5 and so on.
expected<postgres::row_set> run_for_type(postgres::pool& connections, const char* sql,
                                         const std::string& type,
                                         std::vector<std::string> arguments) {
  const auto& limits = connections.limits();
  arguments.insert(arguments.begin() + 1, postgres::binary_bigint(limits.last_lock));
  arguments.insert(arguments.begin(), {std::to_string(limits.lock_timeout.count()), type});
  return run_statement(connections, {sql, std::move(arguments)}, postgres::access::write);
}

class postgres_erasure final : public detail::erasure_tables {
public:
  postgres_erasure(postgres::pool& connections, std::string type, write_tag epoch,
                   detail::group_access groups)
      : pool_(connections),
        type_(std::move(type)),
        epoch_(postgres::binary_bigint(epoch)),
        groups_(groups) {}

  [[nodiscard]] detail::group_access access_to_groups() const override { return groups_; }

  expected<std::vector<detail::row_status>> look_up(std::span<const std::string> keys) override {
    const postgres::statement request{
        build_sql(row_status_sql), {type_, postgres::binary_array(keys, detail::key_hash), epoch_}};
    return run_statement(pool_, request, postgres::access::poll).map([](const auto& rows) {
      std::vector<detail::row_status> statuses;
      statuses.reserve(rows.size());
      for (std::size_t row = 0; row < rows.size(); ++row)
        statuses.push_back(static_cast<detail::row_status>(rows.number(row, 1)));
      return statuses;
    });
  }

  expected<detail::record_page> read_records(const row_id& cursor) override {
    const postgres::statement request{
        build_sql(record_page_sql),
        {cursor.type, cursor.key, postgres::binary_bigint(detail::record_page::bytes_max)}};
    return run_statement(pool_, request, postgres::access::poll).map([](const auto& rows) {
      detail::record_page page{.is_last = rows.is_null(0, 1)};
      for (std::size_t row = 0; row < rows.size(); ++row) {
        const auto text = [&](int column) { return std::string{rows.bytes(row, column)}; };
        page.cursor = {text(1), text(2)};
        if (!rows.is_null(row, 4))
          page.records.push_back({{text(1), text(3)}, text(4)});
      }
      return page;
    });
  }

  expected<void> sweep_page(const hash_filter& may_remove,
                            detail::tombstone_sweep& progress) override {
    const bool has_groups = groups_ == detail::group_access::granted;
    const auto hashes = postgres::binary_array<std::string>(removable_, std::identity{});
    if (has_groups && !due_.empty()) {
      const auto due = postgres::binary_array<std::string>(due_, std::identity{});
      const auto erased =
          run_for_type(pool_, build_sql(purge_effects_sql), type_,
                       {due, hashes, postgres::binary_bigint(detail::kept_until_purge)});
      if (!erased || erased->number(0, 0) != 0)
        return erased.map([](const postgres::row_set&) {});
      progress.receipts += erased->number(0, 1);
    }
    return run_for_type(pool_, build_sql(purge_page_sql, {.messages = has_groups}), type_,
                        {last_hash_, epoch_, hashes})
        .map([&](const postgres::row_set& rows) {
          progress.removed += rows.number(0, 0);
          progress.is_done = rows.is_null(0, 1);
          progress.seen += rows.number(0, 2);
          last_hash_ = rows.bytes(0, 1);
          due_.clear();
          removable_.clear();
          for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 3); ++row)
            if (const auto& hash = due_.emplace_back(rows.bytes(row, 3)); may_remove(hash))
              removable_.push_back(hash);
        });
  }

private:
  postgres::pool& pool_;
  const std::string type_;
  const std::string epoch_;
  const detail::group_access groups_;
  std::string last_hash_;
  /// The due tombstones of the last page, and those of them that have passed the filter.
  std::vector<std::string> due_;
  std::vector<std::string> removable_;
};

} // namespace

expected<void> postgres_store::enable_erasure(const std::string& type) {
  return run_alteration(*pool_, postgres::erasure_guard_statement())
      .and_then(
          [&](const auto&) { return run_for_type(*pool_, build_sql(add_epoch_sql), type, {""}); })
      .map([](const postgres::row_set&) {});
}

expected<purge_result> postgres_store::purge_tombstones(const std::string& type,
                                                        std::chrono::milliseconds grace) {
  return purge_until_cancelled(type, grace, std::atomic<bool>{false});
}

expected<purge_result>
postgres_store::purge_until_cancelled(const std::string& type, std::chrono::milliseconds grace,
                                      const std::atomic<bool>& is_cancelled) {
  return detail::run_purge(*this, type, grace, is_cancelled);
}

expected<std::shared_ptr<detail::erasure_tables>>
postgres_store::begin_purge(const std::string& type, std::chrono::milliseconds grace) {
  const auto has_groups = postgres::poll_group_tables(*pool_);
  if (!has_groups && has_groups.error().code != errc::invalid_argument)
    return tl::unexpected<error>{has_groups.error()};
  const auto epoch = run_for_type(*pool_, build_sql(advance_epoch_sql), type,
                                  {postgres::binary_bigint(grace.count())});
  if (!epoch)
    return tl::unexpected<error>{epoch.error()};
  if (epoch->number(0, 0) == 0)
    return fail(errc::invalid_argument, detail::erasure_disabled_error(type));
  if (epoch->is_null(0, 1))
    return nullptr;
  auto groups = detail::group_access::denied;
  if (has_groups)
    groups = *has_groups ? detail::group_access::granted : detail::group_access::no_tables;
  return std::make_shared<postgres_erasure>(*pool_, type, epoch->number(0, 1), groups);
}

} // namespace caf_gossip
