#include "caf_gossip/entities/activation/loan_table.hpp"
#include "caf_gossip/base/text/printable.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <functional>
#include <memory>
#include <utility>
#include <variant>

namespace caf_gossip::detail {

namespace {

using loan_stage = entity_loan::stage;

/// A passivation that takes longer is waiting for a response.
constexpr std::chrono::milliseconds lingering_time{20};
/// The least time between two passes over all loans.
constexpr std::chrono::milliseconds expiry_granularity{20};
/// Grants wait up to this long for further suspensions, so that one notice has them all.
constexpr std::chrono::milliseconds grant_gathering{2};
/// Back-to-back loans leave an entity this long for durable messages, and for a guarded wakeup or
/// a suspected message.
constexpr std::chrono::milliseconds inbox_share{5};
constexpr std::chrono::milliseconds wakeup_share{500};
/// A shard that drains for longer has an activation that waits for a response.
constexpr std::chrono::milliseconds handoff_patience{500};
/// A restarted entity stays active for further loans if its maps have this many bytes, because
/// loading them again would cost more than its factory.
constexpr std::size_t kept_item_bytes_min = std::size_t{64} << 10U;
/// A notice with a problem for each row of a batch still fits into a message.
constexpr std::size_t problem_bytes_max = 300;

bool yields_to_suspect(const entity_loan& loan, const std::string& key, const inbox_table& inboxes,
                       time_point now) {
  return loan.is == loan_stage::requested && now < loan.since + wakeup_share
         && inboxes.has_suspect(key);
}

} // namespace

// -- notices --------------------------------------------------------------------------------------

void loan_table::notify_owners(entity_notice notice) {
  const auto route = [&](auto field, const auto& key_of) {
    for (auto& item : notice.*field)
      if (const auto* owner = placement_.has_hosts()
                                  ? placement_.owner(shard_of(key_of(item), config_.shards))
                                  : placement_.own_member())
        (notices_[*owner].*field).push_back(std::move(item));
  };
  route(&entity_notice::hinted, std::identity{});
  route(&entity_notice::released, std::mem_fn(&loan_ref::key));
  route(&entity_notice::borrowed, std::mem_fn(&loan_ref::key));
}

void loan_table::receive(const member_ref& from, const entity_notice& notice, time_point now) {
  for (const auto& loan : notice.released)
    release_loan(loan, now);
  for (const auto& loan : notice.borrowed)
    borrow(notice.relayed_for.empty() ? from : member_ref{notice.relayed_for, 0, {}}, loan, now);
  if (notice.relayed_for.empty())
    relay_loans(from, notice);
}

void loan_table::dispatch(time_point now) {
  if (now >= grants_due_)
    fresh_suspensions_ = 0;
  for (; fresh_suspensions_ == 0 && !grants_.empty(); grants_.erase(grants_.begin()))
    notices_[grants_.begin()->first].granted = std::move(grants_.begin()->second);
  for (; !notices_.empty(); notices_.erase(notices_.begin())) {
    auto& [member, notice] = *notices_.begin();
    actions_.emplace_back(
        entity_action::notify{member, std::make_unique<entity_notice>(std::move(notice))});
  }
}

// -- loans ----------------------------------------------------------------------------------------

bool loan_table::lends_while_draining(shard_id shard) const {
  return placement_.is_draining(shard) && !placement_.is_revoked(shard)
         && !table_.activations(shard).empty();
}

void loan_table::relay_loans(const member_ref& borrower, const entity_notice& notice) {
  std::map<member_ref, entity_notice> relayed;
  for (const auto field : {&entity_notice::released, &entity_notice::borrowed})
    for (const auto& loan : notice.*field)
      if (const auto* previous = placement_.awaited_member(shard_of(loan.key, config_.shards)))
        (relayed[*previous].*field).push_back(loan);
  for (auto& [member, loans] : relayed) {
    loans.relayed_for = borrower.id;
    actions_.emplace_back(
        entity_action::notify{member, std::make_unique<entity_notice>(std::move(loans))});
  }
}

void loan_table::borrow(const member_ref& borrower, const loan_ref& wanted, time_point now) {
  const auto shard = shard_of(wanted.key, config_.shards);
  // The last host leaves, and its remaining activations may need a participant without an owner.
  if (table_.hurry_time() != never && !placement_.has_hosts() && table_.size() > 0
      && !table_.is_local(shard))
    return grants_[borrower].push_back({wanted.key, wanted.number, factory_status::unavailable});
  if (config_.stale_reads
      || (loans_.size() >= entity_loan::count_max && !loans_.contains(wanted.key))
      || (!table_.accepts_work(shard, now) && !lends_while_draining(shard)))
    return;
  const entity_loan::request request{borrower, wanted.number, now + entity_loan::term,
                                     wanted.factory == factory_status::wanted,
                                     !config_.restart_after_transaction};
  auto& loan = loans_.try_emplace(wanted.key, entity_loan{shard, request, now}).first->second;
  if (loan.is != loan_stage::reloading && loan.current.number == wanted.number) {
    loan.current = request;
    if (loan.is == loan_stage::granted) // The grant may have been lost.
      grants_[borrower].push_back(loan.grant(wanted.key));
  } else if (!loan.next || loan.next->borrower == borrower || loan.next->expiry <= now) {
    loan.next = request;
  }
  advance_loan(wanted.key, now);
}

void loan_table::release_loan(const loan_ref& released, time_point now) {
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

void loan_table::advance_loans(time_point now) {
  next_blocked_ = never;
  for (const auto& key : std::exchange(blocked_loans_, {}))
    advance_loan(key, now);
  if (now < next_expiry_)
    return;
  next_expiry_ = never;
  for (auto next = loans_.begin(); next != loans_.end();)
    advance_loan(std::string{(next++)->first}, now);
  next_expiry_ = std::max<time_point>(next_expiry_, now + expiry_granularity);
}

void loan_table::block(const std::string& key, duration waited, time_point now) {
  blocked_loans_.insert(key);
  for (const duration share : {inbox_share, lingering_time, wakeup_share})
    if (waited < share)
      next_blocked_ = std::min(next_blocked_, now + share - waited);
}

void loan_table::advance_loan(const std::string& key, time_point now) {
  const auto found = loans_.find(key);
  if (found == loans_.end())
    return;
  auto& loan = found->second;
  const auto shard = loan.shard;
  const auto& activations = table_.activations(shard);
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
  if (const auto due =
          loan.is == loan_stage::reloading ? loan.since + config_.wait : loan.current.expiry;
      due > now)
    next_expiry_ = std::min(next_expiry_, due);
  if (yields_to_suspect(loan, key, inboxes_, now)) {
    block(key, now - loan.since, now);
  } else if (loan.is == loan_stage::requested) {
    try_grant(key, loan, target, now);
  } else if (loan.is == loan_stage::reloading && is_suspended) {
    if (now >= loan.since + config_.wait) // Its messages now fail as during any other outage.
      table_.fence(key, now);
  } else if (loan.is == loan_stage::reloading && loan.next) {
    loan = {shard, *loan.next, now};
    advance_loan(key, now);
  } else if (loan.is == loan_stage::reloading) {
    loans_.erase(found);
  }
}

void loan_table::try_grant(const std::string& key, entity_loan& loan, activation* target,
                           time_point now) {
  if (target != nullptr && target->suspension != suspension_state::suspended)
    return request_suspension(*target, loan, now);
  if (target == nullptr && loan.awaits_factory())
    activate(key, loan, now);
  if (loan.awaits_factory() || !storage_.try_lend(loan.shard, key)) {
    blocked_loans_.insert(key);
    return;
  }
  loan.is = loan_stage::granted;
  grants_[loan.current.borrower].push_back(loan.grant(key));
}

void loan_table::activate(const std::string& key, entity_loan& loan, time_point now) {
  // The next owner can activate it, unless the handoff waits for this transaction.
  if (!placement_.is_running(loan.shard) && now >= loan.since + handoff_patience) {
    loan.factory = placement_.has_hosts() ? factory_status::migrating : factory_status::unavailable;
    return;
  }
  const auto acquired = table_.acquire(loan.shard, key, work_kind::durable, now);
  loan.activations += table_.contains(key) ? 1U : 0U;
  if (const auto* target = std::get_if<activation_ref>(&acquired))
    request_suspension(**target, loan, now);
}

void loan_table::failed_to_start(const std::string& key, factory_status status,
                                 const std::string& problem) {
  if (const auto found = loans_.find(key);
      found != loans_.end() && found->second.awaits_factory()) {
    found->second.factory = status;
    found->second.problem = beginning_of(problem, problem_bytes_max);
  }
}

void loan_table::forget_factory(const std::string& key) {
  if (const auto found = loans_.find(key); found != loans_.end())
    found->second.factory = factory_status::not_run;
}

void loan_table::request_suspension(activation& target, const entity_loan& loan, time_point now) {
  const auto waited = now - loan.since;
  if (target.suspension != suspension_state::none)
    return;
  // An activation that is still not passivated waits for a response, perhaps of this transaction.
  const bool is_lingering =
      target.is >= phase::evicting && target.is <= phase::finishing && waited >= lingering_time;
  if ((target.is != phase::active && !is_lingering)
      || (waited < inbox_share && inboxes_.is_running(target.key))
      || (waited < wakeup_share && wakeups_.is_about_to_wake(target)))
    return block(target.key, waited, now);
  if (fresh_suspensions_++ == 0)
    grants_due_ = now + grant_gathering;
  target.suspension = suspension_state::requested;
  actions_.emplace_back(entity_action::suspend{
      target.key, target.index, loan.awaits_factory() || target.item_bytes >= kept_item_bytes_min});
}

bool loan_table::suspended(const std::string& key, time_point now) {
  auto& target = *table_.find(key);
  assert(target.suspension == suspension_state::requested);
  fresh_suspensions_ -= fresh_suspensions_ > 0 ? 1U : 0U;
  const auto loan = loans_.find(key);
  bool is_wanted = loan != loans_.end() && !target.is_fenced
                   && !yields_to_suspect(loan->second, key, inboxes_, now);
  // An inactive participant costs less. But one that has a tombstone is probably only read, and
  // would need its factory for each transaction.
  if (is_wanted
      && std::exchange(loan->second.factory, factory_status::committed) == factory_status::not_run
      && loan->second.activations == 1
      && (storage_.stored_tag(loan->second.shard, key) == no_row
          || table_.size() > config_.running_max / 2)) {
    table_.passivate(table_.find(key), phase::idling, now);
    is_wanted = false;
  }
  target.suspension = is_wanted ? suspension_state::suspended : suspension_state::none;
  advance_loan(key, now);
  return is_wanted;
}

void loan_table::deactivating(activation& target) {
  if (std::exchange(target.suspension, suspension_state::none) == suspension_state::requested)
    fresh_suspensions_ -= fresh_suspensions_ > 0 ? 1U : 0U;
}

void loan_table::resume_after_loan(const std::string& key, std::optional<std::string> record,
                                   time_point now) {
  auto& target = *table_.find(key);
  assert(target.suspension == suspension_state::suspended);
  if (target.is_fenced || target.is == phase::terminated)
    return;
  if (record) {
    wakeups_.reloaded(key, *record, now);
    table_.set_bytes(target, record->size());
  }
  target.suspension = suspension_state::none;
  actions_.emplace_back(entity_action::resume{key, std::move(record), target.index});
  wakeups_.queue_wakeup(target);
  table_.unblock(shard_of(key, config_.shards), key);
  advance_loan(key, now);
}

void loan_table::release(shard_id shard) {
  std::erase_if(loans_, [&](const auto& loan) { return loan.second.shard == shard; });
}

time_point loan_table::next_deadline() const {
  return std::min(loans_.empty() ? never : std::min(next_expiry_, next_blocked_),
                  grants_.empty() ? never : grants_due_);
}

} // namespace caf_gossip::detail
