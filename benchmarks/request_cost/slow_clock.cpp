#include "benchmarks/request_cost/slow_clock.hpp"

#include <dlfcn.h>
#include <pthread.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <ctime>

namespace {

constexpr std::int64_t slowdown = 256;
constexpr std::int64_t second_ns = 1'000'000'000;
/// Later deadlines stay unchanged, because they could overflow.
constexpr std::int64_t scaled_seconds_max = 86'400;

/// 0 until the clock is slowed.
std::atomic<std::int64_t> slowed_at_ns{0};

timespec scaled(timespec time, std::int64_t multiplier, std::int64_t divisor) {
  const auto origin = slowed_at_ns.load(std::memory_order_relaxed);
  if (origin == 0)
    return time;
  const auto elapsed = time.tv_sec * second_ns + time.tv_nsec - origin;
  const auto result = origin + (elapsed > 0 ? elapsed * multiplier / divisor : elapsed);
  return {result / second_ns, result % second_ns};
}

} // namespace

void caf_gossip::benchmarks::slow_steady_clock() {
  slowed_at_ns = std::chrono::steady_clock::now().time_since_epoch() / std::chrono::nanoseconds{1};
}

extern "C" [[gnu::visibility("default")]] int clock_gettime(clockid_t clock,
                                                            timespec* time) noexcept {
  static auto* const original =
      reinterpret_cast<int (*)(clockid_t, timespec*)>(::dlsym(RTLD_NEXT, "clock_gettime"));
  const int status = original(clock, time);
  if (clock == CLOCK_MONOTONIC)
    *time = scaled(*time, 1, slowdown);
  return status;
}

extern "C" [[gnu::visibility("default")]] int pthread_cond_clockwait(pthread_cond_t* condition,
                                                                     pthread_mutex_t* mutex,
                                                                     clockid_t clock,
                                                                     const timespec* deadline) {
  using function = int(pthread_cond_t*, pthread_mutex_t*, clockid_t, const timespec*);
  static auto* const original =
      reinterpret_cast<function*>(::dlsym(RTLD_NEXT, "pthread_cond_clockwait"));
  const bool is_slowed =
      clock == CLOCK_MONOTONIC && deadline->tv_sec < slowed_at_ns / second_ns + scaled_seconds_max;
  const auto real_deadline = is_slowed ? scaled(*deadline, slowdown, 1) : *deadline;
  return original(condition, mutex, clock, &real_deadline);
}
