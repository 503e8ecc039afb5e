/// What the entity types of a process share, because their wakeups run on the same workers.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

#include "caf_gossip/entities/wakeup_lock.hpp"

namespace caf_gossip::detail {

/// Thread-safe.
struct host_wakeups {
  wakeup_lock lock;
  /// The `wakeup_window`s that are not empty, and the sum of their loads.
  std::atomic<std::size_t> busy_windows = 0;
  std::atomic<std::size_t> window_load = 0;
  /// The queue of empty windows: how many have entered it, and how many have left it.
  std::atomic<std::int64_t> tickets_taken = 0;
  std::atomic<std::int64_t> tickets_returned = 0;
  /// The last wakeup of any type has waited too long for a worker.
  std::atomic<bool> is_congested = false;
};

} // namespace caf_gossip::detail
