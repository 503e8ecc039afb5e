/// When senders find an inbox full.
#include "caf_gossip/entities/inbox/backlog_guard.hpp"

#include <chrono>
#include <cstddef>
#include <string>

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
    guard.finish(rows, now + delay);
    return !guard.admit(receiver);
  };
  guard.note_sent(receiver);
  BOOST_TEST((guard.next_deadline() == never));
  guard.note_sent(receiver);
  BOOST_TEST(is_full_after(0ms, detail::effect_rows{.counted = {{{32, 0}}}}));
  BOOST_TEST(guard.admit({"t", "b"}).has_value());
  BOOST_TEST((guard.next_deadline() == now + 500ms));
  BOOST_TEST(is_full_after(500ms, fail(errc::timeout, "is down")));
  BOOST_TEST(!is_full_after(1s, detail::effect_rows{.counted = {{{31, 500}}}}));
  BOOST_TEST((guard.next_deadline() == never));
}

BOOST_AUTO_TEST_CASE(a_count_continues_up_to_the_limit_of_waiting_or_of_parked_messages) {
  const auto refusal_after = [](inbox_size page, int pages) {
    detail::backlog_guard guard{16};
    guard.note_sent({"t", "a"});
    for (int index = 0; index < pages; ++index) {
      BOOST_TEST(guard.admit({"t", "a"}).has_value());
      detail::effect_query query;
      guard.fill(query, {});
      BOOST_TEST(query.counted.at(0).after == index);
      guard.finish(detail::effect_rows{.counted = {{page, 0, index + 1}}}, {});
    }
    BOOST_TEST((guard.next_deadline() > time_point{}));
    const auto admitted = guard.admit({"t", "a"});
    return admitted ? "" : admitted.error().text;
  };
  BOOST_TEST(refusal_after({4, 1000}, 4).ends_with("inbox_max is 16"));
  BOOST_TEST(refusal_after({0, 1000}, 100).find("100000 parked messages") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(the_sampled_receivers_are_limited) {
  detail::backlog_guard guard{1};
  for (std::size_t key = 0; key <= detail::backlog_guard::sampled_max; ++key)
    guard.note_sent({"t", std::to_string(key)});
  std::size_t counted = 0;
  while (guard.next_deadline() != never) {
    detail::effect_query query;
    guard.fill(query, {});
    counted += query.counted.size();
    detail::effect_rows rows;
    rows.counted.resize(query.counted.size());
    guard.finish(rows, {});
  }
  BOOST_TEST(counted == detail::backlog_guard::sampled_max);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
