#include "caf_gossip/planes/graceful_shutdown.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using step = shutdown_step;

struct begun_shutdown {
  caf_gossip::graceful_shutdown sut;
  time_point now{1h};

  begun_shutdown() { sut.begin({3s, 3s, 500ms}, now); }

  /// Takes steps until `wanted` in `phase`, and adds a task to it.
  caf_gossip::graceful_shutdown::task_id task_in(shutdown_phase phase, step wanted) {
    while (sut.next_step(now).value() != wanted || sut.phase() != phase) {
    }
    return sut.add_task();
  }

  std::vector<step> take_steps() {
    std::vector<step> steps;
    while (const auto next = sut.next_step(now))
      steps.push_back(*next);
    return steps;
  }

  [[nodiscard]] bool waits_in(shutdown_phase phase) {
    (void)take_steps();
    return sut.phase() == phase;
  }
};

struct drain_times {
  duration hurried = duration::max();
  duration finished{};
};

/// Runs a drain of at most 20 s, with a stall of 3 s, whose one task never completes. `sample_at`
/// gets the whole seconds since the start.
drain_times run_stuck_drain(shutdown_phase phase,
                            const std::function<drain_sample(std::size_t)>& sample_at) {
  caf_gossip::graceful_shutdown sut;
  const time_point start{1h};
  sut.begin({20s, 3s, 500ms}, start);
  drain_times result;
  for (auto now = start;; now = sut.next_deadline()) {
    if (sut.is_sample_due(now))
      sut.observe(sample_at(static_cast<std::size_t>((now - start) / 1s)), now);
    while (const auto next = sut.next_step(now)) {
      if (*next == step::hurry_entities)
        result.hurried = now - start;
      else if (sut.phase() == phase)
        (void)sut.add_task();
    }
    result.finished = now - start;
    if (sut.phase() == shutdown_phase::idle)
      return result;
  }
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(graceful_shutdown, begun_shutdown)

BOOST_AUTO_TEST_CASE(takes_all_steps_at_once_without_tasks) {
  const std::vector all{step::hand_over_entities, step::end_migration,   step::drain_peers,
                        step::hand_over_entities, step::stop_singletons, step::hand_over_entities,
                        step::drain_peers,        step::await_responses, step::finish};
  BOOST_TEST((take_steps() == all));
  BOOST_TEST((sut.phase() == shutdown_phase::idle && sut.next_deadline() == never));
}

BOOST_AUTO_TEST_CASE(ends_a_phase_with_its_last_task) {
  const auto first = task_in(shutdown_phase::draining, step::drain_peers);
  const auto second = sut.add_task();
  sut.complete(first);
  sut.complete(first);
  BOOST_TEST(waits_in(shutdown_phase::draining));
  sut.complete(second);
  BOOST_TEST(waits_in(shutdown_phase::idle));
}

BOOST_AUTO_TEST_CASE(gives_an_unacknowledged_drain_a_grace_period_within_the_limit) {
  const auto deadline = now + 3s;
  sut.unacknowledged(task_in(shutdown_phase::draining, step::drain_peers), now);
  BOOST_TEST(waits_in(shutdown_phase::draining));
  BOOST_TEST((sut.next_deadline() == now + 500ms));
  now = deadline - 100ms;
  sut.unacknowledged(task_in(shutdown_phase::flushing, step::drain_peers), now);
  BOOST_TEST((sut.next_deadline() == deadline));
}

BOOST_AUTO_TEST_CASE(gives_singletons_time_after_the_limit_and_ignores_late_completions) {
  const auto late = task_in(shutdown_phase::migrating, step::hand_over_entities);
  now += 3s;
  (void)task_in(shutdown_phase::stopping, step::stop_singletons);
  sut.complete(late);
  sut.unacknowledged(late, now);
  now += 499ms;
  BOOST_TEST(waits_in(shutdown_phase::stopping));
  now += 1ms;
  BOOST_TEST(waits_in(shutdown_phase::idle));
}

BOOST_AUTO_TEST_CASE(starts_over_with_a_new_limit) {
  (void)task_in(shutdown_phase::flushing, step::drain_peers);
  sut.begin({10s, 10s, 500ms}, now);
  (void)task_in(shutdown_phase::migrating, step::hand_over_entities);
  BOOST_TEST((sut.next_deadline() == now + 10s));
}

BOOST_AUTO_TEST_CASE(gives_singletons_the_time_that_it_is_told) {
  sut.begin({0ms, 0ms, 20ms}, now);
  (void)task_in(shutdown_phase::stopping, step::stop_singletons);
  BOOST_TEST(waits_in(shutdown_phase::stopping));
  BOOST_TEST((sut.next_deadline() == now + 20ms));
}

BOOST_AUTO_TEST_CASE(hurries_after_half_of_a_stall_and_ends_with_it) {
  const auto times = run_stuck_drain(shutdown_phase::migrating, [](auto) {
    return drain_sample{5, 5, 5, 5};
  });
  BOOST_TEST((times.hurried == 1500ms && times.finished == 3s));
}

BOOST_AUTO_TEST_CASE(counts_a_stall_from_the_last_progress) {
  const auto times = run_stuck_drain(shutdown_phase::migrating, [](std::size_t second) {
    return drain_sample{.entity_backlog = 10 - std::min<std::size_t>(second, 7)};
  });
  BOOST_TEST((times.hurried == 8500ms && times.finished == 10s));
}

BOOST_AUTO_TEST_CASE(takes_the_acknowledgement_of_a_peer_for_progress) {
  sut.begin({20s, 3s, 500ms}, now);
  const auto first = task_in(shutdown_phase::draining, step::drain_peers);
  (void)sut.add_task();
  now += 2s;
  sut.complete(first);
  sut.observe({}, now);
  now += 2999ms;
  BOOST_TEST(waits_in(shutdown_phase::draining));
  now += 1ms;
  BOOST_TEST(waits_in(shutdown_phase::idle));
}

BOOST_AUTO_TEST_CASE(ends_at_its_limit_in_spite_of_progress) {
  const auto times = run_stuck_drain(shutdown_phase::migrating, [](std::size_t second) {
    return drain_sample{.transfers = second};
  });
  BOOST_TEST((times.hurried == duration::max() && times.finished == 20s));
}

BOOST_AUTO_TEST_CASE(hurries_but_keeps_migrating_while_a_host_can_take_its_shards) {
  const auto awaiting = [](std::size_t second) { return drain_sample{.awaits_hosts = second < 7}; };
  const auto times = run_stuck_drain(shutdown_phase::migrating, awaiting);
  BOOST_TEST((times.hurried == 1500ms && times.finished == 9980ms));
  BOOST_TEST((run_stuck_drain(shutdown_phase::draining, awaiting).finished == 3s));
}

BOOST_AUTO_TEST_CASE(takes_the_load_of_a_running_node_for_no_progress) {
  const auto times = run_stuck_drain(shutdown_phase::migrating, [](std::size_t second) {
    return drain_sample{10 + second % 2, 0, second, 100 - second};
  });
  BOOST_TEST((times.finished == 3s));
}

BOOST_AUTO_TEST_CASE(takes_completed_requests_for_progress_once_no_new_ones_start) {
  const auto responding = [](std::size_t second) { return drain_sample{.responses_sent = second}; };
  const auto requesting = [](std::size_t second) {
    return drain_sample{.requests_in_flight = 100 - second};
  };
  BOOST_TEST((run_stuck_drain(shutdown_phase::draining, responding).finished == 20s));
  BOOST_TEST((run_stuck_drain(shutdown_phase::draining, requesting).finished == 3s));
  BOOST_TEST((run_stuck_drain(shutdown_phase::awaiting_responses, requesting).finished == 20s));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
