#include "caf_gossip/membership/healing/rejoin.hpp"

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/protocol_fixture.hpp"

namespace caf_gossip::test {

using enum member_status;
using reaction = caf_gossip::rejoin::reaction;

namespace {

struct fixture : protocol_fixture {
  caf_gossip::joining joins{node, updates};
  caf_gossip::rejoin sut{node, updates, joins};

  record own(member_status status, std::uint64_t incarnation = 100, std::uint64_t version = 1) {
    return record_of("self", status, incarnation, version);
  }

  void come_back() {
    const auto before = sut.due();
    BOOST_REQUIRE(before.has_value());
    sut.begin_incarnation(before->incarnation_to_exceed, before->rejoin_through);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(rejoin, fixture)

BOOST_AUTO_TEST_CASE(ignores_what_is_older_than_its_own_record) {
  BOOST_TEST(sut.reaction_to(own(up)) == reaction::none);
  BOOST_TEST(sut.reaction_to(own(dead, 99)) == reaction::none);
}

BOOST_AUTO_TEST_CASE(accepts_that_this_incarnation_was_declared_dead) {
  BOOST_TEST(sut.reaction_to(own(dead)) == reaction::declared_dead);
}

BOOST_AUTO_TEST_CASE(gives_way_to_a_newer_node_of_the_same_name_elsewhere) {
  auto other = own(up, 101);
  BOOST_TEST(sut.reaction_to(other) == reaction::declared_dead, "an earlier run at this address");
  other.address = {"elsewhere", 1};
  BOOST_TEST(sut.reaction_to(other) == reaction::replaced);
  other.status = dead;
  BOOST_TEST(sut.reaction_to(other) == reaction::declared_dead, "the other process is gone");
}

BOOST_AUTO_TEST_CASE(joins_again_as_a_greater_incarnation_through_the_informant) {
  add("a");
  sut.fall_silent("a", 1U << 20U, true);
  BOOST_TEST(node.is_declared_dead());
  BOOST_TEST(events<self_declared_dead>().size() == 1U);
  forget();
  come_back();
  BOOST_TEST(node.self.incarnation == (1U << 20U) + 1000);
  BOOST_TEST(status("self") == joining);
  joins.tick();
  BOOST_REQUIRE(sent<join_request>().size() == 1U);
  BOOST_TEST(sent<join_request>()[0].target == record_of("a").address);
}

// It would come back as a lower incarnation than the process that has taken its name, which
// therefore keeps the name as long as it lives.
BOOST_AUTO_TEST_CASE(asks_now_and_then_whether_the_process_that_replaced_it_is_gone) {
  sut.lost_name_to({"elsewhere", 1});
  sut.fall_silent("a", 0, false);
  BOOST_TEST(sut.next_deadline() == node.now + node.cfg.join_retry_max);
  BOOST_REQUIRE(events<conflict_detected>().size() == 1U);
  BOOST_TEST(events<conflict_detected>()[0].refused == node.self.address);
  node.now = sut.next_deadline();
  come_back();
  BOOST_TEST(node.self.incarnation == 101U);
  forget();
  sut.lost_name_to({"elsewhere", 1});
  sut.fall_silent("a", 0, false);
  BOOST_TEST(events<conflict_detected>().empty(), "it was told once");
  BOOST_TEST(events<self_declared_dead>().empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
