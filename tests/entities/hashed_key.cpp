// Outside services store these keys, so every release must compute the same.
#include "caf_gossip/entities/hashed_key.hpp"

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(hashed_key)

BOOST_AUTO_TEST_CASE(never_changes) {
  BOOST_TEST(detail::hashed_key("") == "550142bb7a3e2891238c93de4448960d");
  BOOST_TEST(detail::hashed_key("c17 3 4") == "e24746fe0a77e3a56ffbc03470980407");
  BOOST_TEST(detail::hashed_key("order\xff") == "b56722f97fb2e739732f455f71a78aa8");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
