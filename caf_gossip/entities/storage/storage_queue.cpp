#include "caf_gossip/entities/storage/storage_queue.hpp"

#include <algorithm>
#include <cassert>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/failure_cause.hpp"

namespace caf_gossip {

namespace {

/// The least pause after a failed batch. An unconditional store is never on the path of a response.
constexpr std::chrono::milliseconds store_retry{100};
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
                             output_gate& gate, entity_actions& actions, std::uint64_t seed)
    : config_(config),
      placement_(placement),
      gate_(gate),
      actions_(actions),
      shards_(config.has_store() ? config.shards : 0),
      random_(seed) {}

time_point storage_queue::queue::due(const lane& source) const {
  return source.rows.empty()
             ? never
             : std::max({source.rows.begin()->first, paused_until, source.backoff.paused_until()});
}

storage_queue::schedule& storage_queue::schedule_of(operation kind, const row& target) {
  return (target.has_failed ? queue_of(kind).retries : queue_of(kind).first_attempts).rows;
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
  assert(!entry.second.is_active);
  entry.second.is_active = true;
  if (config_.store == store_kind::conditional && !verifies_reads())
    next_sweep_ = std::min<time_point>(next_sweep_, now + sweep_interval);
  // An unacknowledged state may be in conflict with the store. The load follows its write.
  if (const auto* state = placement_.find_state(shard, key);
      state != nullptr && (!config_.is_write_through() || state->lineage.is_acknowledged))
    return state->bytes;
  entry.second.wants_load = true;
  reschedule(entry, now);
  return std::nullopt;
}

void storage_queue::deactivate(shard_id shard, const std::string& key, time_point now) {
  auto& entry = entry_of(shard, key);
  entry.second.is_active = entry.second.wants_load = entry.second.wants_check = false;
  reschedule(entry, now);
}

write_tag storage_queue::stored_tag(shard_id shard, const std::string& key) const {
  return shards_[shard].rows.at(key).stored;
}

void storage_queue::changed(shard_id shard, const std::string& key, time_point now) {
  auto& entry = entry_of(shard, key);
  assert(entry.second.is_active && !entry.second.wants_load);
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
  assert(target.is_active);
  gate_.hold(shard, target.responses, target.operations + 1, std::move(payload), now);
  if (target.write_due != never)
    target.write_due = std::min(target.write_due, now);
  reschedule(entry, now);
}

void storage_queue::verify(shard_id shard, const std::string& key, time_point now) {
  auto& entry = entry_of(shard, key);
  assert(entry.second.is_active && !entry.second.wants_load);
  entry.second.wants_check = true;
  reschedule(entry, now);
}

// -- rows -----------------------------------------------------------------------------------------

void storage_queue::reschedule(row_entry& entry, time_point now) {
  auto& [key, target] = entry;
  if (target.in_flight != operation::none && target.in_flight != operation::check)
    return;
  const bool is_saved = target.write_due == never;
  assert(is_saved == (placement_.find_state(target.shard, key) == nullptr));
  if (is_saved && !verifies_reads())
    release_responses(target, output_gate::all);
  auto next = target.wants_load ? operation::load : operation::none;
  if (target.in_flight == operation::check) // A sweep must not delay the reads above.
    return;
  if (!is_saved && !target.has_conflict)
    next = operation::write;
  else if (target.has_conflict || target.wants_check || !target.responses.empty())
    next = operation::check;
  if (placement_.is_revoked(target.shard)) // The successor decides about these states.
    next = operation::none;
  const auto due = next == operation::write ? target.write_due : now;
  if (next != operation::none && next == target.queued && target.position->first <= due)
    return;
  dequeue(target);
  target.queued = next;
  if (next != operation::none) {
    target.position = schedule_of(next, target).emplace(due, &entry);
  } else if (!target.is_active && is_saved && target.responses.empty()) {
    if (config_.store == store_kind::conditional)
      shards_[target.shard].passivated.add(key, target.history);
    shards_[target.shard].rows.erase(std::string{key});
  }
}

void storage_queue::dequeue(row& target) {
  if (const auto kind = std::exchange(target.queued, operation::none); kind != operation::none)
    schedule_of(kind, target).erase(target.position);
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
  for (const auto& [key, state] : placement_.content(shard).states) {
    auto& entry = entry_of(shard, key);
    entry.second.write_due = std::min(entry.second.write_due, now);
    reschedule(entry, now);
  }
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
  const bool is_slow = batch_.kind != operation::none && now >= batch_.started + handoff_grace;
  const bool is_worth_waiting =
      queue_of(operation::write).error.empty() && !is_slow && now < draining_since + handoff_grace;
  for (const auto& [key, target] : rows) {
    const bool is_writing = target.in_flight == operation::write;
    const bool is_unsaved = is_writing || (target.write_due <= now && !target.is_refused);
    if (is_unsaved && (is_worth_waiting || !placement_.has_hosts()))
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
  for (auto& [key, target] : shards_[shard].rows)
    dequeue(target);
  shards_[shard] = shard_rows{};
}

time_point storage_queue::expire_responses(shard_id shard, time_point limit, time_point now) {
  auto next = never;
  if (!config_.has_store() || !gate_.holds(shard))
    return next;
  const error failure{
      errc::timeout,
      "the request was processed, but the store has not confirmed it: "
          + (placement_.is_revoked(shard)
                 ? with_cause(errc::write_conflict, "this node no longer owns the entity")
                 : with_cause(errc::store_unavailable, delay_cause()))};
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

void storage_queue::unfence(const std::vector<shard_id>& shards) {
  unfence_requests_.insert(unfence_requests_.end(), shards.begin(), shards.end());
}

void storage_queue::write_finally(const std::vector<const entity_states*>& unsaved) {
  entity_action::write action{{}, true};
  for (const auto* states : unsaved)
    for (const auto& [key, state] : *states) {
      const auto shard = shard_of(key, config_.shards);
      const auto found = shards_[shard].rows.find(key);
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

void storage_queue::dispatch(time_point now) {
  if (now < next_deadline())
    return;
  if (now >= next_sweep_)
    sweep(now);
  batch_.started = now;
  if (!unfence_requests_.empty() && now >= queue_of(operation::write).paused_until) {
    batch_.kind = operation::unfence;
    batch_.unfencing = std::exchange(unfence_requests_, {});
    actions_.emplace_back(entity_action::unfence{batch_.unfencing});
    return;
  }
  for (auto left = 2 * queues_.size(); left > 0; --left) {
    turn_ = (turn_ + 1) % (2 * queues_.size());
    const auto kind = static_cast<operation>(turn_ / 2);
    auto& waiting = queue_of(kind);
    batch_.source = turn_ % 2 == 0 ? &waiting.retries : &waiting.first_attempts;
    if (now >= waiting.due(*batch_.source)
        && (kind == operation::write ? dispatch_writes(now) : dispatch_reads(kind, now))) {
      batch_.kind = kind;
      return;
    }
  }
}

void storage_queue::sweep(time_point now) {
  const auto& checks = queue_of(operation::check).first_attempts.rows;
  for (; swept_shards_ < shards_.size() && checks.size() < batch_keys_max; ++swept_shards_)
    for (auto& [key, target] : shards_[swept_shards_].rows)
      if (target.is_active && !target.wants_load && target.write_due == never)
        verify(target.shard, key, now);
  swept_shards_ %= shards_.size();
  next_sweep_ = now + (swept_shards_ == 0 ? sweep_interval : sweep_batch_gap);
  if (std::ranges::all_of(shards_, [](const shard_rows& shard) { return shard.rows.empty(); }))
    next_sweep_ = never;
}

void storage_queue::begin_operation(row_entry& entry, operation kind) {
  auto& [key, target] = entry;
  dequeue(target);
  target.in_flight = kind;
  target.covered = ++target.operations;
  batch_.keys.emplace_back(target.shard, key);
  ++batch_.size.rows;
}

bool storage_queue::dispatch_reads(operation kind, time_point now) {
  const auto limit =
      config_.store == store_kind::conditional ? batch_keys_max : unconditional_loads_max;
  std::vector<std::string> keys;
  for (auto& rows = batch_.source->rows; !rows.empty() && rows.begin()->first <= now
                                         && keys.size() < limit
                                         && !batch_.source->limit.is_full(batch_.size);) {
    keys.push_back(rows.begin()->second->first);
    begin_operation(*rows.begin()->second, kind);
  }
  if (keys.empty())
    return false;
  if (kind == operation::load)
    actions_.emplace_back(entity_action::load{std::move(keys)});
  else
    actions_.emplace_back(entity_action::check{std::move(keys)});
  return true;
}

bool storage_queue::dispatch_writes(time_point now) {
  const auto limit =
      config_.store == store_kind::conditional ? batch_keys_max : unconditional_writes_max;
  entity_action::write action;
  for (auto& rows = batch_.source->rows; !rows.empty() && rows.begin()->first <= now
                                         && action.writes.size() < limit
                                         && !batch_.source->limit.is_full(batch_.size);)
    if (auto write = next_write(*rows.begin()->second, now)) {
      batch_.size.bytes += write->key.size() + write->state.size();
      action.writes.push_back(std::move(*write));
    }
  if (action.writes.empty())
    return false;
  actions_.emplace_back(std::move(action));
  return true;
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
    auto& rows = schedule_of(operation::write, target);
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
  begin_operation(entry, operation::write);
  target.writing = write.tag;
  if (state == &current) // Later changes set the time of the next write.
    target.write_due = never;
  else
    target.covered = 0;
  target.staged = nullptr;
  return write;
}

// -- finishing batches ----------------------------------------------------------------------------

void storage_queue::adapt_lanes(std::size_t failures, time_point now) {
  auto& source = *batch_.source;
  auto& retries = queue_of(batch_.kind).retries;
  if (failures < batch_.size.rows)
    source.backoff.succeeded();
  if (failures == 0)
    return source.limit.succeeded(batch_.size, now - batch_.started);
  const auto jitter = random_.fraction();
  if (failures == batch_.size.rows) {
    source.limit.failed(batch_.size);
    source.backoff.failed(now, store_retry, jitter);
  }
  // Further first attempts must not postpone the retries that already wait.
  if (&source == &retries ? failures < batch_.size.rows : retries.rows.empty()) {
    retries.limit = source.limit;
    retries.backoff = {};
    retries.backoff.failed(now, store_retry, jitter);
  }
}

template <class ErrorOf, class Finish>
storage_progress storage_queue::finish_batch(operation kind, time_point now,
                                             const ErrorOf& error_of, const Finish& finish) {
  assert(batch_.kind == kind && batch_.size.rows == batch_.keys.size());
  std::size_t failures = 0;
  std::string first_error;
  for (std::size_t index = 0; index < batch_.size.rows; ++index)
    if (auto text = error_of(index); !text.empty() && failures++ == 0)
      first_error = std::move(text);
  record_error(kind, std::move(first_error), now);
  const bool is_conditional = config_.store == store_kind::conditional;
  if (is_conditional)
    adapt_lanes(failures, now);
  // A row is the cause if it fails again while others succeed. Each batch names at most one.
  const bool had_succeeded =
      std::exchange(queue_of(kind).has_succeeded, failures < batch_.size.rows);
  bool may_blame = failures < batch_.size.rows || (failures == 1 && had_succeeded);
  storage_progress progress;
  const auto keys = std::exchange(batch_, {}).keys;
  for (std::size_t index = 0; index < keys.size(); ++index) {
    const auto& [shard, key] = keys[index];
    const auto found = shards_[shard].rows.find(key);
    if (found == shards_[shard].rows.end() || found->second.in_flight != kind)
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
  if (!text.empty() || failed.retries.rows.empty())
    failed.error = std::move(text);
}

storage_progress storage_queue::loaded(std::vector<expected<stored_state>> rows, time_point now) {
  assert(rows.size() == batch_.keys.size());
  const auto error_of = [&](std::size_t index) {
    return rows[index] ? "" : error_text(rows[index].error());
  };
  return finish_batch(
      operation::load, now, error_of,
      [&](row_entry& entry, std::size_t index, storage_progress& progress) {
        auto& result = rows[index];
        // The error of an unconditional store may concern this key alone, so it is not retried.
        if (!entry.second.wants_load || (!result && config_.store == store_kind::conditional))
          return;
        entry.second.wants_load = false;
        entry.second.stored = result ? result->tag : no_row;
        if (config_.store == store_kind::conditional && entry.second.history.observe(result->tag))
          rolled_back_.push_back(entry.second.shard);
        progress.loaded.emplace_back(entry.first, std::move(result).map([](stored_state&& found) {
          return std::move(found.state);
        }));
      });
}

storage_progress storage_queue::checked(const expected<std::vector<write_tag>>& tags,
                                        time_point now) {
  assert(!tags || tags->size() == batch_.keys.size());
  const auto error_of = [&](std::size_t) { return tags ? "" : error_text(tags.error()); };
  return finish_batch(operation::check, now, error_of,
                      [&](row_entry& entry, std::size_t index, storage_progress& progress) {
                        if (tags)
                          on_tag(entry, (*tags)[index], progress, now);
                      });
}

void storage_queue::on_tag(row_entry& entry, write_tag tag, storage_progress& progress,
                           time_point now) {
  auto& [key, target] = entry;
  auto* state = placement_.find_state(target.shard, key);
  const bool had_conflict = std::exchange(target.has_conflict, false);
  target.wants_check = false;
  const bool is_rollback = target.history.observe(tag);
  if (!had_conflict && tag == target.stored)
    return release_responses(target, target.covered);
  if (had_conflict && state->lineage.descends_from(tag)) {
    state->lineage.stored = tag;
    target.write_due = std::min(target.write_due, now);
    return;
  }
  if (is_rollback)
    rolled_back_.push_back(target.shard);
  else if (state != nullptr && state->lineage.is_acknowledged)
    actions_.emplace_back(
        entity_action::report_loss{{target.shard}, loss_cause::write_conflict, key});
  const std::string cause = is_rollback ? "a restore has set back" : "another owner has changed";
  discard(entry,
          {errc::invalid_state,
           with_cause(errc::write_conflict, "the request was processed, but " + cause
                                                + " the entity in " + config_.store_name
                                                + "; the entity reloads its state")},
          progress);
}

storage_progress storage_queue::written(const std::vector<write_result>& results, time_point now) {
  assert(results.size() == batch_.keys.size());
  // Loads get as much of a slow store's time as background writes.
  if (!config_.is_write_through() && !queue_of(operation::load).first_attempts.rows.empty())
    queue_of(operation::write).paused_until = now + (now - batch_.started);
  const auto error_of = [&](std::size_t index) -> std::string {
    const auto& [status, reason] = results[index];
    if (status != write_status::unknown)
      return {};
    return reason.empty() ? "the outcome of a write is unknown" : reason;
  };
  return finish_batch(operation::write, now, error_of,
                      [&](row_entry& entry, std::size_t index, storage_progress& progress) {
                        const auto& [status, reason] = results[index];
                        if (status == write_status::done)
                          return on_saved(entry, progress, now);
                        if (status == write_status::refused)
                          return on_refused(entry, reason, progress, now);
                        entry.second.has_conflict = status == write_status::conflict;
                        entry.second.write_due = std::min(entry.second.write_due, now);
                      });
}

void storage_queue::on_saved(row_entry& entry, storage_progress& progress, time_point now) {
  auto& [key, target] = entry;
  auto& lineage = placement_.find_state(target.shard, key)->lineage;
  lineage.stored = target.stored = target.writing;
  target.history.observe(target.writing);
  lineage.earlier.clear();
  target.is_refused = false;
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
  const error failure{errc::invalid_argument,
                      config_.store_name + " has refused the entity's state: " + reason};
  const bool is_acknowledged = placement_.find_state(target.shard, key)->lineage.is_acknowledged;
  if (!std::exchange(target.is_refused, is_acknowledged))
    actions_.emplace_back(entity_action::warn{
        failure.text + (is_acknowledged ? "; the state stays in memory" : ""), key});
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
  progress.discarded.push_back(key);
  if (placement_.find_state(target.shard, key) != nullptr) {
    placement_.erase_state(target.shard, key);
    progress.erased.push_back(key);
  }
  if (target.is_active && !target.wants_load)
    progress.fenced.push_back(key);
}

void storage_queue::unfenced(const expected<void>& result, time_point now) {
  assert(batch_.kind == operation::unfence);
  const auto shards = std::exchange(batch_, {}).unfencing;
  record_error(operation::write, result ? "" : error_text(result.error()), now);
  if (result)
    return placement_.unfenced(shards);
  queue_of(operation::write).paused_until = now + store_retry;
  unfence(shards);
}

// -- queries --------------------------------------------------------------------------------------

time_point storage_queue::next_deadline() const {
  if (batch_.kind != operation::none)
    return never;
  auto next = next_sweep_;
  for (const auto& waiting : queues_)
    next = std::min({next, waiting.due(waiting.first_attempts), waiting.due(waiting.retries)});
  if (!unfence_requests_.empty())
    next = std::min(next, queues_[static_cast<std::size_t>(operation::write)].paused_until);
  return next;
}

std::string storage_queue::problem() const {
  for (std::size_t kind = 0; kind < queues_.size(); ++kind)
    if (const auto& waiting = queues_[kind];
        !waiting.error.empty() && (!waiting.empty() || batch_.kind == static_cast<operation>(kind)))
      return config_.store_failure(waiting.error);
  return {};
}

std::string storage_queue::delay_cause() const {
  const auto cause = problem();
  return cause.empty() ? config_.store_name + " has not responded in time" : cause;
}

} // namespace caf_gossip
