// A copied database has the identity of its original, so a host must not use both.
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include <boost/test/unit_test.hpp>
#include <libpq-fe.h>

#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/test_kit.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

struct original_and_copy {
  original_and_copy() {
    BOOST_REQUIRE(open("postgres"));
    server.sql("CREATE DATABASE copy TEMPLATE postgres"); // It waits for the closed sessions.
    BOOST_REQUIRE(error_of_hosting("first", open("postgres")).empty());
  }

  [[nodiscard]] std::shared_ptr<entity_store> open(const std::string& database) const {
    return value_or_throw(
        postgres_store::open(server.connection_string("dbname=" + database), {patience}));
  }

  std::string error_of_hosting(const std::string& type, std::shared_ptr<entity_store> store) {
    const auto make = [](caf::stateful_actor<int>*, int) -> caf::behavior {
      return {[](int amount) { return amount; }};
    };
    const auto handle = nodes.node().entities<int>(type, make, {.store = std::move(store)});
    return handle ? "" : handle.error().text;
  }

  void sql_in_copy(const std::string& statement) const {
    auto* session = PQconnectdb(server.connection_string("dbname=copy").c_str());
    auto* result = PQexec(session, statement.c_str());
    BOOST_TEST(PQresultStatus(result) == PGRES_COMMAND_OK, PQerrorMessage(session));
    PQclear(result);
    PQfinish(session);
  }

  postgres_server server;
  test_cluster nodes{{.hosts = 1}};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(copied_database, original_and_copy)

BOOST_AUTO_TEST_CASE(is_refused_until_it_has_its_own_identity) {
  BOOST_TEST(mentions(error_of_hosting("second", open("copy")), "one is a copy"));
  sql_in_copy("UPDATE caf_gossip_meta SET id = gen_random_uuid()");
  BOOST_TEST(error_of_hosting("second", open("copy")) == "");
}

BOOST_AUTO_TEST_CASE(is_told_from_another_way_to_the_original) {
  const pgbouncer pooler{server};
  const auto pooled = postgres_store::open(pooler.connection_string(), {patience});
  BOOST_TEST(error_of_hosting("second", value_or_throw(pooled)) == "");
  BOOST_TEST(error_of_hosting("third", open("postgres")) == "");
}

BOOST_AUTO_TEST_CASE(is_found_while_other_hosts_compare) {
  const auto occupy = [&](const std::string& database, const std::string& lease) {
    return as_conditional(open(database))->acquire_lease(lease, "other", std::chrono::hours{1});
  };
  BOOST_REQUIRE(occupy("postgres", "caf.compare-databases 0").value());
  BOOST_REQUIRE(occupy("copy", "caf.compare-databases 1").value());
  BOOST_TEST(mentions(error_of_hosting("second", open("copy")), "one is a copy"));
}

BOOST_AUTO_TEST_CASE(an_outage_refuses_no_type) {
  const auto reopened = open("postgres");
  server.sql("ALTER TABLE caf_gossip_leases RENAME TO away");
  BOOST_TEST(error_of_hosting("second", reopened) == "");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
