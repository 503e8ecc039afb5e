// How programs end: when `main` returns, nothing that belongs to the cluster keeps them running.
#include <chrono>
#include <functional>
#include <future>
#include <stdexcept>
#include <string>
#include <thread>

#include <signal.h>
#include <unistd.h>

#include <boost/test/unit_test.hpp>
#include <caf/blocking_actor.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "caf_gossip/leaving.hpp"
#include "tests/integration/host.hpp"

namespace caf_gossip::test {

namespace {

using reporter = caf::typed_actor<caf::reacts_to<shutdown>, caf::reacts_to<topology_updated>>;

const std::string hello = "hello ";

caf::behavior greeter(caf::event_based_actor*, const std::string& greeting) {
  return {[greeting](const std::string& name) { return greeting + name; }};
}

void blocking_greeter(caf::blocking_actor* self, const std::string& greeting) {
  bool is_working = true;
  self->receive_while(is_working)([&](const std::string& name) { return greeting + name; },
                                  [&](const caf::exit_msg&) { is_working = false; });
}

/// Follows the advice to quit.
caf::behavior quitter(caf::event_based_actor* self, const cluster& node) {
  node.subscribe<shutdown>(self);
  return {[=](const shutdown&) { self->quit(); }};
}

/// Is typed, and never quits.
reporter::behavior_type stayer(reporter::pointer self, const cluster& node) {
  node.subscribe<shutdown, topology_updated>(self, start_with::snapshot);
  return {[](const shutdown&) {}, [](const topology_updated&) {}};
}

/// Hears of names, members and state, and of no shutdown.
caf::behavior watcher(caf::event_based_actor* self, const cluster& node) {
  self->set_default_handler(caf::drop);
  (void)node.watch("greeter", self);
  (void)node.monitor_node(self, node.self().id);
  (void)node.subscribe_prefix(self, "");
  return {[](const actor_up&) {}};
}

void blocking_watcher(caf::blocking_actor* self, const cluster& node) {
  node.subscribe<shutdown>(self);
  self->receive([](const shutdown&) {});
}

/// What stands in `main` behind the actor system.
using program = std::function<void(caf::actor_system&, cluster&)>;

/// Runs it many times, each with an actor system of its own. A `main` that hangs fails the test,
/// and its thread stays behind.
void check_ends(const program& what, bool is_started = true) {
  constexpr int runs = 84; // more than 500 ends of the six programs
  for (int i = 0; i < runs; ++i) {
    std::packaged_task<void()> main{[=] {
      host one{{}, true};
      auto node = one.facade();
      // Some end while they still join.
      if (is_started && (!node.start() || (i % 3 == 0 && !node.await_joined(patience))))
        throw std::runtime_error{"the node does not start"};
      what(one.sys(), node);
    }};
    auto end = main.get_future();
    std::thread running{std::move(main)};
    const bool has_ended = end.wait_for(patience) == std::future_status::ready;
    if (!has_ended)
      running.detach();
    BOOST_REQUIRE_MESSAGE(has_ended, "run " << i << " does not end");
    running.join();
    end.get();
  }
}

} // namespace

BOOST_AUTO_TEST_SUITE(program_end_lifecycle)

// CAF waits for the thread of a detached actor until nobody holds the actor.
BOOST_AUTO_TEST_CASE(hidden_actors_that_are_published_and_detached_hold_up_no_end) {
  check_ends([](auto& sys, auto& node) {
    BOOST_TEST(
        node.publish("greeter", sys.template spawn<caf::hidden + caf::detached>(greeter, hello))
            .has_value());
  });
  check_ends([](auto& sys, auto& node) {
    const auto mine = sys.template spawn<caf::hidden + caf::detached>(greeter, hello);
    BOOST_TEST(node.publish("greeter", mine).has_value());
    caf::anon_send_exit(mine, caf::exit_reason::user_shutdown);
  });
  check_ends([](auto& sys, auto& node) {
    BOOST_TEST(node.publish("greeter", sys.template spawn<caf::hidden>(blocking_greeter, hello))
                   .has_value());
  });
}

BOOST_AUTO_TEST_CASE(published_actors_end_after_the_node_when_nobody_else_holds_them) {
  check_ends([](auto& sys, auto& node) {
    BOOST_TEST(
        node.publish("greeter", sys.template spawn<caf::detached>(greeter, hello)).has_value());
    BOOST_TEST(node.publish("greeter", sys.spawn(greeter, hello)).has_value());
    BOOST_TEST(node.stop().has_value());
  });
}

BOOST_AUTO_TEST_CASE(all_that_has_to_do_with_the_cluster_ends_when_main_returns) {
  const program spawn_all = [](auto& sys, auto& node) {
    const leave_on_return leaving{sys};
    sys.spawn(quitter, node);
    sys.spawn(stayer, node);
    sys.spawn(watcher, node);
    sys.spawn(blocking_watcher, node);
    const auto orders = sys.groups().get("cluster", "orders").value();
    sys.spawn_in_group(orders, greeter, hello);
    const auto jobs = node.router("greeter", route::idle{}).value();
    for (int i = 0; i < 100; ++i)
      caf::anon_send(jobs, hello);
    for (const auto& one :
         {sys.spawn(greeter, hello), sys.template spawn<caf::detached>(greeter, hello),
          sys.spawn(blocking_greeter, hello)})
      BOOST_TEST(node.publish("greeter", one).has_value());
  };
  check_ends(spawn_all);
  // As after an error before the start.
  check_ends(spawn_all, false);
}

BOOST_AUTO_TEST_CASE(a_leave_that_has_begun_is_finished_when_main_returns) {
  host one{{}, true};
  auto node = one.facade();
  const auto slow_to_end = [](caf::event_based_actor* self, int pause_ms) -> caf::behavior {
    self->set_exit_handler([=](const caf::exit_msg&) {
      self->delayed_send(self, std::chrono::milliseconds{pause_ms}, caf::close_atom::value);
    });
    return {[=](caf::close_atom) { self->quit(); }};
  };
  {
    const leave_on_return leaving{one.sys()};
    BOOST_REQUIRE(node.start().has_value());
    BOOST_REQUIRE(
        node.singleton("slow", [=](caf::actor_system& sys) { return sys.spawn(slow_to_end, 300); })
            .has_value());
    BOOST_REQUIRE(node.await("slow", patience).has_value());
    caf::anon_send(node.gossiper(), stop_gossip{});
  }
  BOOST_TEST((node.snapshot()->mode == node_mode::stopped));
}

BOOST_AUTO_TEST_CASE(a_program_can_wait_for_the_signal_that_ends_it) {
  const auto handler = [](int number) {
    struct sigaction now {};
    sigaction(number, nullptr, &now);
    return now.sa_handler;
  };
  const auto before = handler(SIGTERM);
  for (const int number : {SIGTERM, SIGINT, SIGTERM}) {
    auto got = std::async(std::launch::async, wait_for_signal);
    BOOST_REQUIRE(eventually([&] { return handler(number) != before; }));
    BOOST_TEST(::kill(::getpid(), number) == 0);
    BOOST_TEST(got.get() == number);
    BOOST_TEST((handler(SIGTERM) == before && handler(SIGINT) == before));
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
