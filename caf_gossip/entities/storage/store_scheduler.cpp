#include "caf_gossip/entities/storage/store_scheduler.hpp"

#include <algorithm>
#include <cassert>

namespace caf_gossip::detail {

namespace {

bool is_periodic_lane(store_lane lane) {
  return lane == store_lane::poll || lane == store_lane::probe || lane == store_lane::scan;
}

/// Jobs depend on the order of plain writes, and the lane `bulk` has only groups.
bool excludes_jobs(store_lane lane) {
  return lane == store_lane::write || lane == store_lane::write_retry;
}

enum class write_need : std::uint8_t { none, sometimes, always };

write_need write_need_of(store_lane lane) {
  switch (lane) {
    case store_lane::load:
    case store_lane::check:
    case store_lane::load_retry:
    case store_lane::check_retry:
    case store_lane::poll:
    case store_lane::receipt:
    case store_lane::round:
      return write_need::none;
    case store_lane::lookup:         // Marks messages.
    case store_lane::scan:           // Deletes expired receipts.
    case store_lane::background_job: // Changes messages for an operator.
      return write_need::sometimes;
    case store_lane::write:
    case store_lane::write_retry:
    case store_lane::bulk:
    case store_lane::probe:
    case store_lane::job:
    case store_lane::commit:
    case store_lane::respond:
      break;
  }
  return write_need::always;
}

} // namespace

store_scheduler::store_scheduler(options settings, std::uint64_t seed)
    : options_(settings), random_(seed) {
  assert(settings.calls_max > 0);
  for (std::size_t index = 0; index < lanes_.size(); ++index) {
    lanes_[index].lane = static_cast<store_lane>(index % store_lane_count);
    lanes_[index].is_isolated = index >= store_lane_count;
  }
  state_of(store_lane::load).limit = batch_limit{batch_limit::first_load};
}

store_client_id store_scheduler::add_client() {
  if (options_.probe_interval)
    next_probe_ = {};
  ++types_;
  return clients_++;
}

void store_scheduler::offer(store_client_id client, store_lane lane, time_point now) {
  assert(client < clients_ && lane != store_lane::probe);
  auto& target = state_for(client, lane);
  if (target.clients.empty())
    target.first_offer = now;
  target.clients.push_back(client);
}

void store_scheduler::submit(store_client_id client, store_lane lane, store_request request,
                             time_point now) {
  assert(!state_for(client, lane).submitted.contains(client));
  state_for(client, lane).submitted.emplace(client, std::move(request));
  offer(client, lane, now);
}

bool store_scheduler::is_writing() const {
  return state_of(store_lane::write).is_in_flight || state_of(store_lane::write_retry).is_in_flight;
}

bool store_scheduler::is_retrying() const {
  return std::ranges::any_of(
      std::array{store_lane::load_retry, store_lane::check_retry, store_lane::write_retry},
      [this](store_lane lane) { return state_of(lane).is_in_flight; });
}

bool store_scheduler::waits_for_writer(store_lane lane) const {
  const auto need = write_need_of(lane);
  if (!options_.has_one_writer || need == write_need::none)
    return false;
  std::size_t possible_writers = 0;
  for (const auto& other : lanes_) {
    const auto other_need = other.is_in_flight ? write_need_of(other.lane) : write_need::none;
    if (need == write_need::always && other_need == write_need::always)
      return true;
    possible_writers += other_need != write_need::none ? 1U : 0U;
  }
  return possible_writers > 0 && possible_writers + 1 >= options_.calls_max;
}

time_point store_scheduler::due(const lane_state& source) const {
  const auto lane = source.lane;
  const bool has_work = lane == store_lane::probe ? !source.is_isolated : !source.clients.empty();
  if (!has_work || source.is_in_flight || calls_ >= options_.calls_max || waits_for_writer(lane)
      || (source.may_take_long() && long_calls_ > 0 && long_calls_ + 1 >= options_.calls_max))
    return never;
  if (is_periodic_lane(lane))
    return std::max(periodic_due(source),
                    lane == store_lane::scan ? scan_pause_end_ : time_point{});
  if (is_retry(lane) && !options_.has_one_writer && is_retrying())
    return never;
  if (lane == store_lane::job)
    return is_writing() ? never : time_point{};
  // While a job waits for a retry, which can take long, the first attempts continue.
  if (const auto& jobs = state_of(store_lane::job);
      excludes_jobs(lane) && !state_of(store_lane::write_retry).is_in_flight
      && (jobs.is_in_flight || (is_turn_of_jobs_ && !jobs.clients.empty())))
    return never;
  return source.backoff.paused_until();
}

time_point store_scheduler::periodic_due(const lane_state& source) const {
  if (rations_periodic_calls() && std::ranges::any_of(lanes_, [](const lane_state& other) {
        return other.is_in_flight && is_periodic_lane(other.lane);
      }))
    return never;
  if (source.lane == store_lane::probe)
    return std::max(periodic_pause_end_, next_probe_);
  if (source.is_isolated
      || source.clients.size() + isolated_[index_of(source.lane)].size() >= types_)
    return periodic_pause_end_;
  return std::max<time_point>(periodic_pause_end_,
                              source.first_offer + (is_large_ ? long_gathering : poll_gathering));
}

bool store_scheduler::must_yield(const lane_state& source, time_point now) const {
  const bool is_rationed = rations_periodic_calls() && is_periodic_lane(source.lane);
  const bool is_writer =
      options_.has_one_writer && write_need_of(source.lane) == write_need::always;
  if (!is_rationed && !is_writer && !source.may_take_long())
    return false;
  return std::ranges::any_of(lanes_, [&](const lane_state& other) {
    const bool competes = (is_rationed && is_periodic_lane(other.lane))
                          || (source.may_take_long() && other.may_take_long())
                          || (is_writer && write_need_of(other.lane) == write_need::always);
    return competes && other.last_start < source.last_start && due(other) <= now;
  });
}

time_point store_scheduler::next_deadline() const {
  auto next = never;
  for (const auto& source : lanes_)
    next = std::min(next, due(source));
  return next;
}

std::optional<store_ticket> store_scheduler::start(time_point now) {
  for (std::size_t step = 1; step <= lanes_.size(); ++step) {
    const auto index = (turn_ + step) % lanes_.size();
    auto& source = lanes_[index];
    if (due(source) > now || must_yield(source, now))
      continue;
    turn_ = index;
    source.is_in_flight = true;
    source.last_start = now;
    ++calls_;
    long_calls_ += source.may_take_long() ? 1U : 0U;
    if (source.lane == store_lane::probe)
      next_probe_ = never;
    const bool is_single = has_jobs(source.lane) || source.is_isolated;
    const auto end = is_single ? source.clients.begin() + 1 : source.clients.end();
    store_ticket ticket{source.lane, {source.clients.begin(), end}, source.limit.value(), now};
    source.clients.erase(source.clients.begin(), end);
    for (const auto client : ticket.clients)
      ticket.submitted.insert(source.submitted.extract(client));
    ticket.is_isolated = source.is_isolated;
    return ticket;
  }
  return std::nullopt;
}

void store_scheduler::finish(const store_ticket& ticket) {
  auto& source = state_of(ticket.lane, ticket.is_isolated);
  assert(source.is_in_flight && calls_ > 0 && ticket.served <= ticket.clients.size());
  source.is_in_flight = false;
  --calls_;
  long_calls_ -= source.may_take_long() ? 1U : 0U;
  source.submitted.insert(ticket.submitted.begin(), ticket.submitted.end());
  source.clients.insert(source.clients.begin(),
                        ticket.clients.begin() + static_cast<std::ptrdiff_t>(ticket.served),
                        ticket.clients.end());
  if (ticket.lane == store_lane::job || excludes_jobs(ticket.lane))
    is_turn_of_jobs_ = ticket.lane != store_lane::job;
}

void store_scheduler::note_replies(store_ticket& ticket, time_point now) {
  std::size_t failures = 0;
  for (const auto& exchange : ticket.exchanges) {
    const auto summary = summarize(exchange.request, exchange.reply);
    failures += summary.failures;
    ticket.size.bytes += summary.loaded_bytes;
  }
  note_outcome(ticket, failures, now);
  if (types_ > 1 && (has_query(ticket.lane) || ticket.lane == store_lane::poll))
    isolate_failures(ticket, now);
}

void store_scheduler::isolate_failures(store_ticket& ticket, time_point now) {
  auto& isolated = isolated_[index_of(ticket.lane)];
  const bool is_shared = ticket.exchanges.size() > 1;
  for (auto& [client, request, reply] : ticket.exchanges) {
    if (summarize(request, reply).failures == 0) {
      isolated.erase(client);
      continue;
    }
    isolated.insert(client);
    if (is_shared)
      submit(client, ticket.lane, std::move(request), now);
  }
  if (is_shared)
    std::erase_if(ticket.exchanges,
                  [&](const store_exchange& part) { return isolated.contains(part.client); });
}

void store_scheduler::note_outcome(const store_ticket& ticket, std::size_t failures,
                                   time_point now) {
  auto& source = state_of(ticket.lane, ticket.is_isolated);
  assert(source.is_in_flight);
  const auto elapsed = now - ticket.started;
  if (!options_.is_conditional || has_transactions(ticket.lane))
    return;
  if (ticket.lane == store_lane::probe) {
    last_probe_ = now;
    if (options_.probe_interval)
      next_probe_ = std::min(next_probe_, now + (is_large_ ? 2 : 1) * *options_.probe_interval);
  }
  if (rations_periodic_calls() && is_periodic_lane(ticket.lane))
    periodic_pause_end_ =
        now + std::clamp<duration>(pause_factor * (elapsed - slow_call), {}, pause_max);
  const bool has_one_reader = options_.calls_max == 1 || options_.has_one_writer;
  if (ticket.lane == store_lane::scan && has_one_reader && elapsed > slow_call)
    scan_pause_end_ = now + elapsed;
  // A failed scan needs no probe, because a role may lack only its tables.
  if (failures > 0 && failures >= ticket.size.rows && !is_retry(ticket.lane)
      && ticket.lane != store_lane::scan)
    next_probe_ = std::min<time_point>(next_probe_, last_probe_ + probe_retry);
  if (ticket.size.rows == 0)
    return;
  if (has_rows(ticket.lane))
    adapt(ticket, failures, now);
  else if (has_query(ticket.lane) && failures == 0) // It limits the types of a call.
    source.limit.succeeded(ticket.size, elapsed);
  else if (has_query(ticket.lane))
    source.limit.failed(ticket.size);
}

void store_scheduler::adapt(const store_ticket& ticket, std::size_t failures, time_point now) {
  auto& source = state_of(ticket.lane);
  auto& retries = state_of(retries_of(ticket.lane));
  const bool has_all_failed = failures >= ticket.size.rows;
  if (!has_all_failed)
    source.backoff.succeeded();
  if (failures == 0)
    return source.limit.succeeded(ticket.size, now - ticket.started);
  const auto jitter = random_.fraction();
  if (has_all_failed) {
    source.limit.failed(ticket.size);
    source.backoff.failed(now, retry_min, jitter);
  }
  // Further first attempts must not postpone the retries that already wait.
  if (&retries == &source ? !has_all_failed : retries.clients.empty() && !retries.is_in_flight) {
    retries.limit = source.limit;
    retries.backoff = {};
    retries.backoff.failed(now, retry_min, jitter);
  }
}

} // namespace caf_gossip::detail
