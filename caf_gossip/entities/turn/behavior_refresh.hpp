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
  /// The factory has started no timer, request or monitor, which a restart would end or repeat.
  bool is_inert = true;
  bool has_continuations = false;
  /// Any promise, stream or nested call.
  bool has_other_work = false;
  /// No handler has used `become`, and no rerun has failed since the change.
  bool may_rerun_factory = false;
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
  };

  void note_change() { state_ = state::stale; }
  [[nodiscard]] bool is_fresh() const { return state_ == state::fresh; }
  [[nodiscard]] bool is_waiting() const { return waits_until_ != never; }
  /// Returns whether this is the first report.
  bool note_report() { return !std::exchange(has_reported_, true); }

  /// Before a message for the behavior.
  [[nodiscard]] step next(const refresh_facts& facts, time_point now) {
    if (!is_fresh() && !facts.is_inert)
      return step::report_and_run;
    if (!is_fresh() && !facts.has_continuations && !facts.has_other_work)
      return step::restart;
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
  time_point waits_until_ = never;
};

} // namespace caf_gossip::detail
