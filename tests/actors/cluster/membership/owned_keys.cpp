// `owner_of` and `time_of_day`, with the cluster library alone.
#include <chrono>
#include <set>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/member_access.hpp"
#include "tests/actors/cluster/membership/labeled_nodes.hpp"

namespace caf_gossip::test {

namespace {

struct owning_nodes : labeled_nodes {
  /// Returns the owners of 100 keys, on which "a" and "b" must agree.
  texts owners(const label_map& labels = {}) {
    std::set<node_id> found;
    for (int number = 0; number < 100; ++number) {
      const auto key = std::to_string(number);
      const auto owner = sut.owner_of(key, labels);
      BOOST_CHECK(owner == facade(1).owner_of(key, labels));
      if (owner)
        found.insert(owner->id);
    }
    return {found.begin(), found.end()};
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(owned_keys, owning_nodes)

BOOST_AUTO_TEST_CASE(follow_the_labels_and_the_members) {
  BOOST_TEST(owners() == (texts{"a", "b", "c"}));
  BOOST_TEST(owners({{"rack", "1"}}) == (texts{"b", "c"}));
  relabel(1, {{}, {"rack"}});
  BOOST_TEST(sut.owner_of("key", {{"rack", "1"}}).value() == ref(2));
  stop(2);
  BOOST_TEST(owners({{"rack", "1"}}).empty());
  BOOST_TEST(owners() == (texts{"a", "b"}));
  BOOST_TEST(!facade(2).owner_of("key"));
}

BOOST_AUTO_TEST_CASE(have_no_owner_before_the_node_has_joined) {
  BOOST_TEST(!member_access::of(world.add("plain", {}, false).sys()).owner_of("key"));
  auto& newcomer = world.add("d", {deterministic_actors::through_first()});
  BOOST_TEST(!newcomer.facade().owner_of("key"));
  world.network.cut(newcomer.where(), node.where());
  BOOST_REQUIRE(newcomer.start().code() == errc::none);
  BOOST_TEST(!newcomer.facade().owner_of("key"));
}

BOOST_AUTO_TEST_CASE(the_time_of_day_follows_the_virtual_clock) {
  const auto before = time_of_day(node.sys());
  world.advance(3s);
  BOOST_TEST((time_of_day(node.sys()) - before) / 1ms == 3000);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
