// The connection for reads.
#include <atomic>
#include <filesystem>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <sqlite3.h>

#include "actors/stores/feed/feed_store.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/sqlite_write_stall.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

struct file_with_a_row {
  file_with_a_row() { reopen(path); }

  void reopen(const std::string& name) {
    store = std::dynamic_pointer_cast<caf_gossip::sqlite_store>(sqlite_write_stall::open(name));
    BOOST_REQUIRE(write_row(*store, {"a", "1", no_row, 10}).status == write_status::done);
  }

  void read_entities() const {
    const std::vector<row_id> entities{{"user", "a"}};
    BOOST_TEST(load_row(*store, "a").state == "1");
    BOOST_TEST(store->load_entities(entities).value().at(0).row.state == "1");
    BOOST_TEST(store->list_keys("user", {}, 10).value().size() == 1U);
    BOOST_TEST(store->list_json("user", {}, 10).value().size() == 1U);
    BOOST_TEST(error_text(store->load_wakeups("user", {})) == "");
    BOOST_TEST(error_text(store->load_key_type("user")) == "");
  }

  void read_effects() const {
    const row_id entity{"user", "a"};
    BOOST_TEST(error_text(store->load_receipts(std::vector{receipt_key{entity, "id"}})) == "");
    BOOST_TEST(error_text(store->read_inboxes(std::vector{inbox_query{entity}}, {})) == "");
    BOOST_TEST(error_text(store->count_inboxes(std::vector{count_query{entity}})) == "");
    BOOST_TEST(error_text(store->scan_receivers(std::vector{receiver_query{"user", {}}})) == "");
    BOOST_TEST(error_text(store->delete_expired_receipts(1)) == "");
    BOOST_TEST(error_text(store->inboxes()->read({"user"})) == "");
    BOOST_TEST(error_text(store->inboxes()->list_types({}, 10)) == "");
    BOOST_TEST(error_text(store->inboxes()->list_entity_types()) == "");
    BOOST_TEST(error_text(store->inboxes()->list_markers("user", {})) == "");
  }

  temporary_folder folder;
  std::string path = folder.file("states.db");
  std::shared_ptr<caf_gossip::sqlite_store> store;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(sqlite_reads, file_with_a_row)

BOOST_AUTO_TEST_CASE(no_read_waits_behind_a_write_that_waits_for_the_file) {
  const auto feed = detail::feed_store::of(store.get()).value();
  BOOST_REQUIRE(feed.prepare() && store->prepare_json());
  std::future<write_result> written;
  {
    const sqlite_write_stall stall{path};
    written = std::async(std::launch::async, [&] { return write_row(*store, {"a", "2", 10, 11}); });
    BOOST_REQUIRE(eventually(sqlite_write_stall::has_waiting_write));
    read_entities();
    read_effects();
    BOOST_TEST(error_text(feed.read({}, {}, 10)) == "");
    BOOST_TEST(error_text(feed.tail({}, 10)) == "");
    BOOST_TEST(feed.status().value().exists);
    BOOST_TEST(sqlite_write_stall::has_waiting_write());
  }
  BOOST_CHECK(written.get().status == write_status::done);
  BOOST_TEST(load_row(*store, "a").state == "2");
}

BOOST_AUTO_TEST_CASE(reads_follow_the_tables_that_the_other_connection_creates) {
  BOOST_TEST(mentions(error_text(store->list_json("user", {}, 10)), "no such table"));
  BOOST_REQUIRE(store->prepare_json());
  read_entities();
  read_effects();
  BOOST_REQUIRE(sqlite_client{path}.run_script(
      "DROP TABLE caf_gossip_receipts; DROP TABLE caf_gossip_inbox; DROP TABLE caf_gossip_items; "
      "DROP TABLE caf_gossip_group_meta"));
  read_effects();
}

BOOST_AUTO_TEST_CASE(reads_see_the_writes_after_the_directory_is_renamed) {
  std::filesystem::create_directory(folder.file("old"));
  reopen(folder.file("old/states.db"));
  std::filesystem::rename(folder.file("old"), folder.file("new"));
  BOOST_TEST(load_row(*store, "a").state == "1");
}

BOOST_AUTO_TEST_CASE(a_database_in_memory_has_one_connection) {
  reopen(":memory:");
  BOOST_TEST(store->concurrent_calls_max() == 1U);
  BOOST_REQUIRE(store->prepare_json());
  read_entities();
  read_effects();
}

BOOST_AUTO_TEST_CASE(closing_leaves_one_complete_file) {
  BOOST_TEST(load_row(*store, "a").state == "1");
  store.reset();
  BOOST_TEST(!std::filesystem::exists(path + "-wal"));
  BOOST_TEST(sqlite_client{path}.load("user", "a") == "1");
}

BOOST_AUTO_TEST_CASE(constant_reads_see_each_commit_and_keep_the_log_small) {
  std::atomic<write_tag> committed = 0;
  std::atomic<bool> is_done = false;
  auto stale_reads = std::async(std::launch::async, [&] {
    const std::vector<std::string> keys(20, "b");
    int count = 0;
    while (!is_done) {
      const write_tag known = committed;
      count += store->load_rows("user", keys).value().at(0).tag < known ? 1 : 0;
    }
    return count;
  });
  for (write_tag tag = 0; tag < 300; ++tag) {
    const std::string state(200'000, tag % 2 == 0 ? 'x' : 'y');
    BOOST_CHECK(write_row(*store, {"b", state, tag, tag + 1}).status == write_status::done);
    committed = tag + 1;
  }
  is_done = true;
  BOOST_TEST(stale_reads.get() == 0);
  BOOST_TEST(std::filesystem::file_size(path + "-wal") < 5U << 20U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
