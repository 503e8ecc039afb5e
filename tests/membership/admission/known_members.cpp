// A node that starts again looks for the members that it knew, and for nobody else at their
// addresses.
#include <boost/test/unit_test.hpp>

#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

using enum member_status;

namespace {

struct fixture : two_peers_fixture {
  void start_again(std::vector<authority> seeds, const std::vector<member_ref>& members) {
    core = std::make_unique<membership_coordinator>(cfg, 7, clock, nullptr);
    (void)core->start_member(self, std::move(seeds), now, members);
    collect();
    tick();
  }

  /// The number of the last request to join that went to `target`; 0 = there was none.
  std::uint64_t request_to(const member_ref& target) const {
    std::uint64_t result = 0;
    for (const auto& message : outbounds)
      if (std::holds_alternative<join_request>(message.payload) && message.target == target.address)
        result = message.head.correlation;
    return result;
  }

  void refuse(const member_ref& asked, const member_ref& by, errc why) {
    (void)receive(by, join_response{refusal{why, "no", 0, 0ms}, {}}, request_to(asked));
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(known_members, fixture)

BOOST_AUTO_TEST_CASE(are_asked_by_their_names) {
  start_again({}, {a});
  BOOST_REQUIRE(sent<join_request>(a).size() == 1U);
  BOOST_TEST(sent<join_request>(a)[0].receiver == "a");
}

BOOST_AUTO_TEST_CASE(are_asked_by_their_names_after_they_have_called) {
  start_again({}, {a});
  (void)receive(a, ping{{record_of(named("self", 99), dead)}});
  forget();
  pass(1s);
  BOOST_REQUIRE(!sent<join_request>(a).empty());
  BOOST_TEST(sent<join_request>(a)[0].receiver == "a");
}

BOOST_AUTO_TEST_CASE(without_a_name_are_asked_like_seeds) {
  start_again({b.address}, {{"", 0, a.address}, {"old", 0, b.address}});
  pass(1s);
  BOOST_REQUIRE(!sent<join_request>(a).empty());
  BOOST_REQUIRE(!sent<join_request>(b).empty());
  BOOST_TEST(sent<join_request>(a)[0].receiver == "");
  BOOST_TEST(sent<join_request>(b)[0].receiver == "", "an operator has named this address");
}

BOOST_AUTO_TEST_CASE(whose_address_another_node_has_now_are_not_looked_for_there_any_more) {
  start_again({}, {a});
  BOOST_TEST(!core->is_joined());
  auto other = named("other");
  other.address = a.address;
  refuse(a, other, errc::unknown_authority);
  tick();
  BOOST_TEST(core->is_joined(), "there is no cluster to wait for");
  forget();
  pass(1min);
  BOOST_TEST(sent<join_request>(a).empty());
}

BOOST_AUTO_TEST_CASE(are_looked_for_as_long_as_they_do_not_answer) {
  start_again({}, {a});
  pass(2s);
  BOOST_TEST(core->is_joined());
  forget();
  pass(1min);
  BOOST_TEST(!sent<join_request>(a).empty());
}

BOOST_AUTO_TEST_CASE(that_take_all_places_let_the_order_to_join_fail) {
  start_again({a.address}, {});
  for (char name = 'A'; name < 'A' + 16; ++name)
    (void)receive(named({name}), ping{{record_of(self, dead)}});
  const auto ordered = core->join_through(b.address, now);
  BOOST_REQUIRE(!ordered.has_value());
  BOOST_TEST(ordered.error().code == errc::limit_reached);
}

BOOST_AUTO_TEST_CASE(that_are_dead_and_fewer_renumber_this_node_at_their_second_refusal) {
  start_again({self.address, a.address}, {});
  pass(2s);
  add(a);
  add(b);
  down(a);
  const refusal as_dead{errc::invalid_transition, "no", self.incarnation, 0ms};
  for (const bool is_first : {true, false}) {
    forget();
    pass(7s);
    BOOST_REQUIRE(request_to(a) != 0U);
    const auto pings = sent<ping>(a).size();
    (void)receive(a, join_response{as_dead, {}}, request_to(a));
    BOOST_TEST(sent<ping>(a).size() == pings + (is_first ? 1 : 0));
    BOOST_TEST((core->self() == self) == is_first);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
