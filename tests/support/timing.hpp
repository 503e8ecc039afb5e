/// Keeps the speed of the machine out of a test's verdict.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <future>
#include <iostream>
#include <stdexcept>
#include <string_view>

namespace caf_gossip::test {

/// Scales the limit of a wait that expires only if the test fails, by `CAF_GOSSIP_TEST_TIME_SCALE`.
inline std::chrono::seconds backstop(std::chrono::seconds limit) noexcept {
  const char* text = std::getenv("CAF_GOSSIP_TEST_TIME_SCALE");
  const double scale = text == nullptr ? 1 : std::strtod(text, nullptr);
  return scale > 0 ? std::chrono::ceil<std::chrono::seconds>(limit * scale) : limit;
}

/// The backstop of a single wait.
inline const std::chrono::seconds patience = backstop(std::chrono::seconds{60});

/// Calls `attempt` with a doubled timeout until it returns true. For a test that must finish its
/// setup before a timer expires, and then waits for that timer. An attempt returns false only if
/// its setup was too slow; a failed check still fails the test.
template <class Attempt>
void with_sufficient_timeout(std::chrono::milliseconds timeout, const Attempt& attempt) {
  for (; !attempt(timeout); timeout *= 2)
    if (timeout > patience)
      throw std::runtime_error{"the setup is slower than every timeout"};
}

/// Whether this run is optimized and alone on the machine, and so checks promises about real time.
inline bool checks_timing() {
  const char* text = std::getenv("CAF_GOSSIP_TIMING");
  return text != nullptr && std::string_view{text} == "1";
}

/// Measures from its construction. If `checks_timing()`, a thread probes for stalls meanwhile.
class stopwatch {
public:
  using clock = std::chrono::steady_clock;

  stopwatch() {
    if (checks_timing())
      probe_ = std::async(std::launch::async, longest_stall, start_, stop_.get_future());
  }

  [[nodiscard]] clock::duration elapsed() const { return clock::now() - start_; }

  /// Ends the probe. If the machine has stalled for more than `tolerance`, prints that the check is
  /// inconclusive. Always false unless `checks_timing()`.
  [[nodiscard]] bool has_stalled(clock::duration tolerance) {
    stop_ = {};
    if (!probe_.valid() || probe_.get() <= tolerance)
      return false;
    std::cout << "inconclusive: the machine stalled for "
              << probe_.get() / std::chrono::milliseconds{1} << " ms\n";
    return true;
  }

  /// Every run must stay within `patience`. The promise counts only if `checks_timing()`, and
  /// unless a stall explains the excess.
  [[nodiscard]] bool is_within(clock::duration promise) {
    const auto measured = elapsed();
    return measured < promise
           || (measured < patience && (!checks_timing() || has_stalled(measured - promise)));
  }

private:
  static clock::duration longest_stall(clock::time_point previous, const std::future<void>& stop) {
    constexpr std::chrono::milliseconds period{5};
    clock::duration longest{};
    for (bool is_running = true; is_running;) {
      is_running = stop.wait_for(period) == std::future_status::timeout;
      const auto now = clock::now();
      longest = std::max(longest, now - previous - period);
      previous = now;
    }
    return longest;
  }

  clock::time_point start_ = clock::now();
  std::shared_future<clock::duration> probe_;
  /// Abandoning it ends the probe, so it is destroyed first.
  std::promise<void> stop_;
};

} // namespace caf_gossip::test
