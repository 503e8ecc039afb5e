// Calls to a service that are made again after a restore of an SQLite backup.
#include <chrono>
#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <tuple>

#include <boost/test/unit_test.hpp>
#include <sqlite3.h>

#include "caf_gossip/reminders.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/test_kit.hpp"
#include "tests/support/temporary_folder.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;

namespace {

/// Its state counts its payments. The business key of a payment has that count.
caf::behavior make_subscription(caf::stateful_actor<int>* self, int id) {
  return {
      [=](const std::string& command) {
        auto node = cluster::of(self->system());
        if (command == "pay later")
          (void)set_reminder(self, "renewal", 1h, std::string{"pay"});
        else if (command == "pay for the next")
          (void)send_durable(self, node.entities<int>("order").value(), id + 1, std::string{"pay"});
        else
          (void)request_durable(self, service(node, "card").value(), std::tuple{0.5},
                                std::to_string(id) + '/' + std::to_string(compat::state_of(self)));
      },
      [self](double) { ++compat::state_of(self); }, [](double, const refused&) {},
      [self](bool) { return compat::state_of(self); }};
}

struct restored_shop {
  static constexpr std::size_t orders = 10;

  /// As `.backup` and `.restore` of the sqlite3 shell do.
  void copy_database(const std::string& from, const std::string& to) const {
    sqlite3* source = nullptr;
    sqlite3* target = nullptr;
    sqlite3_open(folder.file(from).c_str(), &source);
    sqlite3_open(folder.file(to).c_str(), &target);
    auto* const backup = sqlite3_backup_init(target, "main", source, "main");
    BOOST_TEST(sqlite3_backup_step(backup, -1) == SQLITE_DONE);
    sqlite3_backup_finish(backup);
    sqlite3_close(source);
    sqlite3_close(target);
  }

  void restore() {
    nodes.crash_all();
    copy_database("backup.db", "shop.db");
    nodes.restart_all();
  }

  /// The client has the same key for all orders.
  void send_all(const std::string& command, const std::string& key = "checkout") {
    for (int id = 0; id < 2 * static_cast<int>(orders); id += 2)
      nodes.call<void>(once(nodes.entities<int>("order"), key), id, command);
    nodes.advance(1min);
  }

  int payments_of(int id) { return nodes.call<int>(nodes.entities<int>("order"), id, true); }

  test::temporary_folder folder;
  /// The charges of a provider that uses the one key or the other.
  std::set<std::string> by_call_key;
  std::set<std::string> by_business_key;
  bool loses_responses = false;
  test_cluster nodes{
      [this](cluster& node) {
        const auto store = sqlite_store::open(folder.file("shop.db")).value();
        const auto charge = [this](const std::string& key,
                                   const std::string& business_key) -> service_result<> {
          by_call_key.insert(key);
          by_business_key.insert(business_key);
          if (loses_responses)
            return fail(errc::timeout, "no response");
          return {};
        };
        BOOST_REQUIRE(service(node, "card", charge, {store}));
        BOOST_REQUIRE(node.entities<int>("order", make_subscription, {.store = store}));
      },
      {.hosts = 1}};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(business_keys, restored_shop)

BOOST_AUTO_TEST_CASE(a_repeated_request_charges_once) {
  copy_database("shop.db", "backup.db");
  send_all("pay");
  restore();
  BOOST_TEST(payments_of(0) == 0);
  send_all("pay");
  BOOST_TEST((by_business_key.size() == orders && payments_of(0) == 1));
  BOOST_TEST(by_call_key.size() == 2 * orders);
  send_all("pay", "second month");
  BOOST_TEST((by_business_key.size() == 2 * orders && payments_of(0) == 2));
}

BOOST_AUTO_TEST_CASE(a_reminder_that_fires_again_charges_once) {
  send_all("pay later");
  copy_database("shop.db", "backup.db");
  nodes.advance(2h);
  restore();
  nodes.advance(1min);
  BOOST_TEST((by_business_key.size() == orders && payments_of(0) == 1));
  BOOST_TEST(by_call_key.size() == 2 * orders);
}

BOOST_AUTO_TEST_CASE(open_calls_and_lost_messages_charge_once_beside_a_running_host) {
  loses_responses = true;
  send_all("pay");
  copy_database("shop.db", "backup.db");
  loses_responses = false;
  send_all("pay for the next", "gift");
  nodes.advance(5min);
  BOOST_TEST((payments_of(0) == 1 && payments_of(1) == 1));
  copy_database("backup.db", "shop.db");
  nodes.advance(15min);
  send_all("pay for the next", "gift");
  BOOST_TEST((by_business_key.size() == 2 * orders && payments_of(0) == 1 && payments_of(1) == 1));
  BOOST_TEST(by_call_key.size() == 3 * orders); // The calls in the backup keep their keys.
}

BOOST_AUTO_TEST_SUITE_END()
