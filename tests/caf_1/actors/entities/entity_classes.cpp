// Entities from `caf::actor_from_state`, and entities with flows.
#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor_from_state.hpp>
#include <caf/policy/select_all.hpp>
#include <caf/scheduled_actor/flow.hpp>
#include <caf/typed_actor_pointer.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "caf_gossip/entities.hpp"
#include "caf_gossip/flows.hpp"
#include "caf_gossip/read_only.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/transaction.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/table_store.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

/// Responds with the key that its constructor has got, its total when `make_behavior` ran, and its
/// total now, as the digits of one number.
struct tally {
  int key = 0;
  int total = 0;

  [[nodiscard]] auto make_handler() {
    return
        [this, loaded = total](int amount) { return 100 * key + 10 * loaded + (total += amount); };
  }
  caf::behavior make_behavior() { return {make_handler()}; }
};

template <class Inspector, class State>
requires std::is_base_of_v<tally, State>
bool inspect(Inspector& f, State& x) {
  not_stored(x.key);
  return f.apply(x.total);
}

struct with_key : tally {
  explicit with_key(int id) : tally{id} {}
};

struct with_self : tally {
  explicit with_self(caf::event_based_actor* self) : tally{self != nullptr ? 9 : 0} {}
};

struct with_both : tally {
  with_both(caf::event_based_actor* self, int id) : tally{self != nullptr ? id + 1 : 0} {}
};

struct tally_trait {
  using signatures = caf::type_list<caf::result<int>(int)>;
};
using tally_actor = caf::typed_actor<tally_trait>;

struct typed_tally : tally {
  typed_tally(tally_actor::pointer, int id) : tally{id} {}
  tally_actor::behavior_type make_behavior() { return {make_handler()}; }
};

struct with_optional_self : tally {
  with_optional_self() = default;
  explicit with_optional_self(caf::event_based_actor* self) : tally{self != nullptr ? 9 : 0} {}
};

struct with_optional_argument : tally {
  with_optional_argument() = default;
  explicit with_optional_argument(const std::string& bonus) { total = bonus.empty() ? 0 : 100; }
};

struct with_arguments : tally {
  with_arguments(tally_actor::pointer_view view, int id, const std::unique_ptr<int>& offset)
      : tally{id + *offset}, self(view) {}

  tally_actor::behavior_type make_behavior() {
    const auto node = cluster::of(self->system());
    observe_topic<int>(node.topic("amounts").value(), self).for_each([this](int amount) {
      total += amount;
    });
    return {read_only(
        self, [](const with_arguments& state, int) { return 100 * state.key + state.total; })};
  }

  tally_actor::pointer_view self;
};

/// Its flows change the state after the handler has returned.
struct flowing : tally {
  explicit flowing(caf::event_based_actor* actor) : self(actor) {}

  caf::behavior make_behavior() {
    const auto increment = [this](auto) { ++total; };
    return {make_handler(),
            [this, increment](caf::add_atom) {
              self->make_observable().iota(0).take(3).for_each(increment);
            },
            [this, increment](caf::tick_atom) {
              self->make_observable().interval(100ms).take(2).for_each(increment);
            }};
  }

  caf::event_based_actor* self;
};

struct class_nodes : reaching_nodes {
  template <class State>
  auto host(std::size_t node, const std::string& type, const entity_options& options = {}) {
    auto handle = facade(node).entities<int>(type, caf::actor_from_state<State>, options).value();
    world.advance(1s);
    return handle;
  }

  /// Returns the response to an addition of 1 that follows an addition of 2 and a passivation.
  template <class State>
  int after_passivation(const std::string& type) {
    const auto tallies = host<State>(0, type, {.idle = 1s});
    BOOST_TEST(nodes[0]->ask<int>(tallies, 7, 2).value() % 100 == 2);
    world.advance(3s);
    return nodes[0]->ask<int>(tallies, 7, 1).value();
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(entity_classes, class_nodes)

BOOST_AUTO_TEST_CASE(get_what_their_constructor_takes_and_are_loaded_before_their_behavior) {
  BOOST_TEST(after_passivation<tally>("aggregate") == 23);
  BOOST_TEST(after_passivation<with_key>("key") == 723);
  BOOST_TEST(after_passivation<with_self>("self") == 923);
  BOOST_TEST(after_passivation<with_both>("both") == 823);
}

BOOST_AUTO_TEST_CASE(get_self_despite_a_default_constructor) {
  BOOST_TEST(after_passivation<with_optional_self>("optional") == 923);
}

BOOST_AUTO_TEST_CASE(have_self_in_each_run_of_an_in_place_upgrade) {
  const temporary_folder folder;
  entity_options options{.store = sqlite_store::open(folder.file("tally.db")).value()};
  const auto earlier = host<tally>(0, "upgraded", options);
  BOOST_TEST(nodes[0]->ask<int>(earlier, 7, 2).value() == 2);
  (void)nodes[0]->stop();
  world.advance(5s);
  const auto runs_without_self = std::make_shared<int>(0);
  options.store_json = true; // The backfill upgrades a copy.
  options.state_version = 1;
  options.upgrades = {upgrade(0, 1, [=](const tally& old, with_optional_self& state) {
    *runs_without_self += state.key == 0 ? 1 : 0;
    state.total = old.total + 1;
  })};
  const auto later = host<with_optional_self>(1, "upgraded", options);
  BOOST_TEST(nodes[1]->ask<int>(later, 7, 1).value() == 934);
  BOOST_TEST(*runs_without_self == 0);
}

BOOST_AUTO_TEST_CASE(get_further_arguments_at_each_activation) {
  const auto typed = facade(0)
                         .entities<int>("typed", caf::actor_from_state<with_arguments>,
                                        {.idle = 1h}, std::make_unique<int>(2))
                         .value();
  const auto without_id =
      facade(0).entities<int>("plain", caf::actor_from_state<with_both>, 4).value();
  world.advance(1s);
  BOOST_TEST(nodes[0]->ask<int>(without_id, 7, 0).value() == 500);
  BOOST_TEST(nodes[0]->ask<int>(typed, 1, 0).value() == 300);
  BOOST_TEST(nodes[0]->ask<int>(typed, 7, 0).value() == 900);
  facade(0).topic("amounts")->publish(5);
  world.settle();
  BOOST_TEST(nodes[0]->ask<int>(typed, 7, 0).value() == 905);
}

BOOST_AUTO_TEST_CASE(take_no_part_in_a_transaction_with_further_arguments) {
  const temporary_folder folder;
  const auto handle =
      facade(0)
          .entities<int>("opened", caf::actor_from_state<with_optional_argument>,
                         {.store = sqlite_store::open(folder.file("tally.db")).value()},
                         std::string{"bonus"})
          .value();
  const auto added = transaction(
      facade(0), "read",
      [](const participant<with_optional_argument, int>& entity) { return entity->total; }, handle);
  BOOST_REQUIRE(!added);
  BOOST_TEST(added.error().text.find("must not have constructor arguments") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(respond_to_a_fan_out_request) {
  const auto tallies = host<typed_tally>(0, "typed");
  (void)host<typed_tally>(1, "typed");
  std::vector<int> responses;
  spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
    const std::vector<tally_actor> all{entity_ref(tallies, 1), entity_ref(tallies, 2),
                                       entity_ref(tallies, 3)};
    self->fan_out_request<caf::policy::select_all>(all, caf::infinite, 4)
        .then([&](std::vector<int> values) { responses = std::move(values); });
  });
  world.advance(1s);
  std::ranges::sort(responses);
  BOOST_TEST((responses == std::vector{104, 204, 304}));
}

BOOST_AUTO_TEST_CASE(may_be_typed_and_migrate_with_their_state) {
  const caf::typed_actor<caf::result<int>(int, int)> first = host<typed_tally>(0, "typed");
  for (int id = 0; id < 20; ++id)
    BOOST_TEST(nodes[0]->ask<int>(first, id, 2).value() == 100 * id + 2);
  (void)host<typed_tally>(1, "typed");
  const auto stopped = nodes[0]->stop();
  world.advance(5s);
  BOOST_TEST(stopped.code() == errc::none);
  const auto second = facade(2).entities<int, tally_actor>("typed").value();
  for (int id = 0; id < 20; ++id)
    BOOST_TEST(nodes[2]->ask<int>(second, id, 1).value() == 100 * id + 23);
}

BOOST_AUTO_TEST_CASE(have_the_changes_of_their_flows_saved) {
  const auto store = std::make_shared<table_store>();
  const auto tallies = host<flowing>(0, "flowing", {.store = store});
  compat::tell(tallies, 1, caf::add_atom_v);
  compat::tell(tallies, 2, caf::tick_atom_v);
  world.advance(3s);
  BOOST_REQUIRE(facade(0).entities_of("flowing").value().at(0).running == 2U);
  cut_off(0);
  world.advance(30s);
  const auto successor = host<flowing>(1, "flowing", {.store = store});
  world.advance(5s);
  BOOST_TEST(nodes[1]->ask<int>(successor, 1, 0).value() == 33);
  BOOST_TEST(nodes[1]->ask<int>(successor, 2, 0).value() == 22);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
