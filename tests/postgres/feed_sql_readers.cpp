// The view and the functions of the feed, in other schemas and encodings, and on replicas.
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/support/postgres/feed_database.hpp"

namespace caf_gossip::test {

namespace {

const row_id anna{"account", "anna"};

/// The store in `public` has three events, and the store in `Old "shop"` has two.
struct two_stores : feed_database {
  static constexpr const char* old_shop = R"("Old ""shop""")";

  two_stores() {
    open().add(anna, "abc");
    server.sql(std::string{"CREATE SCHEMA "} + old_shop);
    open_in(old_shop).add(anna, "de");
  }

  [[nodiscard]] feed_probe open_in(const std::string& search_path) const {
    server.sql("ALTER ROLE postgres SET search_path = " + search_path);
    auto probe = open();
    server.sql("ALTER ROLE postgres RESET search_path");
    return probe;
  }

  /// Returns the names of the events, the head, and the search path afterwards.
  [[nodiscard]] static std::string calls_in(const std::string& schema) {
    return "SELECT (SELECT string_agg(name, '') FROM " + schema
           + ".caf_gossip_read_feed(0, 0, 500)) || " + schema
           + ".caf_gossip_lock_feed() || current_schema();";
  }
};

struct encoded_database : feed_database {
  /// Returns the second of three events as a reader sees it.
  [[nodiscard]] std::string shown(const std::string& encoding, const row_id& source,
                                  const std::string& text) {
    const auto name = "db" + std::to_string(++databases);
    server.sql("CREATE DATABASE " + name + " TEMPLATE template0 ENCODING '" + encoding + "'");
    const auto probe = open("dbname=" + name);
    probe.add(anna, "a");
    auto change = probe.change(source, "");
    change.sent = {detail::encode_event({false, text, source.key, "[\"" + text + "\"]"})};
    probe.commit({change});
    probe.add(anna, "b");
    BOOST_TEST(probe.pages() == 'a' + text + 'b');
    BOOST_TEST(query("SELECT count(data) FROM caf_gossip_read_feed(0, 0, 9)", "dbname=" + name)
               == "3");
    BOOST_REQUIRE(probe.feed.prepare());
    warnings = dynamic_cast<detail::batching_store&>(*probe.store).take_warnings();
    return query("SET standard_conforming_strings = off; SELECT concat_ws(' ', type, id, name, "
                 "data->>0) FROM caf_gossip_feed WHERE position = 2",
                 "dbname=" + name);
  }

  int databases = 0;
  std::vector<std::string> warnings;
};

std::string page_after(const std::string& cursor) {
  return "SELECT count(*) FROM caf_gossip_read_feed(" + cursor + ", 500)";
}

constexpr const char* head_cursor =
    "SELECT position || ', ' || stamp FROM caf_gossip_feed ORDER BY position DESC";

} // namespace

BOOST_AUTO_TEST_SUITE(feed_sql_readers)

BOOST_FIXTURE_TEST_CASE(the_functions_ignore_the_callers_search_path, two_stores) {
  BOOST_TEST(query(calls_in(old_shop)) == "de2public");
  BOOST_TEST(query(calls_in("public") + calls_in(old_shop) + calls_in("public")) == "abc3public");
  BOOST_TEST(query(std::string{"SET search_path = "} + old_shop + ", public;" + calls_in("public"))
             == "abc3Old \"shop\"");
  BOOST_TEST(query("CREATE TEMP TABLE caf_gossip_feed (LIKE caf_gossip_feed);"
                   "CREATE TEMP TABLE caf_gossip_feed_meta (LIKE caf_gossip_feed_meta);"
                   "CREATE TEMP TABLE caf_gossip_events (LIKE caf_gossip_events);"
                   + calls_in("public"))
             == "abc3public");
  const auto numbering = begin("SELECT caf_gossip_lock_feed()");
  BOOST_TEST(query(calls_in(old_shop)) == "de2public");
  BOOST_TEST(query("SELECT caf_gossip_lock_feed() IS NULL") == "t");
}

BOOST_FIXTURE_TEST_CASE(the_functions_follow_their_renamed_schema, two_stores) {
  const auto swap = std::string{"ALTER SCHEMA public RENAME TO retired; ALTER SCHEMA "} + old_shop
                    + " RENAME TO public;";
  BOOST_TEST(query(calls_in("public") + calls_in(old_shop) + swap + calls_in("retired"))
             == "abc3public");
  open().add(anna, "f");
  open_in("retired").add(anna, "g");
  BOOST_TEST(query(calls_in("public")) == "def3public");
  BOOST_TEST(query(calls_in("retired")) == "abcg4public");
}

BOOST_FIXTURE_TEST_CASE(a_restored_schema_works_beside_its_original, two_stores) {
  run_tool("pg_dump", server.connection_string(), {"--format=custom", "--file=dump"});
  server.sql(std::string{"SET client_min_messages = warning; DROP SCHEMA public CASCADE; CREATE "
                         "SCHEMA public; ALTER SCHEMA "}
             + old_shop + " RENAME TO original");
  run_tool("pg_restore", server.connection_string(), {"dump"});
  open_in("original").add(anna, "f");
  open_in(old_shop).add(anna, "gh");
  open_in("original").add(anna, "i");
  BOOST_TEST(query(calls_in("public")) == "abc3public");
  const std::string events = "SELECT string_agg(position || name, '') FROM ";
  BOOST_TEST(query(events + "original.caf_gossip_read_feed(0, 0, 9)") == "1d2e3f4i");
  BOOST_TEST(query(events + old_shop + ".caf_gossip_read_feed(0, 0, 9)") == "1d2e3g4h");
}

BOOST_FIXTURE_TEST_CASE(the_view_escapes_what_the_encoding_lacks, encoded_database) {
  BOOST_TEST(
      shown("LATIN1", {"büro", "Łó"}, "é 5€😀")
      == R"(büro \xc5\x81ó é 5\xe2\x82\xac\xf0\x9f\x98\x80 é 5\xe2\x82\xac\xf0\x9f\x98\x80)");
  BOOST_TEST((warnings.size() == 1 && mentions(warnings[0], "that LATIN1 lacks")));
  BOOST_TEST(shown("WIN1251", anna, "Жß€") == R"(account anna Ж\xc3\x9f€ Ж\xc3\x9f€)");
  for (const auto* encoding : {"UTF8", "SQL_ASCII"}) {
    BOOST_TEST(shown(encoding, {"b\xfcro€\xed\xa0\x80\xc3", "Łó"}, "5€")
               == R"(b\xfcro€\xed\xa0\x80\xc3 Łó 5€ 5€)");
    BOOST_TEST(warnings.empty());
  }
}

BOOST_FIXTURE_TEST_CASE(a_lagging_standby_returns_an_empty_page, feed_database) {
  const auto probe = open();
  BOOST_REQUIRE(probe.feed.prepare());
  const postgres_server standby{&server};
  for (const auto* names : {"ab", "cde"}) { // At first, the standby has no event at all.
    standby.sql("SELECT pg_wal_replay_pause()");
    probe.add(anna, names);
    const auto cursor = server.sql(head_cursor);
    BOOST_TEST(value_or_error(standby, page_after(cursor)) == "0");
    probe.add(anna, "z");
    standby.sql("SELECT pg_wal_replay_resume()");
    standby.await("SELECT max(position) = "
                  + server.sql("SELECT max(position) FROM caf_gossip_feed")
                  + " FROM caf_gossip_feed");
    BOOST_TEST(value_or_error(standby, page_after(cursor)) == "1");
  }
  BOOST_TEST(mentions(value_or_error(standby, page_after("7, 1")), "another history"));
  BOOST_TEST(mentions(query(page_after("8, 1")), "another history"));
  standby.promote();
  BOOST_TEST(mentions(value_or_error(standby, page_after("8, 1")), "another history"));
}

BOOST_FIXTURE_TEST_CASE(a_logical_subscriber_copies_a_purged_store_and_may_lag, feed_database) {
  server.sql("ALTER SYSTEM SET wal_level = logical");
  server.stop();
  server.start();
  const auto probe = open();
  probe.add(anna, "ab");
  BOOST_REQUIRE(probe.transactional().enable_erasure("account"));
  const postgres_server subscriber;
  subscriber.sql("ALTER SYSTEM SET wal_retrieve_retry_interval = 50");
  subscriber.sql("SELECT pg_reload_conf()");
  run_tool("pg_dump", server.connection_string(), {"--schema-only", "-Fc", "--file=dump"});
  run_tool("pg_restore", subscriber.connection_string(), {"dump"});
  server.sql("CREATE PUBLICATION everything FOR ALL TABLES");
  subscriber.sql("CREATE SUBSCRIPTION mirror CONNECTION '" + server.connection_string()
                 + "' PUBLICATION everything");
  subscriber.await("SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel");
  probe.add(anna, "c");
  probe.add({"account", "bob"}, "d");
  subscriber.await("SELECT count(*) = 4 FROM caf_gossip_feed");
  BOOST_TEST(subscriber.sql("SELECT count(*) FROM caf_gossip_states WHERE is_live") == "2");
  BOOST_TEST(mentions(value_or_error(subscriber, "UPDATE caf_gossip_states SET shard = 1"),
                      "newer than 0.4.0"));

  subscriber.sql("ALTER SUBSCRIPTION mirror DISABLE");
  probe.add(anna, "e");
  BOOST_TEST(value_or_error(subscriber, page_after(server.sql(head_cursor))) == "0");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
