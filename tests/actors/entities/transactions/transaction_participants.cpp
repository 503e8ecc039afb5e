// Transactions respect the factories, the open work and the releases of their participants.
#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <numeric>
#include <optional>
#include <stdexcept>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/node/open_request.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/once.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/stored_map.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

struct card_id {
  int number = 0;
};
CAF_GOSSIP_TEST_FIELDS(card_id, x.number)
CAF_GOSSIP_TEST_TYPE("card_id", card_id)
CAF_GOSSIP_TEST_TYPE("card_ids", std::vector<card_id>)

using card_actor = caf::stateful_actor<int>;
using card = participant<int, card_id>;
using store_ptr = std::shared_ptr<entity_store>;
using promise = caf::typed_response_promise<int>;

/// A card's state is a number, which the transaction "add" changes. A negative state blocks it.
struct cards_fixture {
  explicit cards_fixture(const entity_options& options = {})
      : nodes(release(options), {.configure = add_type<card_id, std::vector<card_id>>}) {}

  host_setup release(const entity_options& options, bool has_factor = false) {
    return [=, this](cluster& node, const store_ptr& store) {
      auto own = options;
      own.store = store;
      const auto make = [this](card_actor* self, card_id id) { return make_card(self, id.number); };
      const auto hosted = node.entities<card_id>("card", make, own).value();
      const auto add_to_all = [](const std::vector<card>& all, int amount) {
        return std::accumulate(all.begin(), all.end(), 0, [&](int sum, const card& member) {
          return sum + (*member += amount);
        });
      };
      BOOST_REQUIRE(transaction(node, "add", add_to_all, hosted));
      BOOST_REQUIRE(
          has_factor ? transaction(
              node, "scale", [](const card& scaled, int factor) { return *scaled *= factor; },
              hosted)
                     : transaction(
                         node, "scale", [](const card& scaled) { return *scaled *= 2; }, hosted));
    };
  }

  caf::behavior make_card(card_actor* self, int id) {
    ++factory_runs;
    in_factory(self, id);
    auto& state = compat::state_of(self);
    if (state < 0)
      return {[](int) { return -1; }, [](bool, int) {}};
    const auto waiter = std::make_shared<promise>();
    return {[&state](int amount) { return state += amount; },
            [this](entity_ends) { ++passivations; },
            [](bool, int) {},
            [captured = state](caf::get_atom) { return captured; },
            [&state](caf::tick_atom) { state += 1000; },
            [=](caf::join_atom) { return *waiter = self->make_response_promise<int>(); },
            [=, this](caf::put_atom) { return on_put(self); }};
  }

  /// Responds to a `caf::timespan` after that time.
  static caf::actor sleeper(card_actor* parent) {
    return parent->system().spawn<caf::hidden>(
        [](caf::event_based_actor* self, int) -> caf::behavior {
          // A promise of CAF 1.x would keep this actor alive after the test.
          const auto sleeping = std::make_shared<std::optional<open_request>>();
          return {[=](caf::timespan delay) {
                    compat::send_after(self, self, delay, 0);
                    sleeping->emplace(*self->current_mailbox_element());
                    return caf::delegated<int>{};
                  },
                  [=](int) { (*sleeping)->respond(caf::make_message(0)); }};
        },
        0);
  }
  static auto sleep(card_actor* self, caf::timespan delay) {
    return compat::request(self, sleeper(self), 600s, delay);
  }
  /// The card gets an open continuation, which responds with its state.
  test_response<int> continue_after(caf::timespan delay, int id = 1) {
    on_put = [=](card_actor* self) -> caf::result<int> {
      auto result = self->make_response_promise<int>();
      sleep(self, delay).then([=](int) mutable { result.deliver(compat::state_of(self)); });
      return result;
    };
    auto response = nodes.request<int>(cards, card_id{id}, caf::put_atom{});
    nodes.advance(100ms);
    return response;
  }

  int add(const std::vector<int>& ids, int amount) {
    std::vector<card_id> list(ids.size());
    std::ranges::transform(ids, list.begin(), [](int id) { return card_id{id}; });
    return nodes.call<int>(adder, list, amount);
  }
  int state(int id = 1) { return nodes.call<int>(cards, card_id{id}, 0); }
  int captured() { return nodes.call<int>(cards, card_id{1}, caf::get_atom{}); }
  int id_on(const node_id& host, int id = 1) {
    while (nodes.owner(cards, card_id{id}) != host)
      ++id;
    return id;
  }
  static std::vector<int> first_ids(std::size_t count) {
    std::vector<int> ids(count);
    std::iota(ids.begin(), ids.end(), 1);
    return ids;
  }
  void upgrade_host(const node_id& host) {
    nodes.restart(host, release({.state_version = 1,
                                 .upgrades = {upgrade(0, 1, [](int old) { return old; })}},
                                true));
  }

  int factory_runs = 0;
  int passivations = 0;
  std::function<void(card_actor*, int)> in_factory = [](card_actor*, int) {};
  std::function<caf::result<int>(card_actor*)> on_put;
  test_cluster nodes;
  caf::actor cards = nodes.entities<card_id>("card");
  caf::actor adder = nodes.transaction("add");
};

struct remembered_cards : cards_fixture {
  remembered_cards() : cards_fixture({.remember = true}) {}
};
struct crowded_cards : cards_fixture {
  crowded_cards() : cards_fixture({.running_max = 4}) {}
};

struct cards_without_restart : cards_fixture {
  cards_without_restart() : cards_fixture({.restart_after_transaction = false}) {}
};

struct impatient_cards : cards_fixture {
  impatient_cards() : cards_fixture({.handoff_timeout = 2s}) {}
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(transaction_participants, cards_fixture)

BOOST_AUTO_TEST_CASE(a_change_passivates_the_entity_and_its_next_message_activates_it) {
  on_put = [](card_actor* self) {
    self->become([](caf::get_atom) { return -7; });
    return 0;
  };
  state();
  add({1}, 2);
  nodes.advance(1s);
  BOOST_TEST((passivations == 1 && factory_runs == 1));
  add({1}, 3);
  nodes.advance(1s);
  BOOST_TEST(!nodes.is_active(cards, card_id{1}));
  BOOST_TEST(captured() == 5);
  nodes.call(cards, card_id{1}, caf::put_atom{});
  add({1}, 0);
  BOOST_TEST(captured() == -7);
  add({1}, 1);
  BOOST_TEST(captured() == 6);
  BOOST_TEST(factory_runs == 3);
}

BOOST_AUTO_TEST_CASE(a_restart_needs_no_store_and_large_maps_outlast_several) {
  for (const int id : {1, 2}) {
    const bool is_large = id == 2;
    std::optional<int> seen;
    on_put = [&](card_actor* self) {
      const stored_map<int, std::string> notes{self, "notes"};
      if (notes.contains(0))
        seen = compat::state_of(self);
      notes.set(0, std::string(is_large ? 100'000 : 10, 'x'));
      return 0;
    };
    nodes.call(cards, card_id{id}, caf::put_atom{});
    const int transactions = is_large ? 3 : 1;
    for (int count = 0; count < transactions; ++count, nodes.advance(100ms))
      add({id}, 1);
    nodes.fail_store();
    nodes.send(cards, card_id{id}, caf::put_atom{});
    nodes.advance(100ms);
    BOOST_TEST((seen == transactions));
    nodes.heal_store();
    nodes.advance(10s);
  }
}

BOOST_AUTO_TEST_CASE(restarts_keep_all_requests_in_their_order) {
  std::vector<test_response<int>> deposits;
  std::vector<test_response<int>> transactions;
  state();
  for (int round = 0; round < 30; ++round) {
    transactions.push_back(nodes.request<int>(adder, std::vector<card_id>{{1}}, 1000));
    for (int count = 0; count < 4; ++count, nodes.advance(round % 3 * 1ms))
      deposits.push_back(nodes.request<int>(cards, card_id{1}, 1));
  }
  for (int position = 0; const auto& deposit : deposits)
    BOOST_TEST(deposit.value() % 1000 == ++position);
  for (const auto& response : transactions)
    BOOST_TEST(response.value() >= 1000);
  BOOST_TEST(state() == 30'120);
  BOOST_TEST(factory_runs > 5);
}

BOOST_AUTO_TEST_CASE(waiting_requests_survive_a_restart_during_the_last_hosts_leave) {
  const auto owner = nodes.owner(cards, card_id{1});
  nodes.stop(owner == "host-1" ? "host-2" : "host-1");
  const auto response = continue_after(1s);
  add({1}, 5);
  const auto waiting = nodes.request<int>(cards, card_id{1}, 10);
  nodes.advance(100ms);
  nodes.stop(owner);
  BOOST_TEST(response.value() == 5);
  BOOST_TEST(waiting.value() == 15);
}

BOOST_AUTO_TEST_CASE(reminders_and_durable_messages_meet_the_new_behavior) {
  on_put = [](card_actor* self) {
    set_reminder(self, "spend", 5s, 500);
    send_durable(self, entities_handle_of(self), card_id{2}, 500);
    return 0;
  };
  state(2);
  add({2}, -3);
  nodes.call(cards, card_id{1}, caf::put_atom{});
  add({1}, -4);
  nodes.advance(10s);
  BOOST_TEST(add({1, 2}, 0) == -7);
  BOOST_TEST(nodes.query("SELECT 1 FROM caf_gossip_inbox").empty());
}

BOOST_AUTO_TEST_CASE(messages_wait_for_a_continuation_but_transactions_do_not) {
  const auto response = continue_after(20s); // Longer than the option `wait`.
  add({1}, 5);
  const auto first = nodes.request<int>(cards, card_id{1}, caf::get_atom{});
  const auto keyed = nodes.request<int>(once(cards), card_id{1}, 100);
  nodes.advance(1s);
  BOOST_TEST(add({1}, 2) == 7);
  BOOST_TEST((!response.is_ready() && !first.is_ready()));
  BOOST_TEST(response.value() == 7);
  BOOST_TEST(first.value() == 7);
  BOOST_TEST(keyed.value() == 107);
  BOOST_TEST(factory_runs == 2);
}

BOOST_AUTO_TEST_CASE(nothing_keeps_an_actor_after_its_restart) {
  std::vector<caf::weak_actor_ptr> actors;
  in_factory = [&](card_actor* self, int) { actors.emplace_back(self->ctrl()); };
  const auto response = continue_after(2s);
  add({1}, 5);
  BOOST_TEST(captured() == 5);
  nodes.advance(1s);
  BOOST_TEST_REQUIRE(actors.size() == 2U);
  BOOST_TEST(!actors.front().lock());
}

BOOST_AUTO_TEST_CASE(a_due_reminder_waits_for_the_restart_and_no_longer) {
  on_put = [](card_actor* self) {
    set_reminder(self, "read", 1s, caf::put_atom{});
    return 0;
  };
  nodes.call(cards, card_id{1}, caf::put_atom{});
  continue_after(10s);
  std::vector<int> runs_at_reminder;
  on_put = [&](card_actor*) { return runs_at_reminder.push_back(factory_runs), 0; };
  add({1}, 5);
  nodes.advance(10s);
  BOOST_TEST(runs_at_reminder == std::vector{2});
}

BOOST_AUTO_TEST_CASE(an_activation_finishes_the_messages_to_its_own_actor) {
  int steps = 0;
  on_put = [&](card_actor* self) {
    const auto proceed = [self] { compat::tell(caf::actor{self}, caf::put_atom{}); };
    if (++steps == 1)
      sleep(self, 1s).then([=](int) { proceed(); });
    else if (steps < 6)
      proceed();
    return 0;
  };
  nodes.call(cards, card_id{1}, caf::put_atom{});
  add({1}, 5);
  BOOST_TEST(captured() == 5);
  BOOST_TEST(steps == 6);
}

BOOST_AUTO_TEST_CASE(a_captured_promise_fails_and_a_delegated_request_survives) {
  const auto kept = nodes.request<int>(cards, card_id{1}, caf::join_atom{});
  on_put = [](card_actor* self) {
    compat::delegate(self, sleeper(self), caf::timespan{5s});
    return caf::delegated<int>{};
  };
  const auto delegated = nodes.request<int>(cards, card_id{1}, caf::put_atom{});
  state();
  add({1}, 5);
  BOOST_TEST(captured() == 5);
  BOOST_TEST(kept.error_text().find("dropped it") != std::string::npos);
  BOOST_TEST(delegated.value() == 0);
}

BOOST_AUTO_TEST_CASE(a_blocked_card_spends_nothing_whatever_its_factory_starts) {
  const std::vector<std::function<void(card_actor*, int)>> factories{
      [](card_actor* self, int) { compat::send_after(self, self, 500s, caf::tick_atom{}); },
      [](card_actor* self, int) { sleep(self, 10ms).then([](int) {}); },
      [](card_actor* self, int) { sleep(self, 10ms).await([](int) {}); },
      [](card_actor* self, int) { sleep(self, 5s).then([](int) {}); },
      [](card_actor* self, int) {
        compat::monitor(*self, caf::actor_cast<caf::strong_actor_ptr>(entities_handle_of(self)));
      }};
  for (int id = 0; const auto& factory : factories)
    for (const auto work : {0s, 3s}) {
      in_factory = factory;
      const auto response = continue_after(work, ++id);
      add({id}, -9);
      BOOST_TEST(nodes.call<int>(cards, card_id{id}, 500) == -1);
      BOOST_TEST(response.value() == (work == 0s ? 0 : -9));
    }
}

BOOST_FIXTURE_TEST_CASE(a_factory_that_calls_its_own_transaction_does_not_loop, remembered_cards) {
  in_factory = [](card_actor* self, int id) {
    const auto own = transaction(cluster::of(self->system()), "add").value();
    const std::vector<card_id> ids{{id}};
    const auto proceed = [self](int) { compat::tell(caf::actor{self}, 0); };
    if (id == 1)
      compat::request(self, own, 60s, ids, 1).then(proceed);
    else if (id == 2)
      compat::request(self, own, 60s, ids, 1).await(proceed);
    else if (id == 3)
      compat::tell(own, ids, 1);
    else
      request_durable(self, own, std::tuple{true}, ids, 1);
  };
  for (const int id : first_ids(4)) {
    state(id);
    nodes.advance(2s);
    BOOST_TEST(add({id}, -9) == -8);
    BOOST_TEST(nodes.call<int>(cards, card_id{id}, 500) == -1);
  }
}

BOOST_AUTO_TEST_CASE(a_factory_that_awaits_its_own_transaction_starves_no_request) {
  in_factory = [](card_actor* self, int id) {
    compat::request(self, transaction(cluster::of(self->system()), "add").value(), 60s,
                    std::vector<card_id>{{id}}, 1)
        .await([](int) {});
  };
  const auto first = nodes.request<int>(cards, card_id{1}, 100);
  const auto second = nodes.request<int>(cards, card_id{1}, 100);
  BOOST_TEST(first.value() == 101);
  BOOST_TEST(second.value() == 202);
}

BOOST_AUTO_TEST_CASE(a_restart_ends_every_timer_with_a_warning) {
  const auto warnings = std::make_shared<int>();
  const auto host = nodes.owner(cards, card_id{1});
  const auto listener = spawn_role(nodes.system(host), [=](caf::event_based_actor*) {
    return caf::behavior{[=](const gossip_input_refused& event) {
      *warnings += event.reason.find("use a reminder") != std::string::npos ? 1 : 0;
    }};
  });
  nodes.node(host).subscribe<gossip_input_refused>(listener);
  on_put = [](card_actor* self) {
    compat::send_after(self, self, 5s, caf::tick_atom{});
    return 0;
  };
  nodes.call(cards, card_id{1}, caf::put_atom{});
  add({1}, 1);
  state();
  nodes.advance(10s);
  BOOST_TEST(state() == 1);
  BOOST_TEST(*warnings == 1);
}

BOOST_AUTO_TEST_CASE(the_next_factory_starts_its_timer_anew) {
  in_factory = [](card_actor* self, int) { compat::send_after(self, self, 5s, caf::tick_atom{}); };
  state();
  nodes.advance(3s);
  add({1}, 1);
  state();
  nodes.advance(4s);
  BOOST_TEST(state() == 1);
  nodes.advance(2s);
  BOOST_TEST(state() == 1001);
}

BOOST_AUTO_TEST_CASE(transactions_neither_starve_nor_multiply_a_periodic_reminder) {
  int ticks = 0;
  on_put = [&](card_actor*) { return ++ticks; };
  in_factory = [](card_actor* self, int) {
    set_periodic_reminder(self, "tick", 1s, caf::put_atom{});
  };
  const auto end = nodes.now() + 5500ms;
  for (state(); nodes.now() < end; nodes.advance(100ms))
    add({1}, 1);
  BOOST_TEST(ticks == 5);
}

BOOST_AUTO_TEST_CASE(a_factory_does_not_compensate_work_that_is_still_open) {
  const auto response = continue_after(3s);
  in_factory = [](card_actor* self, int) { compat::state_of(self) += 100; };
  add({1}, 5);
  BOOST_TEST(state() == 105);
  BOOST_TEST(response.value() == 5);
}

BOOST_FIXTURE_TEST_CASE(a_message_waits_for_at_most_the_handoff_timeout, impatient_cards) {
  const auto undisturbed = continue_after(20s);
  add({1}, 5);
  BOOST_TEST(undisturbed.value() == 5);
  const auto interrupted = continue_after(20s);
  add({1}, 5);
  const auto begin = nodes.now();
  BOOST_TEST(captured() == 10);
  BOOST_TEST((nodes.now() - begin >= 2s && nodes.now() - begin < 3s));
  BOOST_TEST(interrupted.error_text().find("terminated") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(a_factory_that_throws_after_a_transaction_loses_no_continuation) {
  const auto response = continue_after(800ms);
  add({1}, 5);
  in_factory = [](card_actor*, int) { throw std::runtime_error{"closed"}; };
  BOOST_TEST(nodes.request(cards, card_id{1}, 500).error_text().find("first message")
             != std::string::npos);
  BOOST_TEST(response.value() == 5);
  BOOST_TEST(add({1}, 0) == 5);
}

BOOST_FIXTURE_TEST_CASE(a_remembered_entity_restarts_without_a_message, remembered_cards) {
  state();
  for (int runs = 2; runs < 6; ++runs) {
    add({1}, 5);
    nodes.advance(100ms);
    BOOST_TEST(factory_runs == runs);
  }
}

BOOST_FIXTURE_TEST_CASE(new_participants_start_from_their_factory, crowded_cards) {
  in_factory = [](card_actor* self, int id) {
    if (auto& opened = compat::state_of(self); opened == 0 && id > 0) {
      opened = id;
      send_durable(self, entities_handle_of(self), card_id{0}, 1);
    }
  };
  BOOST_TEST(add(first_ids(20), 100) == 2210);
  BOOST_TEST(!nodes.is_active(cards, card_id{20}));
  nodes.advance(2s);
  BOOST_TEST(state(0) == 20);
  on_put = [](card_actor* self) {
    self->quit();
    return 0;
  };
  nodes.call(cards, card_id{7}, caf::put_atom{});
  BOOST_TEST(add({7}, 1) == 8);
}

BOOST_AUTO_TEST_CASE(a_factory_that_throws_fails_the_call_but_one_that_quits_does_not) {
  in_factory = [](card_actor* self, int id) {
    if (id == 1)
      throw std::runtime_error{"no such card"};
    if (compat::state_of(self) == 0)
      self->quit();
  };
  BOOST_TEST(nodes.request(adder, std::vector<card_id>{{1}, {2}}, 5)
                 .error_text()
                 .find("the entity " + caf::deep_to_string(card_id{1}) + " has terminated")
             != std::string::npos);
  BOOST_TEST(add({2}, 5) == 5);
  BOOST_TEST(state(2) == 5);
}

BOOST_AUTO_TEST_CASE(an_absent_entity_that_is_only_read_stays_active) {
  for (int count = 0; count < 5; ++count)
    add({1}, 0);
  BOOST_TEST(factory_runs == 2);
}

BOOST_AUTO_TEST_CASE(calls_of_both_releases_succeed_in_either_order_of_the_hosts) {
  const auto scale = nodes.transaction("scale");
  for (int first = 1; const node_id upgraded : {"host-1", "host-2"}) {
    const node_id old_host = upgraded == "host-1" ? "host-2" : "host-1";
    nodes.restart(old_host, release({}));
    upgrade_host(upgraded);
    const int old_id = id_on(old_host, first);
    const int new_id = id_on(upgraded, std::exchange(first, 100));
    nodes.call(cards, card_id{new_id}, 1);
    BOOST_TEST(add({old_id}, 5) == 5);
    BOOST_TEST(add({new_id}, 1) == 2);
    BOOST_TEST(nodes.call<int>(scale, card_id{old_id}) == 10);
    BOOST_TEST(nodes.call<int>(scale, card_id{new_id}, 3) == 6);
    BOOST_TEST(nodes.call<int>(scale, card_id{old_id}, 1) == 10);
    BOOST_TEST(add({old_id, new_id}, 0) == 16);
    BOOST_TEST(state(old_id) == 10);
    BOOST_TEST(nodes.request(scale, card_id{old_id}, 1, 1).error_text().find("do not match")
               != std::string::npos);
  }
}

BOOST_AUTO_TEST_CASE(an_unchanged_hash_table_keeps_its_bytes) {
  using table = std::unordered_map<int, int>;
  nodes.restart("host-1", [](cluster& node, const store_ptr& store) {
    const auto make = [](caf::stateful_actor<table>*, int) { return caf::behavior{[](int) {}}; };
    const auto put = [](const participant<table, int>& target, int key) { (*target)[key] = 0; };
    return transaction(node, "put", put,
                       node.entities<int>("table", make, {.store = store}).value());
  });
  const auto rows_after = [&](int key) {
    nodes.call(nodes.transaction("put"), 1, key);
    return nodes.query("SELECT hex(state) FROM caf_gossip_entities");
  };
  rows_after(1);
  const auto rows = rows_after(2);
  BOOST_TEST((rows_after(2) == rows));
}

BOOST_AUTO_TEST_CASE(a_wide_transaction_gets_entities_that_keep_awaiting) {
  const auto ids = first_ids(40);
  add(ids, 1);
  int rounds = 0;
  on_put = [&](card_actor* self) {
    const caf::timespan delay = 100ms + ++rounds * 37ms % 200ms;
    compat::request(self, sleeper(self), 600s, delay).await([=](int) {
      compat::tell_after(caf::actor{self}, delay, caf::put_atom{});
    });
    return 0;
  };
  for (const int id : ids)
    nodes.send(cards, card_id{id}, caf::put_atom{});
  nodes.advance(2s);
  const auto begin = nodes.now();
  BOOST_TEST(add(ids, 1) == 80);
  BOOST_TEST((nodes.now() - begin < 1s));
}

BOOST_FIXTURE_TEST_CASE(without_restarts_a_participant_keeps_its_behavior, cards_without_restart) {
  BOOST_TEST(captured() == 0);
  for (int round = 1; round <= 5; ++round) {
    add({1}, 10);
    BOOST_TEST(state() == 10 * round);
  }
  BOOST_TEST(captured() == 0);
  BOOST_TEST(factory_runs == 1);
}

BOOST_FIXTURE_TEST_CASE(without_restarts_a_captured_promise_survives, cards_without_restart) {
  const auto waiter = std::make_shared<promise>();
  on_put = [waiter](card_actor* self) -> caf::result<int> {
    if (!waiter->pending())
      return *waiter = self->make_response_promise<int>();
    waiter->deliver(compat::state_of(self));
    return 0;
  };
  const auto poll = nodes.request<int>(cards, card_id{1}, caf::put_atom{});
  nodes.run();
  add({1}, 10);
  nodes.advance(10s);
  nodes.call<int>(cards, card_id{1}, caf::put_atom{});
  BOOST_TEST(poll.value() == 10);
  BOOST_TEST(factory_runs == 1);
}

BOOST_FIXTURE_TEST_CASE(without_restarts_a_new_participant_runs_no_factory, cards_without_restart) {
  in_factory = [](card_actor* self, int) { compat::state_of(self) += 100; };
  BOOST_TEST(add({1}, 10) == 10);
  // A coordinator asks for the factories at once after so many new participants.
  BOOST_TEST(add(first_ids(300), 1) == 310);
  BOOST_TEST(add({301, 302}, 1) == 2);
  BOOST_TEST(factory_runs == 0);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
