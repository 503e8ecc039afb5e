// A node that does not know its cluster answers no question to the cluster with "nobody".
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/ask_all.hpp"
#include "caf_gossip/entities.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// The member and the newcomer each have a worker. The newcomer cannot reach the member.
struct newcomer : reaching_nodes {
  virtual_node& late = world.add(
      "late", {{"actors-enabled", caf::config_value{true}}, deterministic_actors::through_first()});
  cluster sut = late.facade();
  counting_actor remote;
  counting_actor local;
  caf::actor remote_worker = remote.in(*nodes[0]);
  caf::actor local_worker = local.in(late);

  newcomer() : reaching_nodes(1) {
    BOOST_REQUIRE(facade(0).publish("worker", remote_worker).has_value());
    BOOST_REQUIRE(sut.publish("worker", local_worker).has_value());
    nodes.push_back(&late);
    cut_off(1);
  }

  void start() {
    BOOST_REQUIRE(late.start().code() == errc::none);
    world.advance(500ms);
  }

  void join() {
    reconnect(1);
    BOOST_REQUIRE(world.advance_until([&] { return sut.is_joined(); }, 20s));
  }

  answer<collected_responses> collect() {
    return late.ask<collected_responses>(sut.collector("worker", 1s).value(), 1);
  }

  void check_refuses() {
    const auto code_of = [](const auto& result) {
      return result ? errc::none : result.error().code;
    };
    BOOST_TEST(collect().code() == errc::not_started);
    BOOST_TEST(collect().text().find("await_joined") != std::string::npos);
    BOOST_TEST(code_of(sut.find_all("worker")) == errc::not_started);
    BOOST_TEST(code_of(sut.entities_of()) == errc::not_started);
    list_entities query;
    query.type = "user";
    BOOST_TEST(late.ask<entity_key_page>(sut.entity_inspector(), query).code()
               == errc::not_started);
    BOOST_TEST(sut.find("other").error().text.find("has not joined") != std::string::npos);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(unjoined_node, newcomer)

BOOST_AUTO_TEST_CASE(refuses_before_the_start_and_the_join_and_after_the_stop) {
  check_refuses();
  start();
  check_refuses();
  BOOST_TEST(local.numbers.empty());
  join();
  BOOST_TEST(collect().value().responses.size() == 2U);
  BOOST_TEST(sut.find_all("worker").value().size() == 2U);
  BOOST_TEST(sut.find_all("other").value().empty());
  (void)late.stop();
  world.advance(10s);
  check_refuses();
}

BOOST_AUTO_TEST_CASE(buffers_a_broadcast_until_it_has_joined) {
  start();
  compat::tell(sut.router("worker", route::broadcast{}, {.wait = 1min}).value(), 1);
  world.advance(500ms);
  BOOST_TEST(local.numbers.empty());
  join();
  world.advance(1s);
  BOOST_TEST((local.numbers.size() == 1U && remote.numbers.size() == 1U));
}

BOOST_AUTO_TEST_CASE(fails_a_broadcast_that_has_waited_too_long) {
  start();
  const auto router = sut.router("worker", route::broadcast{}, {.wait = 200ms}).value();
  const auto response = late.ask<int>(router, 1);
  world.advance(500ms);
  BOOST_TEST(response.code() == errc::not_started);
  BOOST_TEST(local.numbers.empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
