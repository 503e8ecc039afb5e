/// When updates are broadcast, and to how many peers.
#include "caf_gossip/base/gossip/broadcast_queue.hpp"

#include <vector>

#include <boost/test/unit_test.hpp>

using namespace caf_gossip;
using namespace std::chrono_literals;

namespace {

using std::chrono::milliseconds;
using times = std::vector<milliseconds>;

/// What a burst leaves behind.
struct left_over {
  bool is_unsent = false;
  bool is_unfinished = false;

  [[nodiscard]] bool has_untransmitted() const { return is_unsent; }
  [[nodiscard]] bool empty() const { return !is_unfinished; }
};

struct fixture {
  config cfg;
  caf_gossip::broadcast_schedule sut{cfg};
  time_point begin{1h};

  /// Begins anew with bursts that are `batch` apart.
  void use(milliseconds batch, std::uint32_t bursts) {
    cfg.dissemination_batch = batch;
    cfg.dissemination_bursts = bursts;
    sut = caf_gossip::broadcast_schedule{cfg};
  }

  /// Sends whenever it is due for a minute and returns when that was, since `begin`.
  times bursts(const left_over& queue) {
    times result;
    while (sut.next_deadline() < begin + 1min && result.size() < 1000) {
      const auto now = sut.next_deadline();
      BOOST_TEST(sut.is_burst_due(now));
      result.push_back(std::chrono::duration_cast<milliseconds>(now - begin));
      sut.burst_sent(queue, true, now);
    }
    return result;
  }
};

constexpr left_over nothing{};
constexpr left_over unfinished{false, true};
constexpr left_over unsent{true, true};

} // namespace

BOOST_FIXTURE_TEST_SUITE(broadcast_schedule, fixture)

BOOST_AUTO_TEST_CASE(sends_the_first_update_at_once) {
  BOOST_TEST(sut.next_deadline() == never);
  sut.update_added(begin);
  sut.update_added(begin + 1ms);
  BOOST_TEST(sut.next_deadline() == begin);
  BOOST_TEST(sut.is_burst_due(begin));
  BOOST_TEST(!sut.is_burst_due(begin - 1ns));
  sut.clear();
  BOOST_TEST(sut.next_deadline() == never);
}

BOOST_AUTO_TEST_CASE(collects_the_updates_that_follow) {
  sut.update_added(begin);
  sut.burst_sent(nothing, true, begin);
  BOOST_TEST(sut.next_deadline() == never);
  sut.update_added(begin + 1ms);
  sut.update_added(begin + 4ms);
  BOOST_TEST(sut.next_deadline() == begin + 5ms, "a batch after the last burst");
  sut.burst_sent(nothing, true, begin + 7ms);
  sut.update_added(begin + 8ms);
  BOOST_TEST(sut.next_deadline() == begin + 12ms, "from when it was sent, not when it was due");
  sut.burst_sent(nothing, true, begin + 12ms);
  sut.update_added(begin + 20ms);
  BOOST_TEST(sut.next_deadline() == begin + 20ms, "after a pause at once");
}

BOOST_AUTO_TEST_CASE(repeats_bursts_with_doubled_pauses_and_ends) {
  sut.update_added(begin);
  BOOST_TEST(bursts(unfinished) == (times{0ms, 10ms, 30ms, 70ms}));
  BOOST_TEST(sut.next_deadline() == never);
  sut.update_added(begin + 1h);
  BOOST_TEST(sut.next_deadline() == begin + 1h);
}

BOOST_AUTO_TEST_CASE(does_not_repeat_a_burst_that_is_finished_or_carried_nothing) {
  sut.update_added(begin);
  BOOST_TEST(bursts(nothing) == times{0ms});
  sut.update_added(begin);
  sut.burst_sent(unsent, false, begin);
  BOOST_TEST(sut.next_deadline() == never);
}

BOOST_AUTO_TEST_CASE(sends_again_after_one_batch_while_an_update_is_unsent) {
  sut.update_added(begin);
  for (int i = 0; i < 20; ++i) {
    BOOST_TEST(sut.next_deadline() == begin + i * 5ms);
    sut.burst_sent(unsent, true, sut.next_deadline());
  }
  BOOST_TEST(bursts(unfinished) == (times{100ms, 110ms, 130ms, 170ms}), "and then repeats");
}

BOOST_AUTO_TEST_CASE(begins_to_repeat_anew_with_another_update) {
  sut.update_added(begin);
  sut.burst_sent(unfinished, true, begin);
  sut.burst_sent(unfinished, true, begin + 10ms);
  BOOST_TEST(sut.next_deadline() == begin + 30ms);
  sut.update_added(begin + 12ms);
  BOOST_TEST(bursts(unfinished) == (times{15ms, 25ms, 45ms, 85ms}));
}

BOOST_AUTO_TEST_CASE(has_as_many_bursts_as_it_is_told) {
  use(5ms, 0);
  sut.update_added(begin);
  BOOST_TEST(sut.next_deadline() == never);
  use(5ms, 1);
  sut.update_added(begin);
  BOOST_TEST(bursts(unfinished) == times{0ms});
  use(0ms, 16);
  sut.update_added(begin);
  BOOST_TEST(bursts(unfinished).size() == 16U, "without a batch at once, and no more");
}

BOOST_AUTO_TEST_CASE(is_not_due_again_at_the_same_moment) {
  for (const auto& queue : {nothing, unfinished, unsent}) {
    sut.update_added(begin);
    sut.burst_sent(queue, true, begin);
    BOOST_TEST(!sut.is_burst_due(begin));
    sut.update_added(begin);
    BOOST_TEST(!sut.is_burst_due(begin));
    sut.clear();
  }
}

BOOST_AUTO_TEST_CASE(runs_smaller_rounds_after_some_without_updates) {
  const auto rounds = [this](std::size_t peers) {
    std::vector<std::uint32_t> result;
    for (int i = 0; i < 10; ++i)
      result.push_back(sut.begin_round(peers));
    return result;
  };
  BOOST_TEST(rounds(10) == (std::vector<std::uint32_t>{3, 3, 3, 3, 3, 3, 3, 3, 1, 1}));
  sut.update_added(begin);
  BOOST_TEST(rounds(65) == (std::vector<std::uint32_t>{3, 3, 3, 3, 3, 3, 3, 3, 0, 0}));
}

BOOST_AUTO_TEST_CASE(sends_an_update_more_often_in_a_larger_cluster) {
  BOOST_TEST(transmissions_of(cfg.dissemination_retransmit, 1) == 2U);
  BOOST_TEST(transmissions_of(cfg.dissemination_retransmit, 1000) == 20U);
}

BOOST_AUTO_TEST_SUITE_END()
