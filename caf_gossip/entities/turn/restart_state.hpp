/// Decides when an activation is passivated because a transaction has changed its state. Its
/// behavior and its captured variables were derived from the earlier state.
///
///     fresh -> [postponed ->] passivating
///
/// A factory may call a transaction that changes its own entity. An immediate passivation would
/// then repeat that call without end, so it is postponed until a message needs the behavior.
///
/// Invariants:
/// * Once a message has had to wait, all later messages wait too.
/// * An activation whose start awaits a transaction handles at least one message.
#pragma once

#include <cassert>
#include <cstdint>
#include <utility>

namespace caf_gossip::detail {

class restart_state {
public:
  /// Of an activation that has handled no message yet.
  struct start_facts {
    bool has_requests = false;
    bool is_awaiting = false;
  };

  /// The activation calls a transaction before its first message.
  void note_own_transaction() { ++own_transactions_; }

  void note_change(start_facts start) {
    assert(!is_passivating());
    const bool may_be_own = own_transactions_ > 0 || start.has_requests;
    own_transactions_ -= own_transactions_ > 0 ? 1U : 0U;
    owes_message_ = start.is_awaiting;
    stage_ = may_be_own ? stage::postponed : stage::passivating;
  }

  /// Must a message, reminder or durable response wait for the next activation?
  [[nodiscard]] bool holds_back(bool is_first_message, bool is_response) {
    if (stage_ == stage::fresh
        || (stage_ == stage::postponed && (is_response || (owes_message_ && is_first_message))))
      return false;
    stage_ = stage::passivating;
    has_waiting_message_ = true;
    return true;
  }

  [[nodiscard]] bool is_passivating() const { return stage_ == stage::passivating; }

  /// Open work has a time limit only while a message waits for it. Returns true once.
  [[nodiscard]] bool begin_limit() {
    return has_waiting_message_ && !std::exchange(has_limit_, true);
  }

private:
  enum class stage : std::uint8_t { fresh, postponed, passivating };

  stage stage_ = stage::fresh;
  bool owes_message_ = false;
  bool has_waiting_message_ = false;
  bool has_limit_ = false;
  /// Each may explain one change.
  std::uint32_t own_transactions_ = 0;
};

} // namespace caf_gossip::detail
