// Prepared statements behind the installed pgbouncer. No call may fail with any version, and those
// from 1.21 on must save the plans. Debian 12 has 1.18, and Debian 13 has 1.24.
#include <chrono>
#include <cstddef>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements/statements.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/primary_server.hpp"

namespace caf_gossip::test {

namespace {

using postgres::access;
using postgres::failure_kind;

/// Unlike the store's statements, these are not idempotent.
constexpr const char* add_one = "UPDATE counter SET value = value + 1 RETURNING value";
constexpr const char* add_ten = "UPDATE counter SET value = value + 10 RETURNING value";

/// A host with one connection.
struct pooled_host {
  explicit pooled_host(const std::string& target, const postgres_options& options,
                       postgres::libpq_api api = postgres::available_api)
      : pool(value_or_throw(postgres::connection_string::parse(target)), options, api) {
    BOOST_TEST_REQUIRE(pool.initialize().has_value());
  }

  /// The pool never sends a barrier again, so it cannot hide a failure.
  auto execute(const char* sql, access mode = access::barrier) {
    auto deadline = postgres::deadline_clock::now() + pool.timeout();
    return pool.execute({sql}, mode, deadline);
  }

  void run(const char* sql, int times, access mode = access::barrier) {
    for (int count = 0; count < times; ++count) {
      const auto rows = execute(sql, mode);
      BOOST_TEST_REQUIRE(rows.has_value(), (rows ? "" : rows.error().message));
    }
  }

  postgres::pool pool;
};

struct pooled_counter : primary_server {
  pooled_counter() {
    server.sql("CREATE TABLE counter AS SELECT 0::bigint AS value");
    server.sql("ALTER ROLE postgres SET log_planner_stats = on");
    pooler.restart();
  }

  [[nodiscard]] pooled_host connect() const {
    return pooled_host{pooler.connection_string(), {.timeout = std::chrono::minutes{1}}};
  }

  [[nodiscard]] std::string value() const { return server.sql("SELECT value FROM counter"); }

  /// The server logs each plan that it makes.
  [[nodiscard]] std::size_t plans() const {
    std::ifstream log{server.directory() + "/log"};
    std::size_t count = 0;
    for (std::string line; std::getline(log, line);)
      count += mentions(line, "PLANNER STATISTICS") ? 1U : 0U;
    return count;
  }

  /// Of ten calls, after both sessions have seen the statement.
  [[nodiscard]] std::size_t plans_of(pooled_host& host, const char* sql = "SELECT 1") const {
    host.run(sql, 4);
    const auto before = plans();
    host.run(sql, 10);
    return plans() - before;
  }

  /// A call plans its preamble and its statement.
  static constexpr std::size_t unprepared_plans = 20;

  pgbouncer pooler{server};
  const bool prepares =
      pooler.can_keep_statements() && postgres::available_api == postgres::libpq_api::since_14;
  const std::size_t usual_plans = prepares ? 0 : unprepared_plans;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(pooled_statements, pooled_counter)

BOOST_AUTO_TEST_CASE(loads_and_writes_are_planned_only_if_the_pooler_forgets_them) {
  const auto store = as_conditional(caf_gossip::postgres_store::open(
      pooler.connection_string(), {.timeout = std::chrono::minutes{1}}));
  write_tag tag = no_row;
  const auto work = [&](int rounds) {
    for (int round = 0; round < rounds; ++round) {
      const write_tag next = tag == no_row ? 10 : tag + 1;
      BOOST_CHECK(write_row(*store, {"a", "1", tag, next}).status == write_status::done);
      BOOST_TEST(load_row(*store, "a").tag == next);
      BOOST_TEST(load_row(*store, "b").tag == no_row); // An odd number alternates the sessions.
      tag = next;
    }
  };
  work(3);
  const auto before = plans();
  work(10);
  BOOST_TEST(plans() - before == 3 * usual_plans);
}

BOOST_AUTO_TEST_CASE(nothing_is_prepared_without_the_option_the_setting_or_pipelines) {
  const std::chrono::minutes timeout{1};
  pooled_host unwilling{pooler.connection_string(),
                        {.timeout = timeout, .prepare_statements = false}};
  BOOST_TEST(plans_of(unwilling) == unprepared_plans);
  pooled_host older{
      pooler.connection_string(), {.timeout = timeout}, postgres::libpq_api::before_14};
  BOOST_TEST(plans_of(older) == unprepared_plans);
  for (int session = 0; session < 2; ++session)
    (void)connect(); // Its renamed probe stays in the session.
  pooler.keep_statements(0);
  auto later = connect();
  BOOST_TEST(plans_of(later) == unprepared_plans);
  for (int session = 0; session < 2; ++session)
    BOOST_TEST(pooler.sql("SELECT count(*) FROM pg_prepared_statements WHERE name LIKE 'caf%'")
               == "0");
}

BOOST_AUTO_TEST_CASE(a_role_that_cannot_probe_works_and_leaves_nothing) {
  server.sql("CREATE ROLE guest LOGIN; GRANT ALL ON SCHEMA public TO guest");
  (void)connect();
  server.sql("GRANT ALL ON ALL TABLES IN SCHEMA public TO guest; "
             "REVOKE SELECT ON pg_prepared_statements FROM PUBLIC");
  server.sql("ALTER ROLE postgres SET role = guest");
  pooler.restart();
  connect().run(add_one, 3);
  BOOST_TEST(pooler.sql("SELECT sum(value) FROM counter") == "3");
  BOOST_TEST(pooler.sql("SET LOCAL role = none; SELECT count(*) FROM pg_prepared_statements")
             == "0");
}

BOOST_AUTO_TEST_CASE(each_call_runs_once_while_the_pooler_is_reconfigured) {
  auto known = connect();
  auto first = connect();
  auto second = connect();
  known.run(add_one, 2);
  for (const int statements_max : {1, 0, 200, 0}) {
    pooler.keep_statements(statements_max);
    known.run(add_one, 3);
    if (statements_max == 1)
      continue; // The other hosts first send their statements to a pooler that passes them on.
    first.run(add_ten, 3);
    second.run(add_ten, 3);
  }
  BOOST_TEST(value() == "194");
  for (int session = 0; session < 2; ++session)
    BOOST_TEST(pooler.sql("SELECT count(*) FROM pg_prepared_statements WHERE name LIKE 'caf%'")
               == "0");
}

BOOST_AUTO_TEST_CASE(a_restarted_pooler_is_probed_again) {
  pooler.keep_statements(0);
  auto host = connect();
  host.run(add_one, 3);
  for (int round = 0; round < 2; ++round) {
    pooler.restart();
    host.run(add_one, 3, access::write);
    BOOST_TEST(plans_of(host) == usual_plans);
  }
  pooler.restart();
  pooler.keep_statements(0);
  host.run(add_one, 3, access::write);
  BOOST_TEST(value() == "12");
}

BOOST_AUTO_TEST_CASE(hosts_with_other_statements_share_the_sessions) {
  auto first = connect();
  auto second = connect();
  // As release 0.6.0 does.
  pooled_host unprepared{pooler.connection_string(),
                         {.timeout = std::chrono::minutes{1}, .prepare_statements = false}};
  for (const int statements_max : {200, 2, 1}) {
    pooler.keep_statements(statements_max);
    first.run(add_one, 3);
    second.run(add_ten, 3);
    unprepared.run(add_one, 1);
    pooler.sql("DISCARD ALL");
  }
  BOOST_TEST(value() == "102");
}

BOOST_AUTO_TEST_CASE(each_call_runs_once_after_a_schema_change) {
  auto pooled = connect();
  pooled_host direct{server.connection_string(), {.timeout = std::chrono::minutes{1}}};
  for (const char* change : {"SELECT 1", "ALTER TABLE counter ADD note text",
                             "ALTER TABLE counter RENAME TO old; CREATE TABLE counter AS TABLE old",
                             "ALTER TABLE counter ALTER value TYPE integer"}) {
    server.sql(change);
    pooled.run(add_one, 3);
    connect().run(add_one, 2);
    direct.run(add_ten, 1, access::write);
  }
  BOOST_TEST(value() == "60");
}

BOOST_AUTO_TEST_CASE(a_statement_whose_first_use_fails_is_prepared_later) {
  auto host = connect();
  const auto* const read_missing = "SELECT count(*) FROM missing";
  for (int round = 0; round < 3; ++round) {
    const auto rows = host.execute(read_missing);
    BOOST_CHECK(!rows && rows.error().kind == failure_kind::outdated_schema);
  }
  server.sql("CREATE TABLE missing ()");
  BOOST_TEST(plans_of(host, read_missing) == usual_plans);
}

BOOST_AUTO_TEST_CASE(preparing_waits_for_a_table_only_until_the_lock_timeout) {
  pooled_host host{pooler.connection_string(), {.timeout = std::chrono::seconds{9}}};
  auto locker = begin("LOCK TABLE counter");
  auto deadline = postgres::deadline_clock::now() + std::chrono::minutes{1};
  const auto rows = host.pool.execute({add_one}, access::barrier, deadline);
  BOOST_CHECK(!rows && rows.error().kind == failure_kind::locked);
  locker.reset();
  host.run(add_one, 3);
  BOOST_TEST(value() == "3");
}

BOOST_AUTO_TEST_CASE(only_a_store_with_several_servers_announces_failovers) {
  BOOST_TEST(!connect().pool.has_failover());
  const pooled_host host{listed_after(pooler.port()), {.timeout = std::chrono::minutes{1}}};
  BOOST_TEST(host.pool.has_failover());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
