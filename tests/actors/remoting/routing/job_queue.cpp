// Jobs go to workers that have room.
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "seam/sending.hpp"
#include "tests/actors/remoting/routing/job_nodes.hpp"

/// Has no `inspect`, so it cannot travel.
struct unsendable {};

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(unsendable)
CAF_GOSSIP_TEST_TYPE("unsendable_job", unsendable)
#include "actors/remoting/directory/actor_directory.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

using jobs = std::vector<int>;

BOOST_FIXTURE_TEST_SUITE(job_queue, job_nodes)

BOOST_AUTO_TEST_CASE(gives_the_next_job_to_whoever_has_room) {
  const auto& slow = hire(0);
  const auto& quick = hire(1);
  give(router(route::idle{}), {1, 2, 3, 4, 5});
  world.advance(10s); // longer than jobs wait for the name
  BOOST_TEST(quick.seen == jobs{2});
  finish(quick);
  finish(quick);
  BOOST_TEST(slow.seen == jobs{1});
  BOOST_TEST(quick.seen == (jobs{2, 3, 4}));
  BOOST_TEST(fate[1] == "open");
  BOOST_TEST(fate[3] == "done");
  BOOST_TEST(hire(2).seen == jobs{5});
  finish(slow);
  BOOST_TEST(fate[1] == "done");
}

BOOST_AUTO_TEST_CASE(gives_each_as_many_as_it_may_have) {
  const auto& one = hire(1);
  const auto& other = hire(2);
  give(router(route::idle{.at_once = 2}), {1, 2, 3, 4, 5});
  BOOST_TEST(one.seen == (jobs{1, 3}));
  BOOST_TEST(other.seen == (jobs{2, 4}));
  BOOST_TEST(facade(0).router("worker", route::idle{0}).error().code == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(frees_the_room_of_a_job_after_its_limit) {
  const auto& one = hire(1);
  give(router(route::idle{.limit = 2s}), {1, 2});
  world.advance(1900ms);
  BOOST_TEST(one.seen == jobs{1});
  world.advance(200ms);
  BOOST_TEST(fate[1] == "unknown");
  BOOST_TEST(code[1] == errc::timeout);
  BOOST_TEST(one.seen == (jobs{1, 2}));
  finish(one);
  BOOST_TEST(fate[2] == "open", "that was the late answer to the first one");
  finish(one);
  BOOST_TEST(fate[2] == "done");
  BOOST_TEST(!facade(0).router("worker", route::idle{.limit = -1s}).has_value());
}

BOOST_AUTO_TEST_CASE(holds_no_node_up_with_a_job_beyond_its_limit) {
  auto& one = hire(1);
  const auto sut = router(route::idle{.at_once = 2, .limit = 2s});
  ask(sut, 1);
  world.advance(1s);
  ask(sut, 2);
  world.advance(1500ms);
  std::swap(one.open.at(0), one.open.at(1));
  finish(one);
  BOOST_TEST(fate[2] == "done");
  const auto left = nodes[1]->stop();
  world.advance(500ms);
  BOOST_TEST(left.arrived());
}

BOOST_AUTO_TEST_CASE(refuses_and_counts_jobs_beyond_its_bound) {
  const auto& one = hire(1);
  const auto sut = router(route::idle{}, {.waiting_max = 2});
  give(sut, {1, 2, 3, 4});
  BOOST_TEST(fate[3] == "open");
  BOOST_TEST(fate[4] == "not delivered");
  BOOST_TEST(code[4] == errc::limit_reached);
  BOOST_TEST(facade(0).actor_metrics().messages_failed == 1U);
  finish(one);
  give(sut, {5});
  BOOST_TEST(fate[5] == "open");
}

BOOST_AUTO_TEST_CASE(loses_only_the_jobs_of_a_worker_that_ends) {
  const auto sut = router(route::idle{});
  give(sut, {1, 2, 3, 4, 5});
  int job = 0;
  for (const std::size_t node : {0U, 1U})
    for (const bool is_killed : {true, false}) {
      auto& one = hire(node);
      if (is_killed)
        kill(world, one.handle);
      else
        compat::tell(one.handle, caf::close_atom{});
      world.advance(1s);
      ++job;
      BOOST_TEST(one.seen == jobs{job});
      BOOST_TEST(fate[job] == "unknown");
    }
  world.advance(3900ms);
  BOOST_TEST(fate[5] == "open", "its time counts from the end of the last worker");
  world.advance(400ms);
  BOOST_TEST(fate[5] == "not delivered");
  BOOST_TEST(code[5] == errc::actor_not_found);
}

BOOST_AUTO_TEST_CASE(holds_no_node_up_with_the_job_of_a_worker_that_has_ended) {
  const auto& one = hire(1);
  const auto sut = router(route::idle{});
  ask(sut, 1);
  BOOST_REQUIRE(facade(1).withdraw("worker", one.handle).has_value());
  world.advance(1s);
  compat::tell(one.handle, caf::close_atom{});
  world.advance(1s);
  BOOST_TEST(fate[1] == "unknown");
  const auto left = nodes[1]->stop();
  world.advance(500ms);
  BOOST_TEST(left.arrived());
}

BOOST_AUTO_TEST_CASE(gives_others_what_has_not_reached_a_lost_node) {
  const auto& lost = hire(1);
  const auto& other = hire(2);
  give(router(route::idle{}), {1, 2, 3, 4});
  cut_off(1);
  world.wires->unreachable = {system_of(0), system_of(1)};
  world.wires->cut(system_of(0), system_of(1));
  BOOST_REQUIRE(world.advance_until([&] { return facade(0).find_all("worker")->size() == 1; }));
  BOOST_TEST(fate[1] == "unknown");
  finish(other);
  finish(other);
  BOOST_TEST(lost.seen == jobs{1});
  BOOST_TEST(other.seen == (jobs{2, 3, 4}));
}

BOOST_AUTO_TEST_CASE(does_not_pour_its_jobs_into_a_worker_that_cannot_be_reached) {
  hire(1);
  const auto wire = nodes[0]->services().directory()->wire();
  wire->peer_of(system_of(1))->block(to_caf({errc::wrong_protocol, "too old"}));
  give(router(route::idle{}), {1, 2});
  BOOST_TEST(fate[1] == "not delivered");
  BOOST_TEST(fate[2] == "open");
  world.advance(100ms);
  BOOST_TEST(fate[2] == "not delivered");
}

BOOST_AUTO_TEST_CASE(gives_others_what_the_way_to_a_worker_refuses) {
  hire(1);
  const auto& healthy = hire(2);
  const auto wire = nodes[0]->services().directory()->wire();
  wire->peer_of(system_of(1))->block(to_caf({errc::wrong_protocol, "too old"}));
  const auto sut = router(route::idle{});
  give(sut, {1, 2, 3});
  for (int i = 0; i < 3; ++i) {
    world.advance(1s);
    finish(healthy);
  }
  for (const int job : {1, 2, 3})
    BOOST_TEST(fate[job] == "done");
  wire->peer_of(system_of(2))->block(to_caf({errc::wrong_protocol, "too old"}));
  give(sut, {4});
  world.advance(1s);
  BOOST_TEST(fate[4] == "not delivered");
}

BOOST_AUTO_TEST_CASE(lets_others_pass_a_job_that_waits_for_a_busy_worker) {
  const auto& busy = hire(0);
  const auto sut = router(route::idle{});
  give(sut, {1});
  const auto& far = hire(1);
  compat::tell(sut, unsendable{});
  give(sut, {2});
  world.advance(1s);
  BOOST_TEST(busy.seen == jobs{1});
  BOOST_TEST(far.seen == jobs{2});
}

BOOST_AUTO_TEST_CASE(loses_no_job_when_a_node_leaves) {
  const auto& leaving = hire(1);
  give(router(route::idle{}), {1, 2});
  const auto left = nodes[1]->stop();
  finish(leaving);
  BOOST_TEST(fate[1] == "done");
  BOOST_TEST(hire(2).seen == jobs{2});
  BOOST_TEST(left.code() == errc::none);
}

BOOST_AUTO_TEST_CASE(takes_jobs_that_nobody_waits_for) {
  jobs seen;
  publish(1, spawn_role(nodes[1]->sys(), [&](caf::event_based_actor*) {
            return caf::behavior{[&](int job) { seen.push_back(job); },
                                 [&](caf::close_atom) { seen.push_back(0); }};
          }));
  const auto sut = router(route::idle{});
  compat::tell(sut, 1);
  compat::tell(sut, caf::close_atom{});
  compat::tell(sut, 2);
  world.settle();
  BOOST_TEST(seen == (jobs{1, 0, 2}));
}

BOOST_AUTO_TEST_CASE(serves_all_nodes_when_it_is_published) {
  const auto& one = hire(2);
  publish(1, facade(1).router("worker", route::idle{}, {.waiting_max = 0}).value(), "jobs");
  give(facade(0).find("jobs").value(), {1, 2});
  finish(one);
  BOOST_TEST(fate[1] == "done");
  BOOST_TEST(fate[2] == "not delivered");
}

BOOST_AUTO_TEST_CASE(finishes_its_jobs_when_it_is_ended_and_takes_no_more) {
  const auto& one = hire(1);
  const auto sut = router(route::idle{});
  give(sut, {1, 2});
  compat::send_exit(sut, caf::exit_reason::user_shutdown);
  give(sut, {3});
  BOOST_TEST(fate[3] == "not delivered");
  finish(one);
  finish(one);
  BOOST_TEST(fate[2] == "done");
}

BOOST_AUTO_TEST_CASE(ends_after_its_last_job_when_nobody_holds_it) {
  const auto& one = hire(1);
  const auto& known_to_others = nodes[0]->services().directory()->wire()->exposed();
  const auto before = known_to_others.size();
  compat::tell(router(route::idle{}), 1);
  world.settle();
  BOOST_TEST(known_to_others.size() == before + 1);
  finish(one);
  BOOST_TEST(known_to_others.size() == before);
}

BOOST_AUTO_TEST_CASE(fails_its_jobs_when_the_program_ends) {
  hire(1);
  const auto sut = router(route::idle{});
  give(sut, {1, 2});
  nodes[0]->services().directory()->close({});
  give(sut, {3, 4});
  BOOST_TEST(fate[1] == "unknown");
  for (const int job : {2, 3, 4})
    BOOST_TEST(fate[job] == "not delivered");
}

BOOST_AUTO_TEST_CASE(prints_the_one_way_jobs_that_come_after_the_program_has_ended) {
  const auto sut = router(route::idle{});
  nodes[0]->services().directory()->close({});
  world.settle();
  const captured_stderr output;
  compat::tell(sut, 1);
  world.settle();
  BOOST_TEST(output.text().find("a message was lost") != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
