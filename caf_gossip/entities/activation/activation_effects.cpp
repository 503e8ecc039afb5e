// How `activation_table` runs keyed requests and durable messages.
#include <algorithm>
#include <cassert>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/activation/activation_table.hpp"
#include "caf_gossip/entities/storage/store_scheduler.hpp"

namespace caf_gossip {

// -- keyed requests -------------------------------------------------------------------------------

detail::receipt_table::step activation_table::admit_call(shard_id shard, entity_message& message,
                                                         time_point now) {
  using step = detail::receipt_table::step;
  const auto& key = message.header.key;
  const auto& call = message.payload->call;
  const auto valid = config_.require_effects("once")
                         .and_then([&] { return detail::check_expiry(*call, wall(now)); })
                         .and_then([&] { return storage_.admit_effects(shard, key); });
  if (!valid) {
    reject(std::move(message), valid.error());
    return step::reject;
  }
  auto [next, response] = receipts_.admit(key, call);
  if (next == step::reject)
    reject(std::move(message), std::move(response.error()));
  else if (next == step::replay)
    actions_.emplace_back(entity_action::replay{std::move(message.payload), std::move(response)});
  return next;
}

// -- durable messages -----------------------------------------------------------------------------

expected<void> activation_table::admit_durable(const std::string& sender,
                                               const row_id& receiver) const {
  if (auto admitted = backlog_.admit(receiver); !admitted)
    return admitted;
  return storage_.admit_effects(shard_of(sender, config_.shards), sender);
}

void activation_table::note_sent(std::vector<row_id> receivers) {
  for (const auto& receiver : receivers)
    backlog_.note_sent(receiver);
  std::ranges::sort(receivers);
  receivers.erase(std::unique(receivers.begin(), receivers.end()), receivers.end());
  for (auto next = receivers.begin(); next != receivers.end();) {
    entity_action::hint action{next->type, {}};
    for (; next != receivers.end() && next->type == action.type; ++next)
      action.keys.push_back(std::move(next->key));
    actions_.emplace_back(std::move(action));
  }
}

void activation_table::note_inbox(const std::string& key) {
  if (const auto shard = shard_of(key, config_.shards);
      placement_.is_running(shard) && shards_[shard].is_local)
    inboxes_.note(key, scanner_.is_unscanned(shard));
}

bool activation_table::is_blocked(const std::string& key) {
  const auto shard = shard_of(key, config_.shards);
  if (!placement_.is_running(shard)
      || guard_.access_to(key) != detail::crash_guard::access::deliver)
    return true;
  if (const auto loan = loans_.find(key);
      loan != loans_.end() && loan->second.is != detail::entity_loan::stage::requested)
    return true;
  if (!shards_[shard].activations.contains(key))
    return false;
  const auto target = find(key);
  return target->is > phase::active || target->suspension == suspension_state::suspended;
}

void activation_table::deliver_durable(const std::string& key, time_point now) {
  const auto shard = shard_of(key, config_.shards);
  if (!accepts_work(shard, now))
    return inboxes_.postpone(key, now);
  const bool is_new = !shards_[shard].activations.contains(key);
  const bool is_full = size() >= config_.running_max;
  if (is_new && is_full)
    make_room(shard, now);
  if (is_new && (is_full || list_of(phase::loading).size() >= storage_queue::batch_keys_max))
    return inboxes_.postpone(key, now);
  const auto target = is_new ? create(shard, key, now) : find(key);
  if (target->is == phase::loading) // Its start or its end offers the message again.
    return;
  if (target->is != phase::active || guard_.access_to(key) != detail::crash_guard::access::deliver)
    return inboxes_.postpone(key, now);
  enter(target, phase::active, now + config_.idle);
  auto action = inboxes_.begin(key);
  action.index = target->index;
  actions_.emplace_back(std::move(action));
}

void activation_table::deliver_durable(time_point now) {
  if (!inboxes_.empty())
    while (const auto key = inboxes_.next_ready(now))
      deliver_durable(*key, now);
}

std::size_t activation_table::resume_messages(const std::optional<std::string>& key,
                                              time_point now) {
  std::size_t count = 0;
  for (const auto& entity : parked_messages())
    if (!key || *key == entity.key) {
      inboxes_.resume(entity.key);
      scanner_.forget_parked(entity.key);
      scanner_.expect_messages(now);
      ++count;
    }
  return count;
}

std::vector<parked_entity> activation_table::parked_messages() const {
  std::vector<parked_entity> result;
  for (const auto& [key, count] : scanner_.backlog().parked)
    if (placement_.is_running(shard_of(key, config_.shards)))
      result.push_back(
          {key, std::to_string(count) + " of its durable messages failed or crashed repeatedly"});
  return result;
}

// -- notices --------------------------------------------------------------------------------------

void activation_table::notify_owners(detail::entity_notice notice) {
  const auto route = [&](auto field, const auto& key_of) {
    for (auto& item : notice.*field)
      if (const auto* owner = placement_.has_hosts()
                                  ? placement_.owner(shard_of(key_of(item), config_.shards))
                                  : placement_.own_member())
        (notices_[*owner].*field).push_back(std::move(item));
  };
  route(&detail::entity_notice::hinted, std::identity{});
  route(&detail::entity_notice::released, std::mem_fn(&detail::loan_ref::key));
  route(&detail::entity_notice::borrowed, std::mem_fn(&detail::loan_ref::key));
}

void activation_table::receive(const member_ref& from, const detail::entity_notice& notice,
                               time_point now) {
  if (!config_.has_effects())
    return;
  if (!notice.hinted.empty())
    scanner_.expect_messages(now);
  for (const auto& key : notice.hinted)
    note_inbox(key);
  for (const auto& loan : notice.released)
    release_loan(loan, now);
  for (const auto& loan : notice.borrowed)
    borrow(notice.relayed_for.empty() ? from : member_ref{notice.relayed_for, 0, {}}, loan, now);
  if (notice.relayed_for.empty())
    relay_loans(from, notice);
}

// -- queries of the store -------------------------------------------------------------------------

time_point activation_table::query_due(detail::store_lane lane) const {
  const bool is_lookup = lane == detail::store_lane::lookup;
  const auto& state = is_lookup ? lookups_ : scans_;
  if (state.is_busy || (is_lookup && !receipts_.has_lookups() && !inboxes_.has_lookups()))
    return never;
  return std::max(state.backoff.paused_until(),
                  is_lookup ? time_point{}
                            : std::min(scanner_.next_deadline(), backlog_.next_deadline()));
}

time_point activation_table::next_effect() const {
  if (!config_.has_effects())
    return never;
  return std::min({query_due(detail::store_lane::lookup), inboxes_.next_deadline(), next_loan_poll_,
                   grants_.empty() ? never : grants_due_});
}

void activation_table::dispatch_effects(time_point now) {
  if (now >= grants_due_)
    fresh_suspensions_ = 0;
  for (; fresh_suspensions_ == 0 && !grants_.empty(); grants_.erase(grants_.begin()))
    notices_[grants_.begin()->first].granted = std::move(grants_.begin()->second);
  for (; !notices_.empty(); notices_.erase(notices_.begin())) {
    auto& [member, notice] = *notices_.begin();
    actions_.emplace_back(
        entity_action::notify{member, std::make_unique<detail::entity_notice>(std::move(notice))});
  }
  if (!config_.has_effects())
    return;
  for (const auto lane : {detail::store_lane::lookup, detail::store_lane::scan})
    if (now >= query_due(lane)) {
      (lane == detail::store_lane::lookup ? lookups_ : scans_).is_busy = true;
      actions_.emplace_back(entity_action::offer{lane});
    }
}

detail::effect_query activation_table::take_query(detail::store_lane lane, time_point now) {
  detail::effect_query query;
  if (lane == detail::store_lane::lookup) {
    receipts_.fill(query);
    inboxes_.fill(query);
  } else {
    scanner_.fill(query, now);
    backlog_.fill(query, now);
  }
  return query;
}

void activation_table::queried(detail::store_lane lane, expected<detail::effect_rows> rows,
                               time_point now) {
  auto& state = lane == detail::store_lane::lookup ? lookups_ : scans_;
  assert(state.is_busy);
  state.is_busy = false;
  if (!std::exchange(state.is_failing, !rows) && !rows)
    actions_.emplace_back(entity_action::warn{"receipts and inboxes cannot be read, because "
                                              + config_.store_failure(rows.error().text)});
  if (rows)
    state.backoff.succeeded();
  else
    state.backoff.failed(now, detail::store_scheduler::retry_min, random_.fraction());
  if (lane == detail::store_lane::lookup) {
    std::set<shard_id> shards;
    for (const auto& key : receipts_.finish(rows))
      shards.insert(shard_of(key, config_.shards));
    for (const auto shard : shards)
      deliver_buffered(shard, now);
    return inboxes_.finish(rows, now);
  }
  for (const auto& key : scanner_.finish(rows, now))
    note_inbox(key);
  backlog_.finish(rows, now);
}

} // namespace caf_gossip
