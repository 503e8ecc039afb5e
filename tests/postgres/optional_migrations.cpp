// The migration of the feed's view and functions, and of the erasure guard. The files in released/
// are the statements of 0.6.0.
#include <atomic>
#include <future>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/postgres/feed_database.hpp"

namespace caf_gossip::test {

namespace {

const row_id anna{"account", "anna"};

/// The role `keeper` owns the objects of 0.6.0, and the role `clerk` may use them.
struct database_of_0_6_0 : feed_database {
  database_of_0_6_0() {
    server.sql(
        "CREATE ROLE keeper LOGIN; CREATE ROLE clerk LOGIN; CREATE ROLE reader LOGIN;"
        "GRANT CREATE ON SCHEMA public TO keeper;"
        "ALTER DEFAULT PRIVILEGES FOR ROLE keeper, postgres REVOKE ALL ON FUNCTIONS FROM PUBLIC");
    BOOST_REQUIRE(open("user=keeper").transactional().prepare_groups());
    run_ddl_of_0_6_0();
    server.sql("GRANT ALL ON ALL TABLES IN SCHEMA public TO clerk;"
               "GRANT EXECUTE ON FUNCTION caf_gossip_lock_feed TO clerk;"
               "GRANT SELECT ON caf_gossip_feed, caf_gossip_feed_meta TO reader;"
               "GRANT EXECUTE ON FUNCTION caf_gossip_read_feed TO reader");
  }

  void run_ddl_of_0_6_0() const {
    for (const std::string name : {"create_feed", "add_guard"})
      server.sql("SET client_min_messages = warning; SET ROLE keeper;"
                 + file_text(source_path("tests/postgres/released/" + name + "_0_6_0.sql")));
  }

  /// Prepares the feed twice, as for two types, and returns the warnings.
  [[nodiscard]] std::vector<std::string> start_host(const std::string& role) const {
    const auto probe = open("user=" + role);
    value_or_throw(probe.feed.prepare().and_then([&] { return probe.feed.prepare(); }).map([] {
      return true;
    }));
    return dynamic_cast<detail::batching_store&>(*probe.store).take_warnings();
  }

  [[nodiscard]] bool has_new_function() const {
    return !mentions(query("SET search_path = ''; SELECT count(*) FROM "
                           "public.caf_gossip_read_feed(0, 0, 1)"),
                     "ERROR");
  }

  [[nodiscard]] bool has_new_guard() const {
    return query("BEGIN; SET session_replication_role = replica; INSERT INTO caf_gossip_states "
                 "VALUES ('', '', '', 0, 0, 0, '') RETURNING 1")
           == "1";
  }

  /// Changes when the view, a function or the guard is replaced.
  [[nodiscard]] std::string catalog_version() const {
    return server.sql("SELECT sum(xmin::text::bigint) FROM (SELECT xmin FROM pg_proc UNION ALL "
                      "SELECT xmin FROM pg_rewrite UNION ALL SELECT xmin FROM pg_constraint) x");
  }
};

caf::behavior make_account(caf::stateful_actor<int>*, int) {
  return {[](int) {}};
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(optional_migrations, database_of_0_6_0)

BOOST_AUTO_TEST_CASE(the_owner_migrates_once_while_other_hosts_write) {
  const auto running = open("user=clerk");
  running.add({"b\xfcro", "anna"}, "a");
  BOOST_TEST((!has_new_function() && !has_new_guard()));
  BOOST_TEST(mentions(query(first_page), "invalid byte sequence"));
  std::atomic<bool> is_migrated = false;
  auto written = std::async(std::launch::async, [&] {
    std::string names = "a";
    for (bool is_last = false; !is_last; names += 'b') {
      is_last = is_migrated;
      running.add(anna, "b");
    }
    return names;
  });
  auto rival = std::async(std::launch::async, [&] { return start_host("keeper"); });
  (void)start_host("keeper");
  (void)rival.get();
  is_migrated = true;
  const auto names = written.get();
  BOOST_TEST(start_host("keeper").empty()); // A slow write may have postponed the guard.
  BOOST_TEST((has_new_function() && has_new_guard()));
  BOOST_TEST(
      query("SELECT string_agg(name, '') FROM caf_gossip_read_feed(0, 0, 1000000)", "user=reader")
      == names);
  BOOST_TEST(server.sql("SELECT format FROM caf_gossip_feed_meta") == "1");

  const auto migrated = catalog_version();
  run_ddl_of_0_6_0();
  BOOST_TEST((start_host("keeper").empty() && start_host("clerk").empty()));
  BOOST_TEST(catalog_version() == migrated);
}

BOOST_AUTO_TEST_CASE(grants_dependents_and_properties_survive) {
  open("user=clerk").add(anna, "ab");
  // PostgreSQL 17 fills a materialized view with a search path on which the old function fails.
  server.sql("CREATE VIEW names AS SELECT name FROM caf_gossip_feed;"
             "CREATE MATERIALIZED VIEW page AS SELECT * FROM caf_gossip_read_feed(0, 0, 9) "
             "WITH NO DATA;"
             "CREATE TABLE archive (event caf_gossip_feed);"
             "ALTER VIEW caf_gossip_feed SET (security_barrier);"
             "ALTER FUNCTION caf_gossip_lock_feed SECURITY DEFINER SET search_path = '', public;"
             "ALTER FUNCTION caf_gossip_read_feed SECURITY DEFINER");
  const std::string properties =
      "SELECT concat(relacl, reloptions, ARRAY(SELECT (proname, proacl, prosecdef) FROM pg_proc "
      "WHERE proname LIKE 'caf_gossip_%_feed' ORDER BY 1)) FROM pg_class "
      "WHERE relname = 'caf_gossip_feed'";
  const auto before = server.sql(properties);
  BOOST_TEST(start_host("postgres").empty());
  BOOST_TEST(has_new_function());
  BOOST_TEST(server.sql(properties) == before);
  BOOST_TEST(server.sql("SELECT proconfig[1] FROM pg_proc WHERE proname = 'caf_gossip_lock_feed'")
             == R"(search_path="", public)");
  BOOST_TEST(server.sql("SELECT proowner::regrole FROM pg_proc WHERE proname = 'caf_gossip_text'")
             == "keeper");
  BOOST_TEST(
      query("REFRESH MATERIALIZED VIEW page; SELECT count(*) FROM page JOIN names USING (name)")
      == "2");
  BOOST_TEST(query("SELECT max(name) FROM caf_gossip_feed", "user=reader") == "b");
}

BOOST_AUTO_TEST_CASE(a_host_of_another_role_works_and_logs_what_is_due) {
  const temporary_folder folder;
  const auto probe = open("user=clerk");
  host node{{{"log-file", caf::config_value{folder.file("log")}}}, true};
  entity_options settings{.store = probe.store};
  settings.events = true;
  BOOST_REQUIRE(node.facade().entities<int>("account", make_account, settings));
  for (const std::string defect : {"stops logical subscribers", "mislead SQL readers"})
    BOOST_TEST(eventually([&] {
      return mentions(file_text(folder.file("log")),
                      defect + "; to migrate, start one host with the role that owns the tables");
    }));
  BOOST_TEST((!has_new_function() && !has_new_guard()));
  BOOST_TEST(!mentions(file_text(server.directory() + "log"), "must be owner"));
  BOOST_TEST(start_host("clerk").size() == 2U);
}

BOOST_AUTO_TEST_CASE(a_long_reader_postpones_the_migration_but_no_host_or_purge) {
  auto backup = begin("SELECT FROM caf_gossip_feed, caf_gossip_states");
  const auto warnings = start_host("keeper");
  BOOST_TEST(warnings.size() == 2U);
  for (const auto& warning : warnings)
    BOOST_TEST(mentions(warning, "restart one host later"), warning);
  BOOST_TEST(error_text(open("user=keeper").transactional().enable_erasure("account")) == "");
  PQclear(PQexec(backup.get(), "COMMIT"));
  BOOST_TEST(start_host("keeper").empty());
  BOOST_TEST((has_new_function() && has_new_guard()));
}

BOOST_AUTO_TEST_CASE(an_older_dump_restores_over_the_migration_and_migrates_again) {
  open("user=clerk").add(anna, "a");
  run_tool("pg_dump", server.connection_string(), {"--format=custom", "--file=dump"});
  BOOST_TEST(start_host("keeper").empty());
  run_tool("pg_restore", server.connection_string(), {"--clean", "dump"});
  BOOST_TEST((!has_new_function() && !has_new_guard()));
  BOOST_TEST(start_host("keeper").empty());
  BOOST_TEST((has_new_function() && has_new_guard()));
  BOOST_TEST(query(first_page, "user=reader") == "a");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
