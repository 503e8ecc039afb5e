/// From which expiry time the search for expired receipts starts. While an old snapshot exists,
/// deleted receipts stay in the index.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>

namespace caf_gossip::postgres {

/// Thread-safe. A receipt below the floor, which was locked or restored, only stays for longer.
class expiry_floor {
public:
  /// The floor rises after this many deletions, and is dropped at this age.
  static constexpr std::size_t deletions_min = 1024;
  static constexpr std::chrono::minutes age_max{10};

  [[nodiscard]] std::int64_t get(std::chrono::steady_clock::time_point now) {
    const std::lock_guard guard{mutex_};
    if (now >= dropped_at_) {
      floor_ = INT64_MIN;
      dropped_at_ = now + age_max;
    }
    return floor_;
  }

  /// A statement has deleted `count` receipts, and left none that expire before `reached`.
  void advance(std::size_t count, std::int64_t reached) {
    const std::lock_guard guard{mutex_};
    if (deleted_ += count; deleted_ >= deletions_min)
      floor_ = reached;
  }

private:
  std::mutex mutex_;
  std::int64_t floor_ = INT64_MIN;
  std::size_t deleted_ = 0;
  std::chrono::steady_clock::time_point dropped_at_{};
};

} // namespace caf_gossip::postgres
