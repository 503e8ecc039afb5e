/// Decides whether an activation stops when its region or its own code asks for that.
#pragma once

#include <cstdint>
#include <utility>

#include "caf_gossip/entities/entity_action.hpp"

namespace caf_gossip {

class passivation_state {
public:
  enum class step : std::uint8_t { stay_active, wait, stop };

  /// The activation has taken a message or a wakeup from its region.
  void note_delivery() { has_taken_input_ = true; }
  /// The region does not see direct messages, and takes their receiver for idle.
  void note_activity(bool is_direct) { has_direct_activity_ = is_direct; }
  /// The entity has called `passivate`.
  void request() { is_requested_ = true; }

  /// `is_busy`: it awaits a response, or has messages to read.
  [[nodiscard]] step on_signal(passivation_mode mode, bool is_busy) {
    if (mode == passivation_mode::if_idle
        && (std::exchange(has_direct_activity_, false) || is_busy))
      return step::stay_active;
    if (mode == passivation_mode::at_once || !is_busy)
      return step::stop;
    is_signal_deferred_ = true;
    return step::wait;
  }

  /// Both are for an activation that awaits no response. An own request waits for the first input,
  /// which a successor would otherwise leave unread again.
  [[nodiscard]] bool take_deferred_signal() { return std::exchange(is_signal_deferred_, false); }
  [[nodiscard]] bool take_request() {
    return has_taken_input_ && std::exchange(is_requested_, false);
  }

  [[nodiscard]] bool is_pending() const { return is_signal_deferred_ || is_requested_; }

  /// Otherwise a successor would do no better, so the unread messages are rejected.
  [[nodiscard]] bool has_taken_input() const { return has_taken_input_; }

private:
  bool has_taken_input_ = false;
  bool has_direct_activity_ = false;
  bool is_signal_deferred_ = false;
  bool is_requested_ = false;
};

} // namespace caf_gossip
