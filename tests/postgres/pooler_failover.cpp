// postgres_store with one pgbouncer for each server. A pgbouncer greets its clients with the
// parameters of its first server connection, whatever has happened to the server since.
#include <chrono>
#include <fstream>
#include <future>
#include <initializer_list>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/stores/postgres/connection/login_errors.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// The first connection lets the pooler cache the parameters of its server.
struct used_pooler : pgbouncer {
  explicit used_pooler(const postgres_server& server) : pgbouncer(server) { sql("SELECT 1"); }

  void reload_with(const std::string& lines) {
    std::ofstream{folder_.file("pgbouncer.ini"), std::ios::app} << lines << '\n';
    administer("RELOAD");
  }
};

std::string both(const server_process& first, const server_process& second) {
  return first.connection_string("host=127.0.0.1,127.0.0.1 port=" + first.port() + ","
                                 + second.port());
}

/// The timeout is short, because a pooler lets a call wait for its dead server.
conformance::store_probe open_retrying(const std::string& target) {
  const auto store = postgres_store::open(target, {.timeout = 2s, .wait_for_database = patience});
  return {as_conditional(store), "user", patience};
}

struct pooled_primary : primary_server {
  pooled_primary() {
    const auto store = as_conditional(postgres_store::open(server.connection_string(), {patience}));
    BOOST_REQUIRE(write_row(*store, {"a", "1", no_row, 10}).status == write_status::done);
  }

  static void check_writes_to(const postgres_server& primary,
                              const conformance::store_probe& probe) {
    BOOST_CHECK(probe.status_of({"a", "2", 10, 11}) == write_status::done);
    BOOST_TEST(primary.sql("SELECT tag FROM caf_gossip_states") == "11");
  }

  used_pooler pooler{server};
};

struct pooled_pair : pooled_primary {
  postgres_server standby{&server};
  used_pooler standby_pooler{standby};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(pooler_failover, pooled_primary)

BOOST_FIXTURE_TEST_CASE(accepts_a_promoted_server_that_greets_as_a_standby, pooled_pair) {
  const auto probe = open_retrying(both(pooler, standby_pooler));
  server.stop();
  pooler.stop();
  standby.promote();
  check_writes_to(standby, probe);
}

BOOST_FIXTURE_TEST_CASE(leaves_the_pooler_of_a_dead_server, pooled_pair) {
  const auto probe = open_retrying(both(pooler, standby_pooler));
  server.stop();
  standby.promote();
  standby_pooler.restart();
  check_writes_to(standby, probe);
  BOOST_TEST(open_retrying(both(pooler, standby_pooler)).row("a").tag == 11U);
}

BOOST_FIXTURE_TEST_CASE(leaves_a_demoted_server_that_greets_as_a_primary, pooled_pair) {
  const auto probe = open_retrying(both(pooler, standby_pooler));
  server.restart_as_standby();
  BOOST_TEST(eventually([&] {
    return mentions(error_text(probe.store->load("user", "a")), pooler.port() + " is a standby");
  }));
  standby.promote();
  check_writes_to(standby, probe);
}

BOOST_FIXTURE_TEST_CASE(leaves_a_server_that_has_become_read_only, pooled_pair) {
  const auto probe = open_retrying(both(pooler, standby_pooler));
  server.sql("ALTER SYSTEM SET default_transaction_read_only = on");
  server.stop();
  server.start();
  standby.promote();
  check_writes_to(standby, probe);
}

BOOST_FIXTURE_TEST_CASE(leaves_a_server_with_other_data, pooled_pair) {
  const auto probe = open_retrying(both(pooler, standby_pooler));
  standby.promote();
  server.sql("UPDATE caf_gossip_meta SET id = gen_random_uuid()");
  pooler.restart();
  check_writes_to(standby, probe);
}

BOOST_AUTO_TEST_CASE(open_waits_for_the_server_behind_a_pooler) {
  const auto open = [&](std::chrono::milliseconds timeout, std::chrono::milliseconds wait) {
    return postgres_store::open(pooler.connection_string(),
                                {.timeout = timeout, .wait_for_database = wait});
  };
  server.stop();
  auto by_option = std::async(std::launch::async, open, 1s, patience);
  const auto start = std::chrono::steady_clock::now();
  const auto message = error_text(open(500ms, 2s));
  BOOST_CHECK(std::chrono::steady_clock::now() - start >= 2s);
  BOOST_TEST(mentions(message, pooler.port()), message);
  auto by_timeout = std::async(std::launch::async, open, patience, 0s);
  server.start();
  BOOST_TEST(error_text(by_option.get()) == "");
  BOOST_TEST(error_text(by_timeout.get()) == "");
}

BOOST_AUTO_TEST_CASE(open_repeats_an_attempt_whose_session_ends_after_the_login) {
  auto session = begin("LOCK TABLE caf_gossip_meta");
  auto opened = std::async(std::launch::async, [&] {
    return postgres_store::open(pooler.connection_string(), {patience});
  });
  server.await("SELECT count(pg_terminate_backend(pid)) > 0 FROM pg_stat_activity WHERE "
               "wait_event_type = 'Lock'");
  session.reset();
  BOOST_TEST(error_text(opened.get()) == "");
}

BOOST_AUTO_TEST_CASE(open_repeats_neither_a_rejected_login_nor_an_unknown_format) {
  server.sql("CREATE ROLE app LOGIN SUPERUSER PASSWORD 'hunter2'");
  const auto address = " = host=127.0.0.1 port=" + server.port();
  pooler.run({"/bin/sh", "-c", R"(printf '"%s" "hunter2"\n' app pooled >users)"});
  const auto error_of = [&](const std::string& more) {
    return error_text(postgres_store::open(pooler.connection_string("password=hunter2 " + more),
                                           {.timeout = 1h, .wait_for_database = 1h}));
  };
  const auto check = [&](const std::string& more, const std::string& cause) {
    const auto message = error_of(more);
    BOOST_TEST((mentions(message, cause) && !mentions(message, "hunter")), more << ": " << message);
  };
  check("dbname=unlisted", "bouncer config error");
  pooler.reload_with("auth_type = scram-sha-256\nauth_file = users\n[databases]\nabsent" + address
                     + "\ntemplate1" + address);
  BOOST_TEST(error_of("user=app") == "");
  check("user=app dbname=unlisted", "no such database");
  check("user=app password=hunter3", "authentication failed");
  check("user=absent", "authentication failed");
  check("user=app options=-cwork_mem=1MB", "startup parameter");
  // The pooler passes these on to the server.
  check("user=app dbname=absent", "does not exist");
  check("user=pooled dbname=template1", "does not exist");
  server.sql("UPDATE caf_gossip_meta SET format = 3");
  check("user=app", "format 3");
}

BOOST_FIXTURE_TEST_CASE(only_a_lasting_error_of_the_pooler_is_a_rejection, std::string) {
  const auto kind_of = [](const std::string& text) {
    return postgres::classify_login_error("FATAL:  08P01: " + text);
  };
  for (const auto* text : {"no more connections allowed (max_client_conn)", "query_wait_timeout",
                           "the database system is starting up", "pooler is shutting down"})
    BOOST_CHECK_MESSAGE(kind_of(text) == postgres::failure_kind::unavailable, text);
  for (const auto* text : {"no such user", "SSL required", "login rejected"})
    BOOST_CHECK_MESSAGE(kind_of(text) == postgres::failure_kind::rejected, text);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
