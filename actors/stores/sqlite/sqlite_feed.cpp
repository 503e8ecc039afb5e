// The `feed_tables` of `sqlite_store`.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/stores/sql/feed_tables.hpp"
#include "actors/stores/sql/follower_view.hpp"
#include "actors/stores/sqlite/connection.hpp"
#include "actors/stores/sqlite/feed_scripts.hpp"
#include "actors/stores/sqlite/schema.hpp"
#include "actors/stores/sqlite/session.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/sqlite_store.hpp"

namespace caf_gossip {

namespace sqlite_impl {

namespace {

using detail::feed_statement;

// Each index ends with the position, which is the rowid.
constexpr const char* create_feed_sql = R"(
CREATE TABLE caf_gossip_feed_meta AS
SELECT 1 AS format, 0 AS version, 0 AS start_position, 0 AS start_stamp;
CREATE TABLE caf_gossip_events (
  position INTEGER PRIMARY KEY, stamp INTEGER NOT NULL, batch_end INTEGER NOT NULL,
  time_ms INTEGER NOT NULL, inbox_position INTEGER NOT NULL, is_deletion INTEGER NOT NULL,
  type BLOB NOT NULL, key BLOB, context BLOB, payload BLOB);
CREATE INDEX caf_gossip_events_by_type ON caf_gossip_events (type);
CREATE INDEX caf_gossip_events_by_entity ON caf_gossip_events (type, key);
CREATE INDEX caf_gossip_deletions ON caf_gossip_events (type, is_deletion) WHERE is_deletion = 1;
CREATE TABLE caf_gossip_followers (
  name TEXT NOT NULL PRIMARY KEY, position INTEGER NOT NULL DEFAULT 0,
  stamp INTEGER NOT NULL DEFAULT 0, source_type BLOB, target_type BLOB, target_key BLOB,
  is_dropped INTEGER NOT NULL DEFAULT 0, credit INTEGER NOT NULL DEFAULT 0);
CREATE UNIQUE INDEX caf_gossip_followers_by_target
ON caf_gossip_followers (source_type, target_type, target_key) WHERE is_dropped = 0;
CREATE VIEW caf_gossip_feed AS
SELECT position, stamp, batch_end,
       strftime('%Y-%m-%dT%H:%M:%fZ', time_ms / 1000.0, 'unixepoch') AS time,
       CAST(type AS TEXT) AS type,
       CAST(substr(payload, name_end + 1, id_end - name_end - 1) AS TEXT) AS id,
       CAST(substr(payload, 3, name_end - 3) AS TEXT) AS name,
       nullif(CAST(substr(payload, id_end + 1, instr(substr(payload, id_end + 1), x'00') - 1)
                   AS TEXT), '') AS data,
       is_deletion, payload IS NULL AS is_erased, inbox_position
FROM (SELECT *, name_end + instr(substr(payload, name_end + 1), x'00') AS id_end
      FROM (SELECT *, instr(payload, x'00') AS name_end FROM caf_gossip_events));
)";

// The feed of 0.7.0 lacks these.
constexpr const char* create_follower_view_sql = R"(
CREATE VIEW IF NOT EXISTS caf_gossip_follower_status AS {status_query};
CREATE TRIGGER IF NOT EXISTS caf_gossip_guard_name BEFORE INSERT ON caf_gossip_followers
WHEN {takes_name} BEGIN SELECT RAISE(ABORT, {name_error}); END;
CREATE TRIGGER IF NOT EXISTS caf_gossip_guard_cursor BEFORE UPDATE OF position ON caf_gossip_followers
WHEN {moves_cursor} BEGIN SELECT RAISE(ABORT, {cursor_error}); END;
)";

constexpr const char* has_follower_view_sql = R"(
SELECT 1 WHERE 3 = (SELECT count(*) FROM sqlite_master WHERE name IN (
  'caf_gossip_follower_status', 'caf_gossip_guard_name', 'caf_gossip_guard_cursor')))";

constexpr const char* next_batch_sql = R"(
SELECT count(*), (SELECT coalesce(max(position), 0) FROM caf_gossip_events),
       random() & 4503599627370495
FROM caf_gossip_inbox WHERE type = ? AND key = x'')";

// SQLite gives a new row the highest position plus one, and the last event never expires.
constexpr const char* number_events_sql = R"(
INSERT INTO caf_gossip_events
  (stamp, batch_end, time_ms, inbox_position, is_deletion, type, key, context, payload)
SELECT ?2, ?3, ?4, position, substr(payload, 1, 2) = CAST('fd' AS BLOB), sender_type, sender_key,
       context, payload
FROM caf_gossip_inbox WHERE type = ?1 AND key = x'' ORDER BY position)";

class sqlite_feed final : public detail::feed_tables {
public:
  explicit sqlite_feed(session& file) : session_(file), database_(file.database()) {}

  expected<void> prepare_feed() override {
    if (session_.is_utf16())
      return fail(errc::invalid_argument,
                  session_.description() + " is in UTF-16; the event feed needs UTF-8");
    if (auto prepared = session_.prepare_groups(); !prepared)
      return prepared;
    return session_.read_value<bool>(has_all_objects).and_then([&](bool exist) {
      return exist ? expected<void>{} : session_.write([&] { return create(); });
    });
  }

  expected<detail::feed_progress> number_events(std::size_t) override {
    constexpr auto type = detail::feed_receiver_type;
    std::int64_t count = 0;
    const auto move_events = [&] {
      return database_.query(next_batch_sql, {type})
          .and_then([&](const row& batch) {
            count = batch[0].integer;
            return database_.execute(
                number_events_sql,
                {type, batch[2].integer, batch[1].integer + count, database_.now_ms()});
          })
          .and_then([&] {
            return database_.changes() != count
                       ? ignored_write()
                       : database_.execute("DELETE FROM caf_gossip_inbox WHERE type = ?", {type});
          });
    };
    return prepare_feed().and_then([&] { return session_.write(move_events); }).map([&] {
      return detail::feed_progress{static_cast<std::size_t>(count)};
    });
  }

  expected<detail::feed_result> execute(const feed_statement& request) override {
    detail::feed_result rows;
    const auto& script = feed_script_for(request.query);
    const auto body = [&](connection& database) -> result<void> {
      if (const auto exist = has_feed_tables(database); !exist.value_or(false))
        return exist.map([](bool) {});
      if (!script.guard.empty())
        if (auto done = run(database, script.guard, request.arguments, rows);
            !done || database.changes() == 0)
          return done;
      for (const auto& sql : script.steps)
        if (auto done = run(database, sql, request.arguments, rows); !done)
          return done;
      return {};
    };
    const bool is_read = access_of(request.query) == detail::feed_access::read;
    return (is_read ? session_.read(body) : session_.write([&] { return body(database_); }))
        .map([&] { return std::move(rows); });
  }

private:
  static result<bool> has_all_objects(connection& database) {
    const auto has_tables = has_feed_tables(database);
    return has_tables.value_or(false) ? database.has_row(has_follower_view_sql) : has_tables;
  }

  result<void> create() {
    return has_feed_tables(database_).and_then([&](bool exist) {
      const auto script =
          std::string{exist ? "" : create_feed_sql}
          + fill_follower_view(create_follower_view_sql, detail::feed_dialect::sqlite);
      return database_.execute_script(script.c_str());
    });
  }

  static result<void> run(connection& database, const std::string& sql,
                          std::vector<parameter> arguments, detail::feed_result& rows) {
    arguments.emplace_back(database.now_ms());
    return database.scan(sql.c_str(), arguments, [&](row&& found) {
      auto& values = rows.emplace_back().columns;
      for (auto& value : found)
        values.push_back({value.is_null, value.integer, std::move(value.bytes)});
      return true;
    });
  }

  session& session_;
  connection& database_;
};

} // namespace

} // namespace sqlite_impl

std::shared_ptr<detail::feed_tables> sqlite_store::feed() {
  return std::make_shared<sqlite_impl::sqlite_feed>(*session_);
}

} // namespace caf_gossip
