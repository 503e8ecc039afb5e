/// A page passes a busy mailbox once, and leaves half of the time to the requests.
#include <cstddef>
#include <optional>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/inbox_host.hpp"

namespace caf_gossip::test {

namespace {

/// The entity "a" always has requests for `mailbox_time` in its mailbox.
struct busy_host : inbox_host {
  void add_messages(std::size_t count) {
    for (; count > 0; --count)
      add("x", "m");
  }

  void run_message(const entity_action::deliver_durable& action) {
    if (!action.may_overtake) {
      table->queued("a", now);
      now += mailbox_time;
      ++passes;
    }
    now += handler_time;
    BOOST_REQUIRE(!table->next_ready(now)); // for its timers
    table->handled("a", std::nullopt, {}, now);
    stored["a"].erase(action.message->id.position);
    table->committed("a", 1, now);
  }

  /// Returns how often the messages have passed the mailbox.
  std::size_t drain(std::size_t remaining = 0) {
    for (passes = reads = 0; stored["a"].size() > remaining;) {
      reads += serve();
      if (table->next_ready(now) || table->next_starting())
        run_message(table->begin("a", now).value());
    }
    return passes;
  }

  duration mailbox_time{};
  duration handler_time = 100us;
  std::size_t passes = 0;
  std::size_t reads = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(mailbox_pass, busy_host)

BOOST_AUTO_TEST_CASE(a_page_waits_once_however_long_the_mailbox_is) {
  for (const duration time : {1ms, 199ms, 201ms, 2000ms, 60'000ms}) {
    mailbox_time = time;
    add_messages(2 * detail::page_sizer::messages_max);
    BOOST_TEST(drain() == 2U);
    BOOST_TEST(reads <= 6U); // The wait does not shrink the pages.
  }
}

BOOST_AUTO_TEST_CASE(a_later_message_overtakes_no_request) {
  mailbox_time = 1s;
  add_messages(10);
  BOOST_TEST(drain(9) == 1U);
  add_messages(5);
  BOOST_TEST(drain(5) == 0U);
  BOOST_TEST(drain() == 1U);
}

BOOST_AUTO_TEST_CASE(slow_messages_leave_half_of_the_time_to_the_requests) {
  mailbox_time = 1s;
  handler_time = 50ms;
  add_messages(1000);
  const auto begun = now;
  const duration request_time = drain() * mailbox_time;
  BOOST_TEST((request_time > (now - begun) * 0.45));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
