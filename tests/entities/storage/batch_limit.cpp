// Batch sizes follow the cost of rows, and not the latency or its variation.
#include "caf_gossip/entities/storage/batch_limit.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/entities/transactions/commit_pace.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

struct measured_store {
  using latency_source = std::function<duration()>;

  [[nodiscard]] duration up_to(duration span) {
    return std::chrono::duration_cast<duration>(span * random.fraction());
  }

  [[nodiscard]] std::vector<latency_source> latencies() {
    return {[] { return 700ms; },
            [] { return 2s; },
            [this] { return up_to(700ms); },
            [this] { return 300ms + up_to(2s); },
            [this] { return random.below(4) == 0 ? 1500ms : 2ms; },
            [this] { return random.below(10) == 0 ? 2ms : 900ms; },
            [calls = 0]() mutable { return ++calls / 20 % 2 == 0 ? 2ms : 700ms; }};
  }

  /// Returns the mean number of rows in a batch. Each row is `work` units.
  std::size_t run(std::size_t batches, std::size_t waiting, const latency_source& latency,
                  duration unit_time = {}, std::size_t work = 1) {
    std::size_t sum = 0;
    for (std::size_t batch = 0; batch < batches; ++batch) {
      const auto rows =
          std::min({waiting, limit.value().rows, (limit.value().work - 1) / work + 1});
      limit.succeeded({rows, 0, rows * work},
                      latency() + unit_time * static_cast<duration::rep>(rows * work));
      sum += rows;
    }
    return sum / batches;
  }

  random_source random{1};
  detail::batch_limit limit;
  const latency_source nearby = [this] { return up_to(4ms); };
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(batch_limit, measured_store)

BOOST_AUTO_TEST_CASE(no_pattern_of_latency_keeps_batches_small) {
  for (const std::size_t waiting : {10U, 100U, 1000U})
    for (const auto& latency : latencies()) {
      run(20, 1, nearby);
      BOOST_TEST(run(400, waiting, latency) >= waiting * 8 / 10);
    }
}

BOOST_AUTO_TEST_CASE(batches_recover_from_an_outage_despite_the_latency) {
  for (const auto& latency : latencies()) {
    limit.failed({1, 0});
    run(20, 1000, latency);
    BOOST_TEST(run(20, 1000, latency) >= 700U);
  }
}

BOOST_AUTO_TEST_CASE(full_batches_shrink_while_rows_are_expensive) {
  run(20, 5000, nearby);
  run(15, 5000, nearby, 2ms);
  const auto rows = run(200, 5000, nearby, 2ms);
  BOOST_TEST((rows >= 80 && rows <= 130), rows);
  run(5, 5000, nearby);
  BOOST_TEST(run(5, 5000, nearby) == 1024U);
}

BOOST_AUTO_TEST_CASE(jitter_does_not_hide_expensive_rows) {
  const auto rows = run(
      400, 5000, [this] { return up_to(700ms); }, 5ms);
  BOOST_TEST((rows >= 60 && rows <= 200), rows);
}

BOOST_AUTO_TEST_CASE(effects_count_as_work) {
  const auto rows = run(100, 5000, nearby, 100us, 200);
  BOOST_TEST((rows >= 8 && rows <= 13), rows);
}

BOOST_AUTO_TEST_CASE(no_pattern_of_latency_keeps_the_batches_of_transactions_small) {
  for (const auto& latency : latencies()) {
    detail::commit_pace pace;
    time_point now{};
    std::size_t sum = 0;
    for (int batch = 0; batch < 400; ++batch) {
      const auto calls = std::min<std::size_t>(pace.batch_size_max(2s), 500);
      pace.note_start(now);
      now += latency();
      pace.note_success(calls, now);
      sum += calls;
    }
    BOOST_TEST(sum / 400 >= 400U);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
