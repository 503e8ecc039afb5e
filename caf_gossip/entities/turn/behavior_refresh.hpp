/// Decides how an actor catches up with a state that a transaction has changed. Its behavior and
/// its captured variables were derived from the earlier state.
///
///     fresh -> stale <-> rebuilt
///
/// Only a restart makes it fresh again. That waits for the next message, so a run of transactions
/// costs no activation.
///
/// Invariant: `next` never lets a message run while the behavior is stale.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

struct refresh_facts {
  /// Any continuation, promise, stream or nested call.
  bool has_open_work = false;
  /// Continuations that the next factory would not start again.
  bool has_continuations = false;
  bool may_rerun_factory = false;
  /// The factory starts nothing that a rerun would duplicate.
  bool is_inert = true;
  duration handoff_timeout{};
};

class behavior_refresh {
public:
  /// The open work may depend on the waiting messages.
  static constexpr std::chrono::seconds grace_period{1};

  enum class step : std::uint8_t {
    run,
    /// Replace the actor, and pass the message on.
    restart,
    /// Run the factory in this actor, and ask again.
    rerun_factory,
    /// Ask again after each input, and call `wake` at the `deadline`.
    start_waiting,
    wait,
  };

  void note_change() { state_ = state::stale; }
  /// Waits expire only here, so that no later message overtakes the waiting messages.
  void wake(time_point now) { woken_at_ = now; }
  [[nodiscard]] bool is_fresh() const { return state_ == state::fresh; }
  [[nodiscard]] bool is_waiting() const { return waits_since_ != never; }
  [[nodiscard]] time_point deadline() const { return deadline_; }

  /// Before a message for the behavior.
  [[nodiscard]] step next(const refresh_facts& facts, time_point now) {
    if (!is_fresh() && !facts.has_open_work)
      return step::restart;
    if (state_ != state::stale)
      return step::run;
    waits_since_ = std::min(waits_since_, now);
    const bool waits_long = facts.has_continuations && !facts.may_rerun_factory;
    const time_point end = waits_since_ + (waits_long ? facts.handoff_timeout : grace_period);
    if (woken_at_ < end && !(facts.may_rerun_factory && facts.is_inert))
      return std::exchange(deadline_, end) == end ? step::wait : step::start_waiting;
    if (!facts.may_rerun_factory)
      return step::restart;
    state_ = state::rebuilt;
    waits_since_ = deadline_ = never;
    return step::rerun_factory;
  }

private:
  enum class state : std::uint8_t { fresh, stale, rebuilt };

  state state_ = state::fresh;
  time_point waits_since_ = never;
  time_point deadline_ = never;
  time_point woken_at_{};
};

} // namespace caf_gossip::detail
