// What `doctor` says about a snapshot that keeps dead rows.
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/admin/entity_findings.hpp"
#include "actors/entities/inspection/snapshot_tracker.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/test_kit.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

constexpr const char* take_snapshot_sql =
    "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1";

caf::behavior make_echo(caf::stateful_actor<int>* /*self*/, int /*id*/) {
  return {[](int value) { return value; }};
}

/// Two hosts of two types, whose role is no superuser.
struct watched_database : primary_server {
  [[nodiscard]] std::shared_ptr<entity_store> open_as_owner() const {
    server.sql("CREATE ROLE host LOGIN; GRANT CREATE ON SCHEMA public TO host");
    return value_or_throw(postgres_store::open(server.connection_string("user=host"), {patience}));
  }

  void host(caf::actor_system& sys) {
    systems.push_back(&sys);
    auto node = cluster::of(sys);
    for (const auto* type : {"cart", "order"})
      BOOST_REQUIRE(node.entities<int>(type, make_echo, {.store = store}));
  }

  void commit_transactions(int count) const {
    server.sql("DO $$ BEGIN FOR n IN 1.." + std::to_string(count)
               + " LOOP PERFORM pg_current_xact_id(); COMMIT; END LOOP; END $$");
  }

  /// Returns the texts of the findings on the second host, a line for each.
  std::string findings_after(std::chrono::seconds span) {
    for (; span > 0s; --span) // A long step would skip the polls.
      nodes.advance(1s);
    std::vector<finding> findings;
    diagnose_entities(*systems.back(), window, false, findings);
    std::string lines;
    for (const auto& found : findings)
      lines += (lines.empty() ? "" : "\n") + found.what;
    return lines;
  }

  void check_names(const std::string& holder) {
    commit_transactions(11'000);
    const auto text = findings_after(55s);
    BOOST_TEST((mentions(text, "an old snapshot") && mentions(text, holder)
                && mentions(text, "at least 10000 transactions") && !mentions(text, "\n")),
               text);
  }

  std::shared_ptr<entity_store> store = open_as_owner();
  std::vector<caf::actor_system*> systems;
  doctor_window<std::vector<entity_census>> window;
  test_cluster nodes{[this](caf::actor_system& sys) { host(sys); }, {.hosts = 2}};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(old_snapshots, watched_database)

BOOST_AUTO_TEST_CASE(names_a_backup_once_it_matters_and_until_it_ends) {
  auto backup = begin(std::string{"SET application_name = pg_dump; "} + take_snapshot_sql);
  BOOST_TEST(findings_after(55s) == "");
  check_names("session " + std::to_string(PQbackendPID(backup.get()))
              + " (role postgres, application 'pg_dump')");
  PQclear(PQexec(backup.get(), "COMMIT"));
  BOOST_TEST(findings_after(15s) == "");
}

BOOST_AUTO_TEST_CASE(names_a_writer_of_another_database_but_no_reader) {
  server.sql("CREATE DATABASE other");
  const std::unique_ptr<PGconn, decltype(&PQfinish)> other{
      PQconnectdb(server.connection_string("dbname=other application_name=x").c_str()), PQfinish};
  PQclear(PQexec(other.get(), (std::string{"BEGIN; "} + take_snapshot_sql).c_str()));
  commit_transactions(11'000);
  BOOST_TEST(findings_after(55s) == "");
  PQclear(PQexec(other.get(), "SELECT pg_current_xact_id()"));
  const auto delayed_reader = begin(take_snapshot_sql);
  check_names("application 'x'");
}

BOOST_AUTO_TEST_CASE(names_the_feedback_of_a_standby_and_then_its_abandoned_slot) {
  postgres_server standby{&server};
  const auto configure = [&](const std::string& setting) {
    standby.sql("ALTER SYSTEM SET " + setting);
    standby.sql("SELECT pg_reload_conf()");
  };
  const std::unique_ptr<PGconn, decltype(&PQfinish)> report{
      PQconnectdb(standby.connection_string().c_str()), PQfinish};
  PQclear(PQexec(report.get(), (std::string{"BEGIN; "} + take_snapshot_sql).c_str()));
  configure("hot_standby_feedback = on");
  server.await("SELECT count(backend_xmin) = 1 FROM pg_stat_replication");
  check_names("the standby of session");
  server.sql("SELECT pg_create_physical_replication_slot('reports')");
  configure("primary_slot_name = reports");
  server.await("SELECT count(xmin) = 1 FROM pg_replication_slots");
  standby.stop();
  check_names("replication slot reports");
}

BOOST_AUTO_TEST_CASE(a_role_that_may_not_see_the_sessions_causes_no_error) {
  server.sql("REVOKE SELECT ON pg_stat_activity FROM PUBLIC");
  const auto backup = begin(take_snapshot_sql);
  commit_transactions(11'000);
  BOOST_TEST(findings_after(55s) == "");
  BOOST_CHECK_NO_THROW(server.run({"/bin/sh", "-c", "! grep -q 'permission denied' log"}));
}

BOOST_FIXTURE_TEST_CASE(a_snapshot_counts_only_if_it_lasts, detail::snapshot_tracker) {
  const auto text_at = [&](std::chrono::seconds time, std::uint64_t age, std::uint64_t next) {
    const auto found = update({{"slot\n", age, next}}, "db", time_point{} + time);
    return found ? found->what : "";
  };
  // A busy database, whose standby reports every 10 s.
  for (std::uint64_t poll = 1; poll <= 10; ++poll)
    BOOST_TEST(text_at(10s * poll, 50'000, 100'000 * poll) == "");
  BOOST_TEST(text_at(129s, 90'000, 1'040'000) == "");
  BOOST_TEST(text_at(130s, 150'000, 1'100'000)
             == "an old snapshot slows down writes to db: slot? keeps the dead rows of at least "
                "100000 transactions");
  BOOST_TEST(text_at(140s, 20'000, 500'000) == ""); // After a restore.
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
