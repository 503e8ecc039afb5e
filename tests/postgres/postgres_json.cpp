// Ids as text and states as JSON in PostgreSQL.
#include <chrono>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/postgres_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/json_checks.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

struct json_database : primary_server {
  [[nodiscard]] expected<std::shared_ptr<entity_store>> open(const std::string& more = "") const {
    return postgres_store::open(server.connection_string(more), {patience});
  }

  [[nodiscard]] std::string preparation_error(const std::string& more) const {
    return error_text(dynamic_cast<postgres_store&>(*value_or_throw(open(more))).prepare_json());
  }

  json_checks checks{[this] { return open(); },
                     [this](const std::string& sql) { return server.sql(sql); }};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(postgres_json, json_database)

BOOST_AUTO_TEST_CASE(follows_each_write_and_deletion) {
  checks.check_writes_and_erasure(
      "SELECT count(json_id) + count(json_state) FROM caf_gossip_states");
  server.sql("SET caf_gossip.knows_erasure = on; UPDATE caf_gossip_states SET state = 'x' WHERE "
             "json_id = 'a'");
  BOOST_TEST(checks.text_of("a") == "none");
}

BOOST_AUTO_TEST_CASE(is_backfilled_around_locked_rows) {
  checks.check_backfill();
  for (const auto* key : {"a", "b"})
    checks.put(*checks.older, key, "x");
  const auto lock = begin("SELECT FROM caf_gossip_states WHERE key = 'a' FOR UPDATE");
  checks.run_pass();
  BOOST_TEST(checks.text_of("a") + checks.text_of("b") == "nonex2");
}

BOOST_AUTO_TEST_CASE(can_have_an_index) {
  checks.check_large_and_rejected_rows("CREATE UNIQUE INDEX by_text ON caf_gossip_states "
                                       "((json_state->>'text')) WHERE type = 'user'");
  server.sql("INSERT INTO caf_gossip_states SELECT 'user', int4send(n), '', 0, 1, 0, 'x' FROM "
             "generate_series(1, 2000) n; ANALYZE caf_gossip_states");
  const auto plan = server.sql("EXPLAIN (FORMAT JSON) SELECT id FROM caf_gossip_json WHERE type = "
                               "'user' AND state->>'text' = 'a'");
  BOOST_TEST(mentions(plan, "by_text"), plan);
}

BOOST_AUTO_TEST_CASE(is_created_by_the_owner_of_a_unicode_database) {
  server.sql("CREATE ROLE clerk LOGIN; GRANT SELECT ON caf_gossip_meta TO clerk");
  BOOST_TEST(preparation_error("user=clerk") == "");
  server.sql("ALTER TABLE caf_gossip_states DROP json_id CASCADE, DROP json_state CASCADE");
  BOOST_TEST(mentions(preparation_error("user=clerk"), "the role that owns the tables"));
  checks.check_recovery();
  server.sql("CREATE DATABASE latin ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0");
  BOOST_TEST(mentions(preparation_error("dbname=latin"), "UTF8, not LATIN1"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
