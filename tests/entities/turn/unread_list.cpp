// Which messages of a mailbox another thread may copy.
#include "caf_gossip/entities/turn/unread_list.hpp"

#include <array>
#include <cstddef>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(unread_list)

BOOST_AUTO_TEST_CASE(a_skipped_message_keeps_its_place_and_a_running_one_is_not_released) {
  for (std::size_t skipped = 0; skipped < 3; ++skipped) {
    std::array<detail::unread_link, 5> messages;
    detail::unread_list list;
    for (std::size_t index = 0; index < 3; ++index)
      list.push_back(messages[index]);
    list.remove(messages[skipped]);
    list.push_back(messages[3]);
    list.put_back(messages[skipped]);
    list.push_back(messages[4]);
    list.remove(messages[3]);
    std::vector<std::ptrdiff_t> released;
    const auto note = [&](const auto& message) { released.push_back(&message - messages.data()); };
    list.release(note);
    list.release(note);
    BOOST_TEST(released == (std::vector<std::ptrdiff_t>{0, 1, 2, 4}));
    BOOST_TEST((messages[skipped].is_released() && !messages[3].is_released()));
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
