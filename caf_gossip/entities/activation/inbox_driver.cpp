#include "caf_gossip/entities/activation/inbox_driver.hpp"

#include <algorithm>
#include <cassert>
#include <utility>
#include <variant>

#include "caf_gossip/entities/storage/store_scheduler.hpp"

namespace caf_gossip::detail {

inbox_driver::inbox_driver(const entity_config& config, shard_placement& placement,
                           storage_queue& storage, entity_actions& actions, activation_table& table,
                           random_source& random, const crash_guard& guard,
                           const std::shared_ptr<host_wakeups>& host,
                           inbox_table::blocked_predicate is_lent)
    : config_(config),
      placement_(placement),
      storage_(storage),
      actions_(actions),
      table_(table),
      random_(random),
      guard_(guard),
      inboxes_(config, actions, {host, &host->lock},
               [this, is_lent = std::move(is_lent)](const std::string& key) {
                 return is_lent(key) || is_blocked(key);
               }) {}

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

void inbox_driver::note_inbox(const std::string& key) {
  if (const auto shard = shard_of(key, config_.shards);
      placement_.is_running(shard) && table_.is_local(shard))
    inboxes_.note(key, scanner_.is_unscanned(shard));
}

bool inbox_driver::is_blocked(const std::string& key) {
  const auto shard = shard_of(key, config_.shards);
  if (!placement_.is_running(shard) || guard_.access_to(key) != crash_guard::access::deliver)
    return true;

  if (!table_.activations(shard).contains(key))
    return false;
  const auto target = table_.find(key);
  return target->is > phase::active || target->suspension == suspension_state::suspended;
}

void inbox_driver::deliver_durable(const std::string& key, time_point now) {
  const auto shard = shard_of(key, config_.shards);
  const auto acquired = table_.acquire(shard, key, work_kind::durable, now);
  if (!std::holds_alternative<activation_ref>(acquired))
    return inboxes_.postpone(key, now);
  const auto target = std::get<activation_ref>(acquired);
  table_.touch(target, now);
  auto action = inboxes_.begin(key);
  action.index = target->index;
  actions_.emplace_back(std::move(action));
}

void inbox_driver::deliver_durable(time_point now) {
  if (!inboxes_.empty())
    while (const auto key = inboxes_.next_ready(now))
      deliver_durable(*key, now);
}

std::size_t inbox_driver::resume_messages(const std::optional<std::string>& key, time_point now) {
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
    note_inbox(key);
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
  const bool is_lookup = lane == store_lane::lookup;
  const auto& state = is_lookup ? lookups_ : scans_;
  if (state.is_busy || (is_lookup && !receipts_.has_lookups() && !inboxes_.has_lookups()))
    return never;
  return std::max(state.backoff.paused_until(),
                  is_lookup ? time_point{}
                            : std::min(scanner_.next_deadline(), backlog_.next_deadline()));
}

time_point inbox_driver::next_work() const {
  return config_.has_effects() ? std::min(query_due(store_lane::lookup), inboxes_.next_deadline())
                               : never;
}

time_point inbox_driver::next_deadline() const {
  return config_.has_effects() ? std::min(next_work(), query_due(store_lane::scan)) : never;
}

void inbox_driver::dispatch(time_point now) {
  if (!config_.has_effects())
    return;
  for (const auto lane : {store_lane::lookup, store_lane::scan})
    if (now >= query_due(lane)) {
      (lane == store_lane::lookup ? lookups_ : scans_).is_busy = true;
      actions_.emplace_back(entity_action::offer{lane});
    }
}

effect_query inbox_driver::take_query(store_lane lane, time_point now) {
  effect_query query;
  if (lane == store_lane::lookup) {
    receipts_.fill(query);
    inboxes_.fill(query);
  } else {
    scanner_.fill(query, now);
    backlog_.fill(query, now);
  }
  return query;
}

std::set<shard_id> inbox_driver::queried(store_lane lane, expected<effect_rows>& rows,
                                         time_point now) {
  auto& state = lane == store_lane::lookup ? lookups_ : scans_;
  assert(state.is_busy);
  state.is_busy = false;
  if (!std::exchange(state.is_failing, !rows) && !rows)
    actions_.emplace_back(entity_action::warn{"receipts and inboxes cannot be read, because "
                                              + config_.store_failure(rows.error().text)});
  if (rows)
    state.backoff.succeeded();
  else
    state.backoff.failed(now, store_scheduler::retry_min, random_.fraction());
  if (lane == store_lane::lookup) {
    std::set<shard_id> shards;
    for (const auto& key : receipts_.finish(rows))
      shards.insert(shard_of(key, config_.shards));
    return shards;
  }
  for (const auto& key : scanner_.finish(rows, now))
    note_inbox(key);
  backlog_.finish(rows, now);
  return {};
}

} // namespace caf_gossip::detail
