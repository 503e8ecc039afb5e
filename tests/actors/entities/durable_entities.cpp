/// Entities with stores: barriers, states that cannot be written, leaves, and hosts that disagree.
#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/table_store.hpp"

namespace caf_gossip::test {

namespace {

struct nested {
  std::vector<nested> children;
};

CAF_GOSSIP_TEST_FIELDS(nested, x.children)

struct ledger {
  [[maybe_unused]] static constexpr bool has_constant_default = true;

  int total = 0;
  std::string padding;
  std::vector<caf::actor> listeners;
  double zero = 1;
  long double wide = 0;
  std::u16string title = u"new";
  std::vector<bool> flags{true};
  nested tree;
};

CAF_GOSSIP_TEST_FIELDS(ledger, x.total, x.padding, x.listeners, x.zero, x.wide, x.title, x.flags,
                       x.tree)

int depth_of(const nested& tree) {
  int depth = 0;
  for (const auto* node = &tree; !node->children.empty(); node = node->children.data())
    ++depth;
  return depth;
}

template <class Key>
caf::behavior make_ledger(caf::stateful_actor<ledger>* self, const Key&) {
  auto& state = compat::state_of(self);
  return {
      [&state](int amount) { return state.total += amount; },
      // Adds 1, and then tells another actor.
      [self, &state](const caf::actor& observer) {
        when_durable(self).then([=, &state] { compat::tell(observer, state.total); },
                                [=](const caf::error&) { compat::tell(observer, -1); });
        ++state.total;
      },
      [self, &state](caf::forward_atom, const caf::actor& other) {
        ++state.total;
        return compat::delegate(self, other, "later");
      },
      [&state](caf::join_atom, const caf::actor& listener) {
        state.listeners.push_back(listener);
        return ++state.total;
      },
      [&state](caf::add_atom, int bytes) {
        state.padding.assign(static_cast<std::size_t>(bytes), 'x');
        return ++state.total;
      },
      [&state](caf::put_atom, int depth) {
        state.zero = -0.0;
        state.wide = std::numeric_limits<long double>::infinity();
        state.title = u"x";
        state.flags.clear();
        for (auto* node = &state.tree; depth > 0; --depth)
          node = &node->children.emplace_back();
        return depth_of(state.tree);
      },
      [&state](caf::get_atom) {
        const bool is_exact = std::signbit(state.zero) && std::isinf(state.wide)
                              && state.title == u"x" && state.flags.empty();
        return is_exact ? depth_of(state.tree) : -1;
      },
  };
}

struct narrow_store final : entity_store {
  expected<std::string> load(const std::string&, const std::string& key) override {
    return rows.contains(key) ? rows[key] : "";
  }
  expected<void> save(const std::string&, const std::string& key,
                      const std::string& state) override {
    if (state.size() > 1000)
      return fail(errc::invalid_state, "row too long");
    rows[key] = state;
    return {};
  }
  expected<void> remove(const std::string&, const std::string& key) override {
    rows.erase(key);
    return {};
  }

  std::map<std::string, std::string> rows;
};

/// A user's decorator, for example for logging. It hides that `inner` is conditional.
struct forwarding_store final : entity_store {
  explicit forwarding_store(std::shared_ptr<entity_store> wrapped) : inner(std::move(wrapped)) {}

  expected<std::string> load(const std::string& type, const std::string& key) override {
    return inner->load(type, key);
  }
  expected<void> save(const std::string& type, const std::string& key,
                      const std::string& state) override {
    return inner->save(type, key, state);
  }
  expected<void> remove(const std::string& type, const std::string& key) override {
    return inner->remove(type, key);
  }

  std::shared_ptr<entity_store> inner;
};

struct ledger_nodes : started_nodes {
  ledger_nodes()
      : started_nodes(3, {{"actors-enabled", caf::config_value{true}},
                          {"actors-message-bytes-max", caf::config_value{2 << 20}}}) {}

  void host(std::size_t node, const entity_options& options, const std::string& type = "ledger") {
    ledgers[node] =
        facade(node).entities<std::string>(type, make_ledger<std::string>, options).value();
    world.advance(1s);
  }

  void check_needs_save_after(std::size_t node, const entity_options& options) {
    const auto refused =
        facade(node).entities<std::string>("ledger", make_ledger<std::string>, options);
    BOOST_REQUIRE(!refused);
    BOOST_TEST(refused.error().code == errc::invalid_argument);
    BOOST_TEST(mentions(refused.error().text, "`save_after`"), refused.error().text);
  }

  template <class... Values>
  answer<int> ask(std::size_t node, const std::string& id, Values... values) {
    return nodes[node]->ask<int>(ledgers[node], id, values...);
  }

  /// Returns how many of 30 entities have this total after the addition.
  int add_to_all(std::size_t node, int amount, int expected_total) {
    int count = 0;
    for (int id = 0; id < 30; ++id)
      count += ask(node, std::to_string(id), amount).value() == expected_total ? 1 : 0;
    return count;
  }

  entity_census stats_of(std::size_t node) { return facade(0).entities_of().value().at(node); }

  static bool has_logged(const recorder& events, const std::string& part) {
    return std::ranges::any_of(events.told<gossip_input_refused>(),
                               [&](const auto& event) { return mentions(event.reason, part); });
  }

  std::shared_ptr<table_store> store = std::make_shared<table_store>();
  std::vector<caf::actor> ledgers{3};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(durable_entities, ledger_nodes)

BOOST_AUTO_TEST_CASE(respond_after_the_commit_and_fail_with_the_name_of_the_store) {
  host(0, {.store = store});
  BOOST_TEST(ask(0, "anna", 0).value() == 0);
  BOOST_TEST(store->rows.empty(), "a read writes no row");
  BOOST_TEST(ask(0, "anna", 5).value() == 5);
  BOOST_TEST(store->rows.size() == 1U);
  store->is_down = true;
  const auto write = ask(0, "anna", 1);
  const auto load = ask(0, "bert", 1);
  world.advance(4900ms);
  BOOST_TEST((!write.arrived() && !load.arrived()));
  BOOST_TEST(mentions(stats_of(0).problem, "table 1 has failed"));
  world.advance(200ms);
  BOOST_TEST(mentions(write.text(), "entity ledger \"anna\""), write.text());
  BOOST_TEST(mentions(write.text(), "table 1"));
  BOOST_TEST(mentions(load.text(), "table 1 has failed: no route"), load.text());
}

BOOST_AUTO_TEST_CASE(respond_to_a_burst_without_a_timer_when_its_replica_has_all_changes) {
  host(0, {.copies = 1});
  host(1, {.copies = 1});
  world.advance(5s);
  int responses = 0;
  spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
    for (int id = 0; id < 200; ++id)
      compat::request(self, ledgers[0], caf::infinite, std::to_string(id), 1).then([&](int) {
        ++responses;
      });
  });
  world.settle();
  BOOST_TEST(responses == 200);
}

BOOST_AUTO_TEST_CASE(stay_write_behind_if_save_after_is_set) {
  host(0, {.store = store, .save_after = 1s});
  BOOST_TEST(ask(0, "anna", 5).value() == 5);
  BOOST_TEST(store->rows.empty());
  world.advance(1s);
  BOOST_TEST(store->rows.size() == 1U);
}

BOOST_AUTO_TEST_CASE(are_write_behind_with_any_duration) {
  static_assert(entity_options::write_through != 1001ms && entity_options::write_through != 0s);
  host(0, {.store = store, .save_after = caf::timespan{1001ms}});
  BOOST_TEST(ask(0, "anna", 5).value() == 5);
  world.advance(900ms);
  BOOST_TEST(store->rows.empty());
  world.advance(200ms);
  BOOST_TEST(store->rows.size() == 1U);
}

BOOST_AUTO_TEST_CASE(are_write_through_if_save_after_is_set_back) {
  entity_options options{.store = store, .save_after = 1h};
  options.save_after = entity_options::write_through;
  host(0, options);
  BOOST_TEST(ask(0, "anna", 5).value() == 5);
  BOOST_TEST(store->rows.size() == 1U);
}

BOOST_AUTO_TEST_CASE(continue_when_their_change_is_durable) {
  counting_actor observed;
  auto observer = observed.in(*nodes[0]);
  host(0, {.store = store, .save_after = 1h});
  BOOST_TEST(ask(0, "anna", 5).value() == 5);
  store->is_down = true;
  compat::tell(ledgers[0], "anna", observer);
  world.advance(1s);
  BOOST_TEST(observed.numbers.empty());
  store->is_down = false;
  world.advance(1s);
  BOOST_TEST((observed.numbers == std::vector{6} && store->rows.size() == 1U));
  store->is_down = true;
  compat::tell(ledgers[0], "anna", observer);
  world.advance(6s);
  BOOST_TEST((observed.numbers == std::vector{6, -1}));
  kill(world, observer);
}

BOOST_AUTO_TEST_CASE(hold_a_delegated_response_that_comes_after_their_passivation) {
  std::vector<caf::response_promise> promises;
  auto other = spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
    return caf::behavior{[&, self](const std::string&) {
                           return promises.emplace_back(self->make_response_promise());
                         },
                         [&](int value) { std::exchange(promises, {}).at(0).deliver(value); }};
  });
  host(0, {.idle = 100ms, .store = store});
  for (const bool has_rival : {false, true}) {
    BOOST_TEST(ask(0, "anna", 1).code() == errc::none);
    store->is_down = true;
    const auto delegated = ask(0, "anna", caf::forward_atom{}, other);
    world.advance(1s);
    BOOST_REQUIRE(stats_of(0).running == 0U);
    compat::tell(other, 42);
    world.advance(1s);
    BOOST_TEST(!delegated.arrived());
    if (has_rival)
      store->rows.begin()->second.tag = 7;
    store->is_down = false;
    world.advance(1s);
    BOOST_TEST(delegated.code() == (has_rival ? errc::invalid_state : errc::none));
  }
  kill(world, other);
}

BOOST_AUTO_TEST_CASE(fail_at_once_and_roll_back_if_their_state_cannot_be_written) {
  counting_actor role;
  auto listener = role.in(*nodes[0]);
  const auto events = nodes[0]->subscribed();
  int type = 0;
  for (const auto& options : std::vector<entity_options>{{}, {.copies = 1}, {.store = store}}) {
    host(0, options, std::to_string(++type));
    BOOST_TEST(ask(0, "anna", 5).value() == 5);
    BOOST_TEST(mentions(ask(0, "anna", caf::join_atom{}, listener).text(), "actor handle"));
    BOOST_TEST(ask(0, "anna", 0).value() == 5);
    if (!options.store)
      BOOST_TEST(mentions(ask(0, "anna", caf::add_atom{}, 1 << 20).text(), "the limit is"));
    BOOST_TEST(ask(0, "anna", 0).value() == 5);
  }
  BOOST_TEST(has_logged(events, "entity 3 \"anna\": the state cannot be serialized"));
  BOOST_TEST(events.told<entity_states_lost>().empty());
  kill(world, listener);
}

BOOST_AUTO_TEST_CASE(check_a_large_state_after_each_message_too) {
  counting_actor role;
  auto listener = role.in(*nodes[0]);
  host(0, {.copies = 0});
  const auto events = nodes[0]->subscribed();
  BOOST_TEST(ask(0, "anna", caf::add_atom{}, 600'000).value() == 1);
  BOOST_TEST(has_logged(events, "checked_bytes_max"));
  BOOST_TEST(ask(0, "anna", 4).value() == 5);
  BOOST_TEST(mentions(ask(0, "anna", caf::join_atom{}, listener).text(), "actor handle"));
  BOOST_TEST(ask(0, "anna", 0).value() == 5);
  std::string neighbor = "0";
  const auto shard = [](const std::string& id) {
    const auto key = to_bytes(id).value();
    return shard_of(std::string(key.begin(), key.end()), shard_count);
  };
  while (shard(neighbor) != shard("anna"))
    neighbor = std::to_string(std::stoi(neighbor) + 1);
  BOOST_TEST(mentions(ask(0, neighbor, caf::add_atom{}, 600'000).text(), "its shard together"));
  BOOST_TEST(ask(0, "anna", caf::add_atom{}, 0).value() == 6);
  BOOST_TEST(ask(0, neighbor, caf::add_atom{}, 600'000).value() == 1);
  BOOST_TEST(events.told<entity_states_lost>().empty());
  kill(world, listener);
}

BOOST_AUTO_TEST_CASE(stay_active_with_an_unchecked_state_that_cannot_be_written) {
  counting_actor role;
  auto listener = role.in(*nodes[0]);
  host(0, {.idle = 1s, .copies = 0, .checked_bytes_max = 1024});
  const auto events = nodes[0]->subscribed();
  BOOST_TEST(ask(0, "anna", caf::add_atom{}, 2000).value() == 1);
  BOOST_TEST(ask(0, "anna", caf::join_atom{}, listener).value() == 2);
  world.advance(5s);
  BOOST_TEST(has_logged(events, "stays active"));
  BOOST_TEST(ask(0, "anna", 0).value() == 2);
  host(1, {.copies = 0});
  BOOST_REQUIRE(facade(0).owner("ledger", std::string{"anna"}).value() == "a");
  const auto stopped = nodes[0]->stop();
  world.advance(5s);
  BOOST_TEST(mentions(stopped.text(), "1 of type 'ledger'"), stopped.text());
  kill(world, listener);
}

BOOST_AUTO_TEST_CASE(keep_every_value_exactly_when_they_are_passivated) {
  host(0, {.idle = 100ms});
  BOOST_TEST(ask(0, "anna", caf::put_atom{}, 500).value() == 500);
  world.advance(1s);
  BOOST_REQUIRE(stats_of(0).running == 0U);
  BOOST_TEST(ask(0, "anna", caf::get_atom{}).value() == 500);
}

BOOST_AUTO_TEST_CASE(use_an_unconditional_store_only_if_save_after_is_set) {
  const entity_options options{.store = std::make_shared<narrow_store>()};
  check_needs_save_after(0, options);
  host(0, {.store = options.store, .save_after = 0s});
  BOOST_TEST(ask(0, "anna", 5).value() == 5);
}

BOOST_AUTO_TEST_CASE(refuse_a_wrapper_that_hides_a_conditional_store) {
  check_needs_save_after(0, {.store = std::make_shared<forwarding_store>(store)});
  host(0, {.store = store});
  BOOST_TEST(ask(0, "anna", 5).value() == 5);
  BOOST_TEST(store->rows.size() == 1U);
}

BOOST_AUTO_TEST_CASE(refuse_an_unconditional_store_on_a_later_host_even_with_replicas) {
  const auto narrow = std::make_shared<narrow_store>();
  host(0, {.copies = 1, .store = narrow, .save_after = 1h});
  ledgers[1] = facade(1).entities<std::string>("ledger").value();
  check_needs_save_after(
      1, {.copies = 1, .store = narrow, .save_after = entity_options::write_through});
  world.advance(5s);
  BOOST_TEST(add_to_all(1, 1, 1) == 30);
  world.advance(5s);
  BOOST_TEST(stats_of(0).running == 30U); // The refused node only sends.
}

BOOST_AUTO_TEST_CASE(are_saved_although_a_custom_store_refuses_another_row) {
  const auto narrow = std::make_shared<narrow_store>();
  host(0, {.store = narrow, .save_after = 1s});
  const auto events = nodes[0]->subscribed();
  BOOST_TEST(ask(0, "large", caf::add_atom{}, 2000).value() == 1);
  BOOST_TEST(add_to_all(0, 1, 1) == 30);
  world.advance(2s);
  BOOST_TEST(narrow->rows.size() == 30U);
  BOOST_TEST(has_logged(events, "entity ledger \"large\": the custom store has refused"));
  const auto stopped = nodes[0]->stop();
  world.advance(10s);
  BOOST_TEST(mentions(stopped.text(), "1 of type 'ledger'"), stopped.text());
}

BOOST_AUTO_TEST_CASE(are_handed_over_in_memory_while_the_store_is_down) {
  host(0, {.store = store, .save_after = 1h});
  host(1, {.store = store, .save_after = 1h});
  BOOST_TEST(add_to_all(0, 5, 5) == 30);
  store->is_down = true;
  const auto first = nodes[0]->stop();
  world.advance(2s);
  BOOST_TEST(first.code() == errc::none);
  BOOST_TEST(add_to_all(1, 1, 6) == 30);
  const auto last = nodes[1]->stop();
  world.advance(10s);
  BOOST_TEST(mentions(last.text(), "30 of type 'ledger'"), last.text());
}

BOOST_AUTO_TEST_CASE(make_the_last_host_of_a_running_cluster_report_their_loss) {
  host(0, {});
  BOOST_TEST(add_to_all(0, 5, 5) == 30);
  const auto stopped = nodes[0]->stop();
  world.advance(10s);
  BOOST_TEST(mentions(stopped.text(), "30 of type 'ledger'"), stopped.text());
}

BOOST_AUTO_TEST_CASE(make_a_host_whose_peers_are_all_blocked_report_their_loss) {
  host(0, {});
  BOOST_TEST(add_to_all(0, 5, 5) == 30);
  for (const auto& member : nodes[0]->facade().members())
    if (member.id != nodes[0]->facade().self().id)
      BOOST_REQUIRE(nodes[0]->facade().block_members({member.id}).has_value());
  world.advance(1s);
  const auto stopped = nodes[0]->stop();
  world.advance(10s);
  BOOST_TEST(mentions(stopped.text(), "30 of type 'ledger'"), stopped.text());
}

BOOST_AUTO_TEST_CASE(give_no_shards_to_a_host_without_the_store_or_with_another) {
  host(0, {.idle = 100ms, .store = store});
  BOOST_TEST(add_to_all(0, 5, 5) == 30);
  const auto events = nodes[1]->subscribed();
  host(1, {});
  host(2, {.store = std::make_shared<table_store>("2")});
  BOOST_TEST(add_to_all(0, 0, 5) == 30);
  BOOST_TEST(mentions(ask(1, "1", 1).text(), "it uses no store, but"));
  BOOST_TEST(mentions(ask(2, "1", 1).text(), "it uses table 2, but"));
  BOOST_TEST(stats_of(0).slots == 4096U);
  BOOST_TEST(has_logged(events, "it uses no store, but according to 'a' the hosts use table 1"));
  BOOST_TEST(mentions(stats_of(2).problem, "it uses table 2, but"));
  const auto stopped = nodes[0]->stop();
  world.advance(10s);
  BOOST_TEST(stopped.code() == errc::none);
  BOOST_TEST(!facade(1).owner("ledger", std::string{"1"}).has_value(), "the exclusion stays");
  auto& latecomer =
      world.add("d", {{"actors-enabled", caf::config_value{true}},
                      {"seeds", caf::make_config_value_list(to_string(nodes[1]->where()))}});
  BOOST_REQUIRE(latecomer.start().code() == errc::none);
  BOOST_REQUIRE(
      latecomer.facade().entities<std::string>("ledger", make_ledger<std::string>).has_value());
  world.advance(10s);
  BOOST_REQUIRE(latecomer.facade().members().size() == 3U);
  BOOST_TEST(!facade(1).owner("ledger", std::string{"1"}).has_value(), "and holds for newcomers");
}

BOOST_AUTO_TEST_CASE(are_hosted_under_the_longest_type_name) {
  host(0, {}, std::string(242, 'x'));
  BOOST_TEST(ask(0, "anna", 5).value() == 5);
}

BOOST_AUTO_TEST_CASE(give_no_shards_to_a_host_with_another_key_type) {
  host(0, {});
  BOOST_TEST(add_to_all(0, 5, 5) == 30);
  BOOST_REQUIRE(facade(1).entities<int>("ledger", make_ledger<int>).has_value());
  world.advance(1s);
  BOOST_TEST(mentions(stats_of(1).problem, "key type is int32, but"));
  BOOST_TEST(add_to_all(0, 0, 5) == 30);
  BOOST_TEST(mentions(error_text(facade(2).entities<int>("ledger")), "key type string"));
}

BOOST_AUTO_TEST_CASE(survive_events_that_a_busy_scheduler_delivers_after_the_module_has_stopped) {
  host(0, {});
  auto* const module = compat::module_address(nodes[0]->sys());
  compat::set_module_address(nodes[0]->sys(), nullptr); // the last step of the module's `stop`
  host(1, {});
  compat::set_module_address(nodes[0]->sys(), module);
  host(2, {});
  world.advance(10s);
  BOOST_TEST(add_to_all(0, 5, 5) == 30);
}

BOOST_AUTO_TEST_CASE(get_a_store_by_a_rolling_restart) {
  host(0, {.copies = 1});
  host(1, {.copies = 1});
  BOOST_TEST(add_to_all(0, 5, 5) == 30);
  host(2, {.store = store});
  BOOST_TEST(stats_of(2).slots == 4096U);
  BOOST_TEST(store->rows.size() == 30U);
  BOOST_TEST(add_to_all(0, 1, 6) == 30);
  BOOST_TEST(error_text(facade(0).await_joined(0s)) == "");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
