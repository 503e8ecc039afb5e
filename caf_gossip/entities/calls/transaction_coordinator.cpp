#include "caf_gossip/entities/calls/transaction_coordinator.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>

#include "caf_gossip/entities/failure_cause.hpp"

namespace caf_gossip::detail {

namespace {

/// Further transactions of a participant that is this late fail at once, and fill no queue.
constexpr std::chrono::seconds stuck_loan{1};

/// A late participant waits for the others twice as long as its own grant has taken. So the slowest
/// outlasts a new grant of the others, and a stuck one delays a fast one only briefly.
bool is_held_too_long(const auto& held, time_point now) {
  return held.granted_at != never
         && now - held.granted_at >= std::min<duration>(2 * (held.granted_at - held.requested_at),
                                                        transaction_coordinator::hold_max);
}

auto not_lent() {
  return fail(errc::timeout, "a participant is not available");
}

auto commit_failure(const write_result& result) {
  if (result.status == write_status::refused)
    return fail(errc::invalid_argument, "the store has refused the transaction: " + result.reason);
  if (result.status == write_status::conflict)
    return fail(errc::invalid_state,
                with_cause(errc::write_conflict, "another host has changed a participant"));
  return fail(errc::timeout,
              with_cause(errc::store_unavailable,
                         "the store has not confirmed the commit: " + result.reason));
}

} // namespace

// -- calls ----------------------------------------------------------------------------------------

void transaction_coordinator::submit(std::unique_ptr<transaction_call> call, time_point now) {
  const auto reject = [&](tl::unexpected<error> reason) -> transaction_response& {
    return actions_.responses.emplace_back(
        transaction_response{std::move(call), std::move(reason)});
  };
  if (const auto count = call->participants.size(); count == 0 || count > participants_max)
    reject(fail(errc::invalid_argument, "the call names " + std::to_string(count)
                                            + " participants; expected 1 to "
                                            + std::to_string(participants_max)));
  else if (waiting_.size() >= waiting_max)
    reject(fail(errc::limit_reached, std::to_string(waiting_max) + " transactions already wait"));
  else if (const auto* stuck = missing_loan(*call, now - stuck_loan))
    reject(not_lent()).late = *stuck;
  else if (!keys_.emplace(call->participants.front(), call->key.id).second)
    reject(tl::unexpected<error>{call_in_progress()});
  else
    waiting_.push_back({std::move(call), now + wait_max});
}

transaction_coordinator::transaction_list::iterator
transaction_coordinator::respond(transaction_list& list, transaction_list::iterator target,
                                 expected<std::string> response, bool is_final) {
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
    missing_ -= found->second.is_used ? 1 : 0;
  }
}

template <class Predicate>
void transaction_coordinator::release_if(const Predicate& is_released) {
  std::erase_if(loans_, [&](const auto& item) {
    const auto& [entity, held] = item;
    if (!is_released(held))
      return false;
    actions_.notices[entity.type].released.push_back({entity.key, held.number});
    return true;
  });
}

void transaction_coordinator::renew_and_expire(time_point now) {
  next_renewal_ = now + renewal_interval;
  while (!waiting_.empty() && waiting_.front().deadline <= now) {
    const auto* late = missing_loan(*waiting_.front().call, now);
    respond(waiting_, waiting_.begin(),
            late != nullptr ? not_lent() : fail(errc::timeout, "the coordinator is overloaded"),
            false);
    if (late != nullptr)
      actions_.responses.back().late = *late;
  }
  release_if([&](const loan& held) {
    return !held.is_used
           && (is_held_too_long(held, now)
               || (held.granted_at == never && held.requested_at < now - 2 * wait_max));
  });
  for (const auto& [entity, held] : loans_)
    if (held.requested_at <= now - patience)
      actions_.notices[entity.type].borrowed.push_back({entity.key, held.number});
}

// -- rounds ---------------------------------------------------------------------------------------

coordinator_actions transaction_coordinator::proceed(time_point now) {
  for (bool has_begun = false;; has_begun = true) {
    if (phase_ == phase::borrowing && (missing_ == 0 || now >= borrowing_until_))
      begin_load();
    if (phase_ != phase::idle || has_begun)
      break;
    begin_round(now);
  }
  if (now >= next_renewal_)
    renew_and_expire(now);
  return std::exchange(actions_, {});
}

time_point transaction_coordinator::next_deadline() const {
  if (loans_.empty() && waiting_.empty())
    return never;
  return std::min(next_renewal_, phase_ == phase::borrowing ? borrowing_until_ : never);
}

void transaction_coordinator::begin_round(time_point now) {
  assert(round_.empty() && missing_ == 0);
  std::size_t rows = 0;
  std::size_t size_max = round_rows_max;
  for (auto next = waiting_.begin(); next != waiting_.end() && rows < rows_max_;) {
    const auto target = next++;
    if (missing_loan(*target->call, now) != nullptr)
      continue;
    size_max = std::min(size_max, target->round_size_max);
    if (round_.size() >= size_max)
      break;
    for (const auto& participant : target->call->participants) {
      const auto [held, is_new] = loans_.try_emplace(participant, loan{++last_loan_, now});
      rows += std::exchange(held->second.is_used, true) ? 0U : 1U;
      missing_ += is_new ? 1 : 0;
      if (is_new)
        actions_.notices[participant.type].borrowed.push_back({participant.key, last_loan_});
    }
    round_.splice(round_.end(), waiting_, target);
  }
  phase_ = round_.empty() ? phase::idle : phase::borrowing;
  borrowing_until_ = now + patience;
  if (waiting_.empty())
    release_if([](const loan& held) { return !held.is_used; });
}

void transaction_coordinator::begin_load() {
  if (std::exchange(missing_, 0) > 0) {
    for (auto& [entity, held] : loans_) {
      held.is_late |= held.granted_at == never;
      held.is_used = false;
    }
    transaction_list late;
    for (auto next = round_.begin(); next != round_.end();)
      if (const auto target = next++; missing_loan(*target->call, never) != nullptr)
        late.splice(late.end(), round_, target);
      else
        for (const auto& participant : target->call->participants)
          loans_.at(participant).is_used = true;
    requeue(late);
    release_if([](const loan& held) { return !held.is_used && !held.is_late; });
  }
  phase_ = round_.empty() ? phase::idle : phase::loading;
  for (const auto& [entity, held] : loans_)
    if (held.is_used)
      actions_.rows.push_back(entity);
  loading_ = actions_.rows;
  for (const auto& entry : round_)
    if (entry.call->key.needs_lookup)
      actions_.receipts.push_back({entry.call->participants.front(), entry.call->key.id});
}

void transaction_coordinator::loaded(expected<transaction_rows> rows) {
  assert(phase_ == phase::loading);
  if (!rows) {
    const auto& [code, text] = rows.error();
    for (auto& entry : round_)
      entry.round_size_max = round_.size() / 2;
    if (round_.size() == 1)
      respond(round_, round_.begin(), fail(code, with_cause(errc::store_unavailable, text)), false);
    return end_round();
  }
  std::size_t bytes = 1;
  for (const auto& row : rows->rows)
    bytes += row.state.size();
  rows_max_ = std::clamp<std::size_t>(loading_.size() * round_bytes_max / bytes, 1, round_rows_max);
  transaction_batch batch{loading_, std::move(rows->rows)};
  auto receipt = rows->receipts.begin();
  for (auto next = round_.begin(); next != round_.end();) {
    auto& call = *next->call;
    if (const auto found = call.key.needs_lookup ? std::move(*receipt++) : std::nullopt)
      next = respond(round_, next, read_receipt(call.key, found->value), true);
    else if (auto response = batch.run(call))
      next++->response = std::move(*response);
    else
      next = respond(round_, next, std::move(response), false);
  }
  if (round_.empty())
    return end_round();
  phase_ = phase::committing;
  actions_.groups = batch.take_groups(shards_, random_);
  for (auto& entry : round_)
    entry.group = batch.group_of(*entry.call);
  sent_.assign(actions_.groups.size(), {});
  for (std::size_t group = 0; group < sent_.size(); ++group)
    for (const auto& change : actions_.groups[group])
      for (const auto& message : change.sent)
        sent_[group].emplace_back(change.type, message.receiver);
}

/// A group that has not succeeded is never repeated. Its transactions run again, and their receipts
/// let at most one of the two commits land.
void transaction_coordinator::committed(const std::vector<write_result>& results) {
  assert(phase_ == phase::committing && results.size() == sent_.size());
  std::vector<std::size_t> group_sizes(results.size());
  for (const auto& entry : round_)
    ++group_sizes[entry.group];
  for (auto next = round_.begin(); next != round_.end();) {
    const auto& result = results[next->group];
    // A committed group conflicts when the store repeats it after its rows have changed again.
    next->is_in_doubt |= result.status != write_status::refused;
    next->call->key.needs_lookup = true;
    next->round_size_max = group_sizes[next->group] / 2;
    if (result.status == write_status::done)
      next = respond(round_, next, std::move(next->response), true);
    else if (next->round_size_max == 0)
      next = respond(round_, next, commit_failure(result), false);
    else
      ++next;
  }
  for (std::size_t group = 0; group < results.size(); ++group)
    if (results[group].status == write_status::done)
      for (auto& [sender_type, receiver] : sent_[group])
        actions_.receivers[sender_type].push_back(std::move(receiver));
  end_round();
}

/// Other transactions could use its late participants in turn, so that they are never all lent.
void transaction_coordinator::keep_late_loans() {
  if (std::ranges::all_of(loans_, [](const auto& item) { return item.second.is_used; }))
    return;
  const time_point last_renewal = next_renewal_ - renewal_interval;
  const auto is_awaited = [this](const row_id& participant) {
    const auto found = loans_.find(participant);
    return found != loans_.end() && !found->second.is_used;
  };
  const auto oldest = std::ranges::find_if(waiting_, [&](const transaction& entry) {
    return std::ranges::any_of(entry.call->participants, is_awaited)
           && missing_loan(*entry.call, last_renewal - hold_max) == nullptr;
  });
  if (oldest == waiting_.end())
    return;
  for (const auto& participant : oldest->call->participants)
    if (const auto found = loans_.find(participant);
        found != loans_.end() && found->second.is_late
        && !is_held_too_long(found->second, last_renewal))
      found->second.is_used = false;
}

void transaction_coordinator::end_round() {
  keep_late_loans();
  requeue(round_);
  release_if([](const loan& held) { return held.is_used; });
  phase_ = phase::idle;
}

void transaction_coordinator::requeue(transaction_list& list) {
  waiting_.merge(list, [](const transaction& left, const transaction& right) {
    return left.deadline < right.deadline;
  });
}

} // namespace caf_gossip::detail
