/// Limits the searches for a relay that a node runs in one tick of its `route_supervisor`.
///
/// In a starved cluster all connections are slow. Each search asks several members to connect to
/// its target, which would make the connections slower still.
#pragma once

#include <chrono>
#include <cstddef>
#include <utility>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

class search_budget {
public:
  static constexpr std::size_t searches_max = 8;
  /// After two ticks that are so late, within `starved_ticks`, a node with more than `few_peers`
  /// counts as starved.
  static constexpr std::chrono::milliseconds starved_lateness{50};
  static constexpr std::size_t few_peers = 16;
  static constexpr unsigned starved_ticks = 10;
  /// A starved node runs one search in so many ticks.
  static constexpr unsigned ticks_per_starved_search = 8;

  /// Returns how many searches this tick may run.
  [[nodiscard]] std::size_t tick(std::size_t peers, duration lateness) {
    late_for_ -= late_for_ > 0 ? 1 : 0;
    if (peers > few_peers && lateness > starved_lateness
        && std::exchange(late_for_, starved_ticks) > 0)
      starved_for_ = starved_ticks;
    if (starved_for_ == 0)
      return searches_max;
    --starved_for_;
    return ++ticks_ % ticks_per_starved_search == 0 ? 1 : 0;
  }

private:
  unsigned starved_for_ = 0;
  unsigned late_for_ = 0;
  unsigned ticks_ = 0;
};

} // namespace caf_gossip::detail
