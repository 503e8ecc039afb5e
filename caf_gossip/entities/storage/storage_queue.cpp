#include "caf_gossip/entities/storage/storage_queue.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <variant>

#include "caf_gossip/entities/entity_record.hpp"

namespace caf_gossip {

namespace {

/// An unconditional store is never on the path of a response.
constexpr std::chrono::seconds unconditional_store_retry{1};
constexpr std::chrono::seconds refused_row_retry{5};
/// A state that waits for its replicas is polled within these bounds, more rarely the older it is.
constexpr std::chrono::milliseconds staged_poll_min{1};
constexpr std::chrono::milliseconds staged_poll_max{250};

/// Never empty, since an empty text means success.
std::string error_text(const error& failure) {
  return failure.text.empty() ? to_string(failure) : failure.text;
}

} // namespace

storage_queue::storage_queue(const entity_config& config, shard_placement& placement,
                             output_gate& gate, entity_actions& actions)
    : config_(config),
      placement_(placement),
      gate_(gate),
      actions_(actions),
      shards_(config.has_store() ? config.shards : 0) {}

detail::store_lane storage_queue::lane_for(operation kind, const row& target) {
  const auto& group = target.sealed ? target.sealed : target.effects;
  if (kind == operation::write && group && group->change.effect_count() >= bulk_effects)
    return detail::store_lane::bulk;
  const auto lane = static_cast<detail::store_lane>(kind);
  return target.has_failed ? retries_of(lane) : lane;
}

storage_queue::row_entry& storage_queue::entry_of(shard_id shard, const std::string& key) {
  const auto [entry, is_new] = shards_[shard].rows.try_emplace(key);
  if (is_new) {
    entry->second.shard = shard;
    entry->second.history = shards_[shard].passivated.take(key);
  }
  return *entry;
}

bool storage_queue::verifies_reads() const {
  return config_.is_write_through() && !config_.stale_reads;
}

// -- activations ----------------------------------------------------------------------------------

std::optional<std::string> storage_queue::activate(shard_id shard, const std::string& key,
                                                   time_point now) {
  auto& entry = entry_of(shard, key);
  if (config_.store == store_kind::conditional && !verifies_reads())
    next_sweep_ = std::min<time_point>(next_sweep_, now + sweep_interval);
  // An unacknowledged state may be in conflict with the store. The load follows its write.
  if (const auto* state = placement_.find_state(shard, key);
      state != nullptr && (!config_.is_write_through() || state->lineage.is_acknowledged)
      && !entry.second.has_effects()) {
    entry.second.use.activate(false);
    return state->bytes;
  }
  entry.second.use.activate(true);
  reschedule(entry, now);
  return std::nullopt;
}

void storage_queue::deactivate(shard_id shard, const std::string& key, time_point now) {
  auto& entry = entry_of(shard, key);
  entry.second.use.deactivate();
  entry.second.wants_check = false;
  reschedule(entry, now);
}

void storage_queue::prefer_load(shard_id shard, const std::string& key) {
  preferred_loads_.emplace_back(shard, key);
  if (preferred_loads_.size() > batch_keys_max)
    preferred_loads_.pop_front();
}

write_tag storage_queue::stored_tag(shard_id shard, const std::string& key) const {
  return shards_[shard].rows.at(key).stored;
}

void storage_queue::changed(shard_id shard, const std::string& key, time_point now) {
  auto& entry = entry_of(shard, key);
  assert(entry.second.use.may_change());
  if (flush_at_ <= now)
    flush_at_ = now + config_.save_after.value_or(duration{});
  entry.second.write_due =
      std::min(entry.second.write_due, placement_.is_running(shard) ? flush_at_ : now);
  reschedule(entry, now);
}

void storage_queue::respond(shard_id shard, const std::string& key,
                            std::unique_ptr<entity_payload> payload, time_point now) {
  auto& entry = entry_of(shard, key);
  auto& target = entry.second;
  assert(target.use.has_activation());
  gate_.hold(shard, target.responses, target.operations + 1, std::move(payload), now);
  if (target.write_due != never)
    target.write_due = std::min(target.write_due, now);
  reschedule(entry, now);
}

void storage_queue::flush(shard_id shard, const std::string& key, time_point now) {
  auto& entry = entry_of(shard, key);
  entry.second.write_due = std::min(entry.second.write_due, now);
  reschedule(entry, now);
}

void storage_queue::verify(shard_id shard, const std::string& key, time_point now) {
  auto& entry = entry_of(shard, key);
  assert(entry.second.use.has_state());
  entry.second.wants_check |= entry.second.use.may_change();
  reschedule(entry, now);
}

// -- rows -----------------------------------------------------------------------------------------

void storage_queue::reschedule(row_entry& entry, time_point now) {
  auto& [key, target] = entry;
  if (target.use.is_lent()
      || (target.in_flight != operation::none && target.in_flight != operation::check))
    return;
  const bool is_saved = target.write_due == never;
  assert(is_saved == (placement_.find_state(target.shard, key) == nullptr));
  if (is_saved && !verifies_reads())
    release_responses(target, output_gate::all);
  auto next = target.use.needs_load() ? operation::load : operation::none;
  if (target.in_flight == operation::check) // A sweep must not delay the reads above.
    return;
  if (!is_saved && !target.save.has_conflict())
    next = operation::write;
  else if (target.save.has_conflict() || target.wants_check || !target.responses.empty())
    next = operation::check;
  if (placement_.is_revoked(target.shard)) // The successor decides about these states.
    next = operation::none;
  const auto due = next == operation::write ? target.write_due : now;
  if (next != operation::none && next == target.queued && target.position->first <= due)
    return;
  dequeue(target);
  target.queued = next;
  if (next != operation::none) {
    target.lane = lane_for(next, target);
    target.position = schedule_of(target).emplace(due, &entry);
  } else if (!target.use.has_activation() && is_saved && target.responses.empty()) {
    if (config_.store == store_kind::conditional)
      shards_[target.shard].passivated.add(key, target.history);
    shards_[target.shard].rows.erase(std::string{key});
  }
}

void storage_queue::dequeue(row& target) {
  if (std::exchange(target.queued, operation::none) != operation::none)
    schedule_of(target).erase(target.position);
}

void storage_queue::release_responses(row& target, output_gate::position confirmed,
                                      const std::optional<error>& failure) {
  gate_.release(target.shard, target.responses, confirmed, failure);
}

// -- shards ---------------------------------------------------------------------------------------

void storage_queue::adopt(shard_id shard, time_point now) {
  assert(shards_[shard].rows.empty());
  for (const auto& [key, state] : placement_.content(shard).states) {
    auto& entry = entry_of(shard, key);
    entry.second.write_due = now;
    if (state.lineage.has_write_in_doubt)
      entry.second.pinned_until = now + doubt_period;
    reschedule(entry, now);
  }
}

void storage_queue::flush(shard_id shard, time_point now) {
  for (const auto& [key, state] : placement_.content(shard).states)
    flush(shard, key, now);
}

bool storage_queue::prepare_handoff(shard_id shard, time_point draining_since, bool is_leaving,
                                    time_point now) {
  assert(!gate_.holds(shard));
  if (placement_.is_revoked(shard))
    return true;
  // Only the store can take these states.
  if (shard_placement::byte_size(placement_.content(shard).states) > config_.shard_bytes_max)
    return false;
  const auto& rows = shards_[shard].rows;
  const bool is_slow = std::ranges::any_of(lanes_, [now](const lane_rows& lane) {
    return !lane.taken.empty() && now >= lane.started + handoff_grace;
  });
  const bool is_worth_waiting =
      queue_of(operation::write).error.empty() && !is_slow && now < draining_since + handoff_grace;
  for (const auto& [key, target] : rows) {
    const bool is_writing = target.in_flight == operation::write;
    const bool is_unsaved = is_writing || (target.write_due <= now && !target.save.is_refused());
    if (is_unsaved && (is_worth_waiting || !placement_.has_hosts()))
      return false;
    // Its changes would be dropped, and some may come from one-way messages.
    if (target.has_effects()
        && (now < draining_since + config_.wait / 2
            || placement_.find_state(shard, key)->lineage.is_acknowledged))
      return false;
    // Nothing would fence this write, and a rebalance has time.
    if (is_writing && config_.store == store_kind::unconditional && !is_leaving)
      return false;
  }
  if (config_.store == store_kind::unconditional)
    for (const auto& [key, target] : rows)
      if (const auto* state = placement_.find_state(shard, key);
          target.in_flight == operation::write && !state->lineage.has_write_in_doubt) {
        auto lineage = state->lineage;
        lineage.has_write_in_doubt = true;
        placement_.set_state(shard, key, state->bytes, std::move(lineage));
      }
  return true;
}

void storage_queue::release(shard_id shard) {
  assert(!gate_.holds(shard));
  for (auto& entry : shards_[shard].rows) {
    dequeue(entry.second);
    if (entry.second.has_effects())
      drop_state_with_effects(entry);
  }
  shards_[shard] = shard_rows{};
}

time_point storage_queue::expire_responses(shard_id shard, time_point limit, time_point now) {
  auto next = never;
  if (!config_.has_store() || !gate_.holds(shard))
    return next;
  const std::string text = "the request was processed, but the store has not confirmed it: ";
  const auto failure = placement_.is_revoked(shard)
                           ? error{errc::timeout, text + "this node no longer owns the entity",
                                   failure_cause::conflict}
                           : config_.store_error(errc::timeout, text + delay_cause());
  auto& rows = shards_[shard].rows;
  for (auto position = rows.begin(); position != rows.end();) {
    auto& entry = *position++; // `reschedule` may erase it
    auto& responses = entry.second.responses;
    if (responses.empty())
      continue;
    gate_.expire(shard, responses, limit, failure);
    next = std::min(next, responses.deadline());
    reschedule(entry, now);
  }
  return next;
}

void storage_queue::write_finally(const std::vector<const entity_states*>& unsaved) {
  entity_action::write_finally action;
  for (const auto* states : unsaved)
    for (const auto& [key, state] : *states) {
      const auto shard = shard_of(key, config_.shards);
      const auto found = shards_[shard].rows.find(key);
      if (found != shards_[shard].rows.end() && found->second.has_effects())
        continue;
      const bool is_writing =
          found != shards_[shard].rows.end() && found->second.in_flight == operation::write;
      action.writes.push_back({key, state.bytes,
                               is_writing ? found->second.writing : state.lineage.stored,
                               state.lineage.tag(), shard, wake_times_of(state.bytes).stored()});
    }
  if (!action.writes.empty())
    actions_.emplace_back(std::move(action));
}

// -- starting batches -----------------------------------------------------------------------------

time_point storage_queue::due(std::size_t lane) const {
  const auto& source = lanes_[lane];
  if (source.is_offered || source.waiting.empty())
    return never;
  return std::max(source.waiting.begin()->first, queue_of_lane(lane).paused_until);
}

void storage_queue::dispatch(time_point now) {
  if (!config_.has_store())
    return;
  if (now >= next_sweep_)
    sweep(now);
  for (std::size_t lane = 0; lane < lanes_.size(); ++lane)
    if (now >= due(lane)) {
      lanes_[lane].is_offered = true;
      actions_.emplace_back(entity_action::offer{static_cast<detail::store_lane>(lane)});
    }
}

void storage_queue::sweep(time_point now) {
  const auto& checks = lane_of(operation::check, false).waiting;
  for (; swept_shards_ < shards_.size() && checks.size() < batch_keys_max; ++swept_shards_)
    for (auto& [key, target] : shards_[swept_shards_].rows)
      if (target.use.has_state() && target.write_due == never)
        verify(target.shard, key, now);
  swept_shards_ %= shards_.size();
  next_sweep_ = now + (swept_shards_ == 0 ? sweep_interval : sweep_batch_gap);
  if (std::ranges::all_of(shards_, [](const shard_rows& shard) { return shard.rows.empty(); }))
    next_sweep_ = never;
}

void storage_queue::begin_operation(row_entry& entry) {
  auto& [key, target] = entry;
  target.in_flight = target.queued;
  dequeue(target);
  target.covered = ++target.operations;
  lanes_[index_of(target.lane)].taken.emplace_back(target.shard, key);
}

storage_queue::row_entry* storage_queue::take_preferred_load() {
  if (std::exchange(was_load_preferred_, false))
    return nullptr;
  while (!preferred_loads_.empty()) {
    const auto [shard, key] = std::move(preferred_loads_.back());
    preferred_loads_.pop_back();
    const auto found = shards_[shard].rows.find(key);
    was_load_preferred_ = found != shards_[shard].rows.end()
                          && found->second.queued == operation::load
                          && found->second.lane == detail::store_lane::load;
    if (was_load_preferred_)
      return &*found;
  }
  return nullptr;
}

detail::store_request storage_queue::take_request(detail::store_lane lane, detail::batch_size room,
                                                  time_point now) {
  const auto kind = operation_of(lane);
  auto& source = lanes_[index_of(lane)];
  assert(source.is_offered && source.taken.empty());
  source.is_offered = false;
  source.started = now;
  if (config_.store == store_kind::unconditional)
    room.rows = std::min(room.rows, kind == operation::write ? unconditional_writes_max
                                                             : unconditional_loads_max);
  if (kind == operation::write)
    return take_writes(lane, room, now);
  detail::load_request request;
  while (now >= due(index_of(lane)) && request.keys.size() < room.rows) {
    auto* preferred = lane == detail::store_lane::load ? take_preferred_load() : nullptr;
    auto& entry = preferred != nullptr ? *preferred : *source.waiting.begin()->second;
    request.keys.push_back(entry.first);
    if (kind == operation::load)
      request.needs_items.push_back(entry.second.use.is_loading() && config_.has_effects());
    entry.second.is_reload_in_flight = entry.second.use.is_reloading();
    begin_operation(entry);
  }
  if (kind == operation::check)
    return detail::check_request{std::move(request.keys)};
  return request;
}

detail::write_request storage_queue::take_writes(detail::store_lane lane, detail::batch_size room,
                                                 time_point now) {
  auto& source = lanes_[index_of(lane)];
  detail::write_request request;
  decltype(source.taken) grouped; // Their results come last.
  while (now >= due(index_of(lane)) && !request.size().reaches(room)) {
    auto& entry = *source.waiting.begin()->second;
    if (entry.second.has_effects()) {
      take_group(entry, request, now);
      grouped.push_back(std::move(source.taken.back()));
      source.taken.pop_back();
    } else if (auto write = next_write(entry, now)) {
      request.bytes += write->key.size() + write->state.size();
      request.writes.push_back(std::move(*write));
    }
  }
  std::ranges::move(grouped, std::back_inserter(source.taken));
  return request;
}

std::optional<store_write> storage_queue::next_write(row_entry& entry, time_point now) {
  auto& [key, target] = entry;
  const auto& current = *placement_.find_state(target.shard, key);
  const auto is_writable = [&, shard = target.shard](const entity_state& state) {
    return config_.replicas == 0 || !placement_.has_hosts()
           || state.version.epoch != placement_.content(shard).version.epoch
           || placement_.is_replicated(shard, state.version.changes);
  };
  const auto* state = is_writable(current)                           ? &current
                      : target.staged && is_writable(*target.staged) ? target.staged.get()
                                                                     : nullptr;
  if (state == nullptr) {
    if (!target.staged) {
      target.staged = std::make_unique<entity_state>(current);
      target.staged_since = now;
    }
    const auto delay =
        std::clamp<duration>(now - target.staged_since, staged_poll_min, staged_poll_max);
    auto& rows = schedule_of(target);
    rows.erase(target.position);
    target.position = rows.emplace(now + delay, &entry);
    return std::nullopt;
  }
  store_write write{key,
                    state->bytes,
                    current.lineage.stored,
                    state->lineage.tag(),
                    target.shard,
                    wake_times_of(state->bytes).stored()};
  begin_operation(entry);
  target.writing = write.tag;
  target.is_writing_empty = write.state.empty();
  if (state == &current) // Later changes set the time of the next write.
    target.write_due = never;
  else
    target.covered = 0;
  target.staged = nullptr;
  return write;
}

// -- finishing batches ----------------------------------------------------------------------------

storage_progress storage_queue::on_reply(detail::store_lane lane, detail::store_reply reply,
                                         time_point now) {
  if (const auto* write = std::get_if<detail::write_reply>(&reply))
    return written(lane, write->results, now);
  if (const auto* check = std::get_if<detail::check_reply>(&reply))
    return checked(lane, check->tags, now);
  auto& load = std::get<detail::load_reply>(reply);
  auto progress = loaded(lane, std::move(load.rows), now);
  progress.items = std::move(load.items);
  return progress;
}

template <class ErrorOf, class Finish>
storage_progress storage_queue::finish_batch(detail::store_lane lane, time_point now,
                                             const ErrorOf& error_of, const Finish& finish) {
  const auto kind = operation_of(lane);
  auto& source = lanes_[index_of(lane)];
  const auto keys = std::exchange(source.taken, {});
  assert(!keys.empty());
  source.row_time = (now - source.started) / static_cast<duration::rep>(keys.size());
  source.last_batch_rows = keys.size();
  std::size_t failures = 0;
  std::string first_error;
  for (std::size_t index = 0; index < keys.size(); ++index)
    if (auto text = error_of(index); !text.empty() && failures++ == 0)
      first_error = std::move(text);
  record_error(kind, std::move(first_error), now);
  const bool is_conditional = config_.store == store_kind::conditional;
  // A row is the cause if it fails again while others succeed. Each batch names at most one.
  const bool had_succeeded = std::exchange(queue_of(kind).has_succeeded, failures < keys.size());
  bool may_blame = failures < keys.size() || (failures == 1 && had_succeeded);
  storage_progress progress;
  for (std::size_t index = 0; index < keys.size(); ++index) {
    const auto& [shard, key] = keys[index];
    const auto found = shards_[shard].rows.find(key);
    if (found == shards_[shard].rows.end() || found->second.in_flight != kind
        || found->second.lane != lane)
      continue;
    auto& target = found->second;
    target.in_flight = operation::none;
    const auto failure = is_conditional ? error_of(index) : std::string{};
    if (!failure.empty() && target.has_failed && !target.is_blamed
        && std::exchange(may_blame, false)) {
      target.is_blamed = true;
      actions_.emplace_back(
          entity_action::warn{"its row fails while others work: " + failure, key});
    }
    target.has_failed = !failure.empty();
    target.is_blamed &= target.has_failed;
    finish(*found, index, progress);
    target.covered = 0;
    reschedule(*found, now);
    if (placement_.is_draining(shard))
      progress.draining.push_back(shard);
  }
  if (!rolled_back_.empty()) {
    std::ranges::sort(rolled_back_);
    rolled_back_.erase(std::unique(rolled_back_.begin(), rolled_back_.end()), rolled_back_.end());
    actions_.emplace_back(
        entity_action::report_loss{std::exchange(rolled_back_, {}), loss_cause::store_rollback});
  }
  return progress;
}

void storage_queue::record_error(operation kind, std::string text, time_point now) {
  auto& failed = queue_of(kind);
  if (!text.empty() && failed.error.empty())
    actions_.emplace_back(entity_action::warn{
        (kind == operation::write ? "states stay in memory, because " : "entities wait, because ")
        + config_.store_failure(text)});
  if (!text.empty() && config_.store == store_kind::unconditional && kind == operation::write)
    failed.paused_until = now + unconditional_store_retry;
  if (!text.empty()
      || (lane_of(kind, true).empty()
          && (kind != operation::write || failed_bulk_row() == nullptr)))
    failed.error = std::move(text);
}

storage_progress storage_queue::loaded(detail::store_lane lane,
                                       std::vector<expected<stored_state>> rows, time_point now) {
  assert(rows.size() == lanes_[index_of(lane)].taken.size());
  const auto error_of = [&](std::size_t index) {
    return rows[index] ? "" : error_text(rows[index].error());
  };
  return finish_batch(
      lane, now, error_of, [&](row_entry& entry, std::size_t index, storage_progress& progress) {
        auto& result = rows[index];
        // The error of an unconditional store may concern this key alone, so it is not retried.
        if (!(entry.second.is_reload_in_flight ? entry.second.use.is_reloading()
                                               : entry.second.use.is_loading())
            || (!result && config_.store == store_kind::conditional))
          return;
        entry.second.use.finish_load();
        const auto previous = std::exchange(entry.second.stored, result ? result->tag : no_row);
        entry.second.is_stored_empty = result && result->state.empty();
        if (config_.store == store_kind::conditional && entry.second.history.observe(result->tag))
          rolled_back_.push_back(entry.second.shard);
        if (entry.second.is_reload_in_flight)
          return progress.reloaded.push_back(
              {entry.first,
               result->tag == previous ? std::nullopt : std::optional{std::move(result->state)}});
        progress.loaded.emplace_back(entry.first, std::move(result).map([](stored_state&& found) {
          return std::move(found.state);
        }));
      });
}

storage_progress storage_queue::checked(detail::store_lane lane,
                                        const expected<std::vector<write_tag>>& tags,
                                        time_point now) {
  assert(!tags || tags->size() == lanes_[index_of(lane)].taken.size());
  const auto error_of = [&](std::size_t) { return tags ? "" : error_text(tags.error()); };
  return finish_batch(lane, now, error_of,
                      [&](row_entry& entry, std::size_t index, storage_progress& progress) {
                        if (tags)
                          on_tag(entry, (*tags)[index], progress, now);
                      });
}

void storage_queue::on_tag(row_entry& entry, write_tag tag, storage_progress& progress,
                           time_point now) {
  auto& [key, target] = entry;
  auto* state = placement_.find_state(target.shard, key);
  const bool had_conflict = target.save.resolve();
  target.wants_check = false;
  const bool is_rollback = target.history.observe(tag);
  // A purge has changed only the tag. An unsaved state keeps its expected tag for the store to
  // judge.
  if (target.is_stored_empty && detail::is_epoch_tag(tag) && !is_rollback)
    target.stored = tag;
  if (!had_conflict && tag == target.stored)
    return release_responses(target, target.covered);
  // A group that conflicts despite its expected tag is never accepted: a receipt exists or a
  // message is gone.
  if (had_conflict && state->lineage.descends_from(tag)
      && !(target.sealed && tag == state->lineage.stored)) {
    if (!target.sealed || tag != target.writing)
      state->lineage.stored = tag;
    target.write_due = std::min(target.write_due, now);
    return;
  }
  if (is_rollback)
    rolled_back_.push_back(target.shard);
  else if (state != nullptr && state->lineage.is_acknowledged)
    actions_.emplace_back(
        entity_action::report_loss{{target.shard}, loss_cause::write_conflict, key});
  std::string cause = is_rollback ? "a restore has set back" : "another owner has changed";
  if (had_conflict && !is_rollback && target.sealed && tag == state->lineage.stored
      && !target.sealed->change.consumed.empty()) {
    cause = "an operator has probably removed a durable message of";
    actions_.emplace_back(entity_action::warn{
        "a commit has failed, probably because an operator has removed its durable message; all "
        "uncommitted turns are rolled back, including those of one-way messages",
        key});
  }
  discard(entry,
          {errc::invalid_state,
           "the request was processed, but " + cause + " the entity in " + config_.store_name
               + "; the entity reloads its state",
           failure_cause::conflict},
          progress);
}

storage_progress storage_queue::written(detail::store_lane lane,
                                        const std::vector<write_result>& results, time_point now) {
  assert(results.size() == lanes_[index_of(lane)].taken.size());
  // Loads get as much of a slow store's time as background writes.
  if (!config_.is_write_through() && !lane_of(operation::load, false).waiting.empty())
    queue_of(operation::write).paused_until = now + (now - lanes_[index_of(lane)].started);
  const auto error_of = [&](std::size_t index) -> std::string {
    const auto& [status, reason] = results[index];
    if (status != write_status::unknown)
      return {};
    return reason.empty() ? "the outcome of a write is unknown" : reason;
  };
  return finish_batch(lane, now, error_of,
                      [&](row_entry& entry, std::size_t index, storage_progress& progress) {
                        const auto& [status, reason] = results[index];
                        if (status == write_status::done)
                          return on_saved(entry, progress, now);
                        if (status == write_status::refused)
                          return on_refused(entry, reason, progress, now);
                        if (status == write_status::conflict)
                          entry.second.save.conflict();
                        entry.second.write_due = std::min(entry.second.write_due, now);
                      });
}

void storage_queue::on_saved(row_entry& entry, storage_progress& progress, time_point now) {
  auto& [key, target] = entry;
  auto& lineage = placement_.find_state(target.shard, key)->lineage;
  lineage.stored = target.stored = target.writing;
  target.history.observe(target.writing);
  target.is_stored_empty = target.is_writing_empty;
  lineage.earlier.clear();
  target.save.accept();
  if (target.sealed)
    on_group_saved(entry, progress);
  release_responses(target, target.covered);
  const bool is_current = lineage.tag() == target.writing;
  if (is_current || config_.is_write_through())
    lineage.is_acknowledged = false;
  if (!is_current) {
    if (!target.responses.empty())
      target.write_due = std::min(target.write_due, now);
  } else if (now < target.pinned_until && placement_.has_hosts()) {
    target.write_due = target.pinned_until;
    release_responses(target, output_gate::all);
  } else {
    target.write_due = never;
    placement_.erase_state(target.shard, key);
    progress.erased.push_back(key);
  }
}

void storage_queue::on_refused(row_entry& entry, const std::string& reason,
                               storage_progress& progress, time_point now) {
  auto& [key, target] = entry;
  const error failure{target.sealed && target.is_group_in_doubt ? errc::timeout
                                                                : errc::invalid_argument,
                      config_.store_name + " has refused the entity's state: " + reason};
  const bool is_acknowledged = placement_.find_state(target.shard, key)->lineage.is_acknowledged;
  if (target.save.refuse(is_acknowledged))
    actions_.emplace_back(entity_action::warn{
        .text = failure.text + (is_acknowledged ? "; the state stays in memory" : ""),
        .key = key,
        .is_refusal = true,
        .trace =
            target.responses.first_trace(is_acknowledged ? target.covered : output_gate::all)});
  if (!is_acknowledged)
    return discard(entry, failure, progress);
  release_responses(target, target.covered, failure);
  target.write_due = std::min<time_point>(target.write_due,
                                          target.responses.empty() ? now + refused_row_retry : now);
}

void storage_queue::discard(row_entry& entry, const error& failure, storage_progress& progress) {
  auto& [key, target] = entry;
  release_responses(target, output_gate::all, failure);
  target.write_due = never;
  target.staged = nullptr;
  drop_effects(target);
  progress.discarded.emplace_back(
      key, failure.code == errc::invalid_argument ? std::optional{failure} : std::nullopt);
  if (placement_.find_state(target.shard, key) != nullptr) {
    placement_.erase_state(target.shard, key);
    progress.erased.push_back(key);
  }
  if (target.use.has_state())
    progress.fenced.push_back(key);
}

// -- queries --------------------------------------------------------------------------------------

time_point storage_queue::next_deadline() const {
  if (!config_.has_store())
    return never;
  auto next = next_sweep_;
  for (std::size_t lane = 0; lane < lanes_.size(); ++lane)
    next = std::min(next, due(lane));
  return next;
}

std::string storage_queue::problem() const {
  for (std::size_t lane = 0; lane < lanes_.size(); ++lane)
    if (const auto& failure = queue_of_lane(lane).error; !failure.empty() && !lanes_[lane].empty())
      return config_.store_failure(failure);
  return {};
}

const std::string* storage_queue::failing_row() const {
  constexpr std::size_t few_rows = 8;
  for (auto lane = detail::row_operation_count; lane < index_of(detail::store_lane::bulk); ++lane)
    if (const auto& retries = lanes_[lane];
        !retries.empty() && retries.waiting.size() + retries.taken.size() <= few_rows)
      return retries.taken.empty() ? &retries.waiting.begin()->second->first
                                   : &retries.taken.front().second;
  return failed_bulk_row();
}

const std::string* storage_queue::failed_bulk_row() const {
  const auto& bulk = lanes_[index_of(detail::store_lane::bulk)];
  for (const auto& [shard, key] : bulk.taken)
    if (const auto found = shards_[shard].rows.find(key);
        found != shards_[shard].rows.end() && found->second.has_failed)
      return &key;
  for (const auto& [due_at, entry] : bulk.waiting)
    if (entry->second.has_failed)
      return &entry->first;
  return nullptr;
}

/// The time for a row of a small batch is a whole round trip, so a queue counts only once it has
/// waited long enough to make the batches large. Under overload, that wait would admit a burst that
/// times out as a whole, so the queue also counts once it can double the batch. Only a real wait
/// prolongs the overload; otherwise periodic bursts to a healthy store would keep it up.
bool storage_queue::check_backlog(duration limit, time_point now) {
  bool is_backlogged = false;
  for (std::size_t index = 0; index < detail::row_operation_count; ++index) {
    const auto& lane = lanes_[index];
    const auto age = lane.waiting.empty() ? duration{} : now - lane.waiting.begin()->first;
    const auto work = lane.row_time * static_cast<duration::rep>(lane.waiting.size());
    if (std::max(age, work) <= limit)
      continue;
    if (age > limit / 4) {
      overloaded_until_ = now + 2 * limit;
      return true;
    }
    if (now < overloaded_until_ && lane.waiting.size() >= 2 * lane.last_batch_rows)
      is_backlogged = true;
  }
  return is_backlogged;
}

std::string storage_queue::delay_cause() const {
  const auto cause = problem();
  return cause.empty() ? config_.store_name + " has not responded in time" : cause;
}

} // namespace caf_gossip
