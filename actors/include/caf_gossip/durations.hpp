/// Converts `caf::timespan` to the library's resolution of one millisecond.
#pragma once

#include <chrono>
#include <concepts>

namespace caf_gossip {

/// Rounds away from zero, so that no timer is early and only zero gives zero. The largest value,
/// which is `caf::infinite` with CAF 1.x, stays the largest.
[[nodiscard]] constexpr std::chrono::milliseconds to_milliseconds(std::chrono::nanoseconds span) {
  if (span == std::chrono::nanoseconds::max())
    return std::chrono::milliseconds::max();
  return span.count() < 0 ? std::chrono::floor<std::chrono::milliseconds>(span)
                          : std::chrono::ceil<std::chrono::milliseconds>(span);
}

namespace detail {

/// A duration that `std::chrono` does not convert to milliseconds implicitly.
template <class T>
concept fine_duration = std::convertible_to<T, std::chrono::nanoseconds> && !std::convertible_to<
    T, std::chrono::milliseconds>;

/// Milliseconds that also convert from `caf::timespan`. As a parameter it needs no overload, which
/// would break `std::async(&cluster::await_joined, ...)`.
struct any_duration : std::chrono::milliseconds {
  constexpr any_duration() : std::chrono::milliseconds(0) {}
  constexpr any_duration(const std::convertible_to<std::chrono::milliseconds> auto& span)
      : std::chrono::milliseconds(exact(span)) {}
  constexpr any_duration(fine_duration auto span)
      : std::chrono::milliseconds(to_milliseconds(span)) {}

private:
  static constexpr std::chrono::milliseconds exact(std::chrono::milliseconds span) { return span; }
};

/// The parameter of the calls that took milliseconds until 0.4.0. No declaration accepts all of: a
/// member pointer of that type, a deduced member pointer, and a `caf::timespan` argument. The macro
/// selects the first instead of the last. These calls are inline, so one library serves both forms.
#ifdef CAF_GOSSIP_MILLISECOND_PARAMETERS
using duration_parameter = std::chrono::milliseconds;
#else
using duration_parameter = any_duration;
#endif

} // namespace detail

} // namespace caf_gossip
