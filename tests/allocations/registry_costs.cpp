// Routers and watches repeat no work, and keep no memory, for each call.
#include <malloc.h>

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/ask_all.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/allocation_count.hpp"

namespace caf_gossip::test {

namespace {

/// Returns by how many bytes the heap grows for each call, after as many calls to warm up.
double growth_of(int calls, const std::function<void()>& call) {
  const auto repeat = [&] {
    for (int i = 0; i < calls; ++i)
      call();
    return static_cast<double>(::mallinfo2().uordblks);
  };
  const auto before = repeat();
  return (repeat() - before) / calls;
}

/// Parsing labels allocates, so the allocations show how often it happens.
struct labeled_node : reaching_nodes {
  labeled_node() : reaching_nodes(1) {
    relabel({{"gpu", "a100"}, {"rack", "r1"}, {"region", "eu"}, {"version", "2"}});
  }

  void relabel(const label_map& labels) {
    BOOST_REQUIRE(nodes[0]->ask<void>(facade(0).node_actor(), change_labels{labels}).code()
                  == errc::none);
    world.advance(500ms);
  }

  void add_workers(int count) {
    for (int i = 0; i < count; ++i)
      BOOST_REQUIRE(facade(0).publish("worker", role.in(*nodes[0])).has_value());
    world.advance(500ms);
  }

  std::size_t allocations_of_jobs(const caf::actor& router, int count) {
    const auto before = role.numbers.size();
    const auto allocations = allocations_of([&] {
      for (int job = 0; job < count; ++job)
        compat::tell(router, job);
      world.settle();
    });
    BOOST_TEST(role.numbers.size() - before == static_cast<std::size_t>(count));
    return allocations;
  }

  caf::actor router(routing_policy policy, const label_map& labels) {
    auto result = facade(0).router("worker", with_labels{labels, std::move(policy)}).value();
    world.settle();
    return result;
  }

  const label_map gpu{{"gpu", "a100"}};
  counting_actor role;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(registry_costs, labeled_node)

BOOST_AUTO_TEST_CASE(a_job_costs_the_same_with_labels) {
  add_workers(1000);
  const auto plain = allocations_of_jobs(router(route::idle{}, {}), 100);
  BOOST_TEST(allocations_of_jobs(router(route::idle{}, gpu), 100) <= plain * 12 / 10);
}

BOOST_AUTO_TEST_CASE(new_labels_are_parsed_once_for_all_workers_of_a_member) {
  add_workers(200);
  for (const auto& policy : {routing_policy{route::idle{}}, routing_policy{route::round_robin{}}}) {
    const auto selecting = router(policy, gpu);
    (void)allocations_of_jobs(selecting, 1);
    relabel({{"rack", std::to_string(policy.index())}});
    BOOST_TEST(allocations_of_jobs(selecting, 1) < 200U);
  }
}

BOOST_AUTO_TEST_CASE(a_request_to_all_costs_the_same_with_labels) {
  add_workers(200);
  const auto cost_of = [this](const actor_selection& selection) {
    const auto collector = facade(0).collector(selection, 1h).value();
    return allocations_of([&] {
      BOOST_TEST(nodes[0]->ask<collected_responses>(collector, 1).value().responses.size() == 200U);
    });
  };
  const auto plain = cost_of("worker");
  BOOST_TEST(cost_of({"worker", gpu}) <= plain * 12 / 10);
}

BOOST_AUTO_TEST_CASE(an_actor_that_stays_keeps_nothing_of_its_calls) {
  const auto stays = role.in(*nodes[0]);
  const auto node = facade(0);
  bool have_succeeded = true;
  const auto watch = [&] { have_succeeded &= node.watch("name", stays).has_value(); };
  BOOST_TEST(growth_of(2000, watch) < 4);
  BOOST_TEST(growth_of(2000,
                       [&] {
                         watch();
                         node.unwatch(stays);
                       })
             < 4);
  BOOST_TEST(growth_of(2000,
                       [&] {
                         have_succeeded &= node.subscribe_state(stays, "key").has_value();
                         node.unsubscribe_state(stays);
                         world.settle();
                       })
             < 4);
  BOOST_TEST(have_succeeded);
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE(registry_costs)

BOOST_AUTO_TEST_CASE(an_ended_watch_of_the_feed_leaves_nothing_beside_a_lasting_one) {
  const auto host = [](cluster& node, const std::shared_ptr<entity_store>& store) {
    const auto make = [](caf::stateful_actor<int>* self, int) -> caf::behavior {
      return {[self](int number) { (void)add_event(self, number); }};
    };
    BOOST_REQUIRE(node.entities<int>("source", make, {.store = store, .events = true}));
  };
  int pages = 0;
  test_cluster kit{host, {.hosts = 1}};
  kit.call<void>(kit.entities<int>("source"), 1, 7);
  kit.advance(1s);
  const auto watcher = kit.system().spawn([&pages](caf::event_based_actor*) -> caf::behavior {
    return {[&pages](const event_page&) -> caf::result<void> {
      ++pages;
      return caf::make_error(caf::sec::runtime_error); // This ends the watch.
    }};
  });
  BOOST_REQUIRE(
      watch_events(kit.node(), kit.store(), {.after = feed_head(kit.store()).value()}, watcher));
  const auto growth = growth_of(300, [&] {
    (void)watch_events(kit.node(), kit.store(), {}, watcher);
    kit.run();
  });
  BOOST_TEST(pages == 600);
  BOOST_TEST(growth < 16);
  compat::send_exit(watcher);
  kit.run();
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
