/// Decides whether a trace is recorded, where it starts or enters the cluster. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "caf_gossip/base/rate_limit.hpp"

namespace caf_gossip::detail {

struct trace_sampler {
  enum class decision { sampled, unsampled, rate_limited };

  /// `incoming` is the sampled flag of the caller's header. The ratio uses the 56 bits of the id
  /// that W3C defines as random, so that all nodes decide alike.
  [[nodiscard]] decision decide(std::uint64_t low_trace_id, std::optional<bool> incoming,
                                time_point now) {
    if (incoming && is_parent_based)
      return *incoming ? decision::sampled : decision::unsampled;
    constexpr std::uint64_t range = std::uint64_t{1} << 56U;
    if (low_trace_id % range
        < range - static_cast<std::uint64_t>(ratio * static_cast<double>(range)))
      return decision::unsampled;
    return !roots || roots->allow(now) ? decision::sampled : decision::rate_limited;
  }

  /// From 0 to 1.
  double ratio = 1;
  bool is_parent_based = true;
  /// The spans of a request can cost more CPU than the request, so the default has a limit: 5000
  /// new traces at once, and then 500 per second.
  std::optional<rate_limit> roots = rate_limit{5000, std::chrono::milliseconds{2}, 1};
};

} // namespace caf_gossip::detail
