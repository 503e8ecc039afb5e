/// Remembers for `doctor` that calls of the program were refused, because a program may ignore the
/// errors.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// Thread-safe.
class refusal_log {
public:
  struct summary {
    std::uint64_t count = 0;
    error last;
  };

  void add(const error& reason) {
    const std::lock_guard guard{mutex_};
    summary_ = {summary_.count + 1, reason};
  }

  [[nodiscard]] summary read() const {
    const std::lock_guard guard{mutex_};
    return summary_;
  }

private:
  mutable std::mutex mutex_;
  summary summary_;
};

} // namespace caf_gossip
