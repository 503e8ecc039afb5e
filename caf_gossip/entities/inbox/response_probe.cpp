#include "caf_gossip/entities/inbox/response_probe.hpp"

#include <algorithm>
#include <cassert>

#include "caf_gossip/entities/message_kind.hpp"

namespace caf_gossip::detail {

response_probe::probe_map::iterator response_probe::find(const std::string& key) {
  return probes_.find({shard_of(key, config_.shards), key});
}

void response_probe::schedule(probe_map::iterator target, time_point due) {
  assert(target->second.due == never);
  target->second.due = due;
  due_.emplace(due, target->first.second);
}

bool response_probe::start(const std::string& key, wake_time time_of_day, time_point now) {
  if (find(key) != probes_.end())
    return true;
  if (probes_.size() >= probes_max) {
    ++inboxes_.report().overflows;
    return false;
  }
  schedule(probes_.try_emplace({shard_of(key, config_.shards), key}, probe{time_of_day}).first,
           now);
  return true;
}

void response_probe::release(shard_id shard) {
  for (auto next = probes_.lower_bound({shard, {}});
       next != probes_.end() && next->first.first == shard; next = probes_.erase(next))
    due_.erase({next->second.due, next->first.second});
}

void response_probe::fill(effect_query& query, time_point now) {
  assert(reading_.empty());
  const auto budget = inboxes_.rows_per_query();
  for (std::size_t bytes = 0; bytes < budget * row_bytes && next_read() <= now;) {
    auto key = std::move(due_.extract(due_.begin()).value().second);
    auto& state = find(key)->second;
    state.due = never;
    const auto rows = std::min(state.rows, budget);
    const inbox_limits limits{rows, std::max(rows * row_bytes, state.next_bytes)};
    bytes += limits.bytes;
    query.inboxes.push_back({.receiver = {config_.type, key},
                             .with_parked = config_.blocks_behind_poison || state.reads_parked,
                             .rows_max = rows,
                             .limits = limits,
                             .from_position = state.from_position});
    reading_.emplace_back(std::move(key), query.inboxes.size() - 1);
  }
}

std::vector<std::string> response_probe::finish(const expected<effect_rows>& rows, time_point now) {
  std::vector<std::string> receivers;
  for (const auto& [key, index] : std::exchange(reading_, {})) {
    const auto target = find(key);
    if (target == probes_.end() || target->second.due != never) // Its shard was released.
      continue;
    auto& state = target->second;
    const auto step = rows ? examine(key, state, rows->inboxes[index]) : next_step::read;
    if (step == next_step::read) {
      schedule(target, now);
    } else if (step == next_step::poll && !is_stalled(key, state, now)) {
      receivers.push_back(key);
      schedule(target, now + state.pause);
      state.pause = std::min<duration>(2 * state.pause, poll_max);
      state.rows = rows_min;
    } else {
      results_.push_back({key, state.started_at});
      probes_.erase(target);
    }
  }
  return receivers;
}

response_probe::next_step response_probe::examine(const std::string& key, probe& state,
                                                  const inbox_page& page) {
  for (const auto& message : page.messages) {
    const auto position = message.id.position;
    if (state.is_polling && position > state.last_response)
      return next_step::end;
    if (!is_awaited(key, message))
      continue;
    if (state.is_polling) {
      state.from_position = position;
      return next_step::poll;
    }
    state.first_response = state.first_response.value_or(position);
    state.last_response = position;
  }
  state.next_bytes = page.next_bytes;
  if (page.has_more) {
    if (!page.messages.empty())
      state.from_position = page.messages.back().id.position + 1;
    state.reads_parked |= page.messages.empty() && page.next_bytes == 0;
    state.rows = std::min(4 * state.rows, rows_max);
    return next_step::read;
  }
  if (std::exchange(state.is_polling, true) || !state.first_response)
    return next_step::end;
  state.from_position = state.first_response;
  return next_step::poll;
}

bool response_probe::is_awaited(const std::string& key, const inbox_message& message) const {
  // The turn of a suspect counts as an attempt too.
  const bool has_failed = message.mark == message_mark::parked
                          || (message.mark == message_mark::none && message.attempts > 0);
  return kind_of(message.payload) == message_kind::response && !has_failed
         && !inboxes_.is_failing(key, message.sender);
}

bool response_probe::is_stalled(const std::string& key, probe& state, time_point now) const {
  const auto position = inboxes_.in_progress(key).value_or(0);
  if (std::exchange(state.open_position, position) != position)
    state.open_since = now;
  return position != 0 && now >= state.open_since + open_message_max;
}

} // namespace caf_gossip::detail
