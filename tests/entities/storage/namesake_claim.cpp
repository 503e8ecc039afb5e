// When a claim in the database counts as that of a second cluster with the same name.
#include "caf_gossip/entities/storage/namesake_claim.hpp"

#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

struct claim_fixture {
  claim_fixture() { set_members({{"a", 7, {}}, {"b", 5, {}}}); }

  void set_members(const std::vector<member_ref>& members) { claim.set_members(members); }

  /// The store refuses the claim of this host.
  bool may_wake_beside(const std::string& holder, int expiry) {
    claim.update(holder, std::to_string(expiry), claim.claimant());
    return claim.may_wake();
  }

  detail::namesake_claim claim;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(namesake_claim, claim_fixture)

BOOST_AUTO_TEST_CASE(a_claim_from_before_a_restart_stops_nothing) {
  for (int probe = 0; probe < 10; ++probe)
    BOOST_TEST(may_wake_beside("b#1", 1));
  BOOST_TEST(may_wake_beside("b#2", 2));
  BOOST_TEST(claim.rival() == "");
}

BOOST_AUTO_TEST_CASE(a_foreign_claim_stops_the_wakeups_while_it_is_renewed) {
  BOOST_TEST(may_wake_beside("b#1", 1));
  BOOST_TEST(!may_wake_beside("b#1", 2));
  BOOST_TEST(claim.rival() == "b#1");
  BOOST_TEST(!may_wake_beside("b#1", 2));
  BOOST_TEST(may_wake_beside("b#1", 2));
}

BOOST_AUTO_TEST_CASE(the_holder_names_a_foreign_rival_only) {
  BOOST_TEST(claim.claimant() == "b#5");
  claim.update("b#5", "1", "a#7");
  BOOST_TEST(claim.rival() == "");
  claim.update("b#5", "2", "c#9");
  BOOST_TEST(claim.rival() == "c#9");
  BOOST_TEST(claim.may_wake());
}

BOOST_AUTO_TEST_CASE(a_rival_from_before_a_restart_is_named_only_if_it_outlasts_a_term) {
  claim.update("", "", "");
  for (int probe = 0; probe <= detail::namesake_claim::claims_per_term; ++probe) {
    BOOST_TEST(claim.rival() == "");
    claim.update("b#5", std::to_string(probe), "a#1");
  }
  BOOST_TEST(claim.rival() == "a#1");
}

BOOST_AUTO_TEST_CASE(the_other_side_of_a_partition_is_no_namesake_until_it_is_forgotten) {
  auto churn = [this, incarnation = std::uint64_t{10}]() mutable {
    set_members({{"a", 7, {}}, {"c", ++incarnation, {}}});
  };
  for (auto left = detail::namesake_claim::former_members_max; left > 0; --left)
    churn();
  BOOST_TEST(may_wake_beside("b#5", 1));
  BOOST_TEST(may_wake_beside("b#5", 2));
  churn();
  churn();
  BOOST_TEST(!may_wake_beside("b#5", 3));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
