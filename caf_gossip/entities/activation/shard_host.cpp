#include "caf_gossip/entities/activation/shard_host.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <memory>
#include <utility>
#include <variant>

namespace caf_gossip::detail {

shard_host::shard_host(const entity_config& config, shard_placement& placement,
                       storage_queue& storage, output_gate& gate, entity_actions& actions,
                       std::uint64_t seed, const std::shared_ptr<host_wakeups>& host)
    : config_(config),
      placement_(placement),
      storage_(storage),
      gate_(gate),
      actions_(actions),
      lanes_(config.replicas > 0 || config.has_effects() ? config.shards : 0),
      draining_since_(config.shards, never),
      random_(seed),
      table_(config, placement, storage, actions, random_),
      buffer_(config, placement, storage, actions, table_, gate),
      inboxes_(config, placement, storage, actions, table_, random_, host),
      wakeups_(config, placement, storage, actions, table_, inboxes_.responses(), host),
      loans_(config, placement, storage, actions, table_, wakeups_, inboxes_.inboxes()) {
  table_.set_filter(wakeups_);
}

// -- messages -------------------------------------------------------------------------------------

void shard_host::receive(entity_message message, time_point now) {
  const auto shard = shard_of(message.header.key, config_.shards);
  auto& payload = *message.payload;
  payload.arrival = std::min(payload.arrival, now);
  if (placement_.is_lost(shard))
    return buffer_.reject(std::move(message), lost_shard_error());
  if (message.header.is_inherited())
    return buffer_.inherit(shard, std::move(message), now);
  // Its response would come too late. The other half of the time is for the commit itself.
  if (config_.request_age_max && config_.is_write_through() && !config_.stale_reads
      && storage_.check_backlog(*config_.request_age_max / 2, now) && payload.is_request()
      && !payload.is_command())
    return buffer_.reject(
        std::move(message),
        {errc::limit_reached, "the request would exceed request_age_max, because too much "
                              "waits for "
                                  + config_.store_name});
  // A shard whose responses do not wait keeps running, however much is buffered for other shards.
  const bool is_gate_full = gate_.holds(shard) && buffer_.overflow_of(shard, 0);
  if (!is_gate_full && try_deliver(shard, message, now))
    return;
  if (auto overflow = buffer_.overflow_of(shard, payload.bytes()))
    return buffer_.reject(std::move(message), std::move(*overflow));
  buffer_.append(shard, std::move(message), now);
}

error shard_host::lost_shard_error() const {
  return {errc::invalid_state, "the hosts that had the states of this entity's shard are gone; "
                                   + placement_.loss_remedy()};
}

bool shard_host::try_deliver(shard_id shard, entity_message& message, time_point now) {
  if (message.payload->call && table_.accepts_work(shard, now))
    if (const auto next = admit_call(shard, message, now); next != receipt_table::step::run)
      return next != receipt_table::step::wait;
  const bool is_command = message.payload->is_command();
  auto acquired = table_.acquire(shard, message.header.key,
                                 is_command ? work_kind::command : work_kind::request, now);
  if (std::holds_alternative<blocked_by>(acquired))
    return false;
  if (auto* refusal = std::get_if<error>(&acquired)) {
    buffer_.reject(std::move(message), std::move(*refusal));
    return true;
  }
  const auto target = std::get<activation_ref>(acquired);
  if (!is_command)
    table_.touch(target, now);
  actions_.emplace_back(entity_action::deliver{std::move(message), target->index});
  return true;
}

receipt_table::step shard_host::admit_call(shard_id shard, entity_message& message,
                                           time_point now) {
  using step = receipt_table::step;
  const auto& key = message.header.key;
  const auto& call = message.payload->call;
  const auto valid = config_.require_effects("once")
                         .and_then([&] { return check_expiry(*call, wakeups_.wall(now)); })
                         .and_then([&] { return storage_.admit_effects(shard, key); });
  if (!valid) {
    buffer_.reject(std::move(message), valid.error());
    return step::reject;
  }
  auto [next, response] = inboxes_.receipts().admit(key, call);
  // The earlier request may wait for the store, which the caller has to know to await a failover.
  if (next == step::reject && response.error().cause == failure_cause::in_progress)
    if (const auto problem = storage_.problem(); !problem.empty())
      response = tl::unexpected<error>{
          config_.store_error(errc::invalid_state, response.error().text + ": " + problem)};
  if (next == step::reject)
    buffer_.reject(std::move(message), std::move(response.error()));
  else if (next == step::replay)
    actions_.emplace_back(entity_action::replay{std::move(message.payload), std::move(response)});
  return next;
}

void shard_host::deliver_buffered(shard_id shard, time_point now) {
  buffer_.take_if(shard, [&](entity_message& message) { return try_deliver(shard, message, now); });
}

bool shard_host::inherited_received(std::uint64_t number, time_point now) {
  const auto shard = buffer_.inherited_received(number);
  if (shard)
    try_handoff(*shard, now);
  return shard.has_value();
}

void shard_host::receive(const member_ref& from, const entity_notice& notice, time_point now) {
  wakeups_.receive(from, notice);
  if (!config_.has_effects())
    return;
  inboxes_.hinted(notice.hinted, now);
  loans_.receive(from, notice, now);
}

std::size_t shard_host::resume_parked(const std::optional<std::string>& key, time_point now) {
  const auto resumed = wakeups_.resume_parked(key, now);
  return resumed + inboxes_.resume_messages(key, now);
}

std::vector<parked_entity> shard_host::parked() const {
  auto result = parked_by_crashes();
  for (auto& entity : inboxes_.parked_messages())
    result.push_back(std::move(entity));
  return result;
}

// -- states and responses -------------------------------------------------------------------------

void shard_host::commit(const std::string& key, turn_result& result, time_point now) {
  const auto shard = shard_of(key, config_.shards);
  auto& source = *table_.activations(shard).at(key);
  assert(source.is != phase::loading);
  auto* const replaced = std::get_if<record_change::replaced>(&result.record);
  const bool has_record = !std::holds_alternative<record_change::unchanged>(result.record);
  const auto* wakeup = source.is_fenced ? nullptr : result.wakeup.get();
  if (wakeup != nullptr)
    wakeups_.returning(key, *wakeup);
  table_.set_bytes(source, source.bytes - std::exchange(source.item_bytes, result.item_bytes));
  if (has_record && !source.is_fenced)
    table_.record_state(shard, source, replaced != nullptr ? std::move(replaced->bytes) : "", now);
  else if (!result.outputs.empty() && config_.waits_for_replicas() && !config_.stale_reads)
    placement_.probe_replicas(shard);
  if (has_record && replaced == nullptr)
    loans_.forget_factory(key);
  if (result.open_work && !source.is_fenced)
    work_.set_open(key, *result.open_work);
  if (result.effects && !source.is_fenced) {
    send_reports(shard, key, *result.effects);
    storage_.add_effects(shard, key, std::move(result.effects));
  }
  if (result.has_durable_message && !source.is_fenced)
    inboxes_.handled(source, result, now);
  for (auto& output : result.outputs)
    respond(shard, source, output, now);
  result.outputs.clear();
  if (wakeup == nullptr)
    return;
  wakeups_.returned(key, *wakeup, has_record, now);
  table_.unblock(shard, key);
  loans_.advance_loan(key, now);
  deliver_buffered(shard, now);
}

void shard_host::send_reports(shard_id shard, const std::string& key, turn_effects& effects) {
  for (auto& report : std::exchange(effects.interrupted, {})) {
    if (const auto& receiver = report.work.receiver) {
      effects.send(
          {*receiver, shard_of(receiver->key, config_.shards), std::move(report.work.message)});
      continue;
    }
    const auto payload = encode_work_report(report);
    effects.send({{config_.type, key}, shard, payload});
    actions_.emplace_back(
        entity_action::warn{.text = report.text(), .key = key, .report = payload});
  }
}

void shard_host::respond(shard_id shard, const activation& source, turn_output& output,
                         time_point now) {
  if (config_.has_effects()
      && lanes_[shard].failed.try_hold(gate_, inboxes_.receipts(), shard, source.key, output,
                                       now)) {
    const auto limit = placement_.is_revoked(shard) ? never : now;
    next_expiry_ = std::min(next_expiry_, release_failed(shard, limit));
    return;
  }
  switch (gate_.admit(output, source.is_fenced, placement_.is_revoked(shard))) {
    case output_gate::condition::none:
      return;
    case output_gate::condition::store:
      storage_.respond(shard, source.key, std::move(output.payload), now);
      break;
    case output_gate::condition::replicas:
      gate_.hold(shard, lanes_[shard].replicas, placement_.content(shard).version.changes,
                 std::move(output.payload), now);
      release_replicated(shard, now);
  }
  next_expiry_ = std::min(next_expiry_, now + config_.wait);
}

time_point shard_host::release_replicated(shard_id shard, time_point limit) {
  if (lanes_.empty())
    return never;
  auto& lane = lanes_[shard].replicas;
  while (!lane.empty() && placement_.is_replicated(shard, lane.first_position()))
    gate_.release(shard, lane, lane.first_position());
  if (!lane.empty() && lane.deadline() <= limit)
    gate_.expire(shard, lane, limit,
                 {errc::timeout,
                  "the request was processed, but the entity's replicas have not confirmed it"});
  if (!lane.empty())
    placement_.prioritize(shard);
  return lane.deadline();
}

time_point shard_host::release_failed(shard_id shard, time_point limit) {
  return lanes_.empty() ? never
                        : lanes_[shard].failed.release(gate_, inboxes_.receipts(), shard, limit);
}

void shard_host::apply(storage_progress progress, time_point now) {
  for (const auto& key : progress.erased)
    table_.state_erased(key);
  for (const auto& [key, refusal] : progress.discarded)
    loans_.forget_factory(key);
  wakeups_.apply(progress, now);
  inboxes_.apply(progress, now);
  for (const auto& key : progress.fenced)
    table_.fence(key, now);
  for (auto& [key, record] : progress.reloaded)
    loans_.resume_after_loan(key, std::move(record), now);
  for (auto& item : progress.loaded) {
    const auto& key = item.first;
    auto& state = item.second;
    const auto shard = shard_of(key, config_.shards);
    if (state) {
      const auto items = progress.items.extract(key);
      table_.start(table_.find(key), std::move(*state), now,
                   items ? std::make_unique<item_map>(std::move(items.mapped())) : nullptr);
      wakeups_.queue_wakeup(*table_.find(key));
      deliver_buffered(shard, now);
      continue;
    }
    buffer_.take_if(shard, [&](entity_message& message) {
      const bool is_affected = message.header.key == key;
      if (is_affected)
        buffer_.reject(std::move(message),
                       config_.store_error(state.error().code, state.error().text));
      return is_affected;
    });
    remove(table_.find(key), now);
  }
  pass_unblocked(now);
  inboxes_.deliver_durable(now);
  loans_.advance_loans(now);
  if (!progress.loaded.empty() && !table_.crowded().empty())
    table_.make_room(table_.crowded().front(), now);
  for (const auto shard : progress.draining)
    try_handoff(shard, now);
}

void shard_host::queried(store_lane lane, expected<effect_rows> rows, time_point now) {
  for (const auto shard : inboxes_.queried(lane, rows, now)) {
    release_failed(shard, now);
    deliver_buffered(shard, now);
    try_handoff(shard, now);
  }
}

// -- activations ----------------------------------------------------------------------------------

bool shard_host::cancel_passivation(const std::string& key, time_point now) {
  const auto shard = shard_of(key, config_.shards);
  const auto target = table_.find(key);
  if (target->is_fenced || !placement_.is_running(shard))
    return false;
  table_.touch(target, now);
  table_.unblock(shard, key);
  loans_.advance_loan(key, now);
  deliver_buffered(shard, now);
  if (!table_.crowded().empty() && table_.list_of(phase::active).size() > 1)
    table_.make_room(table_.crowded().front(), now);
  return true;
}

void shard_host::reaped(const std::string& key, std::vector<entity_message> unread,
                        time_point now) {
  assert(table_.find(key)->is == phase::terminated);
  buffer_.return_unread(shard_of(key, config_.shards), std::move(unread), now);
  remove(table_.find(key), now);
}

bool shard_host::restart(const std::string& key, std::vector<entity_message>& unread,
                         time_point now) {
  const auto shard = shard_of(key, config_.shards);
  const auto target = table_.find(key);
  assert(target->is == phase::terminated && target->suspension != suspension_state::suspended);
  // A draining shard may have no heir for the unread messages.
  const bool is_running = placement_.is_running(shard);
  if (target->is_fenced || placement_.is_revoked(shard) || (!is_running && unread.empty()))
    return false;
  inboxes_.deactivating(*target, now);
  work_.deactivated(key);
  loans_.deactivating(*target);
  table_.touch(target, now);
  table_.unblock(shard, key);
  wakeups_.restarted(shard, *target, now);
  for (auto& message : std::exchange(unread, {}))
    actions_.emplace_back(entity_action::deliver{std::move(message), target->index});
  if (is_running)
    deliver_buffered(shard, now);
  else
    table_.passivate(target, phase::draining, now);
  proceed(now); // The waiting work precedes the next loan.
  loans_.advance_loan(key, now);
  if (!table_.crowded().empty())
    table_.make_room(table_.crowded().front(), now);
  return true;
}

void shard_host::remove(activation_ref target, time_point now) {
  const auto key = target->key;
  const auto shard = shard_of(key, config_.shards);
  wakeups_.deactivating(shard, *target, now);
  inboxes_.deactivating(*target, now);
  work_.deactivated(key);
  loans_.deactivating(*target);
  table_.erase(target, now);
  wakeups_.deactivated(shard, key, now);
  loans_.advance_loan(key, now);
  while (const auto crowded = table_.take_crowded())
    deliver_buffered(*crowded, now);
  deliver_buffered(shard, now);
  if (!table_.crowded().empty())
    table_.make_room(table_.crowded().front(), now);
  try_handoff(shard, now);
}

// -- shards ---------------------------------------------------------------------------------------

bool shard_host::update_shard(shard_id shard, time_point now) {
  if (placement_.is_lost(shard)) {
    buffer_.reject_all(shard, lost_shard_error());
    return true;
  }
  auto& draining_since = draining_since_[shard];
  const bool is_draining = placement_.is_draining(shard);
  if (!is_draining && !placement_.is_running(shard))
    return false;
  const bool is_new_phase = !table_.is_local(shard) || (is_draining && draining_since == never);
  if (!table_.is_local(shard))
    adopt(shard, now);
  if (!is_draining) {
    release_replicated(shard, now);
    deliver_buffered(shard, now);
    wakeups_.note_confirmations();
    table_.unblock(shard);
    return is_new_phase;
  }
  const bool is_revoked = placement_.is_revoked(shard);
  if (config_.has_store() && (draining_since == never || is_revoked || !placement_.has_hosts()))
    storage_.flush(shard, now);
  draining_since = std::min(draining_since, now);
  wakeups_.drain(shard);
  inboxes_.drain(shard, now);
  expire_responses(shard, now);
  std::vector<activation_ref> loading;
  for (const auto& [key, target] : table_.activations(shard)) {
    table_.passivate(target, is_revoked ? phase::stopping : phase::draining, now);
    if (target->is == phase::loading)
      loading.push_back(target);
  }
  for (const auto target : loading)
    remove(target, now);
  try_handoff(shard, now);
  return is_new_phase;
}

void shard_host::adopt(shard_id shard, time_point now) {
  table_.adopt(shard);
  if (config_.has_store())
    storage_.adopt(shard, now);
  buffer_.adopt_inherited(shard);
  wakeups_.adopt(shard, now);
  inboxes_.adopt(shard, now);
}

void shard_host::try_handoff(shard_id shard, time_point now) {
  auto& draining_since = draining_since_[shard];
  if (draining_since == never)
    return;
  if (!table_.activations(shard).empty())
    return table_.abandon_if_late(shard, draining_since, now);
  if (gate_.holds(shard))
    return;
  if (inboxes_.calls().delays_handoff(shard, now - draining_since) && !placement_.is_revoked(shard)
      && now < std::min(table_.hurry_time(), draining_since + config_.handoff_timeout)) {
    next_expiry_ = std::min(next_expiry_, now);
    return;
  }
  if (config_.has_store()
      && !storage_.prepare_handoff(shard, draining_since, table_.hurry_time() != never, now)) {
    for (const duration grace : {duration{storage_queue::handoff_grace}, config_.wait / 2})
      if (now < draining_since + grace)
        next_expiry_ = std::min(next_expiry_, draining_since + grace);
    return;
  }
  if (!placement_.is_replicated(shard, placement_.content(shard).version.changes)
      && !placement_.is_revoked(shard) && placement_.has_hosts())
    return placement_.prioritize(shard);
  if (!buffer_.pass_on_inherited(shard, now))
    return;
  table_.release(shard);
  if (config_.has_store())
    storage_.release(shard);
  inboxes_.release(shard, now);
  loans_.release(shard);
  wakeups_.release(shard);
  actions_.emplace_back(entity_action::release_shard{shard, placement_.is_revoked(shard)});
  draining_since = never;
  placement_.drained(shard);
}

// -- time -----------------------------------------------------------------------------------------

void shard_host::pass_unblocked(time_point now) {
  for (const auto& key : table_.take_unblocked()) {
    wakeups_.unblock(key, now);
    inboxes_.inboxes().unblock(key);
  }
}

void shard_host::proceed(time_point now) {
  pass_unblocked(now);
  wakeups_.proceed(now);
  for (const auto shard : wakeups_.take_held())
    deliver_buffered(shard, now);
  inboxes_.deliver_durable(now);
  table_.evict_excess_bytes(now);
}

void shard_host::dispatch(time_point now) {
  wakeups_.poll(now);
  loans_.dispatch(now);
  inboxes_.dispatch(now);
}

void shard_host::tick(time_point now) {
  loans_.advance_loans(now);
  wakeups_.tick(now);
  table_.tick(now);
  if (now >= next_expiry())
    expire(now);
  while (table_.is_due(phase::loading, now)) {
    const auto target = table_.find(table_.list_of(phase::loading).front().key);
    if (storage_.is_loading_items(shard_of(target->key, config_.shards), target->key))
      table_.prolong_load(target, now);
    else // Messages that still wait start another load.
      remove(target, now);
  }
}

void shard_host::expire(time_point now) {
  constexpr std::chrono::milliseconds scan_interval{50};
  table_.take_expiry();
  buffer_.take_expiry();
  next_expiry_ = table_.hurry_time() > now ? table_.hurry_time() : never;
  for (std::size_t index = 0; index < config_.shards; ++index) {
    const auto shard = static_cast<shard_id>(index);
    const auto next = std::min(buffer_.expire_messages(shard, now), expire_responses(shard, now));
    next_expiry_ = std::min(next_expiry_, next);
    try_handoff(shard, now);
  }
  if (std::ranges::any_of(table_.crowded(), [&](shard_id id) { return buffer_.has_messages(id); }))
    table_.make_room(table_.crowded().front(), now);
  next_expiry_ = std::max<time_point>(
      std::min({next_expiry_, table_.take_expiry(), buffer_.take_expiry()}), now + scan_interval);
}

time_point shard_host::expire_responses(shard_id shard, time_point now) {
  const bool is_revoked = placement_.is_revoked(shard);
  const bool is_hurried = placement_.is_draining(shard) && now >= table_.hurry_time();
  const auto limit = is_revoked || is_hurried ? never : now;
  return std::min({release_replicated(shard, is_revoked ? never : now),
                   release_failed(shard, limit), storage_.expire_responses(shard, limit, now)});
}

time_point shard_host::next_expiry() const {
  return std::min({next_expiry_, table_.next_expiry(), buffer_.next_expiry()});
}

time_point shard_host::next_timeout() const {
  return std::min({next_expiry(), table_.next_deadline(), loans_.next_deadline()});
}

time_point shard_host::next_deadline() const {
  return std::min({next_timeout(), wakeups_.next_deadline(), inboxes_.next_deadline()});
}

time_point shard_host::next_work() const {
  return std::min({next_timeout(), wakeups_.next_work(), inboxes_.next_work()});
}

void shard_host::add_to(entity_census& stats) const {
  stats.running = table_.size();
  stats.states = table_.states();
  stats.waiting += buffer_.buffered();
  stats.refused = buffer_.rejected();
  stats.unsaved = config_.has_store() ? table_.states() : 0;
  stats.inbox_messages = inboxes_.backlog().total.waiting;
  stats.parked_messages = inboxes_.backlog().total.parked;
  wakeups_.add_to(stats);
}

} // namespace caf_gossip::detail
