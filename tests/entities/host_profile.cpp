#include "caf_gossip/entities/host_profile.hpp"

#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

const host_profile plain{"string"};
const host_profile stored{"string", store_kind::conditional, "1", "users.db"};

profiled_host older(const host_profile& profile, bool is_hosting = true) {
  return {{"old", 1, {}}, profile, is_hosting};
}

profiled_host younger(const host_profile& profile, bool is_hosting = true) {
  return {{"new", 2, {}}, profile, is_hosting};
}

} // namespace

BOOST_AUTO_TEST_SUITE(host_profile)

BOOST_AUTO_TEST_CASE(excludes_exactly_one_of_two_hosts_that_differ) {
  const std::vector<caf_gossip::host_profile> profiles{plain,
                                                       stored,
                                                       {"int64"},
                                                       {"int64", store_kind::conditional, "1"},
                                                       {"string", store_kind::conditional, "2"},
                                                       {"string", store_kind::unconditional}};
  for (const auto& left : profiles)
    for (const auto& right : profiles) {
      const int excluded = (exclusion_reason(older(left), younger(right)) ? 1 : 0)
                           + (exclusion_reason(younger(right), older(left)) ? 1 : 0);
      BOOST_TEST(excluded == (left == right ? 0 : 1));
    }
}

BOOST_AUTO_TEST_CASE(ignores_how_a_host_names_the_store) {
  auto renamed = stored;
  renamed.store_name = "./users.db";
  BOOST_TEST(hosts_agree(stored, renamed));
}

BOOST_AUTO_TEST_CASE(lets_a_newcomer_add_a_store) {
  BOOST_TEST(!exclusion_reason(younger(stored, false), older(plain)).has_value());
  const auto reason = exclusion_reason(older(plain), younger(stored)).value_or("");
  BOOST_TEST(reason.find("it uses no store, but host 'new'") != std::string::npos, reason);
}

BOOST_AUTO_TEST_CASE(prefers_a_host_to_an_older_candidate) {
  const auto reason = exclusion_reason(older({"int32"}, false), younger(plain)).value_or("");
  BOOST_TEST(reason.find("key type is int32, but host 'new' uses string") != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
