// `gossip_store rename`, on a real file and a real server.
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/renamed_types.hpp"
#include "tests/support/json_checks.hpp"
#include "tests/support/manual_sql.hpp"
#include "tests/tools/two_stores.hpp"

namespace caf_gossip::test {

using namespace store_tool;

namespace {

struct renamed_stores : two_stores {
  template <class Check>
  void in_both(const Check& check) {
    for (const bool is_second : {false, true})
      BOOST_TEST_CONTEXT((is_second ? "PostgreSQL" : "SQLite")) {
        is_postgres = is_second;
        populate(*store());
        check();
      }
  }

  [[nodiscard]] std::shared_ptr<transactional_store> store() const {
    return is_postgres ? target() : source();
  }
  std::string sql(const std::string& text) {
    return is_postgres ? server.sql(text) : sqlite_client{path}.run(text);
  }
  [[nodiscard]] std::string rename(const std::string& from, const std::string& to) {
    return run("rename '" + (is_postgres ? server.connection_string() : path) + "' \"" + from
               + "\" \"" + to + '"');
  }
  [[nodiscard]] std::string key_type(const std::string& row) const {
    return value_or_throw(store()->load_key_type(row)).value_or("none");
  }

  bool is_postgres = false;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(type_rename, renamed_stores)

BOOST_AUTO_TEST_CASE(moves_everything_that_hosts_read_and_can_be_reversed) {
  in_both([&] {
    {
      json_checks json{[&] { return store(); }, nullptr};
      json.put(*json.store, "rendered", "text");
    }
    const auto before = contents_of(*store());
    std::string previous;
    for (const std::string suffix : {"2", "'s; \u00e4", ""}) {
      for (const auto* type : {"user", "order", "session"})
        BOOST_TEST_REQUIRE(rename(type + previous, type + suffix) == "");
      BOOST_CHECK(contents_of(*store(), suffix) == before);
      BOOST_TEST(key_type("user" + previous) == "renamed to user" + suffix);
      BOOST_TEST(key_type(detail::original_name_row("user" + suffix))
                 == (suffix.empty() ? "none" : "user"));
      BOOST_TEST(load_row(*store(), anna.key, "user" + previous).tag == no_row);
      BOOST_TEST(rename("user" + previous, "user" + suffix) == "");
      BOOST_TEST(mentions(output, "an earlier run has renamed"));
      previous = suffix;
    }
    BOOST_TEST_REQUIRE(rename("user", "member") == "");
    BOOST_TEST(sql("SELECT max(state->>'text') FROM caf_gossip_json WHERE type = 'member'")
               == "text");
    require_commit(*store(), {"member", {anna.key, "next", high_tag, high_tag + 3}});
  });
}

BOOST_AUTO_TEST_CASE(the_manuals_statement_changes_a_key_type_but_undoes_no_rename) {
  in_both([&] {
    const auto reuse = manual_statement(
        "operate/stores.md", std::string{"INSERT INTO caf_gossip_key_types AS known VALUES ("}
                                 + (is_postgres ? "'user'" : "CAST"));
    sql("DELETE FROM caf_gossip_key_types");
    BOOST_TEST((sql(reuse).empty() && key_type("user") == "string"));
    sql("UPDATE caf_gossip_key_types SET key_type = 'int64'");
    BOOST_TEST((sql(reuse).empty() && key_type("user") == "string"));
    BOOST_TEST_REQUIRE(rename("user", "customer") == "");
    BOOST_TEST(sql(reuse) == "");
    BOOST_TEST(key_type("user") == "renamed to customer");
  });
}

BOOST_AUTO_TEST_CASE(refuses_what_would_mix_or_lose_rows) {
  in_both([&] {
    const auto before = contents_of(*store());
    BOOST_REQUIRE(store()->record_key_type("device", "int64"));
    BOOST_TEST(mentions(rename("user", "order"), "already has 3 incoming"), output);
    BOOST_TEST(mentions(rename("user", "session"), "already has"), output);
    BOOST_TEST(mentions(rename("user", "device"), "the key type int64"), output);
    BOOST_TEST(mentions(rename("usr", "member"), "does not exist"), output);
    BOOST_TEST(mentions(rename("user", "user"), "must differ"), output);
    for (const auto& name : {std::string{}, std::string{"a\tb"}, std::string(243, 'n')})
      BOOST_TEST(mentions(rename("user", name), "1 to 242 bytes"), output);
    sql(is_postgres ? "CREATE RULE keep AS ON UPDATE TO caf_gossip_items DO INSTEAD NOTHING"
                    : "CREATE TRIGGER keep BEFORE UPDATE ON caf_gossip_items BEGIN SELECT "
                      "RAISE(IGNORE); END");
    BOOST_TEST(mentions(rename("user", "member"), "ignored the write"), output);
    BOOST_CHECK(contents_of(*store()) == before);
  });
  is_postgres = false;
  path = folder.file("wide.db");
  sqlite_client{path, "UTF-16le"}.save("user", "anna", "state");
  BOOST_TEST(mentions(rename("user", "member"), "expected a file in UTF-8"), output);
}

BOOST_AUTO_TEST_CASE(is_safe_against_running_and_frozen_hosts) {
  in_both([&] {
    const auto host = store();
    BOOST_REQUIRE(dynamic_cast<detail::batching_store&>(*host).claim_types(
        "shop", std::vector<std::string>{"other"}, 1h));
    BOOST_TEST(mentions(rename("user", "member"), is_postgres ? "hosts are using it" : "in use"));
  });
  const auto frozen = store();
  sql("UPDATE caf_gossip_leases SET expires = now() + '1 s'");
  BOOST_TEST_REQUIRE(rename("user", "member") == "");
  const entity_change late_sender{
      .type = "order", .row = {"late", "state", no_row, high_tag}, .sent = {{anna, 7, "late"}}};
  BOOST_TEST(mentions(commit_once(*frozen, {late_sender}).reason, "the entity type was renamed"));
  BOOST_TEST(
      mentions(error_text(frozen->save("user", "late", "state")), "the entity type was renamed"));
}

BOOST_AUTO_TEST_CASE(needs_no_optional_tables) {
  for (const bool is_second : {false, true}) {
    is_postgres = is_second;
    BOOST_TEST(mentions(rename("user", "member"), is_postgres ? "no complete" : "does not exist"));
    BOOST_REQUIRE(store()->save("user", "anna", "imported"));
    BOOST_TEST_REQUIRE(rename("user", "member") == "");
    BOOST_TEST(load_row(*store(), "anna", "member").state == "imported");
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
