/// A keyed call that an entity makes. The shell sends it once its turn is durable. From the first
/// commit of its work until its outcome is known, the call is also stored, so no crash loses it.
///
///     in memory -> in the entity's record -> done, or in the call queue of the entity's type
///
/// Invariant: no call is repeated after a continuation has committed on "it had no effect".
///
/// Threads: `end` is for any thread, and the other calls belong to the actor's thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

#include "caf_gossip/entities/stored_call.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip::detail {

enum class call_end : std::uint8_t {
  pending,
  /// With a value, or with the receiver's own error.
  responded,
  /// The call is invalid.
  rejected,
  /// It has not run, and is not worth a retry now, as after overload.
  shed,
  /// Without an effect so far: the time for retries is over, or the caller's commit has failed.
  given_up,
  unknown,
  /// The receiver's turn has failed. That leaves no receipt, so the key can still take effect.
  rolled_back,
};

/// For a call whose attempts have all failed without an effect. `is_retryable`: the last would have
/// been retried.
[[nodiscard]] call_end classify_end(const error& failure, bool is_retryable);

class nested_call {
public:
  struct consequence {
    /// Another run of the call may take effect, so its requester must get an unknown outcome.
    bool is_in_doubt = false;
    /// No continuation will run, so call `activation_machine::end_call` in some turn.
    bool needs_turn = false;
  };

  nested_call(unfinished_work::work_id id, stored_call call, bool is_awaited);

  /// It leaves before its message or key is consumed, so an earlier run may have sent it too.
  void note_repeatable() { is_repeatable_ = true; }

  /// Its work handles a durable request, whose refusal must be certain.
  void note_durable_request() { serves_request_ = true; }
  /// The receiver has failed, but the call of an earlier run may arrive later and succeed.
  [[nodiscard]] bool has_failed_in_doubt() const { return has_failed_in_doubt_; }
  /// The same without a durable request: the continuation gets the receiver's failure unchanged.
  [[nodiscard]] bool may_still_succeed() const {
    return is_repeatable_ && outcome_ == call_end::rolled_back;
  }

  /// Call it once, before the requester gets the response.
  [[nodiscard]] consequence end(call_end outcome);

  /// The present turn commits the call's work. `type` is that of the entity.
  void store(entity_turn& turn, const std::string& type);
  /// No continuation waits any more. `is_handled`: it has run in this turn, which commits.
  void settle(entity_turn& turn, bool is_handled);
  [[nodiscard]] bool is_over() const { return is_handled_ || outcome_ == call_end::responded; }
  [[nodiscard]] bool has_derived_key() const { return has_derived_key_; }

private:
  enum class custody : std::uint8_t { memory, record, queue };

  const unfinished_work::work_id id_;
  const bool has_derived_key_;
  stored_call call_;
  std::atomic<call_end> outcome_ = call_end::pending;
  std::atomic<custody> custody_ = custody::memory;
  std::atomic<bool> is_awaited_;
  std::atomic<bool> is_repeatable_ = false;
  /// A continuation has got the outcome.
  bool is_handled_ = false;
  std::atomic<bool> serves_request_ = false;
  std::atomic<bool> has_failed_in_doubt_ = false;
};

using call_ref = std::shared_ptr<nested_call>;

} // namespace caf_gossip::detail
