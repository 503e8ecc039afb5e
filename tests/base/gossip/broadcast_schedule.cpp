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
  std::size_t peers = 100;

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
      sut.burst_sent(queue, true, peers, now);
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
  sut.burst_sent(nothing, true, peers, begin);
  BOOST_TEST(sut.next_deadline() == never);
  sut.update_added(begin + 1ms);
  sut.update_added(begin + 4ms);
  BOOST_TEST(sut.next_deadline() == begin + 5ms, "a batch after the last burst");
  sut.burst_sent(nothing, true, peers, begin + 7ms);
  sut.update_added(begin + 8ms);
  BOOST_TEST(sut.next_deadline() == begin + 12ms, "from when it was sent, not when it was due");
  sut.burst_sent(nothing, true, peers, begin + 12ms);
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
  sut.burst_sent(unsent, false, peers, begin);
  BOOST_TEST(sut.next_deadline() == never);
}

BOOST_AUTO_TEST_CASE(sends_again_after_one_batch_while_an_update_is_unsent) {
  sut.update_added(begin);
  for (int i = 0; i < 20; ++i) {
    BOOST_TEST(sut.next_deadline() == begin + i * 5ms);
    sut.burst_sent(unsent, true, peers, sut.next_deadline());
  }
  BOOST_TEST(bursts(unfinished) == (times{100ms, 110ms, 130ms, 170ms}), "and then repeats");
}

BOOST_AUTO_TEST_CASE(begins_to_repeat_anew_with_another_update) {
  sut.update_added(begin);
  sut.burst_sent(unfinished, true, peers, begin);
  sut.burst_sent(unfinished, true, peers, begin + 10ms);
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
    sut.burst_sent(queue, true, peers, begin);
    BOOST_TEST(!sut.is_burst_due(begin));
    sut.update_added(begin);
    BOOST_TEST(!sut.is_burst_due(begin));
    sut.clear();
  }
}

BOOST_AUTO_TEST_CASE(runs_smaller_rounds_after_some_without_updates) {
  const auto rounds = [this](std::size_t among) {
    std::vector<std::uint32_t> result;
    for (int i = 0; i < 10; ++i)
      result.push_back(sut.begin_round(among, begin));
    return result;
  };
  BOOST_TEST(rounds(10) == (std::vector<std::uint32_t>{3, 3, 3, 3, 3, 3, 3, 3, 1, 1}));
  sut.update_added(begin);
  BOOST_TEST(rounds(65) == (std::vector<std::uint32_t>{3, 3, 3, 3, 3, 3, 3, 3, 0, 0}));
}

BOOST_AUTO_TEST_CASE(collects_what_may_wait_for_longer_after_a_late_burst) {
  const auto batch_after = [this](duration late, std::size_t among, bool may_wait) {
    use(5ms, 4);
    sut.update_added(begin - late);
    sut.burst_sent(nothing, true, among, begin);
    sut.update_added(begin, may_wait);
    return sut.next_deadline() - begin;
  };
  BOOST_TEST(batch_after(5ms, 1000, true) == 5ms);
  BOOST_TEST(batch_after(6ms, 100, true) == 120ms);
  BOOST_TEST(batch_after(10ms, 33, true) == 66ms);
  BOOST_TEST(batch_after(999ms, 32, true) == 5ms);
  BOOST_TEST(batch_after(1s, 100, true) == 5ms);
  BOOST_TEST(batch_after(999ms, 10'000, true) == 200ms);
  BOOST_TEST(batch_after(999ms, 10'000, false) == 5ms);
  sut.burst_sent(nothing, true, peers, begin + 5ms);
  sut.update_added(begin + 2s, true);
  sut.burst_sent(nothing, true, peers, begin + 2s);
  sut.update_added(begin + 2s, true);
  BOOST_TEST(sut.next_deadline() == begin + 2005ms, "until it has been punctual for a while");
}

BOOST_AUTO_TEST_CASE(lets_nothing_wait_behind_full_datagrams_after_a_late_burst) {
  sut.update_added(begin - 100ms);
  sut.burst_sent(unsent, true, peers, begin);
  BOOST_TEST(sut.next_deadline() == begin + 5ms);
}

BOOST_AUTO_TEST_CASE(leaves_out_three_of_four_rounds_while_bursts_are_late) {
  std::vector<std::uint32_t> rounds;
  for (int i = 0; i < 12; ++i) {
    const auto now = begin + i * 500ms;
    sut.update_added(now - 20ms);
    sut.burst_sent(nothing, true, peers, i < 8 ? now : now - 20ms);
    rounds.push_back(sut.begin_round(peers, now));
  }
  BOOST_TEST(rounds == (std::vector<std::uint32_t>{0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 3, 3}));
}

BOOST_AUTO_TEST_CASE(sends_an_update_more_often_in_a_larger_cluster) {
  BOOST_TEST(transmissions_of(cfg.dissemination_retransmit, 1) == 2U);
  BOOST_TEST(transmissions_of(cfg.dissemination_retransmit, 1000) == 20U);
}

BOOST_AUTO_TEST_SUITE_END()
