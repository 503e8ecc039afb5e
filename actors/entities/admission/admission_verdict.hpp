/// Tells the program's threads whether a host may use its store.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <utility>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

struct admission_status {
  /// The host has not finished comparing its store with that of the cluster.
  bool is_pending = false;
  /// Set while the host has the wrong store. Its code is invalid_config.
  std::optional<error> refusal{};
};

/// Thread-safe; `mutex_` is a leaf lock.
class admission_verdict {
public:
  explicit admission_verdict(bool is_pending) : status_{is_pending} {}

  void set(admission_status status) {
    const std::lock_guard guard{mutex_};
    status_ = std::move(status);
    changed_.notify_all();
  }

  [[nodiscard]] admission_status get() const {
    const std::lock_guard guard{mutex_};
    return status_;
  }

  /// The result is still pending if the deadline has passed.
  [[nodiscard]] admission_status await(std::chrono::steady_clock::time_point deadline) const {
    std::unique_lock guard{mutex_};
    changed_.wait_until(guard, deadline, [this] { return !status_.is_pending; });
    return status_;
  }

private:
  mutable std::mutex mutex_;
  mutable std::condition_variable changed_;
  admission_status status_;
};

} // namespace caf_gossip
