/// Lets one suspected wakeup run alone among all entity types of a process.
#pragma once

#include <atomic>
#include <cassert>
#include <cstdint>

namespace caf_gossip::detail {

/// A readers-writer lock that never blocks, and prefers the writer. Thread-safe.
class wakeup_lock {
public:
  enum class mode : std::uint8_t { none, shared, exclusive };

  /// The exclusive holder may proceed only when `has_sharers` is false.
  [[nodiscard]] bool try_lock(mode wanted) {
    assert(wanted != mode::none);
    for (auto state = state_.load(); (state & exclusive_bit) == 0;)
      if (state_.compare_exchange_weak(state, state + weight_of(wanted)))
        return true;
    return false;
  }
  void unlock(mode held) { state_ -= weight_of(held); }
  [[nodiscard]] bool has_sharers() const { return (state_ & ~exclusive_bit) != 0; }

private:
  static constexpr std::uint32_t exclusive_bit = 1U << 31U;

  static std::uint32_t weight_of(mode held) {
    return held == mode::exclusive ? exclusive_bit : held == mode::shared ? 1U : 0U;
  }

  std::atomic<std::uint32_t> state_ = 0;
};

} // namespace caf_gossip::detail
