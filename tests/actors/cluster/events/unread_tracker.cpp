// A message is unread while any copy of it exists besides that of the tracker.
#include "actors/cluster/events/unread_tracker.hpp"

#include <boost/test/unit_test.hpp>
#include <caf/message.hpp>

#include "caf_gossip/caf_version.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(unread_tracker)

BOOST_AUTO_TEST_CASE(counts_a_message_until_its_last_other_copy_is_gone) {
  caf_gossip::unread_tracker tracker;
  auto first = caf::make_message(1);
  auto second = caf::make_message(2);
  tracker.add(first, 100);
  tracker.add(second);
  auto kept = first;
  first = caf::message{};
  tracker.release_read();
  BOOST_TEST(tracker.weight() == 101U);

  second = caf::message{};
  tracker.release_read();
  BOOST_TEST(tracker.weight() == 100U);
  BOOST_TEST(!tracker.empty());

  kept = caf::message{};
  tracker.release_read();
  BOOST_TEST(tracker.weight() == 0U);
  BOOST_TEST(tracker.empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
