// The events of a node on a group of CAF 0.17.
#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/group.hpp>

#include "seam/sending.hpp"
#include "tests/actors/listener.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(event_group)

// A subscriber of the group itself sees the same stream.
BOOST_AUTO_TEST_CASE(has_all_events_with_their_numbers) {
  deterministic_actors world;
  auto& node = world.add("a");
  std::vector<std::uint64_t> seen;
  auto member = spawn_role(node.sys(), [&](caf::event_based_actor* self) -> caf::behavior {
    self->join(node.facade().events());
    return {[&](const startup& event) { seen.push_back(event.stamp.sequence); }};
  });
  world.settle();
  compat::tell(node.owner().event_stream(), publish_events{{startup{}, startup{}}});
  world.settle();
  BOOST_TEST((seen == std::vector<std::uint64_t>{1, 2}));
  kill(world, member);
}

BOOST_AUTO_TEST_CASE(has_the_changes_of_the_topology) {
  started_nodes nodes{1};
  std::vector<member_ref> joined;
  auto member = spawn_role(nodes[0].sys(), [&](caf::event_based_actor* self) -> caf::behavior {
    self->join(nodes.facade(0).events());
    self->set_default_handler(caf::drop);
    return {[&](const topology_updated& event) {
      joined.insert(joined.end(), event.update.joined.begin(), event.update.joined.end());
    }};
  });
  auto& newcomer = nodes.add();
  nodes.world.advance(3s);
  BOOST_TEST((joined == std::vector{newcomer.facade().self()}));
  kill(nodes.world, member);
}

BOOST_AUTO_TEST_CASE(lacks_the_events_that_a_subscriber_must_name) {
  started_nodes nodes{1};
  listener<labels_changed, oldest_changed> named{nodes[0].sys()};
  nodes.facade(0).subscribe<labels_changed, oldest_changed>(named.handle);
  listener<labels_changed, oldest_changed, topology_updated> member{nodes[0].sys()};
  BOOST_REQUIRE(nodes.facade(0).events().subscribe(member.pointer()));
  nodes.add({{"roles", caf::config_value{std::vector<std::string>{"worker"}}},
             {"labels", caf::config_value{std::vector<std::string>{"rack=1"}}}});
  nodes.world.advance(3s);
  BOOST_TEST(
      (named.take<labels_changed>().size() == 1 && named.take<oldest_changed>().size() == 1));
  BOOST_TEST(member.take<topology_updated>().size() == 1U);
  BOOST_TEST((member.take<labels_changed>().empty() && member.take<oldest_changed>().empty()));
  nodes.facade(0).events().unsubscribe(member.pointer().get());
}

BOOST_AUTO_TEST_CASE(is_invalid_without_the_module) {
  deterministic_actors world;
  BOOST_TEST(world.add("a", {}, false).facade().events() == caf::group{});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
