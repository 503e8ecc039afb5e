#include "caf_gossip/entities/activation/inbox_driver.hpp"

#include <algorithm>
#include <cassert>
#include <utility>
#include <variant>

#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/storage/store_scheduler.hpp"

namespace caf_gossip::detail {

inbox_driver::inbox_driver(const entity_config& config, shard_placement& placement,
                           storage_queue& storage, entity_actions& actions, activation_table& table,
                           random_source& random, const std::shared_ptr<host_wakeups>& host)
    : config_(config),
      placement_(placement),
      storage_(storage),
      actions_(actions),
      table_(table),
      random_(random),
      window_(host),
      inboxes_(config, actions, {host, &host->lock}) {}

// -- durable messages -----------------------------------------------------------------------------

expected<void> inbox_driver::admit_durable(const std::string& sender,
                                           const row_id& receiver) const {
  if (auto admitted = backlog_.admit(receiver); !admitted)
    return admitted;
  return storage_.admit_effects(shard_of(sender, config_.shards), sender);
}

void inbox_driver::note_sent(std::vector<row_id> receivers) {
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

bool inbox_driver::runs_here(const std::string& key) const {
  const auto shard = shard_of(key, config_.shards);
  return config_.has_effects() && placement_.is_running(shard) && table_.is_local(shard);
}

void inbox_driver::note_inbox(const std::string& key, inbox_table::source origin, time_point now) {
  if (!runs_here(key))
    return;
  if (is_call_queue(key))
    calls_.queue(key).note(now);
  else
    inboxes_.note(key, origin, scanner_.is_unscanned(shard_of(key, config_.shards)), now);
}

void inbox_driver::deliver(const inbox_table::ready_inbox& inbox, bool is_paced, time_point now) {
  const auto& key = inbox.key;
  // A continuation also runs in an activation that is passivating, which waits for it.
  const auto acquired =
      inbox.is_continuation
          ? table_.find(key)
          : table_.acquire(shard_of(key, config_.shards), key,
                           inbox.is_suspect ? work_kind::suspect : work_kind::durable, now);
  if (const auto* refusal = std::get_if<error>(&acquired))
    return inboxes_.handled(key, *refusal, delay_reason::receiver_unavailable, now);
  if (const auto* reason = std::get_if<blocked_by>(&acquired)) {
    if (inbox.is_urgent && *reason == blocked_by::load)
      storage_.prefer_load(shard_of(key, config_.shards), key);
    return inboxes_.block(key, *reason == blocked_by::room || *reason == blocked_by::load, now);
  }
  auto action = inboxes_.begin(key, now);
  if (!action)
    return;
  const auto target = std::get<activation_ref>(acquired);
  if (!inbox.is_continuation)
    table_.touch(target, now);
  if (is_paced)
    window_.sent(target->index, now);
  action->reports_start = is_paced;
  action->index = target->index;
  actions_.emplace_back(std::move(*action));
}

void inbox_driver::deliver_durable(time_point now) {
  if (!config_.has_effects())
    return;
  if (now >= window_.next_deadline())
    window_.expire(now);
  window_.poll_turn(now);
  for (;;) {
    while (const auto inbox = inboxes_.next_ready(now))
      deliver(*inbox, false, now);
    if (!inboxes_.has_starting() || !window_.try_admit(now))
      return;
    if (const auto inbox = inboxes_.next_starting())
      deliver(*inbox, true, now);
  }
}

void inbox_driver::handled(const activation& source, const turn_result& result, time_point now) {
  started(source, now);
  if (inboxes_.is_running(source.key))
    inboxes_.handled(source.key, result.is_refused ? std::nullopt : result.failure, result.delay,
                     now);
}

void inbox_driver::deactivating(const activation& source, time_point now) {
  window_.forget(source.index);
  inboxes_.deactivated(source.key, now);
}

void inbox_driver::reread(const std::string& key, time_point now) {
  if (runs_here(key) && is_call_queue(key))
    calls_.queue(key).reread();
  else if (runs_here(key))
    inboxes_.reread(key, now);
  scanner_.refresh(now);
}

std::optional<std::int64_t> inbox_driver::hold(const std::string& key,
                                               std::span<const std::int64_t> calls,
                                               time_point until, time_point now) {
  if (!runs_here(key))
    return 0;
  if (is_call_queue(key))
    return calls_.queue(key).hold(calls, until, now);
  inboxes_.hold(key, until, now);
  return inboxes_.in_progress(key);
}

std::size_t inbox_driver::resume_messages(const std::optional<std::string>& key, time_point now) {
  std::size_t count = 0;
  for (const auto& entity : parked_messages())
    if (!key || *key == entity.key) {
      if (is_call_queue(entity.key))
        calls_.resume(entity.key);
      else
        inboxes_.resume(entity.key, now);
      scanner_.forget_parked(entity.key);
      scanner_.expect_messages(now);
      ++count;
    }
  return count;
}

std::vector<parked_entity> inbox_driver::parked_messages() const {
  std::vector<parked_entity> result;
  for (const auto& [key, count] : scanner_.backlog().parked)
    if (placement_.is_running(shard_of(key, config_.shards)))
      result.push_back(
          {key, std::to_string(count) + " of its durable messages failed or crashed repeatedly"});
  return result;
}

void inbox_driver::hinted(const std::vector<std::string>& keys, time_point now) {
  if (!keys.empty())
    scanner_.expect_messages(now);
  for (const auto& key : keys)
    note_inbox(key, inbox_table::source::hint, now);
}

void inbox_driver::apply(storage_progress& progress, time_point now) {
  for (const auto& [key, count] : progress.consumed)
    inboxes_.committed(key, count, now);
  note_sent(std::move(progress.receivers));
  for (const auto& [key, refusal] : progress.discarded)
    inboxes_.discarded(key, refusal ? &*refusal : nullptr, now);
}

// -- queries of the store -------------------------------------------------------------------------

time_point inbox_driver::query_due(store_lane lane) const {
  const auto& state = queries_[query_index_of(lane)];
  if (state.is_busy)
    return never;
  if (lane == store_lane::scan)
    return std::max(state.backoff.paused_until(),
                    std::min(scanner_.next_deadline(), backlog_.next_deadline()));
  const bool has_lookups =
      lane == store_lane::receipt ? receipts_.has_lookups() : inboxes_.has_lookups();
  if (!has_lookups && lane == store_lane::lookup)
    return std::max(state.backoff.paused_until(),
                    std::min(calls_.query_due(), responses_.next_read()));
  return has_lookups ? state.backoff.paused_until() : never;
}

time_point inbox_driver::next_work() const {
  return config_.has_effects() ? std::min(
             {query_due(store_lane::receipt), query_due(store_lane::lookup),
              inboxes_.next_deadline(), calls_.next_deadline(), window_.next_poll(),
              window_.next_deadline(), calls_.holds_leases() ? table_.hurry_time() : never})
                               : never;
}

time_point inbox_driver::next_deadline() const {
  return config_.has_effects() ? std::min(next_work(), query_due(store_lane::scan)) : never;
}

void inbox_driver::dispatch(time_point now) {
  if (!config_.has_effects())
    return;
  if (now >= table_.hurry_time())
    calls_.give_up_leases();
  calls_.dispatch(now);
  if (auto callers = calls_.take_receivers(); !callers.empty())
    note_sent(std::move(callers));
  scanner_.hold(inboxes_.is_backlogged());
  for (const auto lane : {store_lane::receipt, store_lane::lookup, store_lane::scan})
    if (now >= query_due(lane)) {
      queries_[query_index_of(lane)].is_busy = true;
      actions_.emplace_back(entity_action::offer{lane});
    }
}

effect_query inbox_driver::take_query(store_lane lane, time_point now) {
  effect_query query;
  if (lane == store_lane::receipt) {
    receipts_.fill(query);
  } else if (lane == store_lane::lookup) {
    inboxes_.fill(query, now);
    responses_.fill(query, now);
    calls_.fill(query, now);
  } else {
    scanner_.fill(query, now);
    backlog_.fill(query, now);
  }
  return query;
}

std::set<shard_id> inbox_driver::queried(store_lane lane, expected<effect_rows>& rows,
                                         time_point now) {
  auto& state = queries_[query_index_of(lane)];
  assert(state.is_busy);
  state.is_busy = false;
  if (!std::exchange(state.is_failing, !rows) && !rows)
    actions_.emplace_back(entity_action::warn{"receipts and inboxes cannot be read, because "
                                              + config_.store_failure(rows.error().text)});
  if (rows)
    state.backoff.succeeded();
  else
    state.backoff.failed(now, store_scheduler::retry_min, random_.fraction());
  if (lane == store_lane::receipt) {
    std::set<shard_id> shards;
    for (const auto& key : receipts_.finish(rows))
      shards.insert(shard_of(key, config_.shards));
    return shards;
  }
  if (lane == store_lane::lookup) {
    calls_.finish(rows, now);
    inboxes_.finish(rows, now);
    hinted(responses_.finish(rows, now), now);
    return {};
  }
  for (const auto& key : scanner_.finish(rows, now))
    note_inbox(key, inbox_table::source::scan, now);
  backlog_.finish(rows, now);
  return {};
}

} // namespace caf_gossip::detail
