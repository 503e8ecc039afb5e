// A transaction changes all its participants or none, beside their ordinary requests.
#include "caf_gossip/reminders.hpp"
#include <cstddef>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/node/service_actor.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

namespace {

using account = participant<ledger, int>;
using transfer_handle = transaction_handle<int, int, int, int>;

expected<int> move_money(const account& from, const account& to, int amount) {
  from->balance -= amount;
  to->balance += amount;
  if (amount < 0)
    throw std::runtime_error{"negative"};
  if (amount > 1000)
    return fail(errc::application_error, "too much");
  return to->balance;
}

struct transferring_bank : bank_nodes {
  transferring_bank() {
    for (int count = 0; count < 2; ++count) {
      const auto local = hosts.emplace_back(add_host());
      BOOST_REQUIRE(transaction<transfer_handle>(nodes.back()->facade(), "transfer", move_money,
                                                 local, local));
    }
    world.advance(1s);
  }

  std::vector<caf::actor> hosts;
  transfer_handle transfer = transaction<transfer_handle>(facade(0), "transfer").value();
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(transactions, transferring_bank)

BOOST_AUTO_TEST_CASE(commit_wholly_or_not_at_all) {
  BOOST_TEST(call(once(transfer, "key"), 1, 2, 30).value() == 30);
  BOOST_TEST(balance(1) == -30);
  BOOST_TEST(call(transfer, 1, 2, 1).value() == 31);
  BOOST_TEST(call(once(transfer, "key"), 1, 2, 30).value() == 30);
  BOOST_TEST(call(transfer, 2, 2, 7).value() == 31);
  BOOST_TEST(call(transfer, 1, 2, 2000).text() == "too much");
  BOOST_TEST(call(transfer, 1, 2, -1).code() == errc::entity_failed);
  BOOST_TEST(call(transfer, 3, 4, 0).value() == 0);
  BOOST_TEST(balance(1) == -31);
  BOOST_TEST(balance(2) == 31);
  BOOST_TEST(as_conditional(options.store)->list_keys("account", {}, 9).value().size() == 2U);
}

BOOST_AUTO_TEST_CASE(count_as_requests_of_their_first_participant) {
  for (const int amount : {1, 2, 2000, -1})
    call(transfer, 1, 2, amount);
  auto& monitor = entity_services::of(nodes[1]->sys())->entities().find("account")->monitor();
  const auto counters = monitor.measure(world.now()).total;
  BOOST_TEST(counters.requests == 4U);
  for (const auto kind : {request_failure::application_error, request_failure::handler_failed})
    BOOST_TEST(counters.failures.at(static_cast<std::size_t>(kind)) == 1U);
  BOOST_TEST(monitor.rank(9, world.now()).busiest.at(0).value == 4U);
}

BOOST_AUTO_TEST_CASE(do_not_count_the_signals_to_a_participant_as_its_turns) {
  balance(2);
  BOOST_TEST(call(transfer, 1, 2, 5).value() == 5);
  world.advance(1s);
  std::uint64_t turns = 0;
  for (const std::size_t node : {1U, 2U})
    for (const auto& entity : region(node).monitor().rank(9, world.now()).busiest)
      turns += entity.value;
  BOOST_TEST(turns == 2U);
}

BOOST_AUTO_TEST_CASE(count_the_attempts_that_wait_for_a_busy_participant_as_retries) {
  const auto silent = function_actor::make(nodes[1]->sys(), [](caf::mailbox_element&) {});
  on_command = [&](ledger_actor* self, const std::string&, int) {
    compat::request(self, caf::actor_cast<caf::actor>(silent), 15s, 0)
        .await([](int) {}, [](const caf::error&) {});
    return 0;
  };
  call(accounts, 2, std::string{"wait"}, 0);
  const auto response = nodes[0]->ask<int>(once(transfer, "key", {.retry_for = 1min}), 1, 2, 5);
  world.advance(20s);
  BOOST_TEST(balance(2) == 5);
  auto counters = region(1).monitor().measure(world.now()).total;
  counters.add(region(2).monitor().measure(world.now()).total);
  BOOST_TEST(std::exchange(counters.failures[retried_index], 0) > 0U);
  BOOST_TEST(std::ranges::max(counters.failures) == 0U);
}

BOOST_AUTO_TEST_CASE(a_keyed_request_that_runs_out_of_retries_counts_as_one_failure) {
  const auto unhosted = facade(0).entities<int>("unhosted").value();
  const auto response = nodes[0]->ask<int>(once(unhosted, "key", {.retry_for = 30s}), 1, 1);
  world.advance(45s);
  auto& monitor = entity_services::of(nodes[0]->sys())->entities().find("unhosted")->monitor();
  const auto failures = monitor.measure(world.now()).total.failures;
  BOOST_TEST(failures[static_cast<std::size_t>(request_failure::unavailable)] == 1U);
  BOOST_TEST(failures[retried_index] > 1U);
}

BOOST_AUTO_TEST_CASE(active_participants_keep_their_messages_and_reminders) {
  on_activation = [&](ledger_actor* self) { set_reminder(self, "bonus", 1s, 1000); };
  int responses = 0;
  const std::function<void(caf::event_based_actor*, int, int)> deposit = [&](auto* self, int id,
                                                                             int left) {
    compat::request(self, accounts, 9s, id, 1).then([&, self, id, left](int) {
      ++responses;
      compat::tell(transfer, id, (id + 1) % 4, id);
      compat::tell<caf::message_priority::high>(accounts, id, 1);
      if (left > 1)
        deposit(self, id, left - 1);
    });
  };
  for (int id = 0; id < 4; ++id)
    spawn_role(nodes[0]->sys(), [&, id](caf::event_based_actor* self) { deposit(self, id, 20); });
  world.advance(2s);
  BOOST_TEST(responses == 80);
  for (int id = 0; id < 4; ++id)
    BOOST_TEST(balance(id) == 1040 + (id == 0 ? 60 : -20));
}

BOOST_AUTO_TEST_CASE(an_entity_can_await_its_own_transaction) {
  on_command = [](ledger_actor* self, const std::string&, int amount) {
    auto promise = self->make_response_promise<int>();
    balance_of(self) += 100;
    compat::request(self, transaction(cluster::of(self->system()), "transfer").value(), 9s, 1, 2,
                    amount)
        .await([=](int) mutable { promise.deliver(balance_of(self)); });
    for (int count = 0; count < 5; ++count)
      compat::tell(entities_handle_of(self), 1, 1);
    return promise;
  };
  BOOST_TEST(call(once(accounts), 1, "pay", 30).value() == 70);
  BOOST_TEST(call(transfer, 2, 1, 0).value() == 75);
}

BOOST_AUTO_TEST_CASE(a_migrating_entity_can_finish_its_own_transaction) {
  caf::typed_response_promise<int> held;
  const auto delay = spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
    return caf::behavior{[&held, self](int) { return held = self->make_response_promise<int>(); },
                         [&held](bool) { held.deliver(0); }};
  });
  on_command = [&](ledger_actor* self, const std::string&, int id) {
    auto promise = self->make_response_promise<int>();
    compat::request(self, delay, 60s, 0).then([=](int) {
      compat::request(self, transaction(cluster::of(self->system()), "transfer").value(), 60s, id,
                      0, 5)
          .await([self, result = promise](int) mutable { result.deliver(--balance_of(self)); });
    });
    return promise;
  };
  int id = 1;
  while (facade(0).owner("account", id).value() != facade(2).self().id)
    ++id;
  for (int expected_balance = 0; const auto leaver : {2U, 1U}) { // The last host has no successor.
    const auto paid = nodes[0]->ask<int>(accounts, id, "pay", id);
    world.advance(100ms);
    const auto stopped = nodes[leaver]->stop();
    world.advance(200ms);
    compat::tell(delay, true);
    world.advance(200ms);
    BOOST_REQUIRE(paid.arrived());
    BOOST_TEST(paid.value() == (expected_balance -= 6));
    BOOST_TEST(await(stopped).code() == errc::none);
  }
}

BOOST_AUTO_TEST_CASE(an_awaiting_participant_delays_only_its_own_transactions) {
  caf::typed_response_promise<int> held;
  int seen = -1;
  on_command = [&](ledger_actor* self, const std::string& command, int) -> caf::result<int> {
    if (command == "hold")
      return held = self->make_response_promise<int>();
    compat::request(self, entities_handle_of(self), 60s, 9, "hold", 0).await([&, self](int) {
      seen = balance_of(self);
    });
    return 0;
  };
  call(accounts, 1, "await", 0);
  const auto delayed = nodes[0]->ask<int>(transfer, 2, 1, 5);
  const auto unrelated = nodes[0]->ask<int>(transfer, 2, 3, 7);
  world.advance(50ms);
  BOOST_TEST(unrelated.value() == 7);
  world.advance(2s);
  CAF_GOSSIP_FAILS_WITH(call(once(transfer, {.retry_for = 1s}), 1, 3, 1), "entity account 1");
  held.deliver(0);
  BOOST_TEST(await(delayed).value() == 5);
  BOOST_TEST(seen == 0);
}

BOOST_FIXTURE_TEST_CASE(a_host_with_another_database_does_not_coordinate, bank_nodes) {
  auto& preferred = add_node();
  const auto admitted = add_host();
  options.store = sqlite_store::open(":memory:").value();
  const auto excluded = host(preferred);
  BOOST_REQUIRE(transaction(facade(1), "transfer", move_money, excluded, excluded));
  BOOST_REQUIRE(transaction(facade(2), "transfer", move_money, admitted, admitted));
  BOOST_TEST(call(transaction(facade(0), "transfer").value(), 1, 2, 5).value() == 5);
  BOOST_TEST(balance(2) == 5);
}

BOOST_FIXTURE_TEST_CASE(a_refusal_keeps_an_upgraded_participant_active, bank_nodes) {
  add_host();
  call(accounts, 1, 5);
  call(accounts, 2, 5);
  await(nodes[1]->stop());
  options.state_version = 1;
  options.upgrades = {upgrade(0, 1, [](ledger old) { return old; })};
  int activations = 0;
  on_activation = [&](ledger_actor*) { ++activations; };
  const auto local = add_host();
  BOOST_REQUIRE(transaction(facade(2), "transfer", move_money, local, local));
  BOOST_TEST(balance(1) == 5);
  BOOST_TEST(call(transaction(facade(0), "transfer").value(), 1, 2, 2000).text() == "too much");
  BOOST_TEST(balance(1) == 5);
  BOOST_TEST(activations == 1);
}

BOOST_AUTO_TEST_CASE(take_a_list_of_another_type_and_send_messages) {
  const auto stock = host<item_id>(*nodes[2], "stock");
  const auto buy = [local = hosts[1]](const account& buyer,
                                      const std::vector<participant<ledger, item_id>>& items) {
    for (const auto& item : items) {
      --item->balance;
      buyer->balance -= item.id().number;
      send_durable(buyer, local, 9, item.id().number);
    }
  };
  BOOST_REQUIRE(transaction(facade(2), "checkout", buy, hosts[1], stock));
  const auto checkout = transaction(facade(0), "checkout").value();
  BOOST_TEST(call<void>(checkout, 1, std::vector<item_id>{{3}, {4}, {3}}).code() == errc::none);
  BOOST_TEST(call<void>(checkout, 1, std::vector<item_id>{}).code() == errc::none);
  BOOST_TEST(await(nodes[2]->ask<int>(stock, item_id{3}, 0)).value() == -2);
  BOOST_TEST(balance(1) == -10);
  BOOST_TEST(balance(9) == 10);
  std::vector<item_id> all(1024);
  for (int number = 0; auto& item : all)
    item.number = ++number;
  CAF_GOSSIP_FAILS_WITH(call<void>(checkout, 1, all), "expected 1 to 1024");
}

BOOST_AUTO_TEST_CASE(continue_when_their_coordinator_leaves) {
  const auto stopped = nodes[1]->stop();
  for (int count = 1; count <= 20; ++count) {
    BOOST_TEST(call(transfer, count, 0, 1).value() == count);
    world.advance(20ms);
  }
  BOOST_TEST(await(stopped).code() == errc::none);
}

BOOST_AUTO_TEST_CASE(outlast_a_registry_that_lists_a_terminated_coordinator) {
  counting_actor former;
  auto entry = former.in(*nodes[1]);
  BOOST_REQUIRE(nodes[1]->services().directory()->publish(
      transaction_name("late"), caf::actor_cast<caf::strong_actor_ptr>(entry), {}));
  world.advance(1s);
  cut_off(0); // Only gossip is cut.
  kill(world, entry);
  const auto response = nodes[0]->ask<int>(transaction(facade(0), "late").value(), 1, 2, 30);
  world.advance(1500ms);
  reconnect(0);
  BOOST_REQUIRE(transaction(facade(2), "late", move_money, hosts[1], hosts[1]));
  BOOST_TEST(await(response).text() == "");
  BOOST_TEST(balance(2) == 30);
}

BOOST_AUTO_TEST_CASE(a_wrong_use_gets_a_sentence) {
  const auto add = [&](const std::string& name, const caf::actor& second) {
    return error_text(transaction(facade(1), name, move_money, hosts[0], second));
  };
  BOOST_TEST(mentions(add("transfer", hosts[0]), "already has"));
  BOOST_TEST(mentions(add("", hosts[0]), "1 to 239 bytes"));
  BOOST_TEST(mentions(add("new", accounts), "which this node hosts"));
  BOOST_TEST(mentions(add("new", host<std::string>(*nodes[1], "named")), "id type"));
  options.stale_reads = true;
  BOOST_TEST(mentions(add("new", host(*nodes[1], "stale")), "stale_reads"));
  options = {.store = sqlite_store::open(":memory:").value()};
  BOOST_TEST(mentions(add("new", host(*nodes[1], "apart")), "same database"));
  options = {};
  BOOST_TEST(mentions(add("new", host(*nodes[1], "memory")), "transactional_store"));
  BOOST_TEST((!transaction<transaction_handle<int, int>>(facade(0), "transfer")));
  CAF_GOSSIP_FAILS_WITH(call(transfer, 1, 2), "do not match");
  CAF_GOSSIP_FAILS_WITH(call(once(transaction(facade(0), "typo").value(), {.retry_for = 1s}), 1),
                        "no member has registered");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
