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

/// The type of a duration parameter: milliseconds that also convert from `caf::timespan`.
struct any_duration : std::chrono::milliseconds {
  constexpr any_duration() : std::chrono::milliseconds(0) {}
  constexpr any_duration(const std::convertible_to<std::chrono::milliseconds> auto& span)
      : std::chrono::milliseconds(exact(span)) {}
  template <std::convertible_to<std::chrono::nanoseconds> Timespan>
  requires(!std::convertible_to<Timespan, std::chrono::milliseconds>) constexpr any_duration(
      Timespan span)
      : std::chrono::milliseconds(to_milliseconds(span)) {}

private:
  static constexpr std::chrono::milliseconds exact(std::chrono::milliseconds span) { return span; }
};

} // namespace detail

} // namespace caf_gossip
