// Pauses that double within bounds.
#include "caf_gossip/base/back_off.hpp"

#include <chrono>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

using namespace std::chrono_literals;

BOOST_AUTO_TEST_SUITE(back_off)

BOOST_AUTO_TEST_CASE(doubles_from_the_least_pause_to_the_longest) {
  const caf_gossip::back_off sut{1s, 5s};
  duration pause{};
  for (const duration wanted : {1s, 2s, 4s, 5s, 5s}) {
    pause = sut.after(pause);
    BOOST_TEST(pause.count() == wanted.count());
  }
}

BOOST_AUTO_TEST_CASE(names_the_pause_after_any_number_of_doublings) {
  const caf_gossip::back_off sut{1s, 5s};
  BOOST_TEST((sut.doubled(0) == 1s));
  BOOST_TEST((sut.doubled(2) == 4s));
  BOOST_TEST((sut.doubled(3) == 5s));
  BOOST_TEST((sut.doubled(4'000'000'000) == 5s));
}

BOOST_AUTO_TEST_CASE(keeps_the_least_pause_when_the_longest_is_shorter) {
  BOOST_TEST((caf_gossip::back_off{20s, 10s}.after(20s) == 20s));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
