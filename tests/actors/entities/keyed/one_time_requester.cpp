// The library's requests to an actor on another node leave no actor and no proxy behind.
#include "actors/entities/node/one_time_requester.hpp"

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <tuple>
#include <utility>

#include <boost/test/unit_test.hpp>
#include <caf/stateful_actor.hpp>

#include "actors/entities/node/entity_services.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/test_kit.hpp"
#include "caf_gossip/tracing.hpp"
#include "seam/sending.hpp"
#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

/// Each host has a worker, and uses the worker of the other host.
struct remote_workers {
  using clerk_actor = caf::stateful_actor<int>;

  remote_workers() {
    for (const auto& name : nodes.hosts()) {
      const auto worker = nodes.system(name).spawn(make_worker, &requests);
      BOOST_REQUIRE(nodes.node(name).publish("worker of " + name, worker));
    }
    nodes.advance(2s);
  }

  static caf::behavior make_worker(caf::event_based_actor*, int* requests) {
    return {[requests](const std::string&, int) { return ++*requests; }};
  }

  static caf::actor remote_worker(caf::actor_system& sys) {
    const auto node = cluster::of(sys);
    return node.find(node.self().id == "host-1" ? "worker of host-2" : "worker of host-1").value();
  }

  static caf::delegated<int> delegate_to_worker(caf::event_based_actor* self) {
    self->make_response_promise().delegate(remote_worker(self->system()), std::string{}, 1);
    return {};
  }

  static caf::behavior make_watcher(caf::event_based_actor* self) {
    return {[self](const event_page&) { return delegate_to_worker(self); }};
  }

  static caf::behavior make_clerk(clerk_actor* self, int) {
    return {[self](const std::string& task) {
              if (task == "call a service")
                (void)request_durable(self, service(cluster::of(self->system()), "remote").value(),
                                      std::tuple{true}, 1);
              else if (task == "call an entity")
                (void)request_durable(self, entities_handle_of(self), std::tuple{true}, 2, 1);
              else
                (void)add_event(self, task);
            },
            [self](int) { return delegate_to_worker(self); }, [](bool, int) {}};
  }

  static void host(cluster& node, const std::shared_ptr<entity_store>& store) {
    BOOST_REQUIRE(service(node, "remote", std::function{remote_worker}, {.store = store}));
    BOOST_REQUIRE(node.entities<int>("clerk", make_clerk, {.store = store, .events = true}));
  }

  /// Counts the exposed actors and the proxies of both hosts.
  std::size_t retained() {
    std::size_t count = 0;
    for (const auto& [host, peer] : {std::pair{"host-1", "host-2"}, {"host-2", "host-1"}}) {
      const auto wire = entity_services::of(nodes.system(host))->directory()->wire();
      count += wire->exposed().size() + wire->proxies().count(nodes.system(peer).node());
    }
    return count;
  }

  /// Each call makes one request to a remote worker.
  void check_nothing_is_retained(const std::function<void()>& call) {
    const auto repeat = [&](int calls) {
      for (const int total = requests + calls; requests < total; nodes.advance(1s)) {
        const int before = requests;
        call();
        BOOST_REQUIRE(nodes.advance_until([&] { return requests > before; }));
      }
      return retained();
    };
    const auto after_first_calls = repeat(2);
    BOOST_TEST(repeat(5) == after_first_calls);
  }

  void assign(const std::string& task) { nodes.call<void>(nodes.entities<int>("clerk"), 1, task); }

  int requests = 0;
  test_cluster nodes{host, {.hosts = 2}};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(one_time_requester, remote_workers)

BOOST_AUTO_TEST_CASE(ends_with_the_attempt_of_a_service) {
  check_nothing_is_retained([this] { assign("call a service"); });
}

BOOST_AUTO_TEST_CASE(ends_with_the_traced_attempt_of_a_service) {
  check_nothing_is_retained([this] {
    const trace_span order{
        nodes.node(), "order", {"00-" + std::string(32, 'a') + "-00000000000000a1-01"}};
    nodes.call<void>(traced(nodes.entities<int>("clerk"), order.context()), 1,
                     std::string{"call a service"});
  });
}

BOOST_AUTO_TEST_CASE(ends_with_a_delegated_durable_request) {
  check_nothing_is_retained([this] { assign("call an entity"); });
}

BOOST_AUTO_TEST_CASE(ends_with_a_page_that_its_watcher_delegates) {
  const auto watcher = spawn_role(nodes.system("host-1"), make_watcher);
  BOOST_REQUIRE(watch_events(nodes.node("host-1"), nodes.store(), {}, watcher));
  check_nothing_is_retained([this] { assign("add an event"); });
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
