// Ids as text and states as JSON in an SQLite file.
#include <string>
#include <string_view>

#include <boost/test/unit_test.hpp>

#include "actors/stores/sqlite/connection.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/json_checks.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

struct json_file {
  temporary_folder folder;
  sqlite_client client{folder.file("db")};
  json_checks checks{[this] { return sqlite_store::open(folder.file("db")); },
                     [this](const std::string& sql) { return client.run(sql); }};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(sqlite_json, json_file)

BOOST_AUTO_TEST_CASE(follows_each_write_and_deletion) {
  checks.check_writes_and_erasure("SELECT count(*) FROM caf_gossip_json_rows");
}

BOOST_AUTO_TEST_CASE(is_backfilled) {
  checks.check_backfill();
}

BOOST_AUTO_TEST_CASE(is_searched_once_for_a_higher_format) {
  for (const auto* key : {"a", "b", "c"})
    checks.put(*checks.store, key, "x");
  std::string rendered;
  const detail::json_renderer renderer = [&](const std::string& key, std::string_view record) {
    rendered += key;
    return checks.renderer(key, record);
  };
  for (const int format_max : {1, 3}) {
    detail::json_backfill backfill{*checks.store, "user", renderer, format_max};
    for (int pass = 0; pass < 2; ++pass) {
      BOOST_REQUIRE(backfill.step());
      rendered += ' ';
    }
  }
  BOOST_TEST(rendered == "a a aabc a ");
}

BOOST_AUTO_TEST_CASE(can_have_an_index) {
  checks.check_large_and_rejected_rows(
      "CREATE UNIQUE INDEX by_text ON caf_gossip_json_rows (type, state->>'text')");
  sqlite_impl::connection planner;
  BOOST_REQUIRE(planner.open(folder.file("db")).has_value());
  std::string plan;
  BOOST_CHECK(planner.scan("EXPLAIN QUERY PLAN SELECT id FROM caf_gossip_json WHERE type = 'user' "
                           "AND state->>'text' = 'a'",
                           {}, [&](const sqlite_impl::row& step) {
                             plan += step.back().bytes;
                             return true;
                           }));
  BOOST_TEST(mentions(plan, "by_text (type=? AND <expr>=?)"), plan);
}

BOOST_AUTO_TEST_CASE(follows_the_writes_of_format_1) {
  for (const auto* state : {"first", "second"}) {
    BOOST_TEST(client.save("user", "a", state) == "");
    BOOST_TEST(checks.text_of("a") == "none");
    checks.run_pass();
    BOOST_TEST(checks.text_of("a") == state);
  }
  BOOST_TEST(client.remove("user", "a") == "");
  BOOST_TEST(client.run("SELECT count(*) FROM caf_gossip_json_rows") == "0");
}

BOOST_AUTO_TEST_CASE(returns_after_a_restore) {
  BOOST_REQUIRE(client.run_script("DROP VIEW caf_gossip_json; DROP TABLE caf_gossip_json_rows"));
  checks.check_recovery();
}

BOOST_AUTO_TEST_CASE(refuses_a_file_in_utf16) {
  const sqlite_client creator{folder.file("utf16"), "UTF-16le"};
  const auto store = value_or_throw(sqlite_store::open(folder.file("utf16")));
  BOOST_TEST(mentions(error_text(dynamic_cast<sqlite_store&>(*store).prepare_json()), "UTF-8"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
