// Messages to whoever has a name.
#include <numeric>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

struct workers : reaching_nodes {
  std::vector<counting_actor> roles{3};
  std::vector<caf::actor> all;

  workers() {
    for (std::size_t i = 0; i < 3; ++i) {
      all.push_back(roles[i].in(*nodes[i]));
      BOOST_REQUIRE(facade(i).publish("worker", all[i]).has_value());
    }
    world.advance(1s);
  }

  caf::actor router(std::size_t node, routing_policy how, const routing_limits& limits = {}) {
    return facade(node).router("worker", std::move(how), limits).value();
  }

  std::vector<std::size_t> shares() const {
    return {roles[0].numbers.size(), roles[1].numbers.size(), roles[2].numbers.size()};
  }

  std::size_t total() const {
    const auto each = shares();
    return std::accumulate(each.begin(), each.end(), std::size_t{0});
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(routing, workers)

BOOST_AUTO_TEST_CASE(goes_round_and_brings_the_answers_back) {
  const auto sut = router(1, route::round_robin{});
  for (int i = 0; i < 9; ++i)
    BOOST_TEST(nodes[1]->ask<int>(sut, i).value() == i + 1);
  BOOST_TEST(shares() == (std::vector<std::size_t>{3, 3, 3}));
}

BOOST_AUTO_TEST_CASE(keeps_a_key_at_one_actor_from_wherever_it_is_sent) {
  const auto by_tens = route::by_key_of<int>([](int number) { return number / 10; });
  for (std::size_t node = 0; node < 3; ++node) {
    const auto sut = router(node, by_tens);
    for (int i = 0; i < 200; ++i)
      (void)nodes[node]->ask<int>(sut, i);
  }
  for (const auto& role : roles)
    for (const auto number : role.numbers)
      BOOST_TEST(std::count(role.numbers.begin(), role.numbers.end(), number) == 3);
  BOOST_TEST(total() == 600U);
}

BOOST_AUTO_TEST_CASE(prefers_members_that_say_that_they_are_less_loaded) {
  for (std::size_t i = 0; i < 3; ++i)
    BOOST_TEST(facade(i).set("load", i == 2 ? 0.1 : 5.0).has_value());
  world.advance(1s);
  const auto sut = router(0, route::least_loaded{});
  for (int i = 0; i < 300; ++i)
    (void)nodes[0]->ask<int>(sut, i);
  // It wins each time that it is one of the two: in two of three cases.
  BOOST_TEST(roles[2].numbers.size() > 160U);
  BOOST_TEST(roles[2].numbers.size() < 240U);
}

BOOST_AUTO_TEST_CASE(tells_everybody) {
  const auto answer = nodes[2]->ask<int>(router(2, route::broadcast{}), 5);
  BOOST_TEST(answer.value() == 6);
  BOOST_TEST(shares() == (std::vector<std::size_t>{1, 1, 1}));
}

BOOST_AUTO_TEST_CASE(lets_messages_wait_in_order_while_nobody_is_there) {
  for (auto& one : all)
    kill(world, one);
  world.advance(1s);
  const auto sut = router(1, route::round_robin{}, {3s, 3});
  std::vector<answer<int>> answers;
  for (int i = 0; i < 4; ++i)
    answers.push_back(nodes[1]->ask<int>(sut, i));
  BOOST_TEST(answers[3].code() == errc::limit_reached);
  BOOST_TEST(!answers[0].arrived());
  counting_actor late;
  const auto again = late.in(*nodes[0]);
  BOOST_TEST(facade(0).publish("worker", again).has_value());
  world.advance(1s);
  BOOST_TEST(late.numbers == (std::vector<int>{0, 1, 2}));
  BOOST_TEST(answers[2].value() == 3);
}

BOOST_AUTO_TEST_CASE(lets_messages_wait_for_ever_when_nobody_has_its_handle_any_more) {
  for (auto& one : all)
    kill(world, one);
  world.advance(1s);
  const auto open =
      nodes[1]->ask<int>(router(1, route::round_robin{}, {std::chrono::milliseconds::max(), 3}), 1);
  world.advance(1min);
  BOOST_TEST(!open.arrived());
  counting_actor late;
  const auto again = late.in(*nodes[0]);
  BOOST_TEST(facade(0).publish("worker", again).has_value());
  world.advance(1s);
  BOOST_TEST(open.value() == 2);
}

BOOST_AUTO_TEST_CASE(fails_messages_that_have_waited_for_too_long) {
  const auto sut = facade(0).router("nobody", {}, {2s, 10}).value();
  const auto open = nodes[0]->ask<int>(sut, 1);
  world.advance(1900ms);
  BOOST_TEST(!open.arrived());
  world.advance(200ms);
  BOOST_TEST(open.code() == errc::actor_not_found);
}

BOOST_AUTO_TEST_CASE(can_be_ended_without_ending_who_is_behind_it) {
  auto sut = router(0, route::round_robin{});
  compat::send_exit(sut, caf::exit_reason::user_shutdown);
  world.settle();
  BOOST_TEST(nodes[0]->ask<int>(all[0], 1).value() == 2);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
