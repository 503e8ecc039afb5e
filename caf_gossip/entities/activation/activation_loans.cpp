// How `activation_table` lends entities to transactions.
#include <algorithm>
#include <cassert>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "caf_gossip/entities/activation/activation_table.hpp"

namespace caf_gossip {

namespace {

using loan_stage = detail::entity_loan::stage;

constexpr std::chrono::milliseconds loan_poll{20};
/// Grants wait up to this long for further suspensions, so that one notice has them all.
constexpr std::chrono::milliseconds grant_gathering{2};
/// Back-to-back loans leave an entity this long for durable messages, and for a guarded wakeup or
/// a message that runs alone.
constexpr std::chrono::milliseconds inbox_share{5};
constexpr std::chrono::milliseconds wakeup_share{500};

bool yields_to_suspect(const detail::entity_loan& loan, const std::string& key,
                       detail::inbox_table& inboxes, time_point now) {
  return loan.is == loan_stage::requested && now < loan.since + wakeup_share
         && inboxes.try_isolate(key, now);
}

} // namespace

bool activation_table::lends_while_draining(shard_id shard) const {
  return placement_.is_draining(shard) && !placement_.is_revoked(shard)
         && !shards_[shard].activations.empty();
}

void activation_table::relay_loans(const member_ref& borrower,
                                   const detail::entity_notice& notice) {
  std::map<member_ref, detail::entity_notice> relayed;
  for (const auto field : {&detail::entity_notice::released, &detail::entity_notice::borrowed})
    for (const auto& loan : notice.*field)
      if (const auto* previous = placement_.awaited_member(shard_of(loan.key, config_.shards)))
        (relayed[*previous].*field).push_back(loan);
  for (auto& [member, loans] : relayed) {
    loans.relayed_for = borrower.id;
    actions_.emplace_back(
        entity_action::notify{member, std::make_unique<detail::entity_notice>(std::move(loans))});
  }
}

void activation_table::borrow(const member_ref& borrower, const detail::loan_ref& wanted,
                              time_point now) {
  const auto shard = shard_of(wanted.key, config_.shards);
  // The last host leaves, and its remaining activations may need a participant without an owner.
  if (hurry_at_ != never && !placement_.has_hosts() && size() > 0 && !shards_[shard].is_local)
    return grants_[borrower].push_back(wanted);
  if (config_.stale_reads
      || (loans_.size() >= detail::entity_loan::count_max && !loans_.contains(wanted.key))
      || (!accepts_work(shard, now) && !lends_while_draining(shard)))
    return;
  const detail::entity_loan::request request{borrower, wanted.number,
                                             now + detail::entity_loan::term};
  auto& loan =
      loans_.try_emplace(wanted.key, detail::entity_loan{shard, request, now}).first->second;
  next_loan_poll_ = std::min<time_point>(next_loan_poll_, now + loan_poll);
  if (loan.is != loan_stage::reloading && loan.current.number == wanted.number) {
    loan.current = request;
    if (loan.is == loan_stage::granted) // The grant may have been lost.
      grants_[borrower].push_back(wanted);
  } else if (!loan.next || loan.next->borrower == borrower || loan.next->expiry <= now) {
    loan.next = request;
  }
  advance_loan(wanted.key, now);
}

void activation_table::release_loan(const detail::loan_ref& released, time_point now) {
  const auto found = loans_.find(released.key);
  if (found == loans_.end())
    return;
  auto& loan = found->second;
  if (loan.next && loan.next->number == released.number)
    loan.next.reset();
  if (loan.current.number == released.number)
    loan.current.expiry = now;
  advance_loan(released.key, now);
}

void activation_table::advance_loans(time_point now) {
  const bool polls = now >= next_loan_poll_;
  if (polls)
    next_loan_poll_ = loans_.empty() ? never : now + loan_poll;
  for (const auto& key : std::exchange(blocked_loans_, {}))
    advance_loan(key, now);
  if (!polls)
    return;
  for (auto next = loans_.begin(); next != loans_.end();)
    if (const auto entry = next++; now >= entry->second.since + loan_poll)
      advance_loan(std::string{entry->first}, now);
}

void activation_table::advance_loan(const std::string& key, time_point now) {
  const auto found = loans_.find(key);
  if (found == loans_.end())
    return;
  auto& loan = found->second;
  const auto shard = loan.shard;
  const auto& activations = shards_[shard].activations;
  const auto active = activations.find(key);
  auto* const target = active != activations.end() ? &*active->second : nullptr;
  const bool is_suspended = target != nullptr && target->suspension == suspension_state::suspended;
  const bool is_over = now >= loan.current.expiry
                       || (loan.is == loan_stage::requested && !placement_.is_running(shard)
                           && !lends_while_draining(shard));
  if (loan.is != loan_stage::reloading && is_over) {
    loan.is = loan_stage::reloading;
    loan.since = now;
    storage_.end_loan(shard, key, is_suspended, now);
  }
  if (yields_to_suspect(loan, key, inboxes_, now)) {
    blocked_loans_.insert(key);
  } else if (loan.is == loan_stage::requested) {
    if (target != nullptr && !is_suspended)
      return request_suspension(*target, now - loan.since, now);
    if (storage_.try_lend(shard, key)) {
      loan.is = loan_stage::granted;
      grants_[loan.current.borrower].push_back({key, loan.current.number});
    } else {
      blocked_loans_.insert(key);
    }
  } else if (loan.is == loan_stage::reloading && is_suspended) {
    if (now >= loan.since + config_.wait) // Its messages now fail as during any other outage.
      fence(key, now);
  } else if (loan.is == loan_stage::reloading && loan.next) {
    loan = {shard, *loan.next, now};
    advance_loan(key, now);
  } else if (loan.is == loan_stage::reloading) {
    loans_.erase(found);
  }
}

void activation_table::request_suspension(activation& target, duration waited, time_point now) {
  if (target.suspension != suspension_state::none)
    return;
  // An activation that is still not passivated waits for a response, perhaps of this transaction.
  const bool is_lingering =
      target.is >= phase::evicting && target.is <= phase::finishing && waited >= loan_poll;
  if ((target.is != phase::active && !is_lingering)
      || (waited < inbox_share && inboxes_.is_running(target.key))
      || (waited < wakeup_share && !guard_.is_paused() && awaits_wakeup(target))) {
    blocked_loans_.insert(target.key);
    if (waited < inbox_share)
      next_loan_poll_ = std::min<time_point>(next_loan_poll_, now + inbox_share);
    return;
  }
  if (fresh_suspensions_++ == 0)
    grants_due_ = now + grant_gathering;
  target.suspension = suspension_state::requested;
  actions_.emplace_back(entity_action::suspend{target.key, target.index});
}

bool activation_table::suspended(const std::string& key, time_point now) {
  auto& target = *find(key);
  assert(target.suspension == suspension_state::requested);
  fresh_suspensions_ -= fresh_suspensions_ > 0 ? 1U : 0U;
  const auto loan = loans_.find(key);
  const bool is_wanted = loan != loans_.end() && !target.is_fenced
                         && !yields_to_suspect(loan->second, key, inboxes_, now);
  target.suspension = is_wanted ? suspension_state::suspended : suspension_state::none;
  advance_loan(key, now);
  return is_wanted;
}

void activation_table::resume_after_loan(const std::string& key, std::optional<std::string> record,
                                         time_point now) {
  auto& target = *find(key);
  assert(target.suspension == suspension_state::suspended);
  if (target.is_fenced || target.is == phase::terminated)
    return;
  if (record) {
    const auto shard = shard_of(key, config_.shards);
    guard_.reloaded(key, *record);
    set_bytes(target, record->size());
    if (placement_.is_running(shard))
      wakeups_.record({shard, key}, wake_times_of(*record), wall(now));
  }
  target.suspension = suspension_state::none;
  actions_.emplace_back(entity_action::resume{key, std::move(record), target.index});
  queue_wakeup(target);
  advance_loan(key, now);
}

} // namespace caf_gossip
