#include "actors/cluster/admin/label_history.hpp"

#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(label_history)

BOOST_AUTO_TEST_CASE(keeps_the_latest_labels_and_forgets_the_oldest_member_at_the_limit) {
  caf_gossip::label_history history;
  history.remember("first", {"a", {}});
  history.remember("first", {"b", {"worker"}});
  for (std::size_t i = 1; i < caf_gossip::label_history::members_max; ++i)
    history.remember(std::to_string(i), {"c", {}});
  BOOST_TEST(history.of("first").zone == "b");
  BOOST_TEST(history.of("first").roles.size() == 1U);
  history.remember("last", {"d", {}});
  BOOST_TEST(history.of("first").zone == "");
  BOOST_TEST(history.of("1").zone == "c");
  BOOST_TEST(history.of("last").zone == "d");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
