// The `feed_tables` of `postgres_store`.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/stores/postgres/group_tables.hpp"
#include "actors/stores/postgres/optional_migrations.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements/binary_format.hpp"
#include "actors/stores/postgres/statements/feed_translation.hpp"
#include "actors/stores/postgres/statements/schema.hpp"
#include "actors/stores/sql/feed_tables.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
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
        number_events_text(pool_.has_inbox_details()),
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

  expected<detail::feed_result> execute(const feed_statement& request) override {
    detail::feed_result found;
    if (const auto exists = find(); !exists.value_or(false))
      return exists.map([&](bool) { return found; });
    const bool is_read = access_of(request.query) == detail::feed_access::read;
    const auto translated =
        feed_statement_for(request, pool_.limits().lock_timeout, pool_.has_inbox_details());
    return run(translated, is_read ? access::read : access::write).map([&](const row_set& rows) {
      for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 1); ++row) {
        auto& values = found.emplace_back().columns;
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
      if (exists)
        return expected<void>{};
      return run(create_feed_statement(), access::write).map([&](const row_set&) {
        add_follower_view(pool_);
      });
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
