/// How long the calls of all hosts take in a simulated store, and which calls fail as a whole.
#pragma once

#include <array>
#include <chrono>
#include <optional>
#include <string>

#include "caf_gossip/base/time.hpp"
#include "simulator/entities/scheduled_store.hpp"

namespace caf_gossip::test {

class store_server {
public:
  static constexpr std::chrono::microseconds call_time{100};
  static constexpr std::chrono::microseconds row_time{10};
  /// The caller gives up after this time. The outcome of its writes is unknown then.
  static constexpr std::chrono::seconds call_deadline{1};
  static constexpr std::chrono::milliseconds lock_timeout{200};

  struct verdict {
    /// Until the store acts, or the call fails.
    duration takes{};
    bool fails = false;
    /// When a call that has outlasted its deadline commits all the same.
    time_point commits_at = never;
  };

  /// The call waits for a free session. `is_cancelable`: it ends with its deadline.
  [[nodiscard]] verdict admit(const scheduled_store::call& call, bool is_cancelable,
                              time_point now);

  duration write_time = row_time;
  /// A write of this row fails its batch after `lock_timeout`.
  std::optional<std::string> locked_row;
  /// Any operation on this row fails its batch.
  std::optional<std::string> damaged_row;
  /// No call gets a response.
  bool is_down = false;

private:
  /// The capacity: when each session is free again.
  std::array<time_point, 4> sessions_{};
};

} // namespace caf_gossip::test
