#include "caf_gossip/entities/turn/nested_call.hpp"

#include <cassert>
#include <utility>

#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

call_end classify_end(const error& failure, bool is_retryable) {
  if (is_retryable)
    return call_end::given_up;
  const auto effect = failure.outcome;
  if (failure.code == errc::limit_reached || failure.code == errc::invalid_config
      || effect == call_outcome::not_run)
    return call_end::shed;
  return effect == call_outcome::rolled_back ? call_end::rolled_back : call_end::rejected;
}

nested_call::nested_call(unfinished_work::work_id id, stored_call call, bool is_awaited)
    : id_(id),
      has_derived_key_(call.id.starts_with('d')),
      call_(std::move(call)),
      is_awaited_(is_awaited) {}

/// Each side writes its own field before it reads those of the other, so at least one sees both.
nested_call::consequence nested_call::end(call_end outcome) {
  assert(outcome != call_end::pending && outcome_ == call_end::pending);
  has_failed_in_doubt_ = is_repeatable_ && serves_request_ && outcome == call_end::rolled_back;
  // A call that was shed or given up has not looked for the receipt of an earlier run.
  const bool may_have_run =
      has_failed_in_doubt_
      || (is_repeatable_ && (outcome == call_end::given_up || outcome == call_end::shed));
  if (may_have_run || (outcome == call_end::given_up && custody_ == custody::record)
      || (outcome != call_end::responded && custody_ == custody::queue))
    outcome = call_end::unknown;
  outcome_ = outcome;
  const bool needs_turn = custody_ == custody::record && !is_awaited_;
  const bool is_repeated = needs_turn ? outcome != call_end::responded
                                      : outcome == call_end::unknown && custody_ != custody::memory;
  return {is_repeated || may_have_run, needs_turn};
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
