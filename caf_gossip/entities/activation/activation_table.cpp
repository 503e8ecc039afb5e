#include "caf_gossip/entities/activation/activation_table.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <utility>
#include <variant>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/failure_cause.hpp"
#include "caf_gossip/entities/state_lineage.hpp"

namespace caf_gossip {

namespace {

/// The origin of the table's recalls, and their number for shard 0. The router counts from 1.
constexpr std::uint64_t receipt_mark = std::uint64_t{1} << 63U;

error missed_migration() {
  return {
      errc::already_stopped,
      "the entity was passivated for its migration, and its next owner cannot take the message"};
}

} // namespace

activation_table::activation_table(const entity_config& config, shard_placement& placement,
                                   storage_queue& storage, output_gate& gate,
                                   entity_actions& actions, std::uint64_t seed,
                                   const std::shared_ptr<detail::host_wakeups>& host_wakeups)
    : config_(config),
      placement_(placement),
      storage_(storage),
      gate_(gate),
      actions_(actions),
      replica_lanes_(config.replicas > 0 ? config.shards : 0),
      poller_(config, actions),
      window_(host_wakeups),
      inboxes_(config, actions, {host_wakeups, &host_wakeups->lock},
               [this](const std::string& key) { return is_blocked(key); }),
      guard_(config, placement, storage, actions, {host_wakeups, &host_wakeups->lock},
             [this](const std::string& key, std::string record, time_point now) {
               rewrite_record(key, std::move(record), now);
             }),
      random_(seed),
      shards_(config.shards) {}

// -- messages -------------------------------------------------------------------------------------

template <class Take>
std::size_t activation_table::unbuffer(shard_id shard, const Take& take) {
  auto& source = shards_[shard];
  const auto count = source.messages.remove_if([&](buffered_message& entry) {
    const bool is_taken = take(entry);
    source.message_bytes -= is_taken ? entry.bytes : 0;
    return is_taken;
  });
  counters_.messages -= count;
  return count;
}

void activation_table::receive(entity_message message, time_point now) {
  const auto shard = shard_of(message.header.key, config_.shards);
  auto& payload = *message.payload;
  payload.arrival = std::min(payload.arrival, now);
  if (message.header.is_inherited())
    return inherit(shard, std::move(message), now);
  // Its response would come too late. The other half of the time is for the commit itself.
  if (config_.request_age_max && config_.is_write_through() && !config_.stale_reads
      && storage_.check_backlog(*config_.request_age_max / 2, now) && payload.is_request()
      && !payload.is_command())
    return reject(std::move(message), {errc::limit_reached,
                                       "the request would exceed request_age_max, because too much "
                                       "waits for "
                                           + config_.store_name});
  // A shard whose responses do not wait keeps running, however much is buffered for other shards.
  const bool is_gate_full = gate_.holds(shard) && overflow_of(shard, 0);
  if (!is_gate_full && try_deliver(shard, message, now))
    return;
  if (auto overflow = overflow_of(shard, payload.bytes()))
    return reject(std::move(message), std::move(*overflow));
  buffer(shard, shards_[shard].messages.end(), std::move(message), now);
  placement_.prioritize(shard);
}

/// Beyond the limit each shard keeps a small share, so that one entity cannot use up the buffer.
std::optional<error> activation_table::overflow_of(shard_id shard, std::size_t bytes) const {
  const auto& entry = shards_[shard];
  std::string waiting;
  if (buffered() >= config_.buffered_max
      && entry.messages.size() + gate_.size(shard) >= config_.buffered_max / shard_count)
    waiting = std::to_string(config_.buffered_max) + " messages and responses";
  else if (bytes > 0 && entry.message_bytes > config_.mailbox_bytes_max / 4 * 3)
    waiting = std::to_string(entry.message_bytes) + " bytes for this shard";
  else
    return std::nullopt;
  const auto cause = storage_.problem();
  return error{errc::limit_reached,
               waiting + " are already buffered at the entity's owner"
                   + (cause.empty() ? "" : with_cause(errc::store_unavailable, ": " + cause))};
}

std::size_t activation_table::buffered_one_way() const {
  std::size_t count = 0;
  for (const auto& shard : shards_)
    for (const auto& entry : shard.messages)
      count += entry.message.payload->is_request() ? 0U : 1U;
  return count;
}

bool activation_table::accepts_work(shard_id shard, time_point now) {
  return placement_.is_running(shard) && shards_[shard].is_local
         && (placement_.announce_use(shard, now)
             || (config_.replicas > 0 && !config_.wait_for_replicas));
}

bool activation_table::try_deliver(shard_id shard, entity_message& message, time_point now) {
  if (!accepts_work(shard, now))
    return false;
  if (message.payload->call)
    if (const auto next = admit_call(shard, message, now); next != detail::receipt_table::step::run)
      return next != detail::receipt_table::step::wait;
  const auto& key = message.header.key;
  const auto found = shards_[shard].activations.find(key);
  const bool is_new = found == shards_[shard].activations.end();
  const bool is_command = message.payload->is_command();
  if (const auto kept = counters_.states + counters_.unrecorded;
      is_new && !is_command && kept >= config_.states_max
      && placement_.find_state(shard, key) == nullptr) {
    reject(std::move(message),
           {errc::limit_reached, "the owner accepts no new entity, because it has "
                                     + std::to_string(kept) + " states; states_max is "
                                     + std::to_string(config_.states_max)});
    return true;
  }
  if (is_new && !is_command && size() >= config_.running_max) {
    make_room(shard, now);
    return false;
  }
  const auto target = is_new ? create(shard, key, now) : found->second;
  if (target->is != phase::active)
    return false;
  if (const auto access = guard_.access_to(key);
      access != detail::crash_guard::access::deliver && !is_command) {
    if (access == detail::crash_guard::access::buffer)
      return false;
    reject(std::move(message), {errc::invalid_state,
                                with_cause(errc::entity_failed, std::string{detail::parked_text})});
    return true;
  }
  if (!is_command)
    enter(target, phase::active, now + config_.idle);
  actions_.emplace_back(entity_action::deliver{std::move(message), target->index});
  return true;
}

void activation_table::deliver_buffered(shard_id shard, time_point now) {
  unbuffer(shard, [&](buffered_message& entry) { return try_deliver(shard, entry.message, now); });
}

void activation_table::buffer(shard_id shard, std::list<buffered_message>::iterator before,
                              entity_message message, time_point now) {
  ++counters_.messages;
  next_expiry_ = std::min(next_expiry_, now + config_.wait);
  const auto bytes = message.payload->bytes();
  shards_[shard].message_bytes += bytes;
  shards_[shard].messages.insert(before, {now + config_.wait, std::move(message), bytes});
}

/// They were accepted before, so only the limit of the connection's bytes applies to them.
void activation_table::inherit(shard_id shard, entity_message message, time_point now) {
  if (shards_[shard].is_local) // Later messages of its sender may have been delivered.
    return reject(std::move(message), missed_migration());
  buffer(shard, shards_[shard].messages.end(), std::move(message), now);
  placement_.prioritize(shard);
}

void activation_table::adopt_inherited(shard_id shard) {
  const auto& content = placement_.content(shard);
  auto& messages = shards_[shard].messages;
  std::list<buffered_message> inherited;
  for (auto next = messages.begin(); next != messages.end();) {
    const auto entry = next++;
    auto& header = entry->message.header;
    if (!header.is_inherited())
      continue;
    if (std::exchange(header.number, content.version.epoch) == content.base.epoch) {
      inherited.splice(inherited.end(), messages, entry);
      continue;
    }
    reject(std::move(entry->message), missed_migration());
    shards_[shard].message_bytes -= entry->bytes;
    messages.erase(entry);
    --counters_.messages;
  }
  messages.splice(messages.begin(), inherited);
}

std::size_t activation_table::forward_inherited(shard_id shard, const member_ref* heir) {
  return unbuffer(shard, [&](buffered_message& buffered) {
    if (!buffered.message.header.is_inherited())
      return false;
    if (heir != nullptr)
      actions_.emplace_back(entity_action::forward{*heir, std::move(buffered.message)});
    else
      reject(std::move(buffered.message), missed_migration());
    return true;
  });
}

void activation_table::redirect_inherited(shard_id shard, const member_ref& owner,
                                          std::uint64_t epoch) {
  if (shard >= shards_.size() || shards_[shard].is_local || shards_[shard].messages.empty())
    return;
  const auto precedes_owner = [epoch](const buffered_message& entry) {
    return entry.message.header.is_inherited() && entry.message.header.number < epoch;
  };
  if (placement_.can_inherit(owner) && std::ranges::any_of(shards_[shard].messages, precedes_owner))
    forward_inherited(shard, &owner);
}

/// A grant could overtake a long message, but a recall does not.
bool activation_table::pass_on_inherited(shard_id shard, time_point now) {
  const auto* heir = placement_.heir(shard);
  if (heir != nullptr && placement_.is_wanted(shard))
    return true;
  auto& entry = shards_[shard];
  const auto count = forward_inherited(shard, heir);
  if (count > 0 && heir != nullptr) {
    actions_.emplace_back(entity_action::recall{*heir, {receipt_mark, receipt_mark | shard, {}}});
    entry.receipt_deadline = now + config_.wait / 2;
    placement_.note_inherited(shard);
  }
  if (now >= entry.receipt_deadline || heir == nullptr)
    return true;
  next_expiry_ = std::min(next_expiry_, entry.receipt_deadline);
  return false;
}

bool activation_table::inherited_received(std::uint64_t number, time_point now) {
  if (number < receipt_mark || number - receipt_mark >= shards_.size())
    return false;
  const auto shard = static_cast<shard_id>(number - receipt_mark);
  shards_[shard].receipt_deadline = {};
  try_handoff(shard, now);
  return true;
}

bool activation_table::has_messages_before(const message_recall& request) const {
  const auto is_earlier = [&](const buffered_message& entry) {
    const auto& header = entry.message.header;
    return header.origin == request.origin && header.number < request.number;
  };
  return std::ranges::any_of(shards_, [&](const shard_entry& entry) {
    return std::ranges::any_of(entry.messages, is_earlier);
  });
}

std::vector<entity_message> activation_table::recall(const message_recall& request) {
  if (last_recalls_.size() >= origins_max && !last_recalls_.contains(request.origin))
    last_recalls_.clear();
  std::vector<entity_message> recalled;
  // Messages sent after the first acknowledgment may have overtaken a retransmitted recall.
  if (!request.shards.empty()
      && std::exchange(last_recalls_[request.origin], request.number) == request.number)
    return recalled;
  for (const auto shard : request.shards)
    if (shard < shards_.size())
      unbuffer(shard, [&](buffered_message& entry) {
        const bool is_recalled = entry.message.header.origin == request.origin;
        if (is_recalled)
          recalled.push_back(std::move(entry.message));
        return is_recalled;
      });
  return recalled;
}

void activation_table::reject(entity_message message, error reason) {
  ++counters_.rejected;
  actions_.emplace_back(entity_action::reject{std::move(message), std::move(reason)});
}

// -- states and responses -------------------------------------------------------------------------

void activation_table::commit(const std::string& key, turn_result& result, time_point now) {
  const auto shard = shard_of(key, config_.shards);
  auto& source = *shards_[shard].activations.at(key);
  assert(source.is != phase::loading);
  auto* const replaced = std::get_if<record_change::replaced>(&result.record);
  const bool has_record = !std::holds_alternative<record_change::unchanged>(result.record);
  const auto* wakeup = source.is_fenced ? nullptr : result.wakeup.get();
  if (wakeup != nullptr)
    guard_.returning(key, wakeup->has_more());
  set_bytes(source, source.bytes - std::exchange(source.item_bytes, result.item_bytes));
  if (has_record && !source.is_fenced)
    record_state(shard, source, replaced != nullptr ? std::move(replaced->bytes) : "", now);
  else if (!result.outputs.empty() && config_.waits_for_replicas() && !config_.stale_reads)
    placement_.probe_replicas(shard);
  if (result.effects && !source.is_fenced)
    storage_.add_effects(shard, key, std::move(result.effects));
  if (result.has_durable_message && !source.is_fenced)
    inboxes_.handled(key, result.failure, now);
  for (auto& output : result.outputs)
    respond(shard, source, output, now);
  result.outputs.clear();
  if (wakeup == nullptr)
    return;
  guard_.returned(key, has_record, now);
  if (wakeup->deferred && placement_.is_running(shard))
    wakeups_.record({shard, key}, *wakeup->deferred, wall(now));
  wakeups_.finished({shard, key}, *wakeup, wall(now));
  deliver_buffered(shard, now);
  may_wake_more_ = true;
}

void activation_table::rewrite_record(const std::string& key, std::string record, time_point now) {
  const auto shard = shard_of(key, config_.shards);
  if (config_.has_store()) {
    record_state(shard, *find(key), std::move(record), now);
    return storage_.flush(shard, key, now);
  }
  // It is the same state, so a merge after a partition must not take it for a diverged one.
  const auto previous = *placement_.find_state(shard, key);
  guard_.stamp(key, record, wall(now));
  if (placement_.is_running(shard))
    wakeups_.record({shard, key}, wake_times_of(record), wall(now));
  placement_.set_state(shard, key, std::move(record), previous.lineage);
  placement_.find_state(shard, key)->version = previous.version;
}

void activation_table::set_bytes(activation& target, std::size_t bytes) {
  bytes += target.item_bytes;
  if (target.is == phase::active)
    counters_.active_bytes += bytes - target.bytes;
  target.bytes = bytes;
}

void activation_table::record_state(shard_id shard, activation& source, std::string state,
                                    time_point now) {
  const auto& key = source.key;
  const auto& content = placement_.content(shard);
  const auto* previous = placement_.find_state(shard, key);
  // With a store, an empty state hides the stored one until the tombstone is written.
  const bool is_erased = state.empty() && !config_.has_store();
  counters_.states += is_erased ? 0 : 1;
  counters_.states -= previous == nullptr ? 0 : 1;
  set_unrecorded(source, is_erased);
  set_bytes(source, state.size());
  guard_.stamp(key, state, wall(now));
  if (placement_.is_running(shard))
    wakeups_.record({shard, key}, wake_times_of(state), wall(now));
  if (is_erased)
    return placement_.erase_state(shard, key);
  const auto first_tag = [this](write_tag ancestor) {
    return config_.store == store_kind::conditional ? tag_after(ancestor, random_.bits())
                                                    : state_lineage::tag_from(random_.bits());
  };
  state_lineage lineage;
  if (previous != nullptr) {
    lineage = previous->lineage;
    if (previous->version.epoch == content.version.epoch)
      ++lineage.own.last;
    else
      lineage.branch(first_tag(lineage.tag()));
  } else {
    if (config_.has_store())
      lineage.stored = storage_.stored_tag(shard, key);
    else
      lineage.gap_epoch = content.gap_epoch;
    lineage.own.first = lineage.own.last = first_tag(lineage.stored);
  }
  lineage.is_acknowledged |= !config_.is_write_through();
  placement_.set_state(shard, key, std::move(state), std::move(lineage));
  if (config_.has_store())
    storage_.changed(shard, key, now);
}

bool activation_table::fits_into_shard(const std::string& key, std::size_t bytes) {
  const auto shard = shard_of(key, config_.shards);
  const auto* previous = placement_.find_state(shard, key);
  const auto replaced = previous == nullptr ? 0 : previous->bytes.size();
  return bytes <= replaced
         || shard_placement::byte_size(placement_.content(shard).states) - replaced + bytes
                <= config_.shard_bytes_max;
}

void activation_table::set_unrecorded(activation& target, bool is_unrecorded) {
  counters_.unrecorded += is_unrecorded ? 1 : 0;
  counters_.unrecorded -= std::exchange(target.is_unrecorded, is_unrecorded) ? 1 : 0;
}

void activation_table::respond(shard_id shard, const activation& source, turn_output& output,
                               time_point now) {
  switch (gate_.admit(output, source.is_fenced, placement_.is_revoked(shard))) {
    case output_gate::condition::none:
      return;
    case output_gate::condition::store:
      storage_.respond(shard, source.key, std::move(output.payload), now);
      break;
    case output_gate::condition::replicas:
      gate_.hold(shard, replica_lanes_[shard], placement_.content(shard).version.changes,
                 std::move(output.payload), now);
      release_replicated(shard, now);
  }
  next_expiry_ = std::min(next_expiry_, now + config_.wait);
}

time_point activation_table::release_replicated(shard_id shard, time_point limit) {
  if (replica_lanes_.empty())
    return never;
  auto& lane = replica_lanes_[shard];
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

void activation_table::apply(storage_progress progress, time_point now) {
  has_confirmations_ = true;
  for (const auto& [key, refusal] : progress.discarded)
    guard_.discarded(key);
  for (const auto& key : progress.erased) {
    guard_.settled(key);
    --counters_.states;
    const auto shard = shard_of(key, config_.shards);
    const auto& activations = shards_[shard].activations;
    if (const auto found = activations.find(key); found != activations.end())
      set_unrecorded(*found->second, true);
    else
      unload_wakeup(shard, key, now);
  }
  for (const auto& [key, count] : progress.consumed)
    inboxes_.committed(key, count, now);
  note_sent(std::move(progress.receivers));
  for (const auto& [key, refusal] : progress.discarded) {
    inboxes_.discarded(key, refusal ? &*refusal : nullptr, now);
    wakeups_.discarded({shard_of(key, config_.shards), key}, wall(now));
    poller_.rescan();
  }
  for (const auto& key : progress.fenced)
    fence(key, now);
  for (auto& [key, record] : progress.reloaded)
    resume_after_loan(key, std::move(record), now);
  for (auto& item : progress.loaded) {
    const auto& key = item.first;
    auto& state = item.second;
    const auto shard = shard_of(key, config_.shards);
    if (state) {
      const auto items = progress.items.extract(key);
      start(find(key), std::move(*state), now,
            items ? std::make_unique<detail::item_map>(std::move(items.mapped())) : nullptr);
      deliver_buffered(shard, now);
      continue;
    }
    unbuffer(shard, [&](buffered_message& entry) {
      const bool is_affected = entry.message.header.key == key;
      if (is_affected)
        reject(std::move(entry.message),
               {state.error().code, with_cause(errc::store_unavailable, state.error().text)});
      return is_affected;
    });
    remove(find(key), now);
  }
  deliver_durable(now);
  advance_loans(now);
  if (!progress.loaded.empty() && !crowded_.empty())
    make_room(crowded_.front(), now);
  for (const auto shard : progress.draining)
    try_handoff(shard, now);
}

// -- activations ----------------------------------------------------------------------------------

std::size_t activation_table::size() const {
  std::size_t count = 0;
  for (const auto& list : lists_)
    count += list.size();
  return count;
}

activation_table::activation_list::iterator activation_table::find(const std::string& key) {
  return shards_[shard_of(key, config_.shards)].activations.at(key);
}

void activation_table::enter(activation_list::iterator target, phase next, time_point deadline) {
  list_of(next).splice(list_of(next).end(), list_of(target->is), target);
  counters_.active_bytes -= target->is == phase::active ? target->bytes : 0;
  counters_.active_bytes += next == phase::active ? target->bytes : 0;
  target->is = next;
  target->deadline = deadline;
}

activation_table::activation_list::iterator
activation_table::create(shard_id shard, const std::string& key, time_point now) {
  auto index = static_cast<activation_index>(size());
  if (!free_indexes_.empty()) {
    index = free_indexes_.back();
    free_indexes_.pop_back();
  }
  auto& loading = list_of(phase::loading);
  const auto target = loading.insert(
      loading.end(), {key, phase::loading, false, false, false, index, now + config_.wait});
  shards_[shard].activations.emplace(target->key, target);
  const auto* known = placement_.find_state(shard, key);
  set_unrecorded(*target, known == nullptr);
  if (!config_.has_store())
    start(target, known == nullptr ? std::string{} : known->bytes, now);
  else if (auto state = storage_.activate(shard, key, now))
    start(target, std::move(*state), now);
  return target;
}

void activation_table::make_room(shard_id shard, time_point now) {
  constexpr std::size_t share = 64; // Several passivate at a time, so a slow one blocks nothing.
  if (!std::exchange(shards_[shard].is_crowded, true))
    crowded_.push_back(shard);
  if (list_of(phase::active).empty())
    return;
  // With few places that share is one activation, which may be stuck or flooded.
  const auto patience = config_.wait / 20;
  const auto& evicting = list_of(phase::evicting);
  const bool is_stalled =
      !evicting.empty() && now >= evicting.back().deadline - config_.wait / 2 + patience;
  if (is_stalled
      || evicting.size() + list_of(phase::terminated).size() <= config_.running_max / share)
    passivate(list_of(phase::active).begin(), phase::evicting, now);
  next_expiry_ = std::min(next_expiry_, now + patience);
}

void activation_table::start(activation_list::iterator target, std::string state, time_point now,
                             std::unique_ptr<detail::item_map> items) {
  assert(target->is == phase::loading);
  target->bytes = state.size();
  enter(target, phase::active, now + config_.idle);
  const auto shard = shard_of(target->key, config_.shards);
  const bool was_subscribed = wakeups_.stored({shard, target->key}) < first_reminder_time;
  guard_wakeup(shard, target->key, state, now);
  actions_.emplace_back(entity_action::activate{target->key, std::move(state), target->index,
                                                was_subscribed, std::move(items)});
  queue_wakeup(*target);
  inboxes_.offer_again(target->key);
}

void activation_table::fence(const std::string& key, time_point now) {
  const auto target = find(key);
  target->is_fenced = true;
  passivate(target, phase::stopping, now);
}

void activation_table::proceed(time_point now) {
  if (std::exchange(has_confirmations_, false) && !guard_.empty()) {
    for (auto& key : guard_.take_marked(now))
      marked_for_wakeup_.push_back(std::move(key));
    may_wake_more_ = true;
  }
  if (may_wake_more_)
    wake_due_entities(now);
  deliver_durable(now);
  for (auto& active = list_of(phase::active); counters_.active_bytes > config_.running_bytes_max
                                              && active.size() > 1
                                              && !awaits_wakeup(active.front());)
    passivate(active.begin(), phase::evicting, now);
}

void activation_table::passivate(activation_list::iterator target, phase next, time_point now) {
  if (target->is == phase::loading || target->is >= next)
    return;
  auto mode = passivation_mode::drain;
  duration limit{};
  if (next == phase::idling) {
    mode = passivation_mode::if_idle;
  } else if (next == phase::evicting) {
    limit = config_.wait / 2; // Half of the time that messages wait for its place.
  } else if (next == phase::draining) {
    limit = config_.wait / 10; // The other entities of its shard wait for it.
  } else if (next == phase::finishing) {
    limit = config_.handoff_timeout;
    if (placement_.heir(shard_of(target->key, config_.shards)) != nullptr)
      mode = passivation_mode::finish;
  } else {
    mode = passivation_mode::at_once;
  }
  const bool is_forgotten = next <= phase::evicting
                            || (target->is == phase::evicting && !target->is_fenced
                                && placement_.is_running(shard_of(target->key, config_.shards)));
  constexpr std::chrono::milliseconds mailbox_time{20};
  enter(target, next,
        std::min<time_point>(now + limit, std::max<time_point>(hurry_at_, now + mailbox_time)));
  if (next != phase::finishing || mode == passivation_mode::finish)
    actions_.emplace_back(entity_action::passivate{target->key, mode, is_forgotten, target->index});
}

bool activation_table::cancel_passivation(const std::string& key, time_point now) {
  const auto shard = shard_of(key, config_.shards);
  const auto target = find(key);
  if (target->is_fenced || !placement_.is_running(shard))
    return false;
  enter(target, phase::active, now + config_.idle);
  deliver_buffered(shard, now);
  if (!crowded_.empty() && list_of(phase::active).size() > 1)
    make_room(crowded_.front(), now);
  return true;
}

void activation_table::hurry_at(time_point when, time_point abandon_at) {
  hurry_at_ = when;
  abandon_at_ = abandon_at;
  next_expiry_ = std::min(next_expiry_, when);
  for (const auto timed : {phase::evicting, phase::draining, phase::finishing})
    for (auto& target : list_of(timed))
      target.deadline = std::min(target.deadline, when);
}

void activation_table::terminated(const std::string& key) {
  const auto target = find(key);
  assert(target->is != phase::loading && target->is != phase::terminated);
  enter(target, phase::terminated, never);
  actions_.emplace_back(entity_action::reap{key, target->index});
}

void activation_table::reaped(const std::string& key, std::vector<entity_message> unread,
                              time_point now) {
  const auto shard = shard_of(key, config_.shards);
  assert(find(key)->is == phase::terminated);
  const auto later_messages = shards_[shard].messages.begin();
  for (auto& message : unread) {
    // Its origin may have recalled later messages already, so it must stay with the shard.
    message.header.origin = 0;
    message.header.number = placement_.content(shard).version.epoch;
    buffer(shard, later_messages, std::move(message), now);
  }
  remove(find(key), now);
}

void activation_table::remove(activation_list::iterator target, time_point now) {
  const auto shard = shard_of(target->key, config_.shards);
  assert(target->is != phase::active);
  // With write-behind, a write of a former owner would make acknowledged changes conflict.
  const bool may_write = !target->is_fenced && target->suspension != suspension_state::suspended
                         && !(placement_.is_revoked(shard) && config_.save_after);
  if (target->is != phase::loading)
    guard_.deactivating(target->key, may_write, now);
  may_wake_more_ |= !window_.has_room();
  window_.forget(target->index);
  if (config_.has_store())
    storage_.deactivate(shard, target->key, now);
  set_unrecorded(*target, false);
  shards_[shard].activations.erase(target->key);
  wakeups_.deactivated({shard, target->key});
  unload_wakeup(shard, target->key, now);
  free_indexes_.push_back(target->index);
  inboxes_.offer_again(target->key);
  const auto key = std::move(target->key);
  list_of(target->is).erase(target);
  advance_loan(key, now);
  while (!crowded_.empty() && size() < config_.running_max) {
    const auto next = crowded_.front();
    crowded_.pop_front();
    shards_[next].is_crowded = false;
    deliver_buffered(next, now);
  }
  deliver_buffered(shard, now);
  if (!crowded_.empty())
    make_room(crowded_.front(), now);
  try_handoff(shard, now);
}

// -- shards ---------------------------------------------------------------------------------------

bool activation_table::update_shard(shard_id shard, time_point now) {
  auto& entry = shards_[shard];
  const bool is_draining = placement_.is_draining(shard);
  if (!is_draining && !placement_.is_running(shard))
    return false;
  const bool is_new_phase = !entry.is_local || (is_draining && entry.draining_since == never);
  if (!std::exchange(entry.is_local, true))
    adopt(shard, now);
  if (!is_draining) {
    release_replicated(shard, now);
    deliver_buffered(shard, now);
    has_confirmations_ = true;
    return is_new_phase;
  }
  const bool is_revoked = placement_.is_revoked(shard);
  if (config_.has_store()
      && (entry.draining_since == never || is_revoked || !placement_.has_hosts()))
    storage_.flush(shard, now);
  entry.draining_since = std::min(entry.draining_since, now);
  wakeups_.release(shard);
  poller_.release(shard);
  scanner_.release(shard);
  expire_responses(shard, now);
  std::vector<activation_list::iterator> loading;
  for (const auto& [key, target] : entry.activations) {
    passivate(target, is_revoked ? phase::stopping : phase::draining, now);
    if (target->is == phase::loading)
      loading.push_back(target);
  }
  for (const auto target : loading)
    remove(target, now);
  try_handoff(shard, now);
  return is_new_phase;
}

void activation_table::adopt(shard_id shard, time_point now) {
  const auto& states = placement_.content(shard).states;
  counters_.states += states.size();
  shards_[shard].adopted_at = wall(now);
  hosting_since_ = std::min(hosting_since_, now);
  if (config_.has_store())
    storage_.adopt(shard, now);
  adopt_inherited(shard);
  for (const auto& [key, state] : states)
    if (const auto times = wake_times_of(state.bytes); times.stored() != no_wake)
      wakeups_.adopt({shard, key}, times, wall(now));
  poller_.adopt(shard);
  scanner_.adopt(shard, now);
}

void activation_table::try_handoff(shard_id shard, time_point now) {
  auto& entry = shards_[shard];
  if (entry.draining_since == never)
    return;
  if (!entry.activations.empty())
    return abandon_if_late(shard, now);
  if (gate_.holds(shard))
    return;
  if (config_.has_store()
      && !storage_.prepare_handoff(shard, entry.draining_since, hurry_at_ != never, now)) {
    for (const duration grace : {duration{storage_queue::handoff_grace}, config_.wait / 2})
      if (now < entry.draining_since + grace)
        next_expiry_ = std::min(next_expiry_, entry.draining_since + grace);
    return;
  }
  if (!placement_.is_replicated(shard, placement_.content(shard).version.changes)
      && !placement_.is_revoked(shard) && placement_.has_hosts())
    return placement_.prioritize(shard);
  if (!pass_on_inherited(shard, now))
    return;
  counters_.states -= placement_.content(shard).states.size();
  if (config_.has_store())
    storage_.release(shard);
  inboxes_.release(shard);
  std::erase_if(loans_, [&](const auto& loan) { return loan.second.shard == shard; });
  guard_.release(shard);
  actions_.emplace_back(entity_action::release_shard{shard, placement_.is_revoked(shard)});
  entry.is_local = false;
  entry.draining_since = never;
  entry.activations.rehash(0);
  placement_.drained(shard);
}

void activation_table::abandon_if_late(shard_id shard, time_point now) {
  const auto& entry = shards_[shard];
  const auto deadline =
      std::min<time_point>(abandon_at_, entry.draining_since + config_.wait / 10
                                            + config_.handoff_timeout + abandon_grace);
  if (now < deadline) {
    next_expiry_ = std::min(next_expiry_, deadline);
    return;
  }
  // An activation that has just got its last signal may only be waiting for a worker.
  constexpr std::chrono::milliseconds reaction_time{100};
  const bool is_leaving = now >= abandon_at_;
  const std::uint8_t wanted = is_leaving ? 2 : 1;
  if (!is_leaving)
    next_expiry_ = std::min(next_expiry_, abandon_at_);
  for (const auto& [key, target] : entry.activations) {
    if (target->is == phase::terminated || target->abandonments >= wanted)
      continue;
    if (target->is < phase::stopping || now < target->deadline + reaction_time) {
      next_expiry_ = std::min<time_point>(next_expiry_, target->deadline + reaction_time);
      continue;
    }
    target->abandonments = wanted;
    actions_.emplace_back(entity_action::abandon{target->key, is_leaving, target->index});
  }
}

// -- time -----------------------------------------------------------------------------------------

void activation_table::tick(time_point now) {
  const auto is_due = [&](phase which) {
    return !list_of(which).empty() && list_of(which).front().deadline <= now;
  };
  const auto advance = [&](phase from, phase to) {
    while (is_due(from))
      passivate(list_of(from).begin(), to, now);
  };
  last_tick_ = now;
  window_.expire(now);
  advance_loans(now);
  has_confirmations_ |= now >= guard_.next_deadline();
  wake_due_entities(now);
  while (is_due(phase::active))
    if (const auto oldest = list_of(phase::active).begin(); awaits_wakeup(*oldest))
      enter(oldest, phase::active, now + config_.idle);
    else
      passivate(oldest, phase::idling, now);
  advance(phase::evicting, phase::stopping);
  advance(phase::draining, now >= hurry_at_ ? phase::stopping : phase::finishing);
  advance(phase::finishing, phase::stopping);
  if (now >= next_expiry_)
    expire(now);
  while (is_due(phase::loading)) // Messages that still wait start another load.
    remove(list_of(phase::loading).begin(), now);
}

void activation_table::expire(time_point now) {
  constexpr std::chrono::milliseconds scan_interval{50};
  next_expiry_ = hurry_at_ > now ? hurry_at_ : never;
  for (std::size_t index = 0; index < shards_.size(); ++index) {
    const auto shard = static_cast<shard_id>(index);
    const auto next = std::min(expire_messages(shard, now), expire_responses(shard, now));
    next_expiry_ = std::min(next_expiry_, next);
    try_handoff(shard, now);
  }
  if (std::ranges::any_of(crowded_, [&](shard_id id) { return !shards_[id].messages.empty(); }))
    make_room(crowded_.front(), now);
  next_expiry_ = std::max<time_point>(next_expiry_, now + scan_interval);
}

/// A rebalance waits for a busy entity, and a load for a store that is away. Meanwhile requests
/// fail, because their senders can repeat them. Other messages would be lost.
bool activation_table::may_wait_longer(shard_id shard, const buffered_message& entry) const {
  if (entry.is_extended)
    return false;
  if (placement_.is_running(shard)) {
    const auto& activations = shards_[shard].activations;
    const auto found = activations.find(entry.message.header.key);
    return found != activations.end() && found->second->is == phase::loading
           && !entry.message.payload->is_request();
  }
  const bool is_inherited = entry.message.header.is_inherited();
  return placement_.is_wanted(shard) ? is_inherited || !entry.message.payload->is_request()
                                     : is_inherited && placement_.is_draining(shard);
}

time_point activation_table::expire_messages(shard_id shard, time_point now) {
  auto next = never;
  const auto& activations = shards_[shard].activations;
  unbuffer(shard, [&](buffered_message& entry) {
    if (entry.deadline <= now && may_wait_longer(shard, entry)) {
      entry.is_extended = true;
      entry.deadline += config_.handoff_timeout;
    }
    if (entry.deadline > now) {
      next = std::min(next, entry.deadline);
      return false;
    }
    const auto found = activations.find(entry.message.header.key);
    std::string reason = "the entity has not migrated in time: a member does not respond, or an "
                         "entity of its shard is still busy";
    if (found != activations.end() && found->second->is == phase::loading)
      reason = with_cause(errc::store_unavailable,
                          "the entity was not loaded in time: " + storage_.delay_cause());
    else if (placement_.is_running(shard))
      reason = "the entity was not activated in time: it waits for an entity that does not "
               "terminate, or does not load";
    reject(std::move(entry.message), {errc::timeout, std::move(reason)});
    return true;
  });
  return next;
}

time_point activation_table::expire_responses(shard_id shard, time_point now) {
  const bool is_revoked = placement_.is_revoked(shard);
  const bool is_hurried = placement_.is_draining(shard) && now >= hurry_at_;
  return std::min(release_replicated(shard, is_revoked ? never : now),
                  storage_.expire_responses(shard, is_revoked || is_hurried ? never : now, now));
}

time_point activation_table::next_timeout() const {
  auto next = std::min(next_expiry_, next_effect());
  for (const auto timed :
       {phase::loading, phase::active, phase::evicting, phase::draining, phase::finishing})
    if (const auto& list = lists_[static_cast<std::size_t>(timed)]; !list.empty())
      next = std::min(next, list.front().deadline);
  return next;
}

std::size_t activation_table::buffered() const {
  return counters_.messages + gate_.size();
}

local_keys activation_table::list_keys(shard_id first, const std::optional<std::string>& after,
                                       std::size_t limit) const {
  local_keys result;
  for (std::size_t index = 0; index < shards_.size(); ++index) {
    const auto shard = static_cast<shard_id>(index);
    result.shards[shard] = shards_[shard].is_local && !placement_.is_revoked(shard);
    if (!result.shards[shard] || shard < first || result.keys.size() >= limit)
      continue;
    std::vector<std::string_view> keys;
    for (const auto& [key, state] : placement_.content(shard).states)
      if (!state.bytes.empty())
        keys.emplace_back(key);
    for (const auto& [key, target] : shards_[shard].activations)
      if (target->is_unrecorded && !config_.has_store() && target->is != phase::terminated)
        keys.push_back(key);
    std::ranges::sort(keys);
    for (const auto key : keys)
      if ((shard > first || !after || key > *after) && result.keys.size() < limit)
        result.keys.emplace_back(key);
  }
  return result;
}

void activation_table::add_to(entity_stats& stats) const {
  stats.running = size();
  stats.states = counters_.states;
  stats.waiting += buffered();
  stats.refused = counters_.rejected;
  stats.unsaved = config_.has_store() ? counters_.states : 0;
  stats.overdue_reminders = wakeups_.overdue(wall(last_tick_));
  stats.inbox_messages = backlog().total.waiting;
  stats.parked_messages = backlog().total.parked;
  stats.problem = poller_.problem();
}

} // namespace caf_gossip
