/// Counts the messages that an activation has got from its region, and has not read yet.
#pragma once

#include <atomic>
#include <cstddef>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/turn/mailbox_rules.hpp"

namespace caf_gossip {

/// Thread-safe. Each message is added once, and then removed once or cleared.
class mailbox_meter {
public:
  /// `type_memory` is the sum of all meters of the type, and must outlive this object.
  explicit mailbox_meter(std::atomic<std::size_t>& type_memory) : type_memory_(type_memory) {}

  void add(std::size_t bytes) {
    ++messages_;
    bytes_ += bytes;
    type_memory_ += detail::mailbox_load{1, bytes}.memory();
  }
  void remove(std::size_t bytes) {
    --messages_;
    bytes_ -= bytes;
    type_memory_ -= detail::mailbox_load{1, bytes}.memory();
  }
  void clear() {
    type_memory_ -= detail::mailbox_load{messages_.exchange(0), bytes_.exchange(0)}.memory();
  }

  /// Returns the time since the first arrival that no turn has followed.
  [[nodiscard]] duration note_arrival(time_point now) {
    auto first = never;
    return first_arrival_.compare_exchange_strong(first, now) ? duration{} : now - first;
  }
  void note_turn() { first_arrival_.store(never, std::memory_order_relaxed); }

  [[nodiscard]] detail::mailbox_load load() const { return {messages_, bytes_}; }
  [[nodiscard]] std::size_t type_memory() const { return type_memory_; }

private:
  std::atomic<std::size_t>& type_memory_;
  std::atomic<std::size_t> messages_ = 0;
  std::atomic<std::size_t> bytes_ = 0;
  std::atomic<time_point> first_arrival_ = never;
};

} // namespace caf_gossip
