/// What the entity types of a process share, because their wakeups run on the same workers.
#pragma once

#include <atomic>
#include <cstddef>

#include "caf_gossip/entities/wakeup_lock.hpp"

namespace caf_gossip::detail {

/// Thread-safe.
struct host_wakeups {
  wakeup_lock lock;
  /// The `wakeup_window`s that are not empty, and the sum of their loads.
  std::atomic<std::size_t> busy_windows = 0;
  std::atomic<std::size_t> window_load = 0;
};

} // namespace caf_gossip::detail
