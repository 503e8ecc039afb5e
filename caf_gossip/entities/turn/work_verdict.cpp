#include "caf_gossip/entities/turn/work_verdict.hpp"

#include <cassert>

#include "caf_gossip/entities/turn/durable_reply.hpp"

namespace caf_gossip::detail {

namespace {

bool is_tentative_work(const work_facts& facts) {
  return facts.status == work_status::tentative;
}

bool runs_in_turn(const work_facts& facts) {
  return facts.role != turn_role::other_work;
}

bool delivers_result(const work_facts& facts) {
  return facts.closes_promise && facts.promise != promise_status::dropped;
}

// -- results --------------------------------------------------------------------------------------

bool passes_on_doubt(const work_facts& facts) {
  // The requester would take any error for a refusal.
  if (facts.doubt == call_doubt::failed_call)
    return facts.result->is_error();
  if (facts.result->is_unknown)
    return facts.doubt != call_doubt::none || facts.result->is_external;
  // The same request of an earlier run may have been delivered. A plain request waits for no
  // commit, so that also holds for work that has committed since.
  const bool may_have_asked_before =
      facts.is_repeatable && (is_tentative_work(facts) || facts.has_plain_requests);
  return facts.result->is_not_run && may_have_asked_before && runs_in_turn(facts)
         && facts.response.excuse == delay_reason::no_response;
}

/// A receiver's exception counts like one of the work itself, which repeats any tentative work.
bool prefers_repetition(const work_facts& facts) {
  return facts.is_repeatable || facts.doubt == call_doubt::failed_call;
}

/// The receipt would keep the unknown outcome for all repetitions.
work_verdict judge_keyed_result(const work_facts& facts) {
  if (!prefers_repetition(facts) || !passes_on_doubt(facts))
    return {};
  return {is_tentative_work(facts) && runs_in_turn(facts) ? work_step::repeat : work_step::proceed,
          work_problem::passed_on_doubt};
}

work_verdict judge_durable_result(const work_facts& facts) {
  const bool is_late_timeout =
      facts.result->is_unknown && facts.is_durable_request && facts.role != turn_role::handler;
  if (passes_on_doubt(facts) || is_late_timeout) {
    if (prefers_repetition(facts) && is_tentative_work(facts))
      return {work_step::repeat, work_problem::passed_on_doubt};
    return {prefers_repetition(facts) || facts.is_durable_request ? work_step::withhold
                                                                  : work_step::proceed,
            work_problem::passed_on_doubt};
  }
  const bool has_timed_out =
      runs_in_turn(facts) && facts.response.outcome == response_outcome::unknown;
  if (facts.result->is_error() && has_timed_out && facts.is_repeatable)
    return {work_step::proceed, work_problem::refused_in_doubt};
  return {};
}

// -- the end of a turn ----------------------------------------------------------------------------

/// The first turn of the message that changes something consumes it; otherwise the last one does.
work_verdict judge_attempt(const work_facts& facts) {
  const bool is_refused = facts.promise == promise_status::refused;
  const bool has_reply = delivers_result(facts) && (is_refused || facts.is_durable_request);
  // Another turn ends the attempt only by a reply, or if it has cancelled the last request.
  const bool has_cancelled = !facts.has_open_requests && facts.fate == actor_fate::stays;
  if (!runs_in_turn(facts) && !has_reply && !has_cancelled)
    return {};
  if (facts.fate == actor_fate::crashes && !is_refused)
    return {work_step::repeat};
  const bool can_wait = facts.has_open_requests && !facts.has_barrier && !facts.changes;
  return {can_wait ? work_step::proceed : work_step::commit};
}

work_verdict end_after_failure(const work_facts& facts) {
  return {work_step::end, facts.has_effects ? work_problem::failed_after_call : work_problem::none};
}

work_verdict judge_durable(const work_facts& facts) {
  if (facts.ends_attempt && facts.failure == turn_failure::none)
    return {work_step::commit};
  return {facts.ends_attempt || facts.fate != actor_fate::stays ? work_step::repeat
                                                                : work_step::proceed};
}

work_verdict judge_keyed(const work_facts& facts) {
  const bool stays = facts.fate == actor_fate::stays;
  const bool has_outcome = facts.changes || delivers_result(facts);
  const bool is_cut_off = !stays && !has_outcome && facts.role != turn_role::handler;
  if (facts.failure != turn_failure::none || is_cut_off) {
    if (facts.role != turn_role::continuation || facts.failure == turn_failure::repeated)
      return {work_step::repeat};
    // A repetition would abort again, or get the same refusal.
    const bool is_refused =
        facts.response.outcome == response_outcome::refused && !facts.response.excuse;
    return is_refused || facts.failure == turn_failure::aborted ? end_after_failure(facts)
                                                                : work_verdict{work_step::repeat};
  }
  const bool awaits_responses = facts.promise == promise_status::open && facts.has_open_requests;
  const bool needs_commit = facts.changes || facts.has_barrier || !stays;
  return {awaits_responses && facts.is_repeatable && !needs_commit ? work_step::proceed
                                                                   : work_step::commit};
}

bool is_work_over(const work_facts& facts) {
  return facts.fate != actor_fate::stays
         || (!facts.has_open_requests && facts.promise != promise_status::open);
}

/// Nothing repeats such work.
work_verdict judge_other(const work_facts& facts) {
  const bool is_lost_in_crash = facts.fate == actor_fate::crashes && !facts.changes;
  if (runs_in_turn(facts) && (facts.failure != turn_failure::none || is_lost_in_crash))
    return end_after_failure(facts);
  if (facts.changes)
    return {work_step::commit};
  return {is_work_over(facts) ? work_step::end : work_step::proceed};
}

work_problem problem_after_commit(const work_facts& facts) {
  const bool has_crashed = facts.role == turn_role::continuation
                           && facts.fate == actor_fate::crashes && !delivers_result(facts);
  if (facts.failure != turn_failure::none || has_crashed)
    return work_problem::failed_after_commit;
  const bool is_open = facts.promise == promise_status::open;
  const bool is_dropped = facts.closes_promise && facts.promise == promise_status::dropped;
  const bool is_promise_lost =
      runs_in_turn(facts) ? is_open && !facts.lingers : is_open || is_dropped;
  if (facts.fate != actor_fate::stays && (facts.has_open_requests || is_promise_lost))
    return work_problem::cut_off;
  return facts.loses_response ? work_problem::lost_response : work_problem::none;
}

work_verdict judge_conclusion(const work_facts& facts) {
  if (!is_tentative_work(facts))
    return {is_work_over(facts) ? work_step::end : work_step::proceed, problem_after_commit(facts)};
  switch (facts.origin) {
    case work_origin::durable:
      return judge_durable(facts);
    case work_origin::keyed:
      return judge_keyed(facts);
    case work_origin::reminder:
    case work_origin::call:
      break;
  }
  return judge_other(facts);
}

} // namespace

work_verdict judge(const work_facts& facts) {
  const bool is_durable = facts.origin == work_origin::durable;
  assert(facts.status != work_status::ended);
  assert(is_durable || !facts.is_durable_request);
  assert(!facts.lingers || facts.fate != actor_fate::stays);
  assert((facts.result != nullptr) == (facts.moment == work_moment::result));
  switch (facts.moment) {
    case work_moment::result:
      assert(facts.closes_promise && (is_durable || facts.origin == work_origin::keyed));
      return is_durable ? judge_durable_result(facts) : judge_keyed_result(facts);
    case work_moment::preparation:
      assert(is_durable && is_tentative_work(facts));
      return judge_attempt(facts);
    case work_moment::conclusion:
      break;
  }
  return judge_conclusion(facts);
}

} // namespace caf_gossip::detail
