// How programs end: when `main` returns, nothing that belongs to the cluster keeps them running.
#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>

#include <signal.h>
#include <unistd.h>

#include <boost/test/unit_test.hpp>
#include <caf/blocking_actor.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/module/module.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/leaving.hpp"
#include "caf_gossip/messages.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/subscriptions.hpp"
#include "tests/integration/host.hpp"

namespace caf_gossip::test {

namespace {

using reporter = caf::typed_actor<compat::signature<shutdown>, compat::signature<topology_updated>>;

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
  compat::set_default_handler(*self, caf::drop);
  (void)node.watch("greeter", self);
  (void)node.monitor_node(self, node.self().id);
  (void)node.subscribe_prefix(self, "");
  return {[](const actor_up&) {}};
}

void blocking_watcher(caf::blocking_actor* self, const cluster& node) {
  node.subscribe<shutdown>(self);
  self->receive([](const shutdown&) {});
}

/// Subscribes to `shutdown`, and gives the library three more reasons to terminate it.
caf::behavior subscriber_and_watcher(caf::event_based_actor* self, const cluster& node,
                                     const std::shared_ptr<std::promise<void>>& ready,
                                     const std::shared_ptr<std::promise<bool>>& got_shutdown) {
  node.subscribe<shutdown>(self);
  (void)node.watch("nobody", self);
  (void)cluster{node}.publish("subscriber", caf::actor{self});
  (void)node.topic("orders").value().subscribe(self);
  const auto has_seen = std::make_shared<bool>();
  self->attach_functor([=] { got_shutdown->set_value(*has_seen); });
  ready->set_value();
  return {[=](const shutdown&) { *has_seen = true; }};
}

/// The actor system waits for it until its request has failed.
void requester(caf::event_based_actor* self, const caf::actor& receiver, const caf::message& msg,
               const std::shared_ptr<std::promise<void>>& sent) {
  compat::request(self, receiver, caf::infinite, msg).then([] {}, [](const caf::error&) {});
  sent->set_value();
}

/// A delayed message keeps it alive until the scheduler stops, after the module.
class uses_unit_on_exit final : public caf::event_based_actor {
public:
  uses_unit_on_exit(caf::actor_config& cfg, caf::actor server, std::atomic<int>* progress)
      : caf::event_based_actor(cfg), server_(std::move(server)), progress_(progress) {}

  caf::behavior make_behavior() override {
    compat::request(this, server_, 3600s, hello).then([this](const std::string&) { ++*progress_; });
    compat::send_after(this, caf::actor{this}, 3600s, 0);
    return {[](int) {}};
  }

  /// A `send` would use the unit too, but CAF leaks a receiver that is scheduled this late.
  void on_exit() override {
    const bool is_alive = dynamic_cast<void*>(context()) != nullptr;
    *progress_ += is_alive && compat::belongs_to(*context(), system()) ? 1 : 0;
  }

private:
  caf::actor server_;
  std::atomic<int>* progress_;
};

/// What stands in `main` behind the actor system.
using program = std::function<void(caf::actor_system&, cluster&)>;

/// Runs it many times, each with an actor system of its own. A `main` that hangs fails the test,
/// and its thread stays behind.
void check_ends(const program& what, bool is_started = true, int runs = 84) {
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
    native_topic{sys, "orders"}.spawn_subscriber(sys, greeter, hello);
    const auto jobs = node.router("greeter", route::idle{}).value();
    for (int i = 0; i < 100; ++i)
      compat::tell(jobs, hello);
    for (const auto& one :
         {sys.spawn(greeter, hello), sys.template spawn<caf::detached>(greeter, hello),
          sys.spawn(blocking_greeter, hello)})
      BOOST_TEST(node.publish("greeter", one).has_value());
  };
  check_ends(spawn_all);
  // As after an error before the start.
  check_ends(spawn_all, false);
}

BOOST_AUTO_TEST_CASE(a_subscriber_gets_the_shutdown_before_any_exit_signal) {
  const program subscribe = [](auto& sys, auto& node) {
    const auto got_shutdown = std::make_shared<std::promise<bool>>();
    const auto exited = got_shutdown->get_future().share();
    const auto ready = std::make_shared<std::promise<void>>();
    {
      const leave_on_return leaving{sys};
      sys.spawn(subscriber_and_watcher, node, ready, got_shutdown);
      ready->get_future().wait();
      // Only an exit signal that bypasses the event stream can end this wait early.
      compat::tell(cluster_module::of(sys)->event_stream(),
                   directory_call{[exited] { (void)exited.wait_for(50ms); }});
    }
    if (!exited.get())
      throw std::runtime_error{"the exit signal has overtaken the shutdown"};
  };
  check_ends(subscribe, true, 6);
  check_ends(subscribe, false, 6);
}

BOOST_AUTO_TEST_CASE(requests_that_wait_for_a_receiver_fail_when_main_returns) {
  const program wait_everywhere = [](caf::actor_system& sys, cluster& node) {
    const auto router = node.router("nobody", route::round_robin{}, {.wait = 1h}).value();
    const auto carts = node.entities<std::string>("cart", {.wait = 1h}).value();
    const auto directory = caf::actor_cast<caf::actor>(node.directory());
    const auto request_all = [&] {
      for (const auto& [receiver, msg] :
           {std::pair{router, caf::make_message(1)}, std::pair{carts, caf::make_message(hello, 1)},
            std::pair{directory, caf::make_message(await_actor{"nobody", {}, 1h})}}) {
        const auto sent = std::make_shared<std::promise<void>>();
        sys.spawn(requester, receiver, msg, sent);
        sent->get_future().wait();
      }
    };
    {
      const leave_on_return leaving{sys};
      request_all();
      sys.spawn([](caf::blocking_actor*, const cluster& in) { (void)in.await("nobody", 1h); },
                node);
    }
    request_all();
  };
  check_ends(wait_everywhere, true, 6);
  check_ends(wait_everywhere, false, 2);
}

// The address sanitizer reports a failure: an actor keeps the execution unit of its last turn.
BOOST_AUTO_TEST_CASE(an_actor_that_has_run_on_a_reader_thread_keeps_its_unit_after_the_stop) {
  host server{{}, true};
  BOOST_REQUIRE(server.facade().start().has_value());
  const caf::scoped_actor responder{server.sys(), true};
  BOOST_REQUIRE(server.facade().publish("greeter", caf::actor_cast<caf::actor>(responder)));
  std::atomic<int> progress = 0;
  host client{{{"seeds", list({server.address()})}}, true};
  {
    const leave_on_return leaving{client.sys()};
    BOOST_REQUIRE(client.facade().start().has_value());
    const auto remote = client.facade().await("greeter", patience).value();
    const auto sender = client.sys().spawn<uses_unit_on_exit, caf::hidden>(remote, &progress);
    // The reader thread runs the sender only if the response finds it idle.
    const auto respond_when_idle = [&](const std::string& name) {
      auto& mailbox = caf::actor_cast<uses_unit_on_exit*>(sender)->mailbox();
      BOOST_TEST(eventually([&] { return mailbox.blocked(); }));
      return name;
    };
    responder->receive(
        respond_when_idle, caf::after(patience) >> [] {});
    BOOST_REQUIRE(eventually([&] { return progress == 1; }));
  }
  (void)client.end();
  BOOST_TEST(progress == 2);
}

BOOST_AUTO_TEST_CASE(a_leave_that_has_begun_is_finished_when_main_returns) {
  host one{{{"leave-timeout", span(patience)}}, true};
  auto node = one.facade();
  const auto slow_to_end = [](caf::event_based_actor* self, int pause_ms) -> caf::behavior {
    compat::set_exit_handler(*self, [=](caf::scheduled_actor*, caf::exit_msg&) {
      compat::send_after(self, self, std::chrono::milliseconds{pause_ms}, caf::close_atom{});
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
    compat::tell(node.gossiper(), stop_gossip{});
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
