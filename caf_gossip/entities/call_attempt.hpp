/// What a core and its shell exchange about the calls of a service or a transaction.
#pragma once

#include <cstdint>
#include <string>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::detail {

struct call_attempt {
  inbox_id call{};
  /// Unique for one queue in one process.
  std::uint64_t number = 0;
};

struct attempt_outcome {
  enum class kind : std::uint8_t {
    /// `content` is the payload of the response or the refusal. If it is empty, none is sent.
    response,
    /// A transaction has consumed the call, and inserted its response.
    committed,
    /// For these, `content` is the text of the error. The last parks the call.
    failure,
    /// The provider asks the whole queue to wait for `pause`.
    throttled,
    lost_host,
    poison,
  };

  kind result = kind::failure;
  std::string content{};
  duration pause{};
};

/// What operators see of a call's schedule.
struct planned_attempt {
  /// Of the queue.
  std::string key;
  /// 0 stands for the waiting call of the queue that is due first.
  std::int64_t position = 0;
  bool is_running = false;
  /// The attempt begins no sooner. At 0 it waits only for its turn.
  std::int64_t due_in_ms = 0;
};

} // namespace caf_gossip::detail
