/// Decides how an actor catches up with a state that a transaction has changed. Its behavior and
/// its captured variables were derived from the earlier state.
///
///     fresh -> stale <-> rebuilt
///
/// Only a restart makes it fresh again. That waits for the next message, so a run of transactions
/// costs no activation. Invariants:
/// * No restart interrupts open work.
/// * No message reaches a stale behavior without a report.
#pragma once

#include <chrono>
#include <cstdint>
#include <utility>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

struct refresh_facts {
  bool has_continuations = false;
  /// Any promise, stream or nested call.
  bool has_other_work = false;
  /// The factory has started nothing that would then run twice, and no handler has used `become`.
  bool may_rerun_factory = false;
  /// A restart would drop the actor's messages to itself, so those in its mailbox run first.
  bool drops_timers = false;
  /// The input is such a message, or the *marker* that follows them.
  bool is_timer = false;
  bool is_marker = false;
};

class behavior_refresh {
public:
  /// The continuations may depend on the waiting messages.
  static constexpr std::chrono::seconds wait_max{1};

  enum class step : std::uint8_t {
    run,
    /// Replace the actor, and pass the message on.
    restart,
    /// Run the factory in this actor, and ask again.
    rerun_factory,
    /// Ask again after each input, and after `wait_max`.
    start_waiting,
    wait,
    report_and_run,
    /// The same, and the restart may follow.
    run_timer,
    /// Append the marker to the mailbox, and wait.
    send_marker,
  };

  void note_change() { state_ = state::stale; }
  [[nodiscard]] bool is_fresh() const { return state_ == state::fresh; }
  [[nodiscard]] bool is_waiting() const { return awaits_marker_ || waits_until_ != never; }
  void note_marker() { awaits_marker_ = false; }
  /// Returns whether this is the first report.
  bool note_report() { return !std::exchange(has_reported_, true); }

  /// Before a message for the behavior.
  [[nodiscard]] step next(const refresh_facts& facts, time_point now) {
    if (!is_fresh() && facts.drops_timers && facts.is_timer)
      return step::run_timer;
    if (!is_fresh() && !facts.has_continuations && !facts.has_other_work) {
      if (!facts.drops_timers || facts.is_marker)
        return step::restart;
      return std::exchange(awaits_marker_, true) ? step::wait : step::send_marker;
    }
    if (state_ != state::stale)
      return step::run;
    if (facts.may_rerun_factory) {
      state_ = state::rebuilt;
      return step::rerun_factory;
    }
    if (!facts.has_continuations || now >= waits_until_)
      return step::report_and_run;
    if (waits_until_ != never)
      return step::wait;
    waits_until_ = now + wait_max;
    return step::start_waiting;
  }

private:
  enum class state : std::uint8_t { fresh, stale, rebuilt };

  state state_ = state::fresh;
  bool has_reported_ = false;
  bool awaits_marker_ = false;
  time_point waits_until_ = never;
};

} // namespace caf_gossip::detail
