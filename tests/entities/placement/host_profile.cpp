#include "caf_gossip/entities/placement/host_profile.hpp"

#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

const host_profile plain{"string"};
const host_profile stored{"string", store_kind::conditional, "1", "users.db"};

/// The hosts are named "0", "1", ... by age. All are hosting, except for `candidate`.
std::string reference_of(const std::vector<caf_gossip::host_profile>& profiles,
                         std::size_t candidate = 99) {
  std::vector<profiled_host> hosts;
  for (std::size_t age = profiles.size(); age-- > 0;)
    hosts.push_back({{std::to_string(age), age, {}}, profiles[age], age != candidate});
  const auto* reference = reference_host(hosts);
  return reference == nullptr ? "none" : reference->member.id;
}

} // namespace

BOOST_AUTO_TEST_SUITE(host_profile)

BOOST_AUTO_TEST_CASE(follows_the_oldest_host) {
  const caf_gossip::host_profile other{"string", store_kind::conditional, "2"};
  BOOST_TEST(reference_of({stored, other, stored}) == "0");
  BOOST_TEST(reference_of({other, stored, stored}, 0) == "1");
  BOOST_TEST(reference_of({plain, {"int64", store_kind::conditional, "1"}}) == "0");
  BOOST_TEST(reference_of({plain}, 0) == "none");
}

BOOST_AUTO_TEST_CASE(lets_a_newcomer_add_a_store) {
  BOOST_TEST(reference_of({plain, plain, stored}, 2) == "2");
  BOOST_TEST(reference_of({plain, stored, plain}) == "1");
}

BOOST_AUTO_TEST_CASE(lets_no_newcomer_with_another_field_order_add_a_store) {
  auto first = plain;
  first.field_names = {{0, "balance,debt"}};
  auto swapped = stored;
  swapped.field_names = {{0, "debt,balance"}};
  BOOST_TEST(reference_of({first, swapped}, 1) == "0");
}

BOOST_AUTO_TEST_CASE(names_the_difference_to_the_reference) {
  const auto reason = [](const caf_gossip::host_profile& profile) {
    return exclusion_reason(profile, {{"a", 1, {}}, stored, true}).value_or("");
  };
  BOOST_TEST(reason({"string", store_kind::conditional, "1", "./users.db"}).empty());
  BOOST_TEST(reason(plain).find("it uses no store, but according to 'a'") != std::string::npos);
  BOOST_TEST(reason({"int32"}).find("int32, but according to 'a' the hosts use string")
             != std::string::npos);
  BOOST_TEST(!reason({"string", store_kind::conditional, "2"}).empty());
  BOOST_TEST(!reason({"string", store_kind::unconditional}).empty());
}

BOOST_AUTO_TEST_CASE(tells_two_stores_with_one_name_apart) {
  const caf_gossip::host_profile own{"string", store_kind::conditional, "own", "bank.db"};
  const caf_gossip::host_profile other{"int32", store_kind::conditional, "other", "bank.db"};
  const auto reason = exclusion_reason(own, {{"a", 1, {}}, other, true}).value();
  for (const auto* part : {"bank.db (own)", "bank.db (other)"})
    BOOST_TEST(reason.find(part) != std::string::npos, reason);
}

BOOST_AUTO_TEST_CASE(counts_a_missing_store_as_wrong_unless_the_host_has_made_way) {
  BOOST_TEST(has_wrong_store(plain, stored, false));
  BOOST_TEST(!has_wrong_store(plain, stored, true));
  BOOST_TEST(has_wrong_store({"string", store_kind::conditional, "2"}, stored, true));
  BOOST_TEST(!has_wrong_store(stored, stored, false));
  BOOST_TEST(!has_wrong_store(stored, plain, false));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
