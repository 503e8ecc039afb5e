// SQLite files that nodes of earlier formats wrote, or still write.
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/sqlite/schema.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

/// Runs `scenario` with an old node on a new file of each encoding. `open` starts a new node.
template <class Scenario>
void in_each_encoding(const Scenario& scenario) {
  for (const std::string encoding : {"UTF-8", "UTF-16le", "UTF-16be"})
    BOOST_TEST_CONTEXT(encoding) {
      const temporary_folder folder;
      sqlite_client old_node{folder.file("states.db"), encoding};
      scenario(old_node,
               [&] { return as_conditional(sqlite_store::open(folder.file("states.db"))); });
    }
}

bool is_done(const write_result& result) {
  return result.status == write_status::done;
}

} // namespace

BOOST_AUTO_TEST_SUITE(sqlite_upgrade)

BOOST_AUTO_TEST_CASE(finds_every_row_of_format_1) {
  in_each_encoding([](sqlite_client& old_node, const auto& open) {
    const auto names = conformance::similar_names();
    for (const auto& name : names) // In UTF-16 many of these types share one text.
      BOOST_TEST(old_node.save(name, name, name + "!") == "");
    old_node.run("PRAGMA user_version = 7");
    const auto store = open();
    for (const auto& name : names) {
      BOOST_CHECK(
          (load_row(*store, name, name) == stored_state{name + "!", unfenced_tag(name + "!")}));
      BOOST_TEST(!is_done(write_row(*store, {name, "new", no_row, 10}, name)));
      BOOST_TEST(is_done(write_row(*store, {name, "new", unfenced_tag(name + "!"), 10}, name)));
      BOOST_TEST(old_node.load(name, name) == "new");
    }
    BOOST_TEST(old_node.run("PRAGMA user_version") == "7");
  });
}

BOOST_AUTO_TEST_CASE(an_old_node_cannot_undo_a_fenced_write_or_deletion) {
  in_each_encoding([](sqlite_client& old_node, const auto& open) {
    const auto store = open();
    BOOST_TEST(is_done(write_row(*store, {"live", "new", no_row, 10}, "users")));
    BOOST_TEST(is_done(write_row(*store, {"deleted", "", no_row, 11}, "users")));
    BOOST_TEST(old_node.save("users", "free", "old") == "");
    for (const auto& message :
         {old_node.save("users", "live", "old"), old_node.save("users", "deleted", "old"),
          old_node.remove("users", "live"), old_node.run("DELETE FROM caf_gossip_entities"),
          old_node.run("UPDATE caf_gossip_entities SET state = x'00'"),
          old_node.run("UPDATE OR REPLACE caf_gossip_entities SET key = ? WHERE key = ?",
                       {"live", "free"})})
      BOOST_TEST(mentions(message, "fenced by a newer caf_gossip node"), message);
    BOOST_CHECK((load_row(*store, "live", "users") == stored_state{"new", 10}));
    BOOST_CHECK((load_row(*store, "deleted", "users") == stored_state{"", 11}));
    BOOST_TEST(old_node.load("users", "deleted") == "");
  });
}

BOOST_AUTO_TEST_CASE(a_former_owner_notices_the_write_of_an_old_node) {
  in_each_encoding([](sqlite_client& old_node, const auto& open) {
    const auto store = open();
    BOOST_TEST(old_node.save("user", "anna", "1") == "");
    const auto loaded = load_row(*store, "anna");
    BOOST_TEST(old_node.save("user", "anna", "2") == "");
    BOOST_TEST(store->load_tags("user", std::vector<std::string>{"anna"}).value().at(0)
               == unfenced_tag("2"));
    BOOST_TEST(!is_done(write_row(*store, {"anna", "stale", loaded.tag, first_write_tag})));
    BOOST_TEST(old_node.load("user", "anna") == "2");
  });
}

BOOST_AUTO_TEST_CASE(unconditional_calls_keep_a_key_fenced_or_unfenced) {
  in_each_encoding([](sqlite_client& old_node, const auto& open) {
    const auto store = open();
    BOOST_TEST(is_done(write_row(*store, {"fenced", "1", no_row, 10, 7})));
    BOOST_CHECK(store->save_all("user", {{"fenced", "2"}, {"free", "2"}}));
    BOOST_TEST(load_row(*store, "fenced").tag > 10U);
    BOOST_CHECK((load_row(*store, "free") == stored_state{"2", unfenced_tag("2")}));
    BOOST_TEST(old_node.load("user", "free") == "2");
    BOOST_TEST(old_node.save("user", "free", "3") == "");
    BOOST_CHECK(store->remove("user", "free"));
    BOOST_CHECK(store->remove("user", "fenced"));
    BOOST_CHECK(load_row(*store, "free") == stored_state{});
    BOOST_TEST(old_node.save("user", "fenced", "3") != "");
  });
}

BOOST_AUTO_TEST_CASE(rolls_back_by_deleting_the_tags_and_upgrades_again) {
  in_each_encoding([](sqlite_client& old_node, const auto& open) {
    const std::vector<store_write> writes{{"live", "new", no_row, 10}, {"deleted", "", no_row, 11}};
    BOOST_TEST(initials(open()->write_rows("users", writes)) == "dd");
    BOOST_TEST(old_node.run("DELETE FROM caf_gossip_tags")
               == ""); // The step in docs/operate/upgrading.md.
    BOOST_TEST(old_node.load("users", "live") == "new");
    BOOST_TEST(old_node.remove("users", "live") == "");
    BOOST_TEST(old_node.save("users", "deleted", "old") == "");
    BOOST_CHECK(load_row(*open(), "live", "users") == stored_state{});
    BOOST_CHECK(
        (load_row(*open(), "deleted", "users") == stored_state{"old", unfenced_tag("old")}));
  });
}

BOOST_AUTO_TEST_CASE(an_old_node_sees_no_plain_header_and_its_write_gets_none) {
  in_each_encoding([](sqlite_client& old_node, const auto& open) {
    const auto store = open();
    BOOST_TEST(is_done(write_row(*store, {"anna", encode_record({{0, 5}}, "new"), no_row, 10, 7})));
    BOOST_TEST(old_node.load("user", "anna") == "new");
    BOOST_TEST(old_node.run("DELETE FROM caf_gossip_tags") == "");
    BOOST_TEST(old_node.save("user", "anna", "old") == "");
    BOOST_CHECK((load_row(*store, "anna") == stored_state{"old", unfenced_tag("old")}));
  });
}

BOOST_AUTO_TEST_CASE(a_reminder_survives_a_rollback_but_not_the_deletion_of_its_row) {
  in_each_encoding([](sqlite_client& old_node, const auto& open) {
    const auto store = open();
    const auto record = encode_record({{}, false, {{"alarm", 5}}}, "new");
    BOOST_TEST(is_done(write_row(*store, {"anna", record, no_row, 10, 7, 5})));
    BOOST_TEST(old_node.run("DELETE FROM caf_gossip_tags") == "");
    BOOST_TEST(load_row(*store, "anna").state == record);
    BOOST_TEST(store->load_wakeups("user", conformance::any_wakeup()).value().size() == 1U);
    BOOST_TEST(old_node.remove("user", "anna") == "");
    BOOST_TEST(store->load_wakeups("user", conformance::any_wakeup()).value().empty());
  });
}

BOOST_AUTO_TEST_CASE(migrates_format_2_with_its_tags_leases_and_id) {
  in_each_encoding([](sqlite_client& old_node, const auto& open) {
    BOOST_TEST(old_node.save("user", "anna", "old") == "");
    BOOST_TEST(old_node.run_script(sqlite_impl::upgrade_to_format_2));
    for (const auto* key : {"anna", "deleted"})
      old_node.run("INSERT INTO caf_gossip_tags VALUES (CAST(?1 AS TEXT), ?2, ?1, 7, 10)",
                   {"user", key});
    old_node.run("INSERT INTO caf_gossip_leases VALUES (?, ?, 8000000000000000, 0)",
                 {"singleton", "a"});
    old_node.run("UPDATE caf_gossip_meta SET id = 'kept'");
    const auto store = conformance::in_parallel(4, [&](auto) { return open(); }).front();
    BOOST_TEST(store->identity().starts_with("sqlite:kept:"));
    BOOST_CHECK((load_row(*store, "anna") == stored_state{"old", 10}));
    BOOST_CHECK((load_row(*store, "deleted") == stored_state{"", 10}));
    BOOST_CHECK(store->acquire_lease("singleton", "b", std::chrono::hours{1}).value()
                == 8000000000000001U);
    BOOST_TEST(is_done(write_row(*store, {"anna", "new", 10, 11, 7, 5})));
    BOOST_TEST(store->load_wakeups("user", conformance::any_wakeup()).value().size() == 1U);
  });
}

BOOST_AUTO_TEST_CASE(saved_types_stay_apart) {
  in_each_encoding([](sqlite_client&, const auto& open) {
    const auto store = open();
    for (const auto& type : conformance::similar_names()) {
      BOOST_CHECK(store->load(type, "key") == "");
      BOOST_CHECK(store->save(type, "key", type + "!"));
    }
    for (const auto& type : conformance::similar_names())
      BOOST_CHECK(store->load(type, "key") == type + "!");
  });
}

BOOST_AUTO_TEST_CASE(a_type_keeps_its_old_row_when_a_similar_type_writes_the_same_key) {
  in_each_encoding([](sqlite_client& old_node, const auto& open) {
    BOOST_TEST(old_node.save("userB", "key", "of B") == "");
    const auto store = open();
    const auto keys_of_b = [&] { return store->list_keys("userB", std::nullopt, 9).value(); };
    const auto seen_by_a = load_row(*store, "key", "userA").tag;
    BOOST_TEST(is_done(write_row(*store, {"key", "of A", seen_by_a, 10}, "userA")));
    BOOST_CHECK((load_row(*store, "key", "userB") == stored_state{"of B", unfenced_tag("of B")}));
    BOOST_TEST(keys_of_b() == std::vector<std::string>{"key"});
    BOOST_CHECK(store->remove("userB", "key"));
    BOOST_TEST(keys_of_b().empty());
    BOOST_CHECK(load_row(*store, "key", "userB") == stored_state{});
    BOOST_CHECK((load_row(*store, "key", "userA") == stored_state{"of A", 10}));
  });
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
