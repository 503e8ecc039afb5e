/// When senders find an inbox full.
#include "caf_gossip/entities/effects/backlog_guard.hpp"

#include <chrono>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

using namespace std::chrono_literals;

BOOST_AUTO_TEST_SUITE(backlog_guard)

BOOST_AUTO_TEST_CASE(an_inbox_is_sampled_and_then_recounted_while_it_is_full) {
  detail::backlog_guard guard{32};
  const row_id receiver{"t", "a"};
  const time_point now{1h};
  const auto is_full_after = [&](duration delay, const expected<detail::effect_rows>& rows) {
    BOOST_TEST((guard.next_deadline() <= now + delay));
    detail::effect_query query;
    guard.fill(query, now + delay);
    BOOST_TEST(query.counted.size() == 1U);
    guard.finish(rows);
    return guard.is_full(receiver);
  };
  guard.note_sent(receiver);
  BOOST_TEST((guard.next_deadline() == never));
  guard.note_sent(receiver);
  BOOST_TEST(is_full_after(0ms, detail::effect_rows{.counted = {{30, 2}}}));
  BOOST_TEST(!guard.is_full({"t", "b"}));
  BOOST_TEST((guard.next_deadline() == now + 500ms));
  BOOST_TEST(is_full_after(500ms, fail(errc::timeout, "is down")));
  BOOST_TEST(!is_full_after(1s, detail::effect_rows{.counted = {{31, 0}}}));
  BOOST_TEST((guard.next_deadline() == never));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
