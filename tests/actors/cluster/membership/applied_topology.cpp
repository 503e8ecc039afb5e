// After `apply_topology`, each reader of each member has the same list of members.
#include <algorithm>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/actors/cluster/membership/labeled_nodes.hpp"

namespace caf_gossip::test {

using boost::unit_test::description;

namespace {

using refs = std::vector<member_ref>;

struct topology_nodes : labeled_nodes {
  const member_ref a = ref(0);
  const member_ref b = ref(1);
  const member_ref c = ref(2);
  std::vector<recorder> events{node.subscribed(start_with::snapshot),
                               nodes[1]->subscribed(start_with::snapshot)};

  answer<void> apply(refs members, refs left = {}, refs dead = {}) {
    const topology update{{}, std::move(left), std::move(dead), std::move(members), {}, 0};
    return node.ask<void>(sut.membership(), apply_topology{update});
  }

  topology last_topology(std::size_t index) {
    return events[index].told<topology_updated>().back().update;
  }

  /// `members` has "a", and otherwise workers.
  void check_readers(std::size_t index, const refs& members) {
    BOOST_TEST_CONTEXT("on " << nodes[index]->id()) {
      const auto reader = facade(index);
      BOOST_TEST(reader.members() == members);
      BOOST_TEST(reader.members("worker") == refs(members.begin() + 1, members.end()));
      BOOST_TEST(last_topology(index).members == members);
      BOOST_TEST(nodes[index]->status().peers == members.size() - 1);
      const auto metrics =
          nodes[index]->ask<membership_metrics>(reader.membership(), get_membership_metrics{});
      BOOST_TEST(metrics.value().members == members.size());
    }
  }

  void check_refuses(const answer<void>& response, const member_ref& culprit, const refs& members) {
    BOOST_TEST(response.code() == errc::invalid_topology);
    BOOST_TEST(response.text().starts_with(to_string(culprit)), response.text());
    BOOST_TEST(events[0].told<topology_apply_failed>().back().reason == response.text());
    world.advance(1s);
    check_readers(0, members);
    check_readers(1, members);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(applied_topology, topology_nodes)

BOOST_AUTO_TEST_CASE(removes_a_dead_member_everywhere, *description("S2.7.1, S3.5.1")) {
  cut_off(2);
  BOOST_TEST(apply({a, b}, {}, {c}).code() == errc::none);
  check_readers(0, {a, b});
  BOOST_TEST(last_topology(0).dead == refs{c});
  world.advance(1s);
  check_readers(1, {a, b});
}

BOOST_AUTO_TEST_CASE(removes_a_member_that_has_left_everywhere, *description("S2.7.1, S3.5.1")) {
  cut_off(2);
  BOOST_TEST(apply({a, b}, {c}).code() == errc::none);
  check_readers(0, {a, b});
  BOOST_TEST(last_topology(0).left == refs{c});
  world.advance(1s);
  check_readers(1, {a, b});
}

BOOST_AUTO_TEST_CASE(is_not_undone_by_the_next_change) {
  cut_off(2);
  world.network.cut(c.address, deterministic_actors::at(3));
  world.network.cut(deterministic_actors::at(3), c.address);
  BOOST_TEST(apply({a, b}, {}, {c}).code() == errc::none);
  add(described_by({"worker"}, {}));
  world.advance(2s);
  check_readers(0, {a, b, ref(3)});
  check_readers(1, {a, b, ref(3)});
}

BOOST_AUTO_TEST_CASE(admits_a_running_node_that_has_no_seeds) {
  auto& loner = world.add("d", described_by({"worker"}, {}));
  BOOST_REQUIRE(loner.start().code() == errc::none);
  world.advance(1s);
  const auto d = loner.facade().self();
  BOOST_TEST(apply({a, b, c, d}).code() == errc::none);
  BOOST_TEST(last_topology(0).joined == refs{d});
  world.advance(1min);
  const refs merged{a, b, c, loner.facade().self()}; // It has rejoined as a new incarnation.
  check_readers(0, merged);
  check_readers(1, merged);
  BOOST_TEST(loner.facade().members() == merged);
}

BOOST_AUTO_TEST_CASE(must_name_each_member) {
  check_refuses(apply({a, b}), c, {a, b, c});
}

BOOST_AUTO_TEST_CASE(must_keep_this_node) {
  check_refuses(apply({b, c}, {a}), a, {a, b, c});
}

BOOST_AUTO_TEST_CASE(brings_no_member_back_and_then_changes_nothing) {
  stop(2);
  check_refuses(apply({a, c}, {}, {b}), c, {a, b});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
