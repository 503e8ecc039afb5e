/// Decides whether an activation stops when its region or its own code asks for that.
#pragma once

#include <cstdint>
#include <utility>

#include "caf_gossip/entities/entity_action.hpp"

namespace caf_gossip {

class passivation_state {
public:
  enum class step : std::uint8_t { stay_active, wait, stop };

  /// The activation has taken a message from its region, or has fired a reminder.
  void note_delivery() { has_taken_input_ = has_taken_message_ = true; }
  /// It has taken a wakeup or a suspension.
  void note_signal() { has_taken_input_ = true; }
  /// The region does not see direct messages, and takes their receiver for idle.
  void note_activity(bool is_direct) { has_direct_activity_ = is_direct; }
  /// The entity has called `passivate`.
  void request() { is_requested_ = true; }
  /// The actor is to send itself a signal, as if it had deferred one.
  void begin_restart() {
    is_signal_deferred_ = true;
    has_direct_activity_ = false;
  }
  /// Since the last call of the second. Such a message may have caused another.
  [[nodiscard]] bool has_direct_activity() const { return has_direct_activity_; }
  [[nodiscard]] bool take_direct_activity() { return std::exchange(has_direct_activity_, false); }

  /// `is_busy`: it awaits a response, or has messages to read.
  [[nodiscard]] step on_signal(passivation_mode mode, bool is_busy) {
    is_signal_sent_ = false;
    if (mode == passivation_mode::if_idle && (take_direct_activity() || is_busy))
      return step::stay_active;
    if (mode == passivation_mode::at_once || !is_busy)
      return step::stop;
    is_signal_deferred_ = true;
    return step::wait;
  }

  /// Both are for an activation that awaits no response. An own request waits for the first input,
  /// which a successor would otherwise leave unread again.
  [[nodiscard]] bool take_deferred_signal() {
    if (!is_signal_deferred_)
      return false;
    is_signal_deferred_ = false;
    return is_signal_sent_ = true;
  }
  [[nodiscard]] bool take_request() {
    return has_taken_input_ && std::exchange(is_requested_, false);
  }

  [[nodiscard]] bool is_pending() const { return is_signal_deferred_ || is_requested_; }
  /// The deferred signal is in the mailbox.
  [[nodiscard]] bool is_signal_sent() const { return is_signal_sent_; }

  /// Otherwise a successor would do no better, so the unread messages are rejected.
  [[nodiscard]] bool has_taken_input() const { return has_taken_input_; }
  [[nodiscard]] bool has_taken_message() const { return has_taken_message_; }

private:
  bool has_taken_input_ = false;
  bool has_taken_message_ = false;
  bool has_direct_activity_ = false;
  bool is_signal_deferred_ = false;
  bool is_signal_sent_ = false;
  bool is_requested_ = false;
};

} // namespace caf_gossip
