// `gossip_store copy`, between a real file and a real server.
#include <filesystem>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/support/feed_probe.hpp"
#include "tests/support/json_checks.hpp"
#include "tests/tools/two_stores.hpp"

namespace caf_gossip::test {

using namespace store_tool;

BOOST_FIXTURE_TEST_SUITE(store_copy, two_stores)

BOOST_AUTO_TEST_CASE(keeps_everything_that_hosts_read) {
  populate(*source());
  BOOST_REQUIRE(source()->acquire_lease("clock", "old host", 1h));
  sqlite_client{path}.run("UPDATE caf_gossip_leases SET token = 1 << 60 WHERE length(name) = 5");
  BOOST_TEST_REQUIRE(copy() == "");
  const auto store = target();
  BOOST_CHECK(contents_of(*store) == contents_of(*source()));
  BOOST_TEST(inbox_in(*store).at(0).last_error == "out of stock");
  BOOST_TEST(inbox_in(*store).at(0).context == "trace");
  BOOST_TEST(inbox_in(*store).at(0).sent_at == inbox_in(*source()).at(0).sent_at);
  BOOST_CHECK(value_or_throw(store->acquire_lease("clock", "new host", 1s)) > 1ULL << 60U);
  require_commit(*store, {.type = "user",
                          .row = {anna.key, "next", high_tag, high_tag + 3},
                          .sent = {{receiver, 7, "last"}},
                          .items = {{"", {}}}});
  BOOST_TEST(value_or_throw(store->load_entities({&anna, 1})).at(0).items.size() == 1U);
  BOOST_REQUIRE(store->mark_messages(std::vector<mark_change>{{receiver}}));
  BOOST_TEST(inbox_in(*store).at(0).payload == "parked");
  BOOST_TEST(inbox_in(*store).at(3).payload == "last");
  BOOST_TEST(!value_or_throw(store->purge_tombstones("session", 1h)).has_run);
  BOOST_CHECK_THROW(server.sql("UPDATE caf_gossip_states SET tag = tag"), std::runtime_error);
  BOOST_TEST(copy() == "");
  BOOST_TEST(mentions(copy("--restart"), "never overwritten"));
  BOOST_TEST(load_row(*store, anna.key).state == "next");
}

BOOST_AUTO_TEST_CASE(a_copy_and_renames_keep_the_event_feed) {
  detail::feed_cursor start;
  {
    const feed_probe probe{source()};
    probe.add({"old", "anna"}, "aaX");
    probe.add({"old", "bob"}, "bc");
    BOOST_REQUIRE(probe.transactional().enable_erasure("old")
                  && probe.transactional().purge_tombstones("old", 0ms));
    BOOST_REQUIRE(probe.followers.add({"totals", "old", {"old", "all"}}, 4));
    BOOST_REQUIRE(probe.followers.add({"mail"}, 1) && probe.feed.expire(INT64_MAX));
    probe.commit({probe.change({"old", "bob"}, "d")});
    start = probe.status().start;
  }
  BOOST_TEST_REQUIRE(run("rename '" + path + "' old between") == "");
  BOOST_REQUIRE(feed_probe{target()}.feed.prepare());
  copy_while("caf_gossip_followers", "name = 'mail'");
  BOOST_TEST_REQUIRE(copy("--restart") == "");
  BOOST_TEST_REQUIRE(run("rename '" + server.connection_string() + "' between new") == "");
  const feed_probe probe{target()};
  probe.add({"new", "bob"}, "e");
  BOOST_TEST(probe.pages({"new"}, 1, start) == "-- bc de");
  BOOST_TEST(probe.pages({"new", "bob"}) + probe.pages({"new", ""}) == "bcde");
  BOOST_CHECK(probe.deliver({"totals", "new", {"new", "all"}}) == 3
              && probe.status().followers.at(0).lag_ms);
  BOOST_TEST(feed_probe::names_of(probe.inbox({"new", "all"})) == "cde");
  server.sql("SET client_min_messages = warning; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
  BOOST_TEST_REQUIRE(copy() == "");
  BOOST_TEST(feed_probe{target()}.pages() == "--bc");
}

BOOST_AUTO_TEST_CASE(resumes_and_keeps_hosts_out_meanwhile) {
  populate(*source());
  BOOST_REQUIRE(open_target());
  copy_while("caf_gossip_states", "false");
  for (const std::string rows : {"2", "6", "9", "13"}) {
    copy_while("caf_gossip_copy", "copied <= " + rows);
    BOOST_TEST(server.sql("SELECT copied FROM caf_gossip_copy") == rows);
  }
  BOOST_TEST(mentions(output, "copying 5 rows; an earlier run has copied 9"), output);
  BOOST_TEST(mentions(error_text(open_target()), "a copy into this database is unfinished"));
  require_commit(*source(), {"user", {anna.key, "changed", high_tag, high_tag + 3}});
  BOOST_TEST(mentions(copy(), "the file has changed"));
  server.sql(
      "ALTER TABLE caf_gossip_inbox DROP sent_at, DROP attempts, DROP last_error, DROP evidence, "
      "DROP context");
  server.sql("CREATE SEQUENCE attempts; ALTER TABLE caf_gossip_items ADD CHECK (CASE WHEN "
             "nextval('attempts') <= 2 THEN pg_terminate_backend(pg_backend_pid()) AND "
             "pg_sleep(60) IS NULL END) NOT VALID");
  BOOST_TEST(mentions(copy("--restart --retries 0"), "cannot write map entries"), output);
  BOOST_TEST(copy("--retries 1") == "");
  BOOST_TEST((mentions(output, "retrying") && mentions(output, "14 of 14 rows (100 %)")), output);
  BOOST_CHECK(contents_of(*target()) == contents_of(*source()));
}

BOOST_AUTO_TEST_CASE(leaves_the_json_to_the_backfill) {
  {
    json_checks file{[&] { return sqlite_store::open(path); }, nullptr};
    BOOST_REQUIRE(source()->enable_erasure("user"));
    for (const auto* key : {"kept", "changed", "deleted"})
      file.put(*file.store, key, "1");
    file.put(*file.older, "changed", "2");
    file.put(*file.store, "deleted", "");
  }
  for (const bool has_view : {false, true}) {
    server.sql("SET client_min_messages = error; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
    if (has_view)
      BOOST_REQUIRE(dynamic_cast<postgres_store&>(*target()).prepare_json());
    BOOST_TEST_REQUIRE(copy() == "");
    json_checks database{[&] { return open_target(); },
                         [&](const std::string& sql) { return server.sql(sql); }};
    BOOST_TEST(database.count("state IS NULL") == "2");
    database.run_pass();
    BOOST_TEST(database.text_of("kept") + database.text_of("changed") == "12");
    BOOST_TEST(database.count("true") == "2");
  }
  BOOST_TEST(sqlite_client{path}.run("SELECT id FROM caf_gossip_json WHERE state NOT NULL")
             == "kept");
}

BOOST_AUTO_TEST_CASE(does_not_report_a_copy_whose_rows_are_gone) {
  populate(*source());
  BOOST_TEST_REQUIRE(copy() == "");
  for (const auto* removal : {"TRUNCATE caf_gossip_states", "DROP TABLE caf_gossip_states"}) {
    server.sql(removal);
    BOOST_TEST(mentions(copy(), "its entities have been removed"), output);
  }
}

BOOST_AUTO_TEST_CASE(ends_a_batch_at_its_byte_limit) {
  BOOST_REQUIRE(source()->save_all("user", {{"a", std::string(8U << 20U, 'x')}, {"b", "small"}}));
  BOOST_REQUIRE(open_target());
  copy_while("caf_gossip_states", "key = 'a'", "");
  BOOST_TEST(server.sql("SELECT copied FROM caf_gossip_copy") == "1");
}

BOOST_AUTO_TEST_CASE(refuses_what_would_lose_rows) {
  BOOST_TEST(mentions(copy(), "does not exist"));
  BOOST_TEST(!std::filesystem::exists(path));
  populate(*source());
  if (const auto idle_host = source())
    BOOST_TEST(mentions(copy(), "it is in use"));
  BOOST_REQUIRE(target()->save("user", "bert", "state") && target()->acquire_lease("a", "b", 1h));
  BOOST_TEST(mentions(copy("--restart"), "already contains entities"));
  server.sql("DELETE FROM caf_gossip_states");
  BOOST_TEST(mentions(copy(), "hosts are using it"));
  server.sql("DELETE FROM caf_gossip_leases");
  copy_while("caf_gossip_states", "key <> 'deleted'");
  server.sql("DELETE FROM caf_gossip_states");
  BOOST_TEST(mentions(copy(), "caf_gossip_states has 5 rows, expected 7"));
  BOOST_TEST(!open_target().has_value());
}

BOOST_AUTO_TEST_CASE(reads_files_of_the_first_format_in_each_encoding) {
  for (const std::string encoding : {"UTF-8", "UTF-16le", "UTF-16be"}) {
    server.sql("SET client_min_messages = error; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
    path = folder.file(encoding);
    sqlite_client{path, encoding}.save("cart1", "old", "unfenced");
    if (encoding != "UTF-8")
      BOOST_TEST(mentions(copy(), "lacks the exact name"));
    for (const auto* type : {"cart1", "cart2"})
      BOOST_REQUIRE(source()->save(type, "new", type));
    BOOST_TEST_REQUIRE(copy() == "");
    const auto store = target();
    BOOST_TEST(load_row(*store, "old", "cart1").state == "unfenced");
    BOOST_TEST(load_row(*store, "old", "cart1").tag >= first_write_tag);
    for (const auto* type : {"cart1", "cart2"})
      BOOST_TEST(load_row(*store, "new", type).state == type);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
