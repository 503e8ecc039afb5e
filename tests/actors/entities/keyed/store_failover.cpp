// Without a `retry_for`, keyed calls outlast the outage of a store that fails over.
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/once.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"
#include "tests/support/failover_store.hpp"

namespace caf_gossip::test {

namespace {

using account = participant<ledger, int>;
using transfer_handle = transaction_handle<int, int, int, int>;

expected<int> move_money(const account& from, const account& to, int amount) {
  from->balance -= amount;
  return to->balance += amount;
}

/// The caller has no store.
struct failing_bank : bank_nodes {
  void start(bool has_failover) {
    if (has_failover) {
      options.store = std::make_shared<failover_store>(path);
    } else { // Errors quote the path, which must not be read as a tag.
      path += " (with failover)";
      options.store = sqlite_store::open(path).value();
    }
    const auto local = add_host();
    BOOST_REQUIRE(
        transaction<transfer_handle>(nodes.back()->facade(), "transfer", move_money, local, local));
    world.advance(1s);
    transfer = transaction<transfer_handle>(facade(0), "transfer").value();
    BOOST_TEST(call(accounts, 1, 100).value() == 100);
  }

  /// Claims still succeed, as they do while a synchronous standby is missing.
  void begin_outage() const {
    BOOST_TEST(sql("ALTER TABLE caf_gossip_tags RENAME TO away").empty());
  }

  void end_outage() const { BOOST_TEST(sql("ALTER TABLE away RENAME TO caf_gossip_tags").empty()); }

  template <class Handle, class... Values>
  answer<int> ask(const Handle& handle, Values... values) {
    return nodes[0]->ask<int>(handle, values...);
  }

  transfer_handle transfer;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(store_failover, failing_bank)

BOOST_AUTO_TEST_CASE(writes_loads_and_transactions_wait_and_run_once) {
  start(true);
  begin_outage();
  std::vector<answer<int>> responses{ask(once(accounts), 1, 5), ask(once(accounts, "key"), 2, 7)};
  world.advance(1s);
  responses.push_back(ask(once(transfer), 1, 3, 20)); // Its participant has an unsaved change.
  responses.push_back(ask(once(transfer), 4, 5, 30));
  world.advance(100s);
  for (const auto& response : responses)
    BOOST_TEST(!response.arrived(), response.text());
  end_outage();
  for (const auto& response : responses)
    BOOST_TEST(await(response).code() == errc::none);
  BOOST_TEST(std::vector({balance(1), balance(2), balance(3), balance(4), balance(5)})
             == std::vector({85, 7, 20, -30, 30}));
}

BOOST_AUTO_TEST_CASE(a_transaction_behind_another_call_with_its_key_awaits_the_failover) {
  start(true);
  begin_outage();
  (void)ask(once(accounts), 1, 5); // The unsaved change holds up the first call.
  world.advance(1s);
  const auto first = ask(once(transfer, "key"), 1, 3, 20);
  const auto second = await(ask(once(once(transfer, {.retry_for = 30ms}), "key"), 1, 3, 20));
  CAF_GOSSIP_FAILS_WITH(second, "has not finished");
  BOOST_TEST(second.failure().awaits_failover);
  end_outage();
  BOOST_TEST(await(first).text() == "");
}

BOOST_AUTO_TEST_CASE(the_wait_ends_with_retry_for_half_the_key_lifetime_or_five_minutes) {
  start(true);
  begin_outage();
  const auto chosen = ask(once(accounts, {.retry_for = 30s}), 2, 1);
  const auto inherited = ask(once(once(transfer, {.retry_for = 30s}), "key"), 3, 4, 1);
  const auto short_lived = ask(once(accounts, {.key_lifetime = 2min}), 5, 1);
  const auto unlimited = ask(once(accounts, "key"), 6, 1);
  world.advance(31s);
  BOOST_TEST((chosen.arrived() && inherited.arrived()));
  world.advance(27s);
  BOOST_TEST(!short_lived.arrived());
  world.advance(3s);
  BOOST_TEST(short_lived.arrived());
  world.advance(237s);
  BOOST_TEST(!unlimited.arrived());
  world.advance(3s);
  BOOST_TEST(unlimited.arrived());
}

BOOST_AUTO_TEST_CASE(calls_also_wait_if_the_type_waits_longer_than_they_retry) {
  options.wait = 1min;
  start(true);
  begin_outage();
  const std::vector<answer<int>> responses{ask(once(accounts), 1, 5), ask(once(accounts), 2, 7)};
  world.advance(100s);
  end_outage();
  for (const auto& response : responses)
    BOOST_TEST(await(response).text() == "");
  BOOST_TEST(std::vector({balance(1), balance(2)}) == std::vector({105, 7}));
}

BOOST_AUTO_TEST_CASE(the_outage_of_a_single_server_fails_calls_after_30_seconds) {
  start(false);
  begin_outage();
  const std::vector<answer<int>> responses{ask(once(accounts), 1, 5), ask(once(accounts), 2, 7),
                                           ask(once(transfer), 1, 3, 20)};
  world.advance(31s);
  for (const auto& response : responses)
    BOOST_TEST((response.arrived() && response.code() != errc::none));
}

BOOST_AUTO_TEST_CASE(a_timeout_names_the_failure_of_an_earlier_attempt) {
  start(false);
  begin_outage();
  // The second attempt still waits for the load when the retries end.
  const auto response = await(ask(once(accounts, {.retry_for = options.wait + 1s}), 2, 7));
  CAF_GOSSIP_FAILS_WITH(response, "no response has arrived");
  CAF_GOSSIP_FAILS_WITH(response, "caf_gossip_tags");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
