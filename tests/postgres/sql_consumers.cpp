// Consumers that follow reference/feed-sql.md, and the view of the followers, in both databases.
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/sql/feed_statements.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "tests/support/manual_sql.hpp"
#include "tests/support/postgres/feed_database.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

using detail::feed_follower, detail::replace_in_sql;

const row_id anna{"account", "anna"};
const feed_follower report{"report", "account", {"total", "all"}};

constexpr const char* select_cursor_of_0_7_0 =
    "SELECT position, stamp FROM caf_gossip_followers WHERE name = 'report' FOR UPDATE";

std::string feed_statement(const std::string& beginning) {
  return manual_statement("reference/feed-sql.md", beginning);
}

/// Runs the statements of the manual. Those of 0.7.0 differ only in `select_cursor`.
struct sql_consumer {
  const feed_probe& probe;
  bool is_postgres;
  std::string name = "report";
  std::string select_cursor = feed_statement("SELECT position, stamp FROM caf_gossip_followers");

  [[nodiscard]] std::string run(const std::string& sql) const {
    return probe.sql(replace_in_sql(sql, {{"'report'", '\'' + name + '\''},
                                          {" FOR UPDATE", is_postgres ? " FOR UPDATE" : ""}}));
  }

  /// Returns the names of the events, or the first error.
  [[nodiscard]] std::string start() const {
    const auto refusal = run(feed_statement("INSERT INTO caf_gossip_followers"));
    return refusal.empty() ? read_page() : refusal;
  }

  [[nodiscard]] std::string read_page() const {
    const auto position = run("SELECT position FROM (" + select_cursor + ") c");
    if (position.empty())
      return "no cursor";
    const auto stamp = run("SELECT stamp FROM (" + select_cursor + ") c");
    const auto at_cursor = [&](const std::string& beginning) {
      return replace_in_sql(feed_statement(beginning),
                            {{":position", position}, {":stamp", stamp}});
    };
    if (!is_postgres && run(at_cursor("SELECT 1 FROM caf_gossip_feed")).empty())
      return "invalid cursor";
    const auto page = " FROM ("
                      + at_cursor(is_postgres ? "SELECT * FROM caf_gossip_read_feed"
                                              : "SELECT * FROM caf_gossip_feed")
                      + ") page";
    auto names = run(std::string{"SELECT "} + (is_postgres ? "string_agg" : "group_concat")
                     + "(name, '')" + page);
    if (names.empty())
      return names;
    const auto last = page + " ORDER BY position DESC LIMIT 1";
    const auto refusal = run(replace_in_sql(feed_statement("UPDATE caf_gossip_followers"),
                                            {{":last_position", run("SELECT position" + last)},
                                             {":last_stamp", run("SELECT stamp" + last)}}));
    return refusal.empty() ? names : refusal;
  }
};

bool is_name_refused(const std::string& outcome) {
  return mentions(outcome, "this name belongs to a follower entity");
}

/// Returns "STATE POSITION", and "invalid" behind it for an invalid cursor.
std::string status_of(const feed_probe& probe, const std::string& name) {
  return probe.sql("SELECT state || ' ' || position || CASE WHEN is_valid THEN '' ELSE ' invalid' "
                   "END FROM caf_gossip_follower_status WHERE name = '"
                   + name + "'");
}

/// The follower has handled "ab", and "c" is unread.
void follow(const feed_probe& probe) {
  BOOST_REQUIRE(probe.followers.add(report, 0));
  probe.add(anna, "ab");
  BOOST_REQUIRE(probe.deliver(report) == 2U);
  auto turn = probe.change(report.target, "");
  for (const auto& copy : probe.inbox(report.target))
    turn.consumed.insert(copy.id);
  probe.commit({turn});
  probe.add(anna, "c");
}

void check_dropped_name(const feed_probe& probe, bool is_postgres) {
  follow(probe);
  BOOST_REQUIRE(probe.followers.drop("report"));
  BOOST_TEST(is_name_refused(sql_consumer{probe, is_postgres}.start()));
  BOOST_TEST(
      is_name_refused(sql_consumer{probe, is_postgres, "report", select_cursor_of_0_7_0}.start()));
  BOOST_TEST(status_of(probe, "report") == "dropped 2");

  const sql_consumer other{probe, is_postgres, "export"};
  BOOST_TEST(other.start() == "abc");
  probe.add(anna, "d");
  BOOST_TEST(other.start() == "d", "a restart continues");
  BOOST_TEST(status_of(probe, "export") == "active 4");
  BOOST_REQUIRE(probe.followers.drop("export"));
  BOOST_TEST(other.start() == "abcd", "a consumer's name is free after its drop");
}

void check_each_state(const feed_probe& probe, bool is_postgres) {
  const auto check = [&](const std::string& status) {
    BOOST_TEST(is_name_refused(sql_consumer{probe, is_postgres}.start()), status);
    BOOST_TEST(status_of(probe, "report") == status);
    BOOST_TEST(probe.sql(feed_statement("SELECT name, state"))
               == (status.starts_with("active") ? "" : "report"));
  };
  follow(probe);
  check("active 2");
  BOOST_TEST(probe.sql("SELECT source_type || '>' || target_type FROM caf_gossip_follower_status")
             == "account>total");
  BOOST_REQUIRE(probe.followers.drop("report"));
  probe.add(anna, "d");
  BOOST_REQUIRE(value_or_throw(probe.feed.expire(INT64_MAX)).events == 3U);
  check("dropped 2 invalid");
  BOOST_REQUIRE(probe.followers.begin_deletion(report.target, {{"account"}}));
  check("incomplete 2 invalid");
  BOOST_REQUIRE(probe.followers.end_deletion(report.target, {{"account"}}));
  check("deleted 2 invalid");
  BOOST_REQUIRE(probe.followers.drop("report"));
  check("retired 2 invalid");
}

void check_former_name_and_notes(const feed_probe& probe, bool is_postgres) {
  follow(probe);
  BOOST_REQUIRE(probe.followers.add({"revenue", report.source_type, report.target}, 0));
  BOOST_TEST((sql_consumer{probe, is_postgres}.start()) == "abc");
  for (const auto* name : {"revenue", "\001nreport", "\001timeline"})
    BOOST_TEST(is_name_refused(sql_consumer{probe, is_postgres, name}.start()), name);
  BOOST_REQUIRE(probe.followers.add(report, 0)); // The program is rolled back.
  BOOST_TEST(status_of(probe, "revenue") == "active 2");
  BOOST_TEST(status_of(probe, "report") == "active 3");
  BOOST_TEST(probe.sql("SELECT count(*) FROM caf_gossip_followers") == "3");
  BOOST_TEST(probe.sql("SELECT count(*) FROM caf_gossip_follower_status") == "2");
}

/// It has registered before the upgrade, and is still running.
void check_running_consumer(const feed_probe& probe, bool is_postgres) {
  follow(probe);
  BOOST_REQUIRE(probe.followers.drop("report"));
  BOOST_TEST(
      mentions(sql_consumer{probe, is_postgres, "report", select_cursor_of_0_7_0}.read_page(),
               "may have missed events"));
  BOOST_TEST((sql_consumer{probe, is_postgres}.read_page()) == "no cursor");
  BOOST_REQUIRE(probe.followers.add(report, 0));
  BOOST_TEST(probe.deliver(report) == 1U, "the follower resumes at its own cursor");
}

void check_expiry_passes_a_dropped_follower(const feed_probe& probe, bool) {
  BOOST_REQUIRE(probe.followers.add(report, 0) && probe.followers.drop("report"));
  probe.add({"order", "7"}, "abc");
  BOOST_TEST(value_or_throw(probe.feed.expire(INT64_MAX)).events == 2U);
  BOOST_TEST(status_of(probe, "report") == "dropped 2");
}

/// Leaves the objects of 0.7.0.
void remove_view_and_guard(const feed_probe& probe, bool is_postgres) {
  BOOST_REQUIRE(probe.sql("DROP VIEW caf_gossip_follower_status").empty());
  if (is_postgres)
    probe.sql("SET client_min_messages = warning;"
              "DROP FUNCTION caf_gossip_list_followers, caf_gossip_guard_follower CASCADE");
  else
    for (const std::string trigger : {"name", "cursor"})
      probe.sql("DROP TRIGGER caf_gossip_guard_" + trigger);
}

void check_migration(const feed_probe& probe, bool is_postgres) {
  follow(probe);
  remove_view_and_guard(probe, is_postgres);
  BOOST_TEST((sql_consumer{probe, is_postgres}.start()) == "no cursor", "even without the guard");
  BOOST_REQUIRE(probe.feed.prepare());
  BOOST_TEST(is_name_refused(sql_consumer{probe, is_postgres}.start()));
  BOOST_TEST(status_of(probe, "report") == "active 2");
}

constexpr std::array consumer_checks{check_dropped_name,
                                     check_each_state,
                                     check_former_name_and_notes,
                                     check_running_consumer,
                                     check_expiry_passes_a_dropped_follower,
                                     check_migration};

/// The role `keeper` owns a feed of 0.7.0, and the role `clerk` may use it.
struct feed_of_0_7_0 : feed_database {
  feed_of_0_7_0() {
    server.sql("CREATE ROLE keeper LOGIN; CREATE ROLE clerk LOGIN;"
               "GRANT CREATE ON SCHEMA public TO keeper");
    const auto owner = as("keeper");
    follow(owner);
    remove_view_and_guard(owner, true);
    server.sql("GRANT ALL ON ALL TABLES IN SCHEMA public TO clerk");
  }

  [[nodiscard]] feed_probe as(const std::string& role) const {
    auto probe = open("user=" + role);
    probe.sql = [this, role](const std::string& sql) { return query(sql, "user=" + role); };
    return probe;
  }

  /// Returns the warnings.
  [[nodiscard]] std::string start_host(const std::string& role) const {
    const auto probe = as(role);
    BOOST_REQUIRE(probe.feed.prepare());
    std::string warnings;
    for (const auto& text : dynamic_cast<detail::batching_store&>(*probe.store).take_warnings())
      warnings += text;
    return warnings;
  }

  [[nodiscard]] bool is_migrated() const {
    const auto clerk = as("clerk");
    return is_name_refused(sql_consumer{clerk, true}.start())
           && status_of(clerk, "report") == "active 2";
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(sql_consumers)

BOOST_AUTO_TEST_CASE(get_all_events_or_an_error_on_sqlite) {
  for (const auto check : consumer_checks) {
    const temporary_folder folder;
    const auto path = folder.file("feed.db");
    check({as_conditional(sqlite_store::open(path)),
           [&](const std::string& sql) { return sqlite_client{path}.run(sql); }},
          false);
  }
}

BOOST_FIXTURE_TEST_CASE(get_all_events_or_an_error_on_postgres, feed_database) {
  for (const auto check : consumer_checks) {
    server.sql(
        "SET client_min_messages = warning; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
    auto probe = open();
    probe.sql = [this](const std::string& sql) { return query(sql); };
    check(probe, true);
  }
}

BOOST_FIXTURE_TEST_CASE(a_host_that_may_not_migrate_works_and_warns, feed_of_0_7_0) {
  const std::string remedy = "would miss events; to migrate, start one host with the role";
  BOOST_TEST(mentions(start_host("clerk"), remedy));
  server.sql("REVOKE CREATE ON SCHEMA public FROM keeper, PUBLIC");
  BOOST_TEST(mentions(start_host("keeper"), remedy));
  BOOST_TEST(!mentions(file_text(server.directory() + "log"), "permission denied"));
  BOOST_TEST(!is_migrated());
  BOOST_TEST(start_host("postgres") == "");
  BOOST_TEST((is_migrated() && start_host("clerk").empty()));
}

BOOST_FIXTURE_TEST_CASE(an_open_transaction_postpones_the_migration, feed_of_0_7_0) {
  auto consumer = begin("UPDATE caf_gossip_followers SET credit = 0");
  BOOST_TEST(mentions(start_host("keeper"), "restart one host later"));
  PQclear(PQexec(consumer.get(), "COMMIT"));
  BOOST_TEST((start_host("keeper").empty() && is_migrated()));
}

BOOST_FIXTURE_TEST_CASE(dumps_from_before_and_after_the_migration_restore, feed_of_0_7_0) {
  run_tool("pg_dump", server.connection_string(), {"--format=custom", "--file=before"});
  BOOST_TEST(start_host("postgres") == "");
  run_tool("pg_dump", server.connection_string(), {"--format=custom", "--file=after"});
  for (const auto* dump : {"before", "after"}) {
    run_tool("pg_restore", server.connection_string(),
             {"--clean", "--if-exists", "--single-transaction", dump});
    BOOST_TEST(start_host("keeper") == "");
    BOOST_TEST(is_migrated(), dump);
  }
}

BOOST_FIXTURE_TEST_CASE(the_view_and_the_guard_follow_their_renamed_schema, feed_of_0_7_0) {
  BOOST_TEST(start_host("keeper") == "");
  server.sql(R"(ALTER SCHEMA public RENAME TO "Old shop"; CREATE SCHEMA public)");
  open().add(anna, "z");
  BOOST_TEST(query(R"(SELECT name FROM "Old shop".caf_gossip_follower_status)") == "report");
  BOOST_TEST(is_name_refused(query(
      R"(INSERT INTO "Old shop".caf_gossip_followers VALUES ('report') ON CONFLICT DO NOTHING)")));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
