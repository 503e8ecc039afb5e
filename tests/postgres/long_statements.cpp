// A group or a load that outlasts the timeout succeeds in the end, or is refused.
#include "actors/stores/postgres/connection/long_statements.hpp"

#include <chrono>
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using limits = postgres::long_statements;

struct slow_server {
  slow_server() { patient.apply(patient.change_with_effects("first")); }

  /// The probe repeats a call until it has a result.
  static conformance::group_probe open(const std::string& target,
                                       std::chrono::milliseconds timeout) {
    return {{as_conditional(
                 postgres_store::open(target, {.timeout = timeout, .wait_for_database = patience})),
             "user", patience}};
  }

  void on_commit(const std::string& action) const {
    server.sql("DROP FUNCTION IF EXISTS act CASCADE; CREATE FUNCTION act() RETURNS trigger "
               "LANGUAGE plpgsql AS $$ BEGIN "
               + action
               + "; RETURN NULL; END $$; CREATE TRIGGER act AFTER INSERT ON caf_gossip_items "
                 "EXECUTE FUNCTION act()");
  }

  postgres_server server;
  conformance::group_probe patient = open(server.connection_string(), patience);
};

} // namespace

BOOST_AUTO_TEST_SUITE(long_statements)

BOOST_AUTO_TEST_CASE(time_grows_with_rows_and_timeouts_and_the_history_is_limited) {
  limits statements{1s};
  postgres::deadline_clock::time_point now{};
  const postgres::failure timeout{.message = "",
                                  .interruption = postgres::interruption_kind::timeout};
  const postgres::statement large{.subject = "large", .rows = 2 * limits::rows_per_timeout};
  for (const auto extra_time : {2s, 5s, 11s}) {
    BOOST_TEST((statements.admit(large, now).value() == extra_time));
    statements.note_outcome(large, &timeout, now);
  }
  for (std::size_t number = 0; number < limits::subjects_max; ++number)
    statements.note_outcome({.subject = std::to_string(number)}, &timeout, now += 1ms);
  BOOST_TEST((statements.admit(large, now).value() == 2s));
  BOOST_TEST(statements.evictions() == 1U);
  BOOST_TEST((statements.admit({.subject = "0"}, now).value() == 1s));
  BOOST_TEST((statements.admit({.subject = "0"}, now + limits::memory).value() == 0s));
  statements.note_outcome({.subject = "1"}, nullptr, now);
  BOOST_TEST((statements.admit({.subject = "1"}, now).value() == 0s));
  for (const auto* subject : {"a", "b", "replaces an expired subject"})
    statements.note_outcome({.subject = subject}, &timeout, now + limits::memory);
  BOOST_TEST(statements.evictions() == 1U);
}

BOOST_AUTO_TEST_CASE(an_outage_leaves_a_small_commit_a_short_deadline) {
  limits statements{1s};
  const postgres::failure timeout{.message = "",
                                  .interruption = postgres::interruption_kind::timeout};
  postgres::statement commit{.subject = "commit", .rows = 2};
  for (unsigned attempt = 0; attempt < limits::doublings_max; ++attempt)
    statements.note_outcome(commit, &timeout, {});
  BOOST_TEST((statements.admit(commit, {}).value() == 3s));
  commit.rows = 320;
  BOOST_TEST((statements.admit(commit, {}).value() == 13s));
  commit.parameters.emplace_back(std::size_t{1} << 20U, 'x');
  BOOST_TEST((statements.admit(commit, {}).value() == 21s));
}

BOOST_FIXTURE_TEST_CASE(a_transaction_that_outlasts_the_timeout_commits, slow_server) {
  const auto hasty = open(server.connection_string(), 1s);
  on_commit("PERFORM pg_sleep(1.6)");
  BOOST_TEST(hasty.commit({{hasty.change_with_effects("a"), hasty.change_with_effects("b")}})
             == "d");
  BOOST_TEST((patient.has_effects("a") && patient.has_effects("b")));
}

BOOST_FIXTURE_TEST_CASE(commits_and_loads_outlast_the_statement_timeout_and_leave_it_set,
                        slow_server) {
  on_commit("PERFORM pg_sleep(0.6)");
  server.sql("ALTER ROLE postgres SET statement_timeout = 500");
  const pgbouncer pooler{server};
  for (const auto& target : {server.connection_string(), pooler.connection_string()}) {
    const auto probe = open(target, patience);
    probe.apply(probe.change_with_effects(target));
    BOOST_TEST(patient.has_effects(target));
    const commit_group next{probe.change("next")};
    BOOST_TEST(
        mentions(probe.transactional().commit({&next, 1}).at(0).reason, "statement timeout"));
  }
  const auto probe = open(server.connection_string(), patience);
  server.sql("SET statement_timeout = 0; ALTER TABLE caf_gossip_items RENAME TO items; CREATE VIEW "
             "caf_gossip_items AS "
             "SELECT * FROM items WHERE (SELECT pg_sleep(0.6) IS NOT NULL)");
  const row_id entity{"user", "first"};
  const auto load = [&] { return probe.transactional().load_entities({&entity, 1}); };
  BOOST_TEST(mentions(error_text(load()), "statement timeout"));
  BOOST_TEST(probe.retry("load_entities", load).at(0).items.size() == 1U);
}

BOOST_FIXTURE_TEST_CASE(a_huge_group_that_the_server_always_aborts_is_refused, slow_server) {
  auto huge = patient.change_with_effects("huge");
  huge.cleared_items = limits::rows_per_timeout;
  for (const auto* action : {"RAISE configuration_limit_exceeded",
                             "PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(10)"}) {
    on_commit(action);
    BOOST_TEST(patient.commit({{huge}}) == "r");
    BOOST_TEST(patient.is_untouched("huge"));
  }
  const commit_group small{patient.change("small")};
  for (unsigned attempt = 0; attempt <= limits::drops_max; ++attempt)
    BOOST_CHECK(patient.transactional().commit({&small, 1}).at(0).status == write_status::unknown);
  on_commit("NULL");
  BOOST_TEST(patient.commit({{huge}}) == "d");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
