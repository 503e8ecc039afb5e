#include "caf_gossip/entities/turn/nested_call.hpp"

#include <cassert>
#include <utility>

#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

call_end classify_end(const error& failure, bool is_retryable) {
  if (is_retryable)
    return call_end::given_up;
  const bool is_shed = failure.code == errc::limit_reached || failure.code == errc::invalid_config
                       || failure.code == errc::wrong_interface
                       || failure.outcome == call_outcome::not_run;
  return is_shed ? call_end::shed : call_end::rejected;
}

call_doubt doubt_after(call_end outcome) {
  return outcome == call_end::responded  ? call_doubt::none
         : outcome == call_end::rejected ? call_doubt::failed_call
                                         : call_doubt::unknown_outcome;
}

error leave_in_doubt(error failure, bool is_from_handler) {
  if (is_from_handler || failure.code == errc::entity_failed
      || failure.cause == failure_cause::handler || failure.cause == failure_cause::parked)
    return unknown_outcome(with_prefix("another call with the same key may take effect: ",
                                       as_in_doubt(std::move(failure))));
  failure.outcome = call_outcome::unknown;
  return failure;
}

nested_call::nested_call(unfinished_work::work_id id, stored_call call, bool is_awaited)
    : id_(id),
      has_derived_key_(call.id.starts_with(derived_key_prefix)),
      has_shared_key_(is_shared_key(call.id)),
      call_(std::move(call)),
      is_awaited_(is_awaited) {}

/// Each side writes its own field before it reads those of the other, so at least one sees both.
call_consequence nested_call::end(call_end outcome) {
  assert(outcome != call_end::pending && outcome_ == call_end::pending);
  if (has_shared_key_)
    doubt_ = doubt_after(outcome);
  const bool may_run_elsewhere = doubt_ != call_doubt::none;
  if (may_run_elsewhere || (outcome == call_end::given_up && custody_ == custody::record)
      || (outcome != call_end::responded && custody_ == custody::queue))
    outcome = call_end::unknown;
  outcome_ = outcome;
  const bool needs_turn = custody_ == custody::record && !is_awaited_;
  // Work that derives keys stores the call when it commits, or else runs again.
  const bool is_repeated =
      needs_turn ? outcome != call_end::responded
                 : outcome == call_end::unknown
                       && (custody_ != custody::memory || (has_derived_key_ && has_shared_key_));
  return {is_repeated || may_run_elsewhere, is_repeated, needs_turn};
}

void nested_call::store(entity_turn& turn, const std::string& type) {
  assert(custody_ == custody::memory);
  if (is_over())
    return;
  const outbox_message fallback{{type, call_queue_key()},
                                shard_of(call_queue_key(), shard_count),
                                encode_stored_call(std::exchange(call_, {}))};
  if (turn.work().begin(id_, work_mark::of(fallback))) {
    custody_ = custody::record;
    if (!is_awaited_)
      settle(turn, false);
    return;
  }
  custody_ = custody::queue;
  if (const call_end outcome = outcome_;
      !is_awaited_ || outcome == call_end::pending || outcome == call_end::unknown)
    turn.effects().send(fallback);
}

void nested_call::settle(entity_turn& turn, bool is_handled) {
  is_awaited_ = false;
  const call_end outcome = outcome_;
  is_handled_ |= is_handled && outcome != call_end::pending;
  if (custody_ != custody::record || outcome == call_end::pending)
    return;
  if (outcome == call_end::responded)
    turn.work().end_lazily(id_);
  else if (is_handled && outcome != call_end::unknown)
    turn.work().end(id_);
  else
    turn.work().interrupt(id_, "the call has no outcome");
}

} // namespace caf_gossip::detail
