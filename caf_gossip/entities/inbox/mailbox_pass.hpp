/// Lets a page of an inbox pass a busy mailbox once. One message waits behind the requests, and the
/// later messages of its page then overtake the requests that have come meanwhile.
///
/// Invariants:
/// * A message overtakes no request that was in the mailbox when the message was first read.
/// * The page overtakes for as long as it has waited, so requests keep about half of the time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

class mailbox_pass {
public:
  /// A message waits behind requests. Its page ends at `last_position`.
  void begin(std::int64_t last_position, time_point now) {
    last_position_ = last_position;
    began_at_ = now;
    overtakes_until_ = {};
  }
  /// A message was handled. Returns how long it has taken if it has waited, and otherwise 0.
  duration end(duration overtaking_min, time_point now) {
    if (!is_waiting())
      return {};
    const duration waited = now - std::exchange(began_at_, never);
    overtakes_until_ = now + std::max(waited, overtaking_min);
    return waited;
  }
  /// The waiting message has left the mailbox without a turn.
  void cancel() { began_at_ = never; }

  [[nodiscard]] bool is_waiting() const { return began_at_ != never; }
  [[nodiscard]] bool may_overtake(std::int64_t position, time_point now) const {
    return position <= last_position_ && now < overtakes_until_;
  }

private:
  std::int64_t last_position_ = 0;
  time_point began_at_ = never;
  time_point overtakes_until_{};
};

} // namespace caf_gossip::detail
