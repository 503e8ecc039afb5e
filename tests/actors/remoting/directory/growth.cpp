// The CPU time for many routers, actors and entity types grows about linearly with their number.
#include <algorithm>
#include <cstddef>
#include <ctime>
#include <functional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/hosts/published_stats.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

double cpu_seconds(const std::function<void()>& work) {
  const auto begun = std::clock();
  work();
  return static_cast<double>(std::clock() - begun) / CLOCKS_PER_SEC;
}

/// 16 times the size may take 64 times the CPU time. Quadratic work takes 256 times as much.
void check_growth(std::size_t size, const std::function<double(std::size_t)>& measure) {
  const auto small = std::max(measure(size), measure(size));
  BOOST_TEST(measure(16 * size) < 64 * small);
}

} // namespace

BOOST_AUTO_TEST_SUITE(growth)

BOOST_AUTO_TEST_CASE(of_routers_that_buffer_a_message) {
  check_growth(500, [](std::size_t count) {
    reaching_nodes alone{1};
    counting_actor role;
    const auto seconds = cpu_seconds([&] {
      for (std::size_t i = 0; i < count; ++i) {
        compat::tell(alone.facade(0).router("worker").value(), 1);
        alone.world.settle();
      }
    });
    BOOST_REQUIRE(alone.facade(0).publish("worker", role.in(alone[0])).has_value());
    alone.world.settle();
    BOOST_TEST(role.numbers.size() == count);
    return seconds;
  });
}

BOOST_AUTO_TEST_CASE(of_actors_that_share_a_name_and_exit) {
  check_growth(500, [](std::size_t count) {
    name_index sut;
    actor_listing actors;
    for (std::size_t i = 0; i < count; ++i)
      actors.push_back(make_listed("worker", {}, i, {}, nullptr, nullptr));
    return cpu_seconds([&] {
      for (const auto& actor : actors)
        sut.add(actor);
      BOOST_TEST((*sut.find("worker") == actors));
      for (const auto& actor : actors)
        sut.remove(actor, actor_down_cause::ended);
      BOOST_TEST(sut.size() == 0U);
    });
  });
}

BOOST_AUTO_TEST_CASE(of_reading_the_statistics_of_each_entity_type) {
  check_growth(40, [](std::size_t count) {
    reaching_nodes alone{1};
    for (std::size_t i = 0; i < count; ++i) {
      entity_census stats;
      stats.kind = std::to_string(i);
      auto node = alone.facade(0);
      publish_entity_stats(node, stats);
    }
    return cpu_seconds([&] {
      for (std::size_t i = 0; i < count; ++i)
        BOOST_REQUIRE(alone.facade(0).entities_of(std::to_string(i)).value().size() == 1U);
    });
  });
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
