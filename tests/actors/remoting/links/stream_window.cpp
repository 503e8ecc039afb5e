#include "actors/remoting/flow/stream_window.hpp"

#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(stream_window)

BOOST_AUTO_TEST_CASE(a_repeated_pull_gets_the_same_batches_and_demands_no_more) {
  stream_send_window window;
  BOOST_TEST(window.on_pull({0, 3}).value() == 3U);
  BOOST_TEST(!window.can_respond());
  for (const auto* bytes : {"aa", "bb", "cc"})
    window.push({bytes});
  BOOST_TEST(window.on_pull({0, 3}).value() == 0U);
  BOOST_TEST(window.response(6).size() == 3U);
  BOOST_TEST(window.response(5).size() == 2U);
  BOOST_TEST(window.response(1).size() == 1U);
  BOOST_TEST(window.on_pull({2, 3}).value() == 2U);
  BOOST_TEST(window.response(6).at(0).bytes == "cc");
  BOOST_TEST(!window.on_pull({1, 3}).has_value());
  BOOST_TEST(!window.on_pull({4, 3}).has_value());
  BOOST_TEST(!window.on_pull({2, stream_window_max + 1}).has_value());
}

BOOST_AUTO_TEST_CASE(a_receiver_holds_at_most_the_largest_window) {
  stream_receive_window window{stream_window_max + 1};
  BOOST_TEST(window.push(std::vector<encoded_batch>(stream_window_max)));
  BOOST_TEST(!window.push(std::vector<encoded_batch>(1)));
  BOOST_TEST(!window.should_pull());
  BOOST_TEST(window.pop().has_value());
  BOOST_TEST(window.next_pull().next == stream_window_max);
  BOOST_TEST(window.next_pull().credit == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
