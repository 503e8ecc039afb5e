// What the conformance suite cannot see of the groups of sqlite_store.
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/inbox_checks.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

conformance::group_probe open_probe(const std::string& path) {
  return {{as_conditional(sqlite_store::open(path)), "user", {}}};
}

struct open_file {
  temporary_folder folder;
  conformance::group_probe probe = open_probe(folder.file("states.db"));
  sqlite_client sql{folder.file("states.db")};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(sqlite_groups, open_file)

BOOST_AUTO_TEST_CASE(creates_its_tables_at_first_use_and_keeps_the_format_of_the_file) {
  for (const auto* key : {"first", "after a restore"}) {
    BOOST_TEST(mentions(sql.run("SELECT 1 FROM caf_gossip_inbox"), "no such table"));
    probe.apply({"user", {key, "1", no_row, 10}});
    BOOST_TEST(sql.run("SELECT format FROM caf_gossip_meta") == "3");
    BOOST_TEST(sql.run_script("DROP TABLE caf_gossip_inbox; DROP TABLE caf_gossip_items; DROP "
                              "TABLE caf_gossip_receipts; DROP TABLE caf_gossip_group_meta"));
  }
}

BOOST_AUTO_TEST_CASE(idle_polls_create_nothing_and_need_no_write_lock) {
  for (const std::string tables : {"0", "1"}) {
    sql.run("BEGIN IMMEDIATE");
    BOOST_TEST(probe.receivers({"other", 1}).empty());
    BOOST_TEST(probe.transactional().delete_expired_receipts(1).value() == 0U);
    sql.run("COMMIT");
    BOOST_TEST(sql.run("SELECT count(*) FROM sqlite_master WHERE name = 'caf_gossip_inbox'")
               == tables);
    probe.apply(probe.change_with_effects(tables));
  }
}

BOOST_AUTO_TEST_CASE(migrates_tables_without_marks_and_with_plain_keys) {
  probe.apply(probe.change_with_effects("a"));
  probe.apply(probe.change_with_effects("b"));
  const auto change = probe.change_with_effects("c");
  for (const bool commits_first : {false, true}) {
    sql.run("SELECT 1 FROM sqlite_master"); // ALTER TABLE does not reload a changed schema.
    BOOST_REQUIRE(
        sql.run_script("ALTER TABLE caf_gossip_inbox DROP mark; "
                       "ALTER TABLE caf_gossip_receipts RENAME key_hash TO key; "
                       "UPDATE caf_gossip_receipts SET key = iif(rowid = 1, x'61', x'62')"));
    BOOST_TEST(probe.receivers({"user", 1}).size() == 2U);
    BOOST_TEST(probe.transactional().delete_expired_receipts(1).value() == 0U);
    if (commits_first)
      probe.apply(change);
    BOOST_TEST((probe.has_effects("a") && probe.has_effects("b")));
  }
  BOOST_TEST(probe.has_effects("c"));
}

BOOST_AUTO_TEST_CASE(a_position_beyond_the_bits_of_a_hold_keeps_its_receipts) {
  probe.send("sender", "other", {"early"});
  BOOST_TEST(sql.run_script("UPDATE sqlite_sequence SET seq = (5 << 34) + 7"));
  check_holds_and_reports(probe);
}

BOOST_AUTO_TEST_CASE(a_consumption_can_require_an_unmarked_message) {
  check_unmarked_and_parked(probe);
}

BOOST_AUTO_TEST_CASE(inboxes_hold_receipts_and_count_reports) {
  check_holds_and_reports(probe);
}

BOOST_AUTO_TEST_CASE(inbox_calls_are_bounded_and_resume) {
  check_bounded_inbox_calls(probe, [&](const char* statement) { sql.run(statement); });
}

BOOST_AUTO_TEST_CASE(an_inbox_without_details_is_migrated_and_still_takes_older_inserts) {
  probe.send("sender", "a", {"1"});
  const auto cursor = probe.page({{"user", "a"}}).next;
  sql.run("SELECT 1 FROM sqlite_master");
  BOOST_REQUIRE(sql.run_script(
      "ALTER TABLE caf_gossip_inbox DROP sent_at; ALTER TABLE caf_gossip_inbox DROP attempts; "
      "ALTER TABLE caf_gossip_inbox DROP evidence; ALTER TABLE caf_gossip_inbox DROP last_error; "
      "ALTER TABLE caf_gossip_inbox DROP context"));
  probe.send("sender", "a", {"2"});
  sql.run("INSERT INTO caf_gossip_inbox (type, key, shard, sender_type, sender_key, sender_tag, "
          "mark, payload) VALUES (CAST('user' AS BLOB), x'61', 0, x'', x'', 10, 0, x'33')");
  check_trace_context(probe);
  const auto messages = probe.page({{"user", "a"}, {}, cursor}).messages;
  BOOST_TEST_REQUIRE(messages.size() == 3U);
  BOOST_TEST((messages[0].sent_at > 0 && messages[1].sent_at > 0
              && messages[2].sent_at == messages[0].sent_at));
  BOOST_TEST(probe.count_page({{"user", "a"}}).oldest_sent_at == messages[0].sent_at);
}

BOOST_AUTO_TEST_CASE(a_newer_format_fails_only_groups) {
  const auto change = probe.change("a");
  sql.run("UPDATE caf_gossip_group_meta SET format = 2");
  const auto result = commit_once(*probe.store, {change});
  BOOST_CHECK(result.status == write_status::unknown);
  BOOST_TEST(mentions(result.reason, "have format 2, expected 1"), result.reason);
  BOOST_CHECK(probe.status_of(change.row) == write_status::done);
}

BOOST_AUTO_TEST_CASE(a_malformed_group_is_refused_with_its_reason) {
  std::vector<commit_group> batch{{probe.change("valid")}, {}, {probe.change("valid")}};
  for (const auto* key : {"a", "b", "c", "d"})
    batch.push_back({probe.change_with_effects(key)});
  batch[3][0].row.expected_tag = batch[3][0].row.tag;
  batch[4][0].sent[0].shard = 4096;
  batch[5][0].updated_receipts["state"] = "response";
  batch[6][0].row.state.clear();
  const auto results = probe.transactional().commit(batch);
  BOOST_TEST_REQUIRE(initials(results) == "drrrrrr");
  std::size_t index = 0;
  for (const auto* reason : {"at least one write", "only once", "a new tag", "below 4096",
                             "add or update", "must not set an item"}) {
    const auto& result = results[++index];
    BOOST_TEST(mentions(result.reason, reason), result.reason);
  }
}

BOOST_AUTO_TEST_CASE(an_update_can_change_the_expiry_of_a_receipt) {
  probe.apply(probe.change_with_effects("a"));
  auto update = probe.change("a");
  update.updated_receipts = {{"state", "response"}};
  update.receipt_expiries = {{"state", 1234}};
  probe.apply(update);
  BOOST_CHECK((probe.receipt("a", "state") == stored_receipt{"response", 1234}));
}

BOOST_AUTO_TEST_CASE(counts_the_receipts_that_it_deletes) {
  for (const auto* key : {"a", "b", "c"})
    probe.apply(probe.change_with_effects(key));
  sql.run("UPDATE caf_gossip_receipts SET expires_at = 1");
  for (const auto count : {2U, 1U, 0U})
    BOOST_TEST(probe.transactional().delete_expired_receipts(2).value() == count);
}

BOOST_AUTO_TEST_CASE(a_vetoed_effect_refuses_only_its_group) {
  for (const std::string veto : {"ABORT, 'veto'", "FAIL, 'veto'", "ROLLBACK, 'veto'", "IGNORE"}) {
    probe.type = veto;
    const std::vector<commit_group> batch{
        {probe.change_with_effects("a")},
        {probe.change_with_effects("b"), probe.change_with_effects("c")},
        {probe.change_with_effects("d")}};
    sql.run("CREATE TRIGGER veto BEFORE INSERT ON caf_gossip_items WHEN NEW.key = x'63' BEGIN "
            "SELECT RAISE("
            + veto + "); END");
    BOOST_TEST(probe.commit(batch) == "drd");
    BOOST_TEST((probe.has_effects("a") && probe.has_effects("d")));
    BOOST_TEST((probe.is_untouched("b") && probe.is_untouched("c")));
    sql.run("DROP TRIGGER veto");
  }
}

BOOST_AUTO_TEST_CASE(a_group_keeps_types_apart_whose_names_collide_in_utf16) {
  const sqlite_client creator{folder.file("utf16.db"), "UTF-16le"};
  auto first = open_probe(folder.file("utf16.db"));
  auto second = first;
  first.type = "user1";
  second.type = "user2";
  BOOST_TEST(
      first.commit({{first.change_with_effects("a", "1"), second.change_with_effects("a", "2")}})
      == "d");
  BOOST_TEST((first.has_effects("a", "1") && second.has_effects("a", "2")));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
