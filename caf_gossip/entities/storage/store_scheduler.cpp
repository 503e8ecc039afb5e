#include "caf_gossip/entities/storage/store_scheduler.hpp"

#include <algorithm>
#include <cassert>

namespace caf_gossip::detail {

namespace {

constexpr std::array<store_lane, 3> periodic_lanes{store_lane::poll, store_lane::probe,
                                                   store_lane::scan};

bool is_periodic_lane(store_lane lane) {
  return std::ranges::count(periodic_lanes, lane) > 0;
}

} // namespace

store_scheduler::store_scheduler(options settings, std::uint64_t seed)
    : options_(settings), random_(seed) {
  assert(settings.calls_max > 0);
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
  auto& target = state_of(lane);
  if (target.clients.empty())
    target.first_offer = now;
  target.clients.push_back(client);
}

void store_scheduler::submit(store_client_id client, store_lane lane, store_request request,
                             time_point now) {
  assert(!state_of(lane).submitted.contains(client));
  state_of(lane).submitted.emplace(client, std::move(request));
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

time_point store_scheduler::due(store_lane lane) const {
  const auto& source = state_of(lane);
  if (source.is_in_flight || calls_ >= options_.calls_max)
    return never;
  if (is_periodic_lane(lane))
    return periodic_due(lane);
  if (source.clients.empty() || (is_retry(lane) && is_retrying()))
    return never;
  if (lane == store_lane::job)
    return is_writing() ? never : time_point{};
  if (const auto& jobs = state_of(store_lane::job);
      first_attempts_of(lane) == store_lane::write
      && (jobs.is_in_flight || (is_turn_of_jobs_ && !jobs.clients.empty())))
    return never;
  return source.backoff.paused_until();
}

time_point store_scheduler::periodic_due(store_lane lane) const {
  if (is_large_ && std::ranges::any_of(periodic_lanes, [this](store_lane other) {
        return state_of(other).is_in_flight;
      }))
    return never;
  if (lane == store_lane::probe)
    return std::max(periodic_pause_end_, next_probe_);
  const auto& source = state_of(lane);
  if (source.clients.empty())
    return never;
  if (source.clients.size() >= types_)
    return periodic_pause_end_;
  return std::max<time_point>(periodic_pause_end_,
                              source.first_offer + (is_large_ ? long_gathering : poll_gathering));
}

bool store_scheduler::must_yield(store_lane lane, time_point now) const {
  return is_large_ && is_periodic_lane(lane)
         && std::ranges::any_of(periodic_lanes, [&](store_lane other) {
              return state_of(other).last_start < state_of(lane).last_start && due(other) <= now;
            });
}

time_point store_scheduler::next_deadline() const {
  auto next = never;
  for (std::size_t index = 0; index < store_lane_count; ++index)
    next = std::min(next, due(static_cast<store_lane>(index)));
  return next;
}

std::optional<store_ticket> store_scheduler::start(time_point now) {
  for (std::size_t step = 1; step <= store_lane_count; ++step) {
    const auto lane = static_cast<store_lane>((turn_ + step) % store_lane_count);
    if (due(lane) > now || must_yield(lane, now))
      continue;
    turn_ = index_of(lane);
    auto& source = state_of(lane);
    source.is_in_flight = true;
    source.last_start = now;
    ++calls_;
    if (lane == store_lane::probe)
      next_probe_ = never;
    const auto end = lane == store_lane::job ? source.clients.begin() + 1 : source.clients.end();
    store_ticket ticket{lane, {source.clients.begin(), end}, source.limit.value(), now};
    source.clients.erase(source.clients.begin(), end);
    ticket.submitted.swap(source.submitted);
    return ticket;
  }
  return std::nullopt;
}

void store_scheduler::finish(const store_ticket& ticket) {
  auto& source = state_of(ticket.lane);
  assert(source.is_in_flight && calls_ > 0 && ticket.served <= ticket.clients.size());
  source.is_in_flight = false;
  --calls_;
  source.submitted.insert(ticket.submitted.begin(), ticket.submitted.end());
  source.clients.insert(source.clients.begin(),
                        ticket.clients.begin() + static_cast<std::ptrdiff_t>(ticket.served),
                        ticket.clients.end());
  if (ticket.lane == store_lane::job || first_attempts_of(ticket.lane) == store_lane::write)
    is_turn_of_jobs_ = ticket.lane != store_lane::job;
}

void store_scheduler::note_replies(store_ticket& ticket, time_point now) {
  std::size_t failures = 0;
  for (const auto& exchange : ticket.exchanges) {
    const auto summary = summarize(exchange.request, exchange.reply);
    failures += summary.failures;
    ticket.size.bytes += summary.loaded_bytes;
  }
  // A failed scan needs no probe, because a role may lack only its tables.
  note_outcome(ticket, ticket.lane == store_lane::scan ? 0 : failures, now);
}

void store_scheduler::note_outcome(const store_ticket& ticket, std::size_t failures,
                                   time_point now) {
  assert(state_of(ticket.lane).is_in_flight);
  if (!options_.is_conditional || has_transactions(ticket.lane))
    return;
  if (ticket.lane == store_lane::probe) {
    last_probe_ = now;
    if (options_.probe_interval)
      next_probe_ = std::min(next_probe_, now + (is_large_ ? 2 : 1) * *options_.probe_interval);
  }
  if (is_large_ && is_periodic_lane(ticket.lane))
    periodic_pause_end_ =
        now
        + std::clamp<duration>(pause_factor * (now - ticket.started - slow_call), {}, pause_max);
  if (failures > 0 && failures >= ticket.size.rows && !is_retry(ticket.lane))
    next_probe_ = std::min<time_point>(next_probe_, last_probe_ + probe_retry);
  if (has_rows(ticket.lane) && ticket.size.rows > 0)
    adapt(ticket, failures, now);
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
  if (is_retry(ticket.lane) ? !has_all_failed : retries.clients.empty() && !retries.is_in_flight) {
    retries.limit = source.limit;
    retries.backoff = {};
    retries.backoff.failed(now, retry_min, jitter);
  }
}

} // namespace caf_gossip::detail
