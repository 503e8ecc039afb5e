// The `feed_tables` of `postgres_store`.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "actors/stores/feed_tables.hpp"
#include "actors/stores/postgres/binary_format.hpp"
#include "actors/stores/postgres/group_tables.hpp"
#include "actors/stores/postgres/optional_migrations.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/schema.hpp"
#include "actors/stores/postgres/sql_builder.hpp"
#include "caf_gossip/entities/event_format.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace caf_gossip {

namespace postgres {

namespace {

using detail::feed_statement;

constexpr const char* feed_privileges_sql = R"(
SELECT pg_is_in_recovery(), bool_and(has_table_privilege('caf_gossip_' || name, privilege))
  AND has_table_privilege('caf_gossip_feed_meta', 'UPDATE')
  AND has_function_privilege('caf_gossip_lock_feed()', 'EXECUTE')
FROM unnest(ARRAY['events', 'followers']) AS name,
     unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']) AS privilege)";

// The deletion skips the events that the previous holder of the lock has moved since the snapshot.
// The floor $4 holds only on the server and the tables on which it was found.
constexpr sql_template number_events_sql{R"(
WITH batch AS MATERIALIZED (
  SELECT caf_gossip_lock_feed() AS head,
         hashtextextended(gen_random_uuid()::text, 0) & 4503599627370495 AS stamp,
         CASE ${origin_hash:pg_relation_filenode(${inbox_sequence})} WHEN $3::bigint THEN $4::bigint
              ELSE 0 END AS floor
  WHERE ${write_settings}),
moved AS (
  DELETE FROM caf_gossip_inbox
  WHERE type = $2::bytea AND key_hash = sha256('')
    AND position > (SELECT floor FROM batch WHERE head IS NOT NULL)
  RETURNING position, sender_type, sender_key, payload${if_details:, context}),
numbered AS (
  INSERT INTO caf_gossip_events (position, stamp, batch_end, time_ms, inbox_position, is_deletion,
                                 type, key_hash, key, payload${if_details:, context})
  SELECT head + row_number() OVER (ORDER BY position), stamp, head + (SELECT count(*) FROM moved),
         ${statement_ms}, position, (substr(payload, 1, 2) = 'fd')::integer, sender_type,
         sha256(sender_key), sender_key, payload${if_details:, context}
  FROM batch, moved RETURNING 1)
SELECT (SELECT count(*) FROM moved), head IS NULL FROM batch, (
  SELECT (SELECT count(*) FROM moved) - count(*) AS missing FROM numbered) counted
WHERE ${abort_if_missing})"};

class postgres_feed final : public detail::feed_tables {
public:
  explicit postgres_feed(pool& connections) : pool_(connections) {}

  expected<void> prepare_feed() override {
    pool_.note_feed_tables(false); // A restore may have removed them.
    return prepare_group_tables(pool_)
        .and_then([&] { return create(); })
        .and_then([&] { return run({feed_privileges_sql}, access::read); })
        .and_then([&](const row_set& rows) -> expected<void> {
          if (rows.number(0, 1) == 0)
            return tl::unexpected<error>{to_error({failure_kind::denied, "permission denied"})};
          migrate_feed_objects(pool_);
          return {};
        });
  }

  expected<detail::feed_progress> number_events(std::size_t pending) override {
    const auto known = pool_.floors().begin(deadline_clock::now());
    const auto receiver = detail::feed_receiver();
    const statement request{
        build_sql(number_events_sql, {.details = pool_.has_inbox_details()}),
        {lock_timeout(), receiver.type, binary_bigint(known.origin),
         binary_bigint(pool_.floors().ranges(known, receiver, 0).front().after)},
        "number events",
        pending};
    return create()
        .and_then([&] { return run(request, access::write); })
        .map([](const row_set& rows) {
          return detail::feed_progress{rows.number(0, 0), rows.number(0, 1) != 0};
        });
  }

  expected<std::vector<detail::feed_values>> execute(const feed_statement& request) override {
    std::vector<detail::feed_values> found;
    if (const auto exists = find(); !exists.value_or(false))
      return exists.map([&](bool) { return found; });
    const auto mode = request.mode == feed_statement::access::read ? access::read : access::write;
    return run(translate(request), mode).map([&](const row_set& rows) {
      for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 1); ++row) {
        auto& values = found.emplace_back();
        for (int column = 2; column < rows.columns(); ++column) {
          const auto bytes = rows.bytes(row, column);
          const auto number = bytes.size() <= 8 ? rows.number(row, column) : 0;
          values.push_back(
              {rows.is_null(row, column), static_cast<std::int64_t>(number), std::string{bytes}});
        }
      }
      return std::move(found);
    });
  }

private:
  /// The result has two further columns, of which the second is NULL if there is no row.
  [[nodiscard]] statement translate(const feed_statement& request) const {
    const bool is_read = request.mode == feed_statement::access::read;
    auto sql = detail::replace_in_sql(
        "WITH " + (request.guard.empty() ? "" : "guard AS (" + request.guard + " RETURNING 1), ")
            + "main AS (" + request.sql + ") SELECT "
            + (is_read ? "pg_is_in_recovery()" : "(SELECT ${write_settings})")
            + ", r.* FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true",
        {{"{now}", "${statement_ms}"},
         {"{name}", "convert_from(?1, 'UTF8')"},
         {"{key}", "key_hash"},
         {"{by_type}", "position + 0"},
         {"{by_entity}", "position - 0"},
         {"{hash}", "sha256"},
         {"{blank_key}", "key = NULL, key_hash = NULL"},
         {"{guarded}", "EXISTS (TABLE guard)"},
         {"{in}", "= ANY (ARRAY"},
         {"{events_with}", ", LATERAL (SELECT position FROM caf_gossip_events e WHERE"},
         {"{end}", "ORDER BY position - 0) e"},
         {"{inbox_columns}", "key_hash${if_details:, context}"},
         {"{inbox_values}", "(SELECT sha256(?3))${if_details:, context}"},
         {"{in_order}", "${in_order}"}});
    statement translated;
    if (!is_read)
      translated.parameters.push_back(lock_timeout());
    for (int index = 0; const auto& argument : request.arguments) {
      const auto* number = std::get_if<std::int64_t>(&argument);
      translated.parameters.push_back(number != nullptr ? binary_bigint(*number)
                                                        : std::string{std::get<0>(argument)});
      const auto parameter = '$' + std::to_string(translated.parameters.size())
                             + (number != nullptr ? "::bigint" : "::bytea");
      sql = detail::replace_in_sql(std::move(sql), {{'?' + std::to_string(++index), parameter}});
    }
    translated.sql =
        build_sql({detail::intern_sql(std::move(sql))}, {.details = pool_.has_inbox_details()});
    if (request.mode == feed_statement::access::long_write) {
      translated.subject = request.sql;
      translated.rows = detail::feed_store::rows_max;
    }
    return translated;
  }

  expected<bool> find() {
    if (pool_.has_feed_tables())
      return true;
    const auto table =
        run({"SELECT pg_is_in_recovery(), to_regclass('caf_gossip_feed_meta')"}, access::poll);
    if (!table || table->is_null(0, 1))
      return table.map([](const row_set&) { return false; });
    return run({"SELECT pg_is_in_recovery(), max(format) FROM caf_gossip_feed_meta"}, access::poll)
        .and_then([&](const row_set& meta) -> expected<bool> {
          if (const auto format = static_cast<std::int64_t>(meta.number(0, 1));
              format != detail::feed_format)
            return tl::unexpected<error>{to_error({.message = detail::feed_format_error(format)})};
          pool_.note_feed_tables(true);
          return true;
        });
  }

  /// Reading first lets a role without the CREATE privilege use existing tables.
  expected<void> create() {
    return find().and_then([&](bool exists) {
      return exists ? expected<void>{}
                    : run(create_feed_statement(), access::write).map([](const row_set&) {});
    });
  }

  expected<row_set> run(const statement& request, access mode) {
    auto deadline = deadline_clock::now() + pool_.timeout();
    return pool_.execute(request, mode, deadline).map_error([&](const failure& cause) {
      if (cause.kind == failure_kind::outdated_schema || cause.kind == failure_kind::statement)
        pool_.note_feed_tables(false);
      return to_error(cause);
    });
  }

  [[nodiscard]] error to_error(const failure& cause) const {
    if (cause.kind != failure_kind::denied)
      return pool_.to_error(cause);
    return {errc::invalid_argument,
            pool_.to_error(cause).text
                + "; start one host with events as the owner of the schema, then grant this role "
                  "SELECT on caf_gossip_events, caf_gossip_followers and caf_gossip_feed_meta; a "
                  "host also needs INSERT, UPDATE, DELETE, and EXECUTE on caf_gossip_lock_feed"};
  }

  [[nodiscard]] std::string lock_timeout() const {
    return std::to_string(pool_.limits().lock_timeout.count());
  }

  pool& pool_;
};

} // namespace

} // namespace postgres

std::shared_ptr<detail::feed_tables> postgres_store::feed() {
  return std::make_shared<postgres::postgres_feed>(*pool_);
}

} // namespace caf_gossip
