// The `inbox_admin` of `postgres_store`.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/postgres/calls.hpp"
#include "actors/stores/postgres/group_tables.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements/binary_format.hpp"
#include "actors/stores/postgres/statements/commit_statement.hpp"
#include "actors/stores/postgres/statements/inbox_statements.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"
#include "actors/stores/renamed_types.hpp"
#include "actors/stores/snapshot_probe.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace caf_gossip {

namespace postgres {

namespace {

using detail::deletion_marker;
using detail::inbox_edit;

/// An edit is repeated while commits lock its messages.
constexpr std::chrono::milliseconds inbox_edit_pause{5};
constexpr int inbox_edit_attempts = 100;

// It searches only the gaps between the excluded types, which may have many dead rows.
constexpr sql_template inbox_types_sql{R"(
WITH RECURSIVE types(type, bound, is_found) AS (
  SELECT type, lead(type, 1, decode(repeat('ff', 1024), 'hex')) OVER (ORDER BY type), false
  FROM unnest($1::bytea[] || ''::bytea) AS excluded(type)
  UNION ALL
  SELECT successor.type, t.bound, true FROM types t, LATERAL (
    SELECT type FROM caf_gossip_inbox WHERE type > t.type AND type < t.bound
    ORDER BY type LIMIT 1) successor)
SELECT pg_is_in_recovery(), found.type FROM (SELECT) AS always
LEFT JOIN (SELECT type FROM types WHERE is_found LIMIT $2::bigint) found ON true
ORDER BY found.type)"};

constexpr sql_template key_types_sql{R"(
SELECT pg_is_in_recovery(), found.type, found.key_type FROM (SELECT) AS always
LEFT JOIN caf_gossip_key_types found ON true ORDER BY found.type)"};

// Returns the selected rows, and the last row that may be examined.
// Each branch is one range of the index.
constexpr sql_template inbox_page_sql{R"(
WITH examined AS (
  (SELECT * FROM caf_gossip_inbox
   WHERE type = $1::bytea AND key_hash = $2::bytea AND position > $3::bigint
   ORDER BY position LIMIT $7::bigint)
  UNION ALL
  (SELECT * FROM caf_gossip_inbox WHERE NOT $4::boolean AND type = $1 AND key_hash > $2
   ORDER BY key_hash, position LIMIT $7)
  ORDER BY key_hash, position LIMIT $7),
counted AS (
  SELECT *, count(*) OVER so_far AS ordinal,
         sum(octet_length(payload)) FILTER (WHERE is_selected) OVER so_far AS bytes
  FROM examined,
    LATERAL (SELECT CASE mark WHEN 3 THEN $5::boolean ELSE $6::boolean END AS is_selected) state
  WINDOW so_far AS (ORDER BY key_hash, position ROWS UNBOUNDED PRECEDING))
SELECT pg_is_in_recovery(), ${statement_ms}, page.*
FROM (SELECT) AS always LEFT JOIN (
  SELECT ordinal, is_selected, key, position, sender_tag, sender_type, sender_key,
         CASE WHEN is_selected THEN payload END, mark = 3, ${sent_at},
         (${attempts})::bigint, ${last_error}
  FROM counted
  WHERE CASE WHEN is_selected THEN bytes - octet_length(payload) < $9::bigint ELSE ordinal = $7 END
  ORDER BY key_hash, position LIMIT $8::bigint) page ON true
ORDER BY page.ordinal)"};

// It waits for no row, so it cannot deadlock. It aborts if a message is locked or newer than the
// snapshot, because returned messages must keep their order.
constexpr sql_template inbox_edit_sql{R"(
WITH found AS MATERIALIZED (
  SELECT e.*, m.*
  FROM unnest($3::bytea[], $5::bigint[], $6::bigint[], $7::bigint[], $8::bigint[], $9::bigint[],
              $10::bytea[], $11::bytea[])
    WITH ORDINALITY AS e(key, place, tag, action, needs_parked, shard, payload, reason, ordinal),
  LATERAL (
    SELECT ${row_address}, sender_type, sender_key FROM caf_gossip_inbox
    WHERE type = $2::bytea AND key_hash = sha256(e.key) AND position = e.place
      AND sender_tag = e.tag AND (mark = 3 OR e.needs_parked = 0) LIMIT 1) m
  WHERE ${serial_settings}),
locked AS MATERIALIZED (
  SELECT f.table_id, f.row_id, f.action FROM found f, LATERAL (
    SELECT ctid FROM caf_gossip_inbox
    WHERE type = $2 AND key_hash = sha256(f.key) AND position = f.place FOR UPDATE SKIP LOCKED) m
  WHERE m.ctid = f.row_id),
retried AS (
  UPDATE caf_gossip_inbox SET mark = 0 ${if_details:, attempts = 0, evidence = 0}
  WHERE ${address_in:locked WHERE action = 0} RETURNING 1),
removed AS (
  DELETE FROM caf_gossip_inbox WHERE ${address_in:locked WHERE action <> 0} RETURNING 1),
returned AS (
  INSERT INTO caf_gossip_inbox AS m (type, key_hash, key, shard, sender_type, sender_key,
                                     sender_tag, payload, mark ${if_details:, last_error})
  SELECT sender_type, sha256(sender_key), sender_key, shard, $2, key, tag, payload,
         CASE action WHEN 3 THEN 3 ELSE 0 END ${if_details:, reason}
  FROM found WHERE action >= 2 AND (SELECT count(*) FROM removed) > 0 ORDER BY ordinal
  RETURNING (
    SELECT ('${sequence_behind}' || m.position)::integer FROM caf_gossip_inbox i
    WHERE (i.type, i.key_hash) = (m.type, m.key_hash) AND i.position > m.position LIMIT 1)),
verified AS MATERIALIZED (
  SELECT ${abort_if_missing:} FROM (
    SELECT count(*) + count(*) FILTER (WHERE action >= 2) - (SELECT count(*) FROM (
      TABLE retried UNION ALL TABLE removed UNION ALL TABLE returned) done) AS missing
    FROM found) counted)
SELECT ordinal - 1 FROM found WHERE (TABLE verified))"};

// Without the ORDER BY, the scan would read all empty pages that a backlog has left in the table.
constexpr sql_template add_marker_sql{R"(
INSERT INTO caf_gossip_receipts AS r (type, key_hash, id_hash, expires_at, value)
SELECT $2::bytea, sha256($5::bytea), sha256($3::bytea), $6::bigint + ${statement_ms}, ''
WHERE (SELECT count(*) = $7::bigint OR bool_or(sender_type = $2::bytea AND sender_key = $5::bytea)
       FROM (SELECT sender_type, sender_key FROM caf_gossip_inbox
             ORDER BY type, key_hash, position LIMIT $7::bigint) examined)
  AND ${serial_settings}
ON CONFLICT (type, key_hash, id_hash) DO UPDATE SET expires_at = r.expires_at + 1)"};

constexpr sql_template list_markers_sql{R"(
SELECT pg_is_in_recovery(), page.* FROM (SELECT) AS always LEFT JOIN (
  SELECT expires_at, key_hash FROM caf_gossip_receipts
  WHERE type = $1::bytea AND id_hash = sha256($2::bytea) AND expires_at >= $3::bigint
    AND (expires_at > $3 OR key_hash > $4::bytea)
  ORDER BY expires_at, key_hash LIMIT $5::bigint) page ON true
ORDER BY expires_at, key_hash)"};

constexpr sql_template remove_markers_sql{R"(
WITH found AS MATERIALIZED (
  SELECT r.* FROM unnest($5::bytea[], $6::bigint[]) AS m(hash, version), LATERAL (
    SELECT ${row_address} FROM caf_gossip_receipts
    WHERE (type, key_hash, id_hash) = ($2::bytea, m.hash, sha256($3::bytea))
      AND expires_at = m.version
    FOR UPDATE SKIP LOCKED) r
  WHERE ${serial_settings})
DELETE FROM caf_gossip_receipts WHERE ${address_in:found})"};

constexpr const char* snapshot_access_sql = R"(
SELECT pg_is_in_recovery(), bool_and(has_table_privilege('pg_catalog.pg_' || name, 'SELECT'))
FROM unnest(ARRAY['stat_activity', 'stat_progress_vacuum', 'prepared_xacts', 'replication_slots'])
  AS name)";

// It reads only columns that every role sees. A writing transaction of any database holds back all
// new snapshots, so it goes before those of its age. A vacuum's snapshot keeps no row.
constexpr const char* oldest_snapshot_sql = R"(
SELECT pg_is_in_recovery(), oldest.*, pg_snapshot_xmax(pg_current_snapshot())
FROM (SELECT) AS always LEFT JOIN (
  SELECT holder, greatest(age(id), 0)::bigint FROM (
    SELECT format('%s %s (role %s, application %L)',
                  CASE WHEN datid IS NULL THEN 'the standby of session' ELSE 'session' END, pid,
                  usename, application_name), held.*
    FROM pg_stat_activity, LATERAL (VALUES
      (backend_xid, true),
      (CASE WHEN datid IS NULL OR datname = current_database() THEN backend_xmin END, false)) held
    WHERE pid <> pg_backend_pid() AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
    UNION ALL
    SELECT format('prepared transaction %L', gid), transaction, true FROM pg_prepared_xacts
    UNION ALL
    SELECT 'replication slot ' || slot_name, xmin, false FROM pg_replication_slots
  ) holders(holder, id, is_writer)
  WHERE id IS NOT NULL ORDER BY age(id) DESC, is_writer DESC, holder LIMIT 1) oldest ON true)";

std::int64_t signed_column(const row_set& rows, std::size_t row, int column) {
  return static_cast<std::int64_t>(rows.number(row, column));
}

detail::inbox_rows to_inbox_rows(const detail::inbox_range& range, const row_set& rows) {
  detail::inbox_rows page;
  for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 2) && !page.next; ++row) {
    const auto text = [&](int column) { return std::string{rows.bytes(row, column)}; };
    page.add(range, rows.number(row, 2),
             {text(4),
              {signed_column(rows, row, 5), rows.number(row, 6)},
              {text(7), text(8)},
              text(9),
              rows.number(row, 10) != 0,
              detail::message_age(signed_column(rows, row, 11), signed_column(rows, row, 1)),
              static_cast<std::uint32_t>(rows.number(row, 12)),
              text(13),
              signed_column(rows, row, 11)});
  }
  return page;
}

std::vector<row_id> senders_of(std::span<const inbox_edit> edits) {
  std::vector<row_id> senders;
  senders.reserve(edits.size());
  for (const auto& edit : edits)
    senders.push_back(edit.row.sender);
  return senders;
}

class postgres_inboxes final : public detail::inbox_admin, public detail::snapshot_probe {
public:
  explicit postgres_inboxes(pool& connections) : pool_(connections) {}

  [[nodiscard]] detail::store_evictions evictions() const override {
    return {pool_.deadline_evictions(), pool_.floors().evictions()};
  }

  expected<std::vector<std::string>> list_types(const std::set<std::string>& excluded,
                                                std::size_t limit) override {
    std::vector<std::string> names{excluded.begin(), excluded.end()};
    names.emplace_back(detail::feed_receiver_type);
    return query<std::vector<std::string>>(
        inbox_types_sql, {binary_array<std::string>(names, std::identity{}), binary_bigint(limit)},
        [](const row_set& rows) {
          std::vector<std::string> types;
          for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 1); ++row)
            types.emplace_back(rows.bytes(row, 1));
          return types;
        });
  }

  expected<std::vector<std::string>> list_entity_types() override {
    const statement request{build_sql(key_types_sql), {}};
    return run_statement(pool_, request, access::poll).map([](const row_set& rows) {
      std::vector<std::string> types;
      for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 1); ++row)
        if (detail::names_entity_type(rows.bytes(row, 1), rows.bytes(row, 2)))
          types.emplace_back(rows.bytes(row, 1));
      return types;
    });
  }

  expected<detail::inbox_rows> read(const detail::inbox_range& range) override {
    return query<detail::inbox_rows>(
        inbox_page_sql,
        {range.type, range.after ? detail::key_hash(range.after->key) : "",
         binary_bigint(range.after ? range.after->position : 0), binary_boolean(range.is_one_inbox),
         binary_boolean(range.selects_parked), binary_boolean(range.selects_waiting),
         binary_bigint(range.examined_max), binary_bigint(range.limits.messages),
         binary_bigint(range.limits.bytes)},
        [&](const row_set& rows) { return to_inbox_rows(range, rows); });
  }

  expected<std::vector<bool>> edit(const std::string& type,
                                   std::span<const inbox_edit> edits) override {
    const auto request = edit_statement(type, edits);
    for (int attempt = 0; attempt < inbox_edit_attempts; ++attempt) {
      auto deadline = deadline_clock::now() + pool_.timeout();
      auto rows = pool_.execute(request, access::write, deadline);
      if (!rows && may_be_sequence_behind(rows.error()))
        rows = pool_.execute(repair_sequence_statement(senders_of(edits)), access::write, deadline)
                   .and_then([&](const row_set&) {
                     return pool_.execute(request, access::write, deadline);
                   });
      if (rows) {
        std::vector<bool> is_applied(edits.size());
        for (std::size_t row = 0; row < rows->size(); ++row)
          is_applied.at(rows->number(row, 0)) = true;
        return is_applied;
      }
      if (!is_lost_race(rows.error()))
        return tl::unexpected<error>{pool_.to_group_error(rows.error())};
      std::this_thread::sleep_for(inbox_edit_pause);
    }
    return fail(errc::invalid_state, "other transactions keep these messages locked; try again, "
                                     "or first run `gossipctl wakeups pause` for the hosts");
  }

  expected<void> add_marker(const row_id& entity) override {
    if (const auto found = poll_group_tables(pool_); !found.value_or(false))
      return found.map([](bool) {});
    return write_markers(add_marker_sql, entity.type,
                         {entity.key, binary_bigint(deletion_marker::first_version),
                          binary_bigint(deletion_marker::examined_max)});
  }

  expected<std::vector<deletion_marker>> list_markers(const std::string& type,
                                                      const deletion_marker& after) override {
    return query<std::vector<deletion_marker>>(
        list_markers_sql,
        {type, std::string{deletion_marker::receipt_id}, binary_bigint(after.version),
         after.key_hash, binary_bigint(deletion_marker::page_size)},
        [](const row_set& rows) {
          std::vector<deletion_marker> markers;
          for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 1); ++row)
            markers.push_back({signed_column(rows, row, 1), std::string{rows.bytes(row, 2)}});
          return markers;
        });
  }

  expected<void> remove_markers(const std::string& type,
                                std::span<const deletion_marker> markers) override {
    return write_markers(remove_markers_sql, type,
                         {binary_array(markers, &deletion_marker::key_hash),
                          binary_array(markers, &deletion_marker::version)});
  }

  expected<std::optional<detail::oldest_snapshot>> find_oldest_snapshot() override {
    const auto allowed = run_statement(pool_, {snapshot_access_sql}, access::poll);
    if (!allowed)
      return tl::unexpected<error>{allowed.error()};
    if (allowed->number(0, 1) == 0)
      return std::nullopt;
    return run_statement(pool_, {oldest_snapshot_sql}, access::poll).map([](const row_set& rows) {
      return rows.is_null(0, 1)
                 ? std::nullopt
                 : std::optional{detail::oldest_snapshot{std::string{rows.bytes(0, 1)},
                                                         rows.number(0, 2), rows.number(0, 3)}};
    });
  }

private:
  [[nodiscard]] const char* sql_of(sql_template source) const {
    return build_sql(source, {.details = pool_.has_inbox_details()});
  }

  template <class Result, class Convert>
  expected<Result> query(sql_template source, std::vector<std::string> parameters,
                         const Convert& convert) {
    if (const auto found = poll_group_tables(pool_); !found.value_or(false))
      return found.map([](bool) { return Result{}; });
    return run_statement(pool_, {sql_of(source), std::move(parameters)}, access::poll,
                         &pool::to_group_error)
        .map(convert);
  }

  /// `parameters` start at $5.
  expected<void> write_markers(sql_template source, const std::string& type,
                               std::vector<std::string> parameters) {
    parameters.insert(parameters.begin(), {std::to_string(pool_.limits().lock_timeout.count()),
                                           type, std::string{deletion_marker::receipt_id},
                                           binary_bigint(pool_.limits().last_lock)});
    return run_statement(pool_, {sql_of(source), std::move(parameters)}, access::write,
                         &pool::to_group_error)
        .map([](const row_set&) {});
  }

  [[nodiscard]] statement edit_statement(const std::string& type,
                                         std::span<const inbox_edit> edits) const {
    const auto column = [&](auto field) { return binary_array(edits, field); };
    using edit_ref = const inbox_edit&;
    return {sql_of(inbox_edit_sql),
            {std::to_string(pool_.limits().lock_timeout.count()), type,
             column([](edit_ref edit) { return std::string_view{edit.row.key}; }),
             binary_bigint(pool_.limits().last_lock),
             column([](edit_ref edit) { return edit.row.id.position; }),
             column([](edit_ref edit) { return edit.row.id.sender_tag; }),
             column([](edit_ref edit) { return static_cast<int>(edit.change); }),
             column(&inbox_edit::needs_parked),
             column([](edit_ref edit) { return shard_of(edit.row.sender.key, shard_count); }),
             column([](edit_ref edit) {
               return edit.goes_back() ? std::string_view{edit.row.payload} : "";
             }),
             column(&inbox_edit::error_at_sender)}};
  }

  pool& pool_;
};

} // namespace

} // namespace postgres

std::shared_ptr<detail::inbox_admin> postgres_store::inboxes() {
  return std::make_shared<postgres::postgres_inboxes>(*pool_);
}

} // namespace caf_gossip
