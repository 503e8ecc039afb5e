/// The two clocks that a replica needs.
#pragma once

#include <chrono>

#include <caf/actor_system.hpp>

#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "caf_gossip/tables/outcome.hpp"

namespace caf_gossip {

/// Under CAF's test scheduler, both clocks are virtual.
class table_clock {
public:
  explicit table_clock(caf::actor_system& sys)
      : clock_(&sys.clock()), is_virtual_(is_deterministic(sys)) {}

  [[nodiscard]] data::moment now() const {
    const auto steady = clock_->now();
    if (!is_virtual_)
      return {steady, time_of_day()};
    return {steady, unix_time{std::chrono::floor<std::chrono::milliseconds>(
                        detail::virtual_time_of_day(steady))}};
  }

private:
  caf::actor_clock* clock_;
  bool is_virtual_;
};

} // namespace caf_gossip
