// `leave_on_return` releases what the program has passed to the node, and so the actors in it.
#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/entities/admin/entity_metrics.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/main.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/transaction.hpp"
#include "seam/sending.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

using counter_actor = caf::stateful_actor<int>;

caf::behavior make_counter(counter_actor* self, int) {
  return {[self](int amount) { return compat::state_of(self) += amount; }};
}

/// Keeps the handles that it gets, which closes reference cycles.
caf::behavior handle_keeper(caf::event_based_actor*, caf::actor first) {
  return {[kept = std::vector{std::move(first)}](const caf::actor& handle) mutable {
    kept.push_back(handle);
  }};
}

struct service {
  static caf::actor_system_config& configure(caf::actor_system_config& settings) {
    load(settings);
    settings.set("gossip.bind-address", "127.0.0.1");
    settings.set("gossip.port", 0);
    settings.set("gossip.actors-enabled", true);
    settings.add_actor_type("keeper", handle_keeper);
    return settings;
  }

  /// The helper keeps the handle. A started node also gets a request through it.
  void use(const caf::actor& handle) {
    compat::tell(helper, handle);
    if (is_started)
      or_throw(compat::call<int>(caf::scoped_actor{sys}, handle, patience, 1, 1));
  }

  /// The result holds the helper.
  [[nodiscard]] std::shared_ptr<entity_store> open_store() const {
    const auto owner = std::make_shared<std::pair<std::shared_ptr<entity_store>, caf::actor>>(
        or_throw(sqlite_store::open(folder.file("states.db"))), helper);
    return {owner, owner->first.get()};
  }

  temporary_folder folder;
  caf::actor_system_config cfg;
  caf::actor_system sys{configure(cfg)};
  cluster node = cluster::of(sys);
  caf::actor helper = sys.spawn(handle_keeper, caf::actor{});
  std::optional<consensus_handle<int>> check;
  bool is_started = false;
};

void check_helper_terminates(const std::function<void(service&)>& setup) {
  for (const bool is_started : {true, false}) {
    std::atomic<bool> has_terminated = false;
    service program;
    program.is_started = is_started;
    program.helper->attach_functor([&] { has_terminated = true; });
    const auto address = program.helper.address();
    {
      const leave_on_return leaving{program.sys};
      if (is_started)
        or_throw(
            program.node.start().and_then([&] { return program.node.await_joined(patience); }));
      setup(program);
      program.helper = nullptr;
    }
    BOOST_TEST(eventually([&] { return has_terminated.load(); }), "started: " << is_started);
    if (const auto survivor = caf::actor_cast<caf::actor>(address))
      compat::send_exit(survivor);
  }
}

} // namespace

BOOST_AUTO_TEST_SUITE(program_objects)

BOOST_AUTO_TEST_CASE(factories_of_types_that_hold_each_other) {
  check_helper_terminates([](service& program) {
    const auto holding = [&](const caf::actor& other) {
      return [helper = program.helper, other](counter_actor* self, int id) {
        compat::tell(helper, caf::actor_cast<caf::actor>(self));
        return make_counter(self, id);
      };
    };
    const auto drivers = or_throw(program.node.entities<int>("driver"));
    const auto orders =
        or_throw(program.node.entities<int>("order", holding(drivers), {.wait = patience}));
    program.use(
        or_throw(program.node.entities<int>("driver", holding(orders), {.wait = patience})));
    program.use(orders);
  });
}

BOOST_AUTO_TEST_CASE(state_conversions) {
  check_helper_terminates([](service& program) {
    const auto convert = [helper = program.helper](int state) { return state; };
    const entity_options options{.wait = patience,
                                 .state_version = 1,
                                 .upgrades = {upgrade(0, 1, convert)},
                                 .downgrade = downgrade(1, 0, convert)};
    program.use(or_throw(program.node.entities<int>("counter", make_counter, options)));
  });
}

BOOST_AUTO_TEST_CASE(stores_and_transactions) {
  check_helper_terminates([](service& program) {
    const entity_options options{
        .wait = patience, .store = program.open_store(), .store_json = true};
    or_throw(program.node.entities<int>("elsewhere", options));
    const auto counters = or_throw(program.node.entities<int>("counter", make_counter, options));
    program.use(counters);
    const auto add = [helper = program.helper](const participant<int, int>& counter, int amount) {
      return *counter += amount;
    };
    program.use(or_throw(transaction(program.node, "add", add, counters)));
  });
}

BOOST_AUTO_TEST_CASE(metrics_outlive_the_store) {
  std::atomic<bool> is_destroyed = false;
  service program;
  {
    const leave_on_return leaving{program.sys};
    const auto opened = program.open_store();
    const auto destroy = [&, owner = opened](entity_store*) mutable {
      owner.reset();
      is_destroyed = true;
    };
    const std::shared_ptr<entity_store> store{opened.get(), destroy};
    or_throw(program.node.entities<int>("counter", make_counter, {.store = store}));
  }
  BOOST_REQUIRE(eventually([&] { return is_destroyed.load(); }));
  const auto text = entity_metrics_text(program.node, entity_services::of(program.sys)->entities());
  BOOST_TEST(text.find(R"(store_evictions_total{type="counter")") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(singleton_factories_and_lease_stores) {
  check_helper_terminates([](service& program) {
    const auto make = [helper = program.helper](caf::actor_system& sys) {
      return sys.spawn(handle_keeper, helper);
    };
    singleton_options options;
    options.store = program.open_store();
    compat::tell(program.helper, or_throw(program.node.singleton("leader", make, options)));
    if (program.is_started)
      or_throw(program.node.await_actors("leader", 1, patience));
  });
}

BOOST_AUTO_TEST_CASE(actor_counters) {
  check_helper_terminates([](service& program) {
    program.node.set_actor_counter([helper = program.helper] { return member_heartbeat{}; });
  });
}

BOOST_AUTO_TEST_CASE(consensus_checks_that_are_still_registered) {
  check_helper_terminates([](service& program) {
    program.check.emplace(or_throw(program.node.register_consensus_check(
        "key", [helper = program.helper](const byte_buffer&) { return std::optional{1}; },
        [helper = program.helper](const std::optional<int>&) {})));
  });
}

BOOST_AUTO_TEST_CASE(remotely_spawned_actors) {
  check_helper_terminates([](service& program) {
    if (program.is_started)
      compat::tell(program.helper, or_throw(program.node.spawn_on(program.node.self().id, "keeper",
                                                                  caf::make_message(program.helper),
                                                                  {}, patience)));
  });
}

BOOST_AUTO_TEST_CASE(a_factory_may_arrive_while_another_thread_sends) {
  constexpr int count = 500;
  service program;
  const leave_on_return leaving{program.sys};
  or_throw(program.node.start());
  const auto count_in_order = [](counter_actor* self, int) -> caf::behavior {
    return {[self](int number) {
      auto& next = compat::state_of(self);
      return next += number == next ? 1 : 0;
    }};
  };
  for (int round = 0; round < 10; ++round) {
    const auto type = "type-" + std::to_string(round);
    const entity_options options{.wait = patience};
    const auto counters = or_throw(program.node.entities<int>(type, options));
    std::thread host{[&] { (void)program.node.entities<int>(type, count_in_order, options); }};
    for (int number = 0; number < count; ++number)
      compat::tell(counters, 1, number);
    host.join();
    BOOST_TEST(
        or_throw(compat::call<int>(caf::scoped_actor{program.sys}, counters, patience, 1, -1))
        == count);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
