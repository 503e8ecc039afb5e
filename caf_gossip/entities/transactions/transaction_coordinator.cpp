#include "caf_gossip/entities/transactions/transaction_coordinator.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <variant>

#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"

namespace caf_gossip::detail {

namespace {

/// Further transactions of a participant that is this late fail at once, and fill no queue.
duration stuck_after(duration usual_delay) {
  return std::max<duration>(std::chrono::seconds{1}, 4 * usual_delay);
}

/// A late participant waits for the others twice as long as its own grant has taken. So the slowest
/// outlasts a new grant of the others, and a stuck one delays a fast one only briefly.
duration hold_time(const auto& held) {
  return std::min<duration>(2 * (held.granted_at - held.requested_at),
                            transaction_coordinator::wait_max);
}

/// A renewal costs two messages for each owner and type, which would keep slow hosts slow.
bool is_renewal_due(duration usual_delay, time_point last_check, time_point now) {
  constexpr auto interval = transaction_coordinator::renewal_interval;
  const auto period = usual_delay > interval ? 4 * interval : interval;
  return now.time_since_epoch() / period != last_check.time_since_epoch() / period;
}

bool is_held_too_long(const auto& held, time_point now) {
  return held.granted_at != never && now - held.granted_at >= hold_time(held);
}

bool has_no_state(const auto& held) {
  return held.row && held.row->state.empty();
}

auto coordinator_overload() {
  return fail(errc::limit_reached, "the coordinator is overloaded");
}

auto not_lent() {
  return fail(errc::timeout, "a participant is not available");
}

auto commit_failure(const write_result& result) {
  if (result.status == write_status::refused)
    return fail(errc::invalid_argument, "the store has refused the transaction: " + result.reason);
  if (result.status == write_status::conflict)
    return fail_with(errc::invalid_state, failure_cause::conflict,
                     "another host has changed a participant");
  return fail_with(errc::timeout, failure_cause::store,
                   "the store has not confirmed the commit: " + result.reason);
}

} // namespace

// -- calls ----------------------------------------------------------------------------------------

expected<void> transaction_coordinator::check_size(const transaction_call& call) {
  if (const auto count = call.entity_count(); count == 0 || count > participants_max)
    return fail(errc::invalid_argument, "the call names " + std::to_string(count)
                                            + " participants; expected 1 to "
                                            + std::to_string(participants_max));
  return {};
}

void transaction_coordinator::submit(std::unique_ptr<transaction_call> call, time_point now) {
  const auto reject = [&](tl::unexpected<error> reason) -> transaction_response& {
    return actions_.responses.emplace_back(
        transaction_response{std::move(call), std::move(reason)});
  };
  if (const auto valid = check_size(*call); !valid)
    reject(tl::unexpected<error>{valid.error()});
  else if (waiting_.size() >= waiting_max)
    reject(fail(errc::limit_reached, std::to_string(waiting_max) + " transactions already wait"));
  else if (const auto* stuck = missing_loan(*call, now - stuck_after(grant_delay_)))
    reject(not_lent()).late = *stuck;
  else if (!keys_.emplace(call->participants.front(), call->key.id).second)
    reject(tl::unexpected<error>{call_in_progress()});
  else
    waiting_.push_back({std::move(call), now + wait_max});
}

transaction_coordinator::transaction_list::iterator
transaction_coordinator::respond(transaction_list& list, transaction_list::iterator target,
                                 expected<std::string> response, bool is_final) {
  leave_loans(*target);
  end_reservation(*target);
  keys_.erase({target->call->participants.front(), target->call->key.id});
  actions_.responses.push_back(
      {std::move(target->call), std::move(response), is_final, target->is_in_doubt});
  return list.erase(target);
}

// -- loans ----------------------------------------------------------------------------------------

const row_id* transaction_coordinator::missing_loan(const transaction_call& call,
                                                    time_point limit) const {
  for (const auto& participant : call.participants)
    if (const auto found = loans_.find(participant); found != loans_.end() && found->second.is_late
                                                     && found->second.granted_at == never
                                                     && found->second.requested_at <= limit)
      return &found->first;
  return nullptr;
}

void transaction_coordinator::granted(const std::string& type, const std::vector<loan_ref>& loans,
                                      time_point now) {
  for (const auto& grant : loans) {
    const auto found = loans_.find({type, grant.key});
    if (found == loans_.end() || found->second.number != grant.number
        || found->second.granted_at != never)
      continue;
    found->second.granted_at = now;
    found->second.factory = grant.factory;
    found->second.problem = grant.problem;
    grant_delay_ += (now - found->second.requested_at - grant_delay_) / 16;
    missing_ -= found->second.users > 0 ? 1U : 0U;
  }
}

bool transaction_coordinator::transaction::has_rows() const {
  return std::ranges::all_of(loans, [](auto held) { return held->second.row.has_value(); });
}

bool transaction_coordinator::has_exhausted_loan(const transaction_call& call) const {
  return std::ranges::any_of(call.participants, [this](const row_id& participant) {
    const auto found = loans_.find(participant);
    return found != loans_.end() && found->second.users > 0
           && found->second.commits >= loan_commits_max;
  });
}

std::size_t transaction_coordinator::use_loans(transaction& entry, time_point now) {
  end_reservation(entry);
  std::size_t added = 0;
  entry.loans.reserve(entry.call->participants.size());
  for (const auto& participant : entry.call->participants) {
    const auto [held, is_new] = loans_.try_emplace(participant, loan{++last_loan_, now});
    entry.loans.push_back(held);
    added += held->second.users++ == 0 ? 1U : 0U;
    if (is_new) {
      held->second.is_presumed_new = histories_[participant.type].new_streak >= new_streak_min;
      borrow(participant, held->second);
    }
    missing_ += is_new && held->second.granted_at == never ? 1U : 0U;
  }
  return added;
}

void transaction_coordinator::leave_loans(transaction& entry) {
  for (const auto held : std::exchange(entry.loans, {}))
    if (--held->second.users == 0) {
      held->second.row.reset();
      held->second.is_finished = true;
      finished_.push_back(held);
    }
}

void transaction_coordinator::borrow(const row_id& entity, loan& held) {
  if (is_call_queue(entity.key)) {
    held.granted_at = held.requested_at;
    held.factory = factory_status::committed;
    return;
  }
  actions_.notices[entity.type].borrowed.push_back({entity.key, held.number,
                                                    held.wants_factory || held.is_presumed_new
                                                        ? factory_status::wanted
                                                        : factory_status::unknown});
}

void transaction_coordinator::note_blocked(transaction_list& list,
                                           transaction_list::iterator target, time_point now) {
  auto& entry = *target;
  entry.is_postponed = true;
  entry.blocked_since = std::min(entry.blocked_since, now);
  if (!entry.reserved.empty() || missing_loan(*entry.call, entry.blocked_since) != nullptr)
    return;
  if (entry.reservation_time == duration{}) {
    entry.deadline = now + wait_max;
    list.splice(list.end(), list, target);
  }
  const auto waited = now - std::exchange(entry.blocked_since, now);
  entry.reservation_time = std::clamp<duration>(2 * waited, entry.reservation_time, wait_max);
  for (const auto& participant : entry.call->participants) {
    const auto [held, is_new] =
        loans_.try_emplace(participant, loan{++last_loan_, now, never, true});
    ++entry.reserved.emplace_back(held)->second.reservations;
    if (is_new)
      borrow(participant, held->second);
  }
}

/// The next renewal releases the loans that nobody needs.
void transaction_coordinator::end_reservation(transaction& entry) {
  for (const auto held : std::exchange(entry.reserved, {}))
    --held->second.reservations;
}

void transaction_coordinator::request_factories(const std::vector<loan_map::iterator>& loans,
                                                time_point now) {
  for (const auto position : loans) {
    auto& [entity, held] = *position;
    if (held.users > 0 || held.granted_at == never)
      continue;
    // After a release the owner forgets that the factory has run, so two participants
    // would need their factories in turn forever.
    held.is_finished = false;
    if (held.factory != factory_status::not_run)
      continue;
    actions_.notices[entity.type].released.push_back({entity.key, held.number});
    held = {.number = ++last_loan_,
            .requested_at = now,
            .is_late = true,
            .reservations = held.reservations,
            .wants_factory = true};
    borrow(entity, held);
  }
}

expected<void> transaction_coordinator::check_new_participants(const transaction& entry) {
  for (const auto position : entry.loans) {
    const auto& [entity, held] = *position;
    auto& [initializes, new_streak] = histories_[entity.type];
    new_streak =
        has_no_state(held) && (held.wants_factory || held.is_presumed_new) ? new_streak + 1 : 0;
    if (held.wants_factory && held.commits == 0 && held.factory == factory_status::committed)
      initializes = initializes.value_or(false) || !has_no_state(held);
    if (!has_no_state(held) || held.factory == factory_status::committed)
      continue;
    if (held.factory == factory_status::failed)
      return fail(errc::entity_failed, entity.type + ": " + held.problem);
    if (held.factory >= factory_status::unavailable
        && initializes.value_or(held.factory == factory_status::migrating))
      return fail(errc::timeout,
                  entity.type + ": a new participant needs its factory, but its owner is leaving");
    actions_.uninitialized.emplace_back(entity, held.factory);
  }
  return {};
}

void transaction_coordinator::release_finished() {
  for (const auto held : std::exchange(finished_, {}))
    if (std::exchange(held->second.is_finished, false) && held->second.reservations == 0)
      release(held);
}

transaction_coordinator::loan_map::iterator
transaction_coordinator::release(loan_map::iterator held) {
  assert(held->second.users == 0 && held->second.reservations == 0);
  if (!is_call_queue(held->first.key))
    actions_.notices[held->first.type].released.push_back({held->first.key, held->second.number});
  return loans_.erase(held);
}

void transaction_coordinator::expire_waiting(time_point now) {
  while (!waiting_.empty() && waiting_.front().deadline <= now) {
    pace_.note_failure();
    const auto* late = missing_loan(*waiting_.front().call, now);
    respond(waiting_, waiting_.begin(),
            late != nullptr ? not_lent()
            : !pace_.is_delayed_by_outage(now)
                ? coordinator_overload()
                : fail_with(errc::timeout, failure_cause::store, "the store is too slow"),
            false);
    if (late != nullptr)
      actions_.responses.back().late = *late;
  }
  // A participant may await a reserved one. So this wait does not lengthen the next reservation.
  for (auto& entry : waiting_)
    if (!entry.reserved.empty() && now >= entry.blocked_since + entry.reservation_time) {
      end_reservation(entry);
      entry.blocked_since = now;
    }
}

void transaction_coordinator::renew_and_expire(time_point now) {
  const bool renews = is_renewal_due(grant_delay_, next_renewal_ - renewal_interval, now);
  next_renewal_ = now + renewal_interval;
  expire_waiting(now);
  std::set<row_id> unwanted;
  for (const auto& [entity, held] : loans_)
    if (held.users == 0
        && (held.granted_at <= now - hold_max || held.requested_at < now - 2 * wait_max))
      unwanted.insert(entity);
  for (auto entry = waiting_.begin(); entry != waiting_.end() && !unwanted.empty(); ++entry)
    for (const auto& participant : entry->call->participants)
      unwanted.erase(participant);
  for (auto next = loans_.begin(); next != loans_.end();) {
    auto& [entity, held] = *next;
    const bool is_needless =
        waiting_.empty() || is_held_too_long(held, now) || unwanted.contains(entity);
    if (held.users == 0 && held.reservations == 0 && is_needless) {
      next = release(next);
      continue;
    }
    if (renews && held.requested_at <= now - patience)
      borrow(entity, held);
    ++next;
  }
}

// -- rounds ---------------------------------------------------------------------------------------

coordinator_actions transaction_coordinator::proceed(time_point now) {
  assert(finished_.empty());
  do {
    if (phase_ == round_phase::borrowing && (missing_ == 0 || now >= borrowing_until_))
      begin_load(now);
    if (committing_.empty() && !batched_.empty())
      begin_commit(now);
    if (phase_ == round_phase::idle)
      begin_round(now);
  } while (phase_ == round_phase::borrowing && missing_ == 0);
  if (now >= next_renewal_)
    renew_and_expire(now);
  return std::exchange(actions_, {});
}

time_point transaction_coordinator::next_deadline() const {
  if (loans_.empty() && waiting_.empty())
    return never;
  return std::min(next_renewal_, phase_ == round_phase::borrowing ? borrowing_until_ : never);
}

void transaction_coordinator::begin_round(time_point now) {
  assert(round_.empty() && missing_ == 0);
  std::size_t rows = batch_.size();
  std::size_t size_max = batch_rows_max;
  for (const auto& entry : batched_)
    size_max = std::min(size_max, entry.batch_size_max);
  for (auto next = waiting_.begin(); next != waiting_.end() && rows < rows_max_;) {
    const auto target = next++;
    if (missing_loan(*target->call, now) != nullptr) {
      note_blocked(waiting_, target, now);
      continue;
    }
    const auto age_max = target->call->age_max;
    const auto waited = now + wait_max - target->deadline;
    // A postponed call is shed only behind a full batch.
    if (age_max && pace_.is_too_late(waited, *age_max)
        && (!target->is_postponed
            || batched_.size() + round_.size() >= pace_.batch_size_max(*age_max))) {
      respond(waiting_, target, coordinator_overload(), false);
      continue;
    }
    size_max =
        std::min({size_max, target->batch_size_max,
                  pace_.batch_size_max(std::min<duration>(age_max.value_or(wait_max), wait_max))});
    // Later transactions must not pass it, because they could exhaust its other loans in turn.
    if (batched_.size() + round_.size() >= size_max || has_exhausted_loan(*target->call))
      break;
    rows += use_loans(*target, now);
    round_.splice(round_.end(), waiting_, target);
  }
  phase_ = round_.empty() ? round_phase::idle : round_phase::borrowing;
  borrowing_until_ = now + patience;
}

void transaction_coordinator::postpone_late(time_point now) {
  for (auto& [entity, held] : loans_)
    held.is_late |= held.granted_at == never;
  transaction_list late;
  for (auto next = round_.begin(); next != round_.end();)
    if (const auto target = next++; missing_loan(*target->call, never) != nullptr) {
      late.splice(late.end(), round_, target);
      note_blocked(late, target, now);
    }
  requeue(late);
  for (const auto held : finished_)
    held->second.is_finished = !held->second.is_late;
  release_finished();
}

void transaction_coordinator::begin_load(time_point now) {
  if (std::exchange(missing_, 0) > 0)
    postpone_late(now);
  loading_.clear();
  round_request request;
  for (auto held = loans_.begin(); held != loans_.end(); ++held)
    if (held->second.users > 0 && !held->second.row)
      request.rows.push_back(loading_.emplace_back(held)->first);
  for (const auto& entry : round_)
    if (entry.call->key.needs_lookup)
      request.receipts.push_back({entry.call->participants.front(), entry.call->key.id});
  phase_ = round_phase::loading;
  if (request.rows.empty() && request.receipts.empty())
    run_round({}, now);
  else
    actions_.round = std::move(request);
}

void transaction_coordinator::on_reply(store_reply reply, time_point now) {
  if (auto* round = std::get_if<round_reply>(&reply))
    loaded(std::move(round->rows), now);
  else
    committed(std::get<write_reply>(reply).results, now);
}

void transaction_coordinator::loaded(expected<transaction_rows> rows, time_point now) {
  assert(phase_ == round_phase::loading && (!rows || rows->rows.size() == loading_.size()));
  if (!rows) {
    pace_.note_failure();
    const auto& failure = rows.error();
    for (auto& entry : round_)
      entry.batch_size_max = round_.size() / 2;
    if (round_.size() == 1)
      respond(round_, round_.begin(), fail_with(failure.code, failure_cause::store, failure.text),
              false);
    requeue(round_);
    return run_round({}, now);
  }
  std::size_t bytes = 1;
  for (std::size_t index = 0; index < loading_.size(); ++index)
    bytes += loading_[index]->second.row.emplace(std::move(rows->rows[index])).state.size();
  if (!loading_.empty())
    rows_max_ =
        std::clamp<std::size_t>(loading_.size() * batch_bytes_max / bytes, 1, batch_rows_max);
  run_round(std::move(rows->receipts), now);
}

void transaction_coordinator::run_round(std::vector<std::optional<stored_receipt>> receipts,
                                        time_point now) {
  std::vector<loan_map::iterator> stateless;
  const auto needs_factory = [](auto held) {
    return has_no_state(held->second) && held->second.factory == factory_status::not_run;
  };
  auto receipt = receipts.begin();
  for (auto next = round_.begin(); next != round_.end();) {
    const auto& key = next->call->key;
    if (const auto found = key.needs_lookup ? std::move(*receipt++) : std::nullopt)
      next = respond(round_, next, read_receipt(key, found->value), true);
    else if (std::ranges::any_of(next->loans, needs_factory))
      std::ranges::copy_if((next++)->loans, std::back_inserter(stateless),
                           [](auto held) { return has_no_state(held->second); });
    else if (next->has_rows())
      next = run(next);
    else // A commit has failed during the load.
      ++next;
  }
  requeue(round_);
  request_factories(stateless, now);
  release_finished();
  phase_ = round_phase::idle;
}

transaction_coordinator::transaction_list::iterator
transaction_coordinator::run(transaction_list::iterator target) {
  for (const auto held : target->loans)
    batch_.add_row(held->first, held->second.row.value());
  auto response =
      check_new_participants(*target).and_then([&] { return batch_.run(*target->call); });
  if (!response) {
    for (const auto held : target->loans)
      batch_.remove_row(held->first);
    return respond(round_, target, std::move(response), false);
  }
  target->response = std::move(*response);
  batched_.splice(batched_.end(), round_, target++);
  return target;
}

// -- commits --------------------------------------------------------------------------------------

void transaction_coordinator::begin_commit(time_point now) {
  pace_.note_start(now);
  committing_.swap(batched_);
  const auto& groups = actions_.commit.emplace().groups = batch_.take_groups(shards_, random_);
  for (auto& entry : committing_)
    entry.group = batch_.group_of(*entry.call);
  batch_ = {};
  sent_.assign(groups.size(), {});
  for (std::size_t group = 0; group < sent_.size(); ++group)
    for (const auto& change : groups[group]) {
      auto& held = loans_.at({change.type, change.row.key});
      held.row = stored_state{change.row.state, change.row.tag};
      if (is_call_queue(change.row.key)) // No request waits for it, and its owner sends the hints.
        continue;
      ++held.commits;
      for (const auto& message : change.sent)
        sent_[group].emplace_back(change.type, message.receiver);
    }
}

/// A group that has not succeeded is never repeated. Its transactions run again, and their receipts
/// let at most one of the two commits land.
void transaction_coordinator::committed(const std::vector<write_result>& results, time_point now) {
  assert(!committing_.empty() && results.size() == sent_.size());
  discard_failed_rows(results);
  if (std::ranges::count(results, write_status::done, &write_result::status) > 0)
    pace_.note_success(committing_.size(), now);
  else if (std::ranges::count(results, write_status::unknown, &write_result::status) > 0)
    pace_.note_failure();
  std::vector<std::size_t> group_sizes(results.size());
  for (const auto& entry : committing_)
    ++group_sizes[entry.group];
  for (auto next = committing_.begin(); next != committing_.end();) {
    const auto& result = results[next->group];
    // A committed group conflicts when the store repeats it after its rows have changed again.
    next->is_in_doubt |= result.status != write_status::refused;
    next->call->key.needs_lookup = true;
    next->batch_size_max = group_sizes[next->group] / 2;
    if (result.status == write_status::done)
      next = respond(committing_, next, std::move(next->response), true);
    else if (next->batch_size_max == 0)
      next = respond(committing_, next, commit_failure(result), false);
    else
      ++next;
  }
  for (std::size_t group = 0; group < results.size(); ++group)
    if (results[group].status == write_status::done)
      for (auto& [sender_type, receiver] : sent_[group])
        actions_.receivers[sender_type].push_back(std::move(receiver));
  requeue(committing_);
  release_finished();
}

void transaction_coordinator::discard_failed_rows(const std::vector<write_result>& results) {
  for (const auto& entry : committing_)
    if (results[entry.group].status != write_status::done)
      for (const auto held : entry.loans)
        held->second.row.reset();
  if (std::ranges::all_of(batched_, &transaction::has_rows))
    return;
  batch_ = {};
  requeue(batched_);
}

void transaction_coordinator::requeue(transaction_list& list) {
  const auto is_earlier = [](const transaction& left, const transaction& right) {
    return left.deadline < right.deadline;
  };
  for (auto& entry : list) {
    leave_loans(entry);
    entry.is_postponed = true;
  }
  list.sort(is_earlier);
  waiting_.merge(list, is_earlier);
}

} // namespace caf_gossip::detail
