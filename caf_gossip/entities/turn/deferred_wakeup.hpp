/// Keeps a reactivation open while the work that its factory has started runs. The entity's crash
/// mark stays meanwhile, so a continuation or self-message that crashes the host is parked too.
#pragma once

#include <chrono>
#include <memory>
#include <utility>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"
#include "caf_gossip/entities/turn/turn_result.hpp"

namespace caf_gossip::detail {

class deferred_wakeup {
public:
  /// An entity may always await a response, and after a crash each suspect runs alone.
  static constexpr std::chrono::milliseconds delay_max{500};

  /// The shell calls `expire` after `delay_max`.
  void defer(wakeup_outcome outcome) {
    outcome_ = std::make_unique<wakeup_outcome>(std::move(outcome));
  }
  void expire() { has_expired_ = true; }
  /// The outcome of a later wakeup replaces it.
  void cancel() { outcome_.reset(); }
  [[nodiscard]] bool is_open() const { return outcome_ != nullptr; }

  /// After each handler while it is open. `is_busy`: the entity awaits a response, or has messages
  /// to read. A reminder that has become due gets a wakeup of its own, which needs the mark.
  [[nodiscard]] std::unique_ptr<wakeup_outcome> take(bool is_busy, const record_header& header,
                                                     wake_time now) {
    if ((is_busy && !has_expired_) || due_reminder(header, now, outcome_->postponed) != nullptr)
      return nullptr;
    return std::move(outcome_);
  }

private:
  std::unique_ptr<wakeup_outcome> outcome_;
  bool has_expired_ = false;
};

} // namespace caf_gossip::detail
