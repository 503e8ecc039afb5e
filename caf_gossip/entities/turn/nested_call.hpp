/// A keyed call that an entity makes. The shell sends it once its turn is durable. From the first
/// commit of its work until its outcome is known, the call is also stored, so no crash loses it.
///
///     in memory -> in the entity's record -> done, or in the call queue of the entity's type
///
/// Invariants:
/// * A call with a shared key gets its receiver's response, or an unknown outcome.
/// * No call is repeated after a continuation has committed on "it had no effect".
///
/// Threads: `end` is for any thread, and the other calls belong to the actor's thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

#include "caf_gossip/entities/stored_call.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"
#include "caf_gossip/entities/turn/work_verdict.hpp"

namespace caf_gossip::detail {

enum class call_end : std::uint8_t {
  pending,
  /// With a value, or with the receiver's own error.
  responded,
  /// The call is invalid, or the receiver's turn has failed.
  rejected,
  /// It has not run, and is not worth a retry now, as after overload or in a rollout.
  shed,
  /// Without an effect so far: the time for retries is over, or the caller's commit has failed.
  given_up,
  unknown,
};

/// For a call whose attempts have all failed without an effect. `is_retryable`: the last would have
/// been retried.
[[nodiscard]] call_end classify_end(const error& failure, bool is_retryable);

/// For a call with a shared key.
[[nodiscard]] call_doubt doubt_after(call_end outcome);

/// For a call that has failed without an effect, but whose key can still take effect. The result
/// keeps a code such as that of overload, unless programs would compensate after that code.
[[nodiscard]] error leave_in_doubt(error failure, bool is_from_handler);

struct call_consequence {
  /// The key can still take effect, so the requester must get an unknown outcome.
  bool is_in_doubt = false;
  /// The library sends the call again, so a one-way call is not lost.
  bool is_repeated = false;
  /// No continuation will run, so call `activation_machine::end_call` in some turn.
  bool needs_turn = false;
};

class nested_call {
public:
  nested_call(unfinished_work::work_id id, stored_call call, bool is_awaited);

  /// For a call that only forwards a keyed request. It leaves after that request's receipt has
  /// committed, and is never stored, so no other run sends a key that was derived for it.
  void claim_key() { has_shared_key_ = has_shared_key_ && !has_derived_key_; }
  /// Its continuation could not end it after overload, so waiting costs less than an open call.
  [[nodiscard]] bool retries_overload() const {
    return has_shared_key_ && is_awaited_ && custody_ == custody::record;
  }

  /// Call it once, before the requester gets the response.
  [[nodiscard]] call_consequence end(call_end outcome);
  /// What `end` has found, if the key is shared.
  [[nodiscard]] call_doubt doubt() const { return doubt_; }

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
  std::atomic<bool> has_shared_key_;
  stored_call call_;
  std::atomic<call_end> outcome_ = call_end::pending;
  std::atomic<call_doubt> doubt_ = call_doubt::none;
  std::atomic<custody> custody_ = custody::memory;
  std::atomic<bool> is_awaited_;
  /// A continuation has got the outcome.
  bool is_handled_ = false;
};

using call_ref = std::shared_ptr<nested_call>;

} // namespace caf_gossip::detail
