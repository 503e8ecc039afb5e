// Each error of a router or a handle tells whether an actor can have seen the request.
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "seam/sending.hpp"
#include "tests/actors/remoting/routing/job_nodes.hpp"

namespace caf_gossip::test {

namespace {

struct failing_nodes : job_nodes {
  caf::actor found() { return facade(0).find("worker").value(); }

  /// Returns an actor that refuses everything as not delivered.
  caf::actor dead_end(std::size_t node) {
    return facade(node).router("nobody", {}, {.waiting_max = 0}).value();
  }

  /// Its node refuses what comes for it, as in the moment after its end.
  void hide(std::size_t node, const worker& who) {
    nodes[node]->services().directory()->wire()->exposed().forget(who.handle.id());
  }

  caf::actor delegating(std::size_t node, const caf::actor& to) {
    return spawn_role(nodes[node]->sys(), [to](caf::event_based_actor* self) {
      return caf::behavior{[=](int job) { return compat::delegate(self, to, job); }};
    });
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(delivery, failing_nodes)

BOOST_AUTO_TEST_CASE(has_not_happened_when_a_router_has_nobody) {
  give(router({}, {1s, 1}), {1, 2});
  world.advance(2s);
  BOOST_TEST(fate[1] == "not delivered");
  BOOST_TEST(fate[2] == "not delivered");
  BOOST_TEST(facade(0).actor_metrics().messages_failed == 2U);
}

BOOST_AUTO_TEST_CASE(is_unknown_when_the_connection_breaks_and_has_not_happened_without_one) {
  hire(1);
  give(found(), {1});
  world.wires->unreachable = {system_of(0), system_of(1)};
  world.wires->cut(system_of(0), system_of(1));
  world.settle();
  give(found(), {2});
  give(router({}), {3});
  world.advance(6s);
  BOOST_TEST(fate[1] == "unknown");
  BOOST_TEST(fate[2] == "not delivered");
  BOOST_TEST(fate[3] == "not delivered");
}

BOOST_AUTO_TEST_CASE(is_unknown_when_the_actor_ends_and_has_not_happened_afterwards) {
  auto& one = hire(1);
  const auto handle = found();
  give(handle, {1});
  kill(world, one.handle);
  give(handle, {2});
  BOOST_TEST(fate[1] == "unknown");
  BOOST_TEST(fate[2] == "not delivered");
}

BOOST_AUTO_TEST_CASE(has_not_happened_when_the_other_node_refuses) {
  hide(1, hire(1));
  give(found(), {1});
  BOOST_TEST(fate[1] == "not delivered");
}

BOOST_AUTO_TEST_CASE(is_unknown_when_a_broadcast_has_not_reached_all) {
  const auto& reached = hire(1);
  const auto& other = hire(2);
  world.wires->unreachable.insert(system_of(2));
  give(router(route::broadcast{}), {1});
  world.advance(6s);
  world.wires->unreachable.clear();
  hide(2, other);
  give(router(route::broadcast{}), {2});
  BOOST_TEST(reached.seen.size() == 2U);
  BOOST_TEST(fate[1] == "unknown");
  BOOST_TEST(fate[2] == "unknown");
}

BOOST_AUTO_TEST_CASE(is_unknown_when_the_actor_answers_with_the_error_of_its_own_request) {
  publish(1, spawn_role(nodes[1]->sys(), [next = dead_end(1)](caf::event_based_actor* self) {
            return caf::behavior{[=](int job) {
              auto answer = self->make_response_promise();
              compat::request(self, next, caf::infinite, job)
                  .then([](int) {}, [answer](caf::error& why) mutable { answer.deliver(why); });
              return answer;
            }};
          }));
  give(found(), {1});
  BOOST_TEST(fate[1] == "unknown");
  BOOST_TEST(code[1] == errc::limit_reached);
}

BOOST_AUTO_TEST_CASE(is_unknown_when_the_actor_has_delegated_in_vain) {
  hide(2, hire(2));
  publish(1, delegating(1, dead_end(1)), "near");
  publish(1, delegating(1, facade(1).find("worker").value()), "far");
  publish(0, delegating(0, dead_end(0)), "here");
  give(facade(0).find("near").value(), {1});
  give(facade(0).find("far").value(), {2});
  give(facade(0).router("here", route::idle{}).value(), {3});
  for (const int job : {1, 2, 3})
    BOOST_TEST(fate[job] == "unknown", job << " is " << fate[job]);
}

BOOST_AUTO_TEST_CASE(has_not_happened_to_an_actor_that_comes_while_this_node_leaves) {
  hire(1);
  give(found(), {1}); // holds up the leave
  (void)nodes[0]->stop();
  const auto& late = hire(1);
  give(router({}, {1s, 1}), {2});
  world.advance(2s);
  BOOST_TEST(late.seen.empty());
  BOOST_TEST(fate[2] == "not delivered");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
