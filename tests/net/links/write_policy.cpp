#include "caf_gossip/net/links/write_policy.hpp"

#include <chrono>
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

struct policy_fixture {
  net::write_policy policy;
  time_point now = time_point{} + 1h;

  /// Returns a letter for each message: w(rite), d(efer), t(imer), or a dot.
  std::string send(std::size_t count, duration gap, std::size_t queued_bytes = 100) {
    using action = net::write_policy::action;
    std::string result;
    for (std::size_t i = 0; i < count; ++i) {
      const auto next = policy.on_queued(queued_bytes, now += gap);
      if (next == action::write)
        policy.on_write_started(now);
      result += next == action::write            ? 'w'
                : next == action::defer          ? 'd'
                : next == action::defer_to_timer ? 't'
                                                 : '.';
    }
    return result;
  }

  /// An idle worker flushes after every 64 messages.
  void send_long_run(std::size_t received_per_write) {
    for (std::size_t sent = 0; sent < net::write_policy::bulk_run_min; sent += 64) {
      receive(received_per_write, 0us);
      BOOST_REQUIRE(send(64, 1us).find('t') == std::string::npos);
      policy.on_write_started(now);
    }
  }

  void receive(std::size_t count, duration after_waiting) {
    policy.on_processed(now);
    policy.on_received(count, now += after_waiting);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(write_policy, policy_fixture)

BOOST_AUTO_TEST_CASE(writes_sparse_messages_at_once) {
  BOOST_TEST(send(3, 1ms) == "www");
}

BOOST_AUTO_TEST_CASE(writes_bulk_in_full_batches_until_a_pause) {
  send_long_run(0);
  for (int batch = 0; batch < 3; ++batch)
    BOOST_TEST(send(256, 1us) == "t" + std::string(254, '.') + "w");
  BOOST_TEST(send(1, 1us, net::write_policy::deferred_bytes_max + 1) == "w");
  BOOST_TEST(send(1, 1ms) == "w");
  BOOST_TEST(send(2, 1us) == "d.");
}

BOOST_AUTO_TEST_CASE(ends_bulk_after_two_short_writes) {
  send_long_run(0);
  for (const std::string expected_actions : {"t.", "t.", "d."}) {
    BOOST_TEST(send(2, 1us) == expected_actions);
    policy.on_write_started(now);
  }
}

BOOST_AUTO_TEST_CASE(sees_no_bulk_in_messages_that_get_responses) {
  for (int run = 0; run < 10; ++run)
    send_long_run(2);
}

BOOST_AUTO_TEST_CASE(defers_a_burst_however_long_it_takes) {
  BOOST_TEST(send(10, 50us) == "wd........");
  policy.on_write_started(now);
  BOOST_TEST(send(3, 50us) == "d..");
}

BOOST_AUTO_TEST_CASE(writes_each_message_of_a_ping_pong_at_once) {
  for (int i = 0; i < 3; ++i) {
    receive(1, 30us);
    BOOST_TEST(send(1, 5us) == "w");
  }
}

BOOST_AUTO_TEST_CASE(splits_the_responses_to_a_batch_only_after_waiting_for_it) {
  receive(8, 100us);
  BOOST_TEST(send(8, 30us) == "d..wd...");
  policy.on_write_started(now);
  receive(8, 5us);
  BOOST_TEST(send(8, 200us) == "d.......");
}

BOOST_AUTO_TEST_CASE(limits_the_deferred_bytes) {
  constexpr auto limit = net::write_policy::deferred_bytes_max;
  BOOST_TEST(!policy.may_leave_queued(1));
  BOOST_TEST(send(3, 1us, limit) == "wd.");
  BOOST_TEST(policy.may_leave_queued(limit));
  BOOST_TEST(!policy.may_leave_queued(limit + 1));
  BOOST_TEST(send(1, 1us, limit + 1) == "w");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
