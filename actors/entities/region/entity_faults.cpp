#include "actors/entities/region/entity_faults.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <numeric>
#include <utility>

#include "actors/entities/region/region_reports.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

/// A text of the library may precede a text of the application.
constexpr std::size_t fault_text_bytes_max = 2 * repeated_bytes_max;

std::string stuck_text(const stuck_entity& entity, duration elapsed) {
  const auto seconds = std::to_string(elapsed / std::chrono::seconds{1}) + " s or more";
  return entity.is_blocked
             ? "stuck: it awaits a response or skips messages, which have waited for " + seconds
             : "stuck: its handler has been running for " + seconds;
}

/// Returns the highest step that the share reaches, or 0. Applications also respond with errors in
/// normal operation.
std::uint64_t share_step(request_failure kind, std::uint64_t failures, std::uint64_t requests) {
  const std::uint64_t lowest = kind == request_failure::retried             ? 50
                               : kind == request_failure::application_error ? 25
                                                                            : 5;
  for (const std::uint64_t percent : {90U, 50U, 25U, 5U})
    if (percent >= lowest && failures * 100 >= requests * percent)
      return percent;
  return 0;
}

/// By `request_failure`. Without the retries, the steps add up to at most 100.
auto share_steps(const request_counters& recent) {
  auto failures = recent.failures;
  std::ranges::transform(failures, recent.durable_failures, failures.begin(), std::minus{});
  // Timers and continuations fail without being requests.
  const auto requests =
      std::max(recent.requests, std::accumulate(failures.begin(), failures.begin() + retried_index,
                                                std::uint64_t{0}));
  decltype(failures) steps{};
  for (std::size_t kind = 0; kind < steps.size(); ++kind)
    if (failures[kind] >= entity_faults::failures_min)
      steps[kind] = share_step(static_cast<request_failure>(kind), failures[kind],
                               requests + (kind == retried_index ? failures[kind] : 0));
  return steps;
}

const char* share_advice(request_failure kind) {
  switch (kind) {
    case request_failure::mailbox_full:
      return "find the stuck or flooded entity with `gossipctl top`; fix what it waits for, or "
             "slow "
             "down its senders";
    case request_failure::expired:
    case request_failure::overloaded:
      return "find the load with `gossipctl top`; add hosts, or let callers back off";
    case request_failure::store_unavailable:
      return "check the load and the locks of the database, and the network to it";
    case request_failure::write_conflict:
      return "look for a partition, or for another program that writes to the store";
    case request_failure::handler_failed:
    case request_failure::unhandled:
      return "that host's log names the entities and messages; check the last rollout";
    case request_failure::application_error:
      return "the handlers respond with these errors; check the services that they call";
    case request_failure::parked:
      return "see `gossipctl entities parked`";
    case request_failure::retried:
      return "this is normal for seconds after a host has left; if it lasts, look for a stuck "
             "entity or a stalled shard, because callers fail after their retry_for";
    case request_failure::unavailable:
      break;
  }
  return "check with `gossipctl entities` that the type has hosts, and that no shard is stalled";
}

} // namespace

void entity_faults::report(entity_fault fault, const std::string& key, std::string_view text,
                           const compat::message_signature* message, time_point now) {
  text = beginning_of(text, fault_text_bytes_max);
  {
    const std::lock_guard guard{mutex_};
    auto& named = held_.by_fault[static_cast<std::size_t>(fault)];
    std::erase_if(named, [now](const occurrence& held) { return held.until <= now; });
    if (const auto found = std::ranges::find(named, key, &occurrence::key); found != named.end())
      found->until = now + hold;
    else if (named.size() < named_max)
      named.push_back(
          {key, std::string{text}, message ? std::optional{*message} : std::nullopt, now + hold});
  }
  log(fault, key, text, message, now);
}

void entity_faults::log_stuck(const stuck_entity& entity, time_point now) {
  const detail::trace_scope scope{entity.trace};
  log(entity_fault::stuck, entity.key, stuck_text(entity, entity.elapsed), &entity.message, now);
}

void entity_faults::log(entity_fault fault, const std::string& key, std::string_view text,
                        const compat::message_signature* message, time_point now) {
  std::unique_lock guard{mutex_};
  auto& budget = budgets_[static_cast<std::size_t>(fault)];
  if (now >= budget.interval_end) {
    budget.interval_end = now + log_interval;
    budget.lines = 0;
  }
  if (budget.lines == log_lines_max) {
    ++budget.suppressed;
    return;
  }
  ++budget.lines;
  const auto suppressed = std::exchange(budget.suppressed, 0);
  guard.unlock();
  auto line = describe(beginning_of(text, fault_text_bytes_max), message);
  if (suppressed > 0)
    line += " (" + std::to_string(suppressed) + " similar lines suppressed)";
  // Rejected messages are printed with the other losses of the node.
  if (fault == entity_fault::unhandled || fault == entity_fault::handler_failed)
    reports_.warn_of_loss(key, line);
  else
    reports_.warn(key, line);
}

void entity_faults::note_failure(request_failure kind, const std::string& key,
                                 std::string_view text) {
  const std::lock_guard guard{mutex_};
  auto& last = last_failures_[static_cast<std::size_t>(kind)];
  last.key = key;
  last.text = beginning_of(text, fault_text_bytes_max);
}

void entity_faults::check_shares(const request_counters& recent, time_point now) {
  const auto steps = share_steps(recent);
  const std::lock_guard guard{mutex_};
  std::uint64_t peaks = 0;
  for (std::size_t kind = 0; kind < retried_index; ++kind)
    peaks += std::max(steps[kind], held_.shares[kind].percent);
  for (std::size_t kind = 0; kind < steps.size(); ++kind) {
    auto& share = held_.shares[kind];
    // Peaks of different times can contradict each other. Past retries need no attention.
    const bool keeps_peak = kind == retried_index ? steps[kind] > 0 : peaks <= 100;
    if (steps[kind] > share.percent || (steps[kind] < share.percent && !keeps_peak))
      share = {steps[kind], last_failures_[kind]};
    if (steps[kind] > 0)
      share.example.until = now + hold;
  }
}

entity_faults::held_findings entity_faults::unexpired(time_point now) {
  const std::lock_guard guard{mutex_};
  for (auto& named : held_.by_fault)
    std::erase_if(named, [now](const occurrence& held) { return held.until <= now; });
  for (auto& share : held_.shares)
    if (share.example.until <= now)
      share = {};
  return held_;
}

bool entity_faults::is_holding() {
  const std::lock_guard guard{mutex_};
  return std::ranges::any_of(held_.by_fault, [](const auto& named) { return !named.empty(); })
         || std::ranges::any_of(held_.shares, [](const auto& share) { return share.percent > 0; });
}

std::string entity_faults::describe(std::string_view text,
                                    const compat::message_signature* message) const {
  return without_controls(text)
         + (message ? "; message " + printable(compat::to_text(system_, *message)) : "");
}

std::string entity_faults::describe(const occurrence& fault) const {
  return (fault.key.empty() ? "" : "entity " + reports_.printed_id(fault.key) + ": ")
         + describe(fault.text, fault.message ? &*fault.message : nullptr);
}

std::string entity_faults::advice_for(entity_fault fault) const {
  switch (fault) {
    case entity_fault::stuck:
      return "find what the handler waits for, and give that call a timeout; a handler that never "
             "returns keeps its worker until the host restarts";
    case entity_fault::handler_failed:
      return "fix the handler or the state; that host's log has further failures";
    case entity_fault::unhandled:
      return "add a handler, or fix the sender; in a rolling upgrade, upgrade the hosts first";
    case entity_fault::mailbox_full:
      return "slow down its senders, split the entity, or raise entity_options::mailbox_max or "
             "gossip.network-bytes-max";
    case entity_fault::refused_write:
      return "split a large change over several turns, or fix the value or constraint that the "
             "database names";
    case entity_fault::slow:
      return "move blocking calls and long computations out of the handler; see `gossipctl top`";
    case entity_fault::expired:
    case entity_fault::old_queue:
      break;
  }
  const std::string reduce_load = "find the load with `gossipctl top`, and reduce it or add hosts";
  return has_age_limit_ ? reduce_load
                        : "set entity_options::request_age_max a little below the callers' "
                          "timeout, so that abandoned requests are shed; "
                              + reduce_load;
}

void entity_faults::add_notices(const host_notices& notices, std::vector<finding>& result) const {
  result.insert(result.end(), notices.delivery.begin(), notices.delivery.end());
  const auto& parked = notices.parked;
  for (const auto& entity : std::span{parked}.first(std::min(parked.size(), named_max)))
    result.push_back(
        {"entity " + reports_.printed_id(entity.key) + " is parked: " + printable(entity.reason),
         parked_entity_advice});
  if (parked.size() > named_max)
    result.push_back({std::to_string(parked.size() - named_max) + " more entities are parked",
                      "list them with `gossipctl entities parked`"});
  if (notices.are_wakeups_paused)
    result.push_back({"wakeups are paused: no reminder fires, and no entity is reactivated",
                      paused_wakeups_advice});
  if (!notices.rival_cluster.empty())
    result.push_back({"a second cluster uses the same database: " + printable(notices.rival_cluster)
                          + "; " + (notices.has_claim ? "this" : "that")
                          + " cluster fires the reminders",
                      "give each cluster its own database or schema; if the hosts should form one "
                      "cluster, check gossip.seeds and the network"});
}

std::vector<finding> entity_faults::findings(std::span<const stuck_entity> oldest,
                                             std::size_t stuck_count, const host_notices& notices,
                                             time_point now) {
  std::vector<finding> result;
  // Durations and counts grow in powers of two, so that they cause few updates.
  for (const auto& entity : oldest) {
    const auto steps = std::bit_floor(static_cast<std::uint64_t>(entity.elapsed / stuck_turn));
    const auto text = stuck_text(entity, stuck_turn * static_cast<std::int64_t>(steps));
    result.push_back(
        {describe({entity.key, text, entity.message}), advice_for(entity_fault::stuck)});
  }
  if (stuck_count > oldest.size())
    result.push_back(
        {"at least " + std::to_string(std::bit_floor(stuck_count)) + " entities are stuck",
         "look for a service or lock that they share; see `gossipctl top`"});
  add_notices(notices, result);
  const auto held = unexpired(now);
  for (std::size_t kind = 0; kind < held.shares.size(); ++kind)
    if (const auto& [percent, example] = held.shares[kind]; percent > 0)
      result.push_back(
          {"at least " + std::to_string(percent) + " % of recent "
               + (kind == retried_index
                      ? "attempts are being retried"
                      : "requests failed with " + std::string{request_failure_names[kind]})
               + ", for example " + describe(example),
           share_advice(static_cast<request_failure>(kind))});
  for (std::size_t fault = 0; fault < entity_fault_count; ++fault)
    for (const auto& named : held.by_fault[fault])
      result.push_back({describe(named), advice_for(static_cast<entity_fault>(fault))});
  return result;
}

} // namespace caf_gossip
