// The transactions of different databases run on different coordinators.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/messages/call_messages.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/open_request.hpp"
#include "actors/entities/node/service_actor.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

namespace {

using account = participant<ledger, int>;

/// Node `a` only calls. Each cell has one entity type, named like its file.
struct celled_bank : bank_nodes {
  /// Adds a host of the cells that the letters name, in this order.
  void add_host_of(const std::string& cells) {
    add_node();
    for (const char letter : cells) {
      const std::string cell(1, letter);
      if (!stores.contains(cell))
        stores[cell] = sqlite_store::open(folder.file(cell)).value();
      options.store = stores[cell];
      hosted = host(*nodes.back(), cell);
      add_transaction("pay-" + cell);
      add_transaction("refund-" + cell);
    }
    world.advance(1s);
  }

  /// On the latest host and type. The first participant pays 1 to each of the others.
  void add_transaction(const std::string& name) {
    const auto pay = [this, host_name = static_cast<char>('a' + nodes.size() - 1)](
                         const account& payer, const account& first, const account& second) {
      last_coordinator = host_name;
      ++first->balance;
      ++second->balance;
      return payer->balance -= 2;
    };
    BOOST_REQUIRE(transaction(nodes.back()->facade(), name, pay, hosted, hosted, hosted));
  }

  /// Returns the host that runs the transaction of each cell.
  std::string coordinators(const std::string& cells, std::size_t caller = 0,
                           const std::string& prefix = "pay-") {
    std::string hosts;
    for (const char cell : cells) {
      const auto handle = transaction(facade(caller), prefix + cell).value();
      BOOST_TEST(await(nodes[caller]->ask<int>(handle, 1, 2, 3)).text() == "");
      hosts += last_coordinator;
    }
    return hosts;
  }

  std::map<std::string, std::shared_ptr<entity_store>> stores;
  caf::actor hosted;
  char last_coordinator = '-';
};

/// Node `b` hosts the cells `x` and `y`. Node `c` coordinates `y`, but runs no call.
struct failing_coordinator : celled_bank {
  failing_coordinator() {
    add_host_of("xy");
    auto& node = add_node();
    entry = function_actor::make(node.sys(), [this](caf::mailbox_element& element) {
      calls.push_back(std::make_unique<open_request>(element));
      last_call = compat::take_content(element);
      calls.back()->fail(to_caf({errc::invalid_state, "outage", failure_cause::store}), false);
    });
    const auto& directory = node.services().directory();
    const auto generation = directory->index().find(name)->at(0)->revision;
    BOOST_REQUIRE(directory->publish(name, entry, {}, {generation, 2}));
    world.advance(1s);
  }
  ~failing_coordinator() { (void)nodes[2]->services().directory()->withdraw(name, entry); }

  const std::string name = transaction_name("pay-y");
  caf::strong_actor_ptr entry;
  std::vector<std::unique_ptr<open_request>> calls;
  caf::message last_call;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(several_databases, celled_bank)

BOOST_AUTO_TEST_CASE(each_has_one_coordinator_for_all_callers_and_transactions) {
  for (int count = 0; count < 3; ++count)
    add_host_of("wxyz");
  for (std::size_t caller = 0; caller < nodes.size(); ++caller)
    for (const auto* prefix : {"pay-", "refund-"})
      BOOST_TEST(coordinators("wxyz", caller, prefix) == "bcdb");
}

BOOST_AUTO_TEST_CASE(callers_agree_although_the_hosts_register_in_different_orders) {
  for (const auto* cells : {"xyz", "zyx", "yzx"})
    add_host_of(cells);
  for (std::size_t caller = 0; caller < nodes.size(); ++caller)
    BOOST_TEST(coordinators("xyz", caller) == "bcd");
}

BOOST_AUTO_TEST_CASE(the_coordinators_follow_the_hosts) {
  add_host_of("xyz");
  BOOST_TEST(coordinators("xyz") == "bbb");
  add_host_of("xyz");
  add_host_of("xyz");
  BOOST_TEST(coordinators("xyz") == "bcd");
  BOOST_REQUIRE(await(nodes[1]->stop()).code() == errc::none);
  BOOST_TEST(coordinators("xyz") == "cdc");
  nodes[1]->start();
  world.advance(2s);
  BOOST_TEST(coordinators("xyz", 2) == coordinators("xyz"));
}

BOOST_FIXTURE_TEST_CASE(another_member_runs_a_call_that_the_coordinator_has_failed,
                        failing_coordinator) {
  BOOST_TEST(coordinators("y") == "b");
  BOOST_TEST(calls.size() == 1U);
}

BOOST_FIXTURE_TEST_CASE(a_coordinator_accepts_the_bool_that_0_8_0_appends, failing_coordinator) {
  BOOST_TEST(coordinators("y") == "b");
  BOOST_REQUIRE(last_call.match_elements<keyed_request>());
  const auto listing = nodes[1]->services().directory()->index().find(name);
  const auto own =
      std::ranges::find_if(*listing, [](const auto& listed) { return !!listed->local; });
  BOOST_REQUIRE(own != listing->end());
  auto repetition = last_call.get_as<keyed_request>(0);
  repetition.needs_lookup = true;
  const auto coordinator = caf::actor_cast<caf::actor>((*own)->handle());
  BOOST_TEST(await(nodes[1]->ask<keyed_response>(coordinator, repetition, true)).text() == "");
}

// As when callers see different members.
BOOST_AUTO_TEST_CASE(two_coordinators_of_one_database_lose_no_change) {
  constexpr int account_count = 12;
  constexpr int rounds = 10;
  for (const auto* name : {"old", "new"}) {
    add_host_of("x");
    add_transaction(name);
  }
  world.advance(1s);
  const auto balances = facade(0).entities<int>("x").value();
  int responses = 0;
  std::vector<std::string> failures;
  using sender = std::function<void(caf::event_based_actor*, const caf::actor&, int, int)>;
  const sender pay = [&](auto* self, const caf::actor& handle, int payer, int left) {
    compat::request(self, handle, 10min, payer, (payer + 1) % account_count,
                    (payer + 2) % account_count)
        .then(
            [=, &responses, &pay](int) {
              ++responses;
              if (left > 1)
                pay(self, handle, payer, left - 1);
            },
            [&](const caf::error& reason) { failures.push_back(from_caf(reason).text); });
  };
  for (const auto* name : {"old", "new"})
    for (int payer = 0; payer < account_count; ++payer)
      spawn_role(nodes[0]->sys(),
                 [=, &pay, handle = transaction(facade(0), name).value()](
                     caf::event_based_actor* self) { pay(self, handle, payer, rounds); });
  world.advance_until([&] { return responses == 2 * account_count * rounds || !failures.empty(); },
                      60s);
  BOOST_TEST(responses == 2 * account_count * rounds, (failures.empty() ? "" : failures.front()));
  for (int id = 0; id < account_count; ++id)
    BOOST_TEST(call(balances, id, 0).value() == 0);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
