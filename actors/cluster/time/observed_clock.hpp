/// Lets a higher layer see the timers that actors start.
#pragma once

#include <atomic>

#include "seam/clock.hpp"

namespace caf_gossip {

/// A base of the library's clocks. Thread-safe.
class observed_clock {
public:
  virtual ~observed_clock() = default;

  void set_observer(compat::timer_observer* observer) { observer_ = observer; }

protected:
  /// Call it in the thread that starts a timer. Returns false if the timer must not be scheduled.
  bool observe(auto&... timer) const {
    auto* const observer = observer_.load(std::memory_order_relaxed);
    return observer == nullptr || observer(timer...);
  }

private:
  std::atomic<compat::timer_observer*> observer_ = nullptr;
};

} // namespace caf_gossip
