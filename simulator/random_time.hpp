/// Random times for the schedules of faults.
#pragma once

#include <cstdint>

#include "simulator/simulator.hpp"

namespace caf_gossip::test {

/// A random time from `min` up to `max`.
[[nodiscard]] inline duration between(duration min, duration max, simulator& world) {
  return min + duration{world.random().below(static_cast<std::uint64_t>((max - min).count()) + 1)};
}

} // namespace caf_gossip::test
