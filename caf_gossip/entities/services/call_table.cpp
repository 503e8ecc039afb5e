#include "caf_gossip/entities/services/call_table.hpp"

#include <algorithm>
#include <cassert>
#include <limits>
#include <optional>
#include <span>
#include <variant>

namespace caf_gossip::detail {

void call_table::resume(const std::string& key) {
  context_.marks.add({{context_.config.type, key}});
  queue(key).reread();
}

void call_table::drain(shard_id shard, time_point now) {
  for (auto& [key, calls] : queues_)
    if (shard_of(key, context_.config.shards) == shard)
      calls.drain(now);
}

void call_table::release(shard_id shard) {
  for (auto& [key, calls] : queues_)
    if (shard_of(key, context_.config.shards) == shard)
      calls.release();
}

bool call_table::delays_handoff(shard_id shard, duration draining_for) const {
  return std::ranges::any_of(queues_, [&](const auto& entry) {
    return context_.config.service && shard_of(entry.first, context_.config.shards) == shard
           && (entry.second.delays_handoff(draining_for) || has_unwritten_marks());
  });
}

bool call_table::has_unwritten_marks() const {
  return !context_.marks.empty() || std::ranges::any_of(queues_, [](const auto& entry) {
    return entry.second.has_unwritten_pause();
  });
}

bool call_table::holds_leases() const {
  return std::ranges::any_of(queues_,
                             [](const auto& entry) { return entry.second.holds_leases(); });
}

void call_table::give_up_leases() {
  for (auto& [key, calls] : queues_)
    calls.give_up_leases();
}

std::vector<call_report> call_table::reports() const {
  std::vector<call_report> result;
  result.reserve(queues_.size());
  for (const auto& [key, calls] : queues_)
    result.push_back(calls.report());
  return result;
}

service_delay call_table::delay(time_point now) const {
  return context_.config.service && !queues_.empty() ? queues_.begin()->second.delay(now)
                                                     : service_delay{};
}

std::vector<planned_attempt> call_table::plans(std::span<const std::int64_t> positions,
                                               time_point now) const {
  std::vector<planned_attempt> result;
  for (const auto& [key, calls] : queues_)
    calls.add_plans(positions, result, now);
  return result;
}

// -- marks and reads ------------------------------------------------------------------------------

time_point call_table::query_due() const {
  auto next = context_.marks.has_queued() ? time_point{} : never;
  for (const auto& [key, calls] : queues_)
    next = std::min(next, calls.query_due());
  return next;
}

void call_table::fill(effect_query& query, time_point now) {
  assert(reading_.empty());
  for (auto& [key, calls] : queues_) {
    const auto before = query.inboxes.size();
    calls.add_lease_calls(query.leases, now);
    calls.add_reads(query.inboxes, now);
    reading_.emplace_back(&calls, query.inboxes.size() - before);
  }
  context_.marks.fill(query, std::numeric_limits<std::size_t>::max());
}

void call_table::finish(expected<effect_rows>& rows, time_point now) {
  (void)context_.marks.finish(rows.has_value());
  auto pages = rows ? std::span{rows->inboxes} : std::span<inbox_page>{};
  for (; !reading_.empty(); reading_.pop_back()) {
    const auto count = rows ? reading_.back().second : 0;
    reading_.back().first->on_lease_calls(rows, now);
    reading_.back().first->on_pages(pages.last(count), now);
    pages = pages.first(pages.size() - count);
  }
}

// -- responses ------------------------------------------------------------------------------------

time_point call_table::due(const writer_lane& source) const {
  auto next = never;
  for (const auto& [key, calls] : queues_)
    next = std::min(next, (calls.writer().*source.due)());
  return source.is_busy ? never : next;
}

time_point call_table::next_deadline() const {
  auto next = std::min(due(loads_), due(commits_));
  for (const auto& [key, calls] : queues_)
    next = std::min(next, calls.next_timeout());
  return next;
}

void call_table::dispatch(time_point now) {
  for (auto& [key, calls] : queues_)
    calls.dispatch(now);
  for (auto* source : {&loads_, &commits_})
    if (now >= due(*source)) {
      source->is_busy = true;
      context_.actions.emplace_back(entity_action::offer{source->lane});
    }
}

store_request call_table::take_request(store_lane lane, time_point now) {
  auto& source = lane == loads_.lane ? loads_ : commits_;
  assert(source.is_busy && source.in_flight.empty());
  for (auto& [key, calls] : queues_)
    if (now >= (calls.writer().*source.due)())
      source.in_flight.push_back(&calls);
  if (lane == loads_.lane) {
    round_request loads;
    for (const auto* calls : source.in_flight)
      loads.rows.push_back(calls->inbox());
    return loads;
  }
  write_request commit;
  for (auto* calls : source.in_flight) {
    const auto& group = commit.groups.emplace_back(
        calls->writer().take_group(calls->inbox(), context_.config.shards, context_.random.bits()));
    commit.effects += group.front().effect_count();
    for (const auto& response : group.front().sent)
      commit.bytes += response.payload.size();
  }
  source.is_busy = !commit.groups.empty(); // An empty write gets no reply.
  return commit;
}

void call_table::on_reply(const store_reply& reply, time_point now) {
  const auto* loaded = std::get_if<round_reply>(&reply);
  auto& source = loaded != nullptr ? loads_ : commits_;
  source.is_busy = false;
  std::size_t index = 0;
  for (auto* calls : std::exchange(source.in_flight, {})) {
    if (loaded == nullptr)
      calls->committed(std::get<write_reply>(reply).results.at(index), now);
    else if (loaded->rows)
      calls->writer().loaded(loaded->rows->rows.at(index).tag, now);
    else
      calls->writer().loaded(std::nullopt, now);
    ++index;
  }
}

} // namespace caf_gossip::detail
