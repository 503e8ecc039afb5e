#include "actors/entities/monitoring/entity_faults.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <numeric>
#include <utility>

#include "actors/entities/monitoring/region_reports.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"

namespace caf_gossip {

namespace {

/// Texts of the library surround the text of an exception.
constexpr std::size_t fault_text_bytes_max = thrown_bytes_max + 2 * repeated_bytes_max;

std::string stuck_text(const stuck_entity& entity, duration elapsed) {
  const auto seconds = std::to_string(elapsed / std::chrono::seconds{1}) + " s or more";
  return entity.is_blocked
             ? "stuck: it awaits a response or skips messages, which have waited for " + seconds
             : "stuck: its handler has been running for " + seconds;
}

/// Returns the highest step that the share reaches, or 0. An error with which a handler responds
/// is a business refusal, and no fault.
std::uint64_t share_step(request_failure kind, std::uint64_t failures, std::uint64_t requests) {
  if (kind == request_failure::application_error)
    return 0;
  const std::uint64_t lowest = kind == request_failure::retried ? 50 : 5;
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

bool is_entity(const std::string& key) {
  return !key.empty() && !detail::is_call_queue(key);
}

/// The text follows "at least 5 % of recent".
finding share_finding(request_failure kind) {
  const std::string cause{request_failure_names[static_cast<std::size_t>(kind)]};
  const auto* const reduce_load =
      "find the load with `gossipctl top`; add hosts, or let callers back off";
  const auto* const check_rollout =
      "that host's log names the entities and messages; check the last rollout";
  switch (kind) {
    case request_failure::mailbox_full:
      return {"requests found a full mailbox",
              "find the stuck or flooded entity with `gossipctl top`; fix what it waits for, or "
              "slow down its senders",
              "", cause};
    case request_failure::expired:
      return {"requests waited too long", reduce_load, "", cause, true};
    case request_failure::overloaded:
      return {"requests were rejected because of overload", reduce_load, "", cause, true};
    case request_failure::store_unavailable:
      return {"requests failed because the store was unavailable",
              "check the load and the locks of the database, and the network to it", "",
              store_timeout_cause};
    case request_failure::write_conflict:
      return {"requests failed with a write conflict",
              "look for a partition, or for another program that writes to the store", "", cause};
    case request_failure::handler_failed:
    case request_failure::application_error:
      return {"requests failed in their entity", check_rollout, "", cause};
    case request_failure::unhandled:
      return {"requests matched no handler", check_rollout, "", cause};
    case request_failure::parked:
      return {"requests went to a parked entity", "see `gossipctl entities parked`", "", cause};
    case request_failure::retried:
      return {"attempts are being retried",
              "this is normal for seconds after a host has left; if it lasts, look for a stuck "
              "entity or a stalled shard, because callers fail after their retry_for",
              "", cause, true};
    case request_failure::unavailable:
      break;
  }
  return {"requests reached no host",
          "check with `gossipctl entities` that the type has hosts, and that no shard is stalled",
          "", cause, true};
}

bool is_queueing(entity_fault fault) {
  return fault == entity_fault::old_queue || fault == entity_fault::expired;
}

} // namespace

std::optional<entity_fault> fault_of(request_failure kind) {
  switch (kind) {
    case request_failure::mailbox_full:
      return entity_fault::mailbox_full;
    case request_failure::expired:
      return entity_fault::expired;
    case request_failure::handler_failed:
      return entity_fault::handler_failed;
    case request_failure::unhandled:
      return entity_fault::unhandled;
    case request_failure::overloaded:
    case request_failure::store_unavailable:
    case request_failure::write_conflict:
    case request_failure::application_error:
    case request_failure::parked:
    case request_failure::unavailable:
    case request_failure::retried:
      break;
  }
  return std::nullopt;
}

void entity_faults::report(entity_fault fault, const std::string& key, std::string_view text,
                           const compat::message_signature* message, time_point now) {
  text = beginning_of(text, fault_text_bytes_max);
  const auto until = now + (is_queueing(fault) ? load_hold : hold);
  {
    const std::lock_guard guard{mutex_};
    auto& named = held_.by_fault[static_cast<std::size_t>(fault)];
    std::erase_if(named, [now](const occurrence& held) { return held.until <= now; });
    if (const auto found = std::ranges::find(named, key, &occurrence::key); found != named.end())
      found->until = until;
    else if (named.size() < named_max)
      named.push_back(
          {key, std::string{text}, message ? std::optional{*message} : std::nullopt, until});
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
                                 std::string_view text, time_point now) {
  const std::lock_guard guard{mutex_};
  auto& last = last_failures_[static_cast<std::size_t>(kind)];
  last.key = key;
  last.until = now + load_hold;
  last.text = beginning_of(text, fault_text_bytes_max);
}

void entity_faults::check_shares(const request_counters& recent, time_point now) {
  const auto steps = share_steps(recent);
  const std::lock_guard guard{mutex_};
  for (std::size_t kind = 0; kind < steps.size(); ++kind)
    if (const auto step = now < last_failures_[kind].until ? steps[kind] : 0;
        step != held_.shares[kind].percent)
      held_.shares[kind] = {step, last_failures_[kind]};
}

entity_faults::held_findings entity_faults::unexpired(const std::string& store_failure,
                                                      time_point now) {
  const std::lock_guard guard{mutex_};
  for (auto& named : held_.by_fault)
    std::erase_if(named, [now](const occurrence& held) { return held.until <= now; });
  if (!store_failure.empty())
    held_.outage = {{}, store_failure, {}, now + outage_hold};
  else if (held_.outage.until <= now)
    held_.outage = {};
  return held_;
}

bool entity_faults::is_holding() {
  const std::lock_guard guard{mutex_};
  return !held_.outage.text.empty()
         || std::ranges::any_of(held_.by_fault, [](const auto& named) { return !named.empty(); })
         || std::ranges::any_of(held_.shares, [](const auto& share) { return share.percent > 0; });
}

std::string entity_faults::describe(std::string_view text,
                                    const compat::message_signature* message) const {
  return without_controls(text)
         + (message ? "; message " + printable(compat::to_text(system_, *message)) : "");
}

std::string entity_faults::describe(const occurrence& fault) const {
  return (!is_entity(fault.key) ? "" : "entity " + reports_.printed_id(fault.key) + ": ")
         + describe(fault.text, fault.message ? &*fault.message : nullptr);
}

std::set<std::string> entity_faults::ids_of(const std::string& key) const {
  return is_entity(key) ? std::set{reports_.formatted_id(key)} : std::set<std::string>{};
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

finding entity_faults::finding_of(entity_fault fault, const occurrence& named) const {
  // Ids and durations differ between the occurrences of one cause.
  auto text = describe(named.text, named.message ? &*named.message : nullptr);
  std::erase_if(text, [](char symbol) { return symbol >= '0' && symbol <= '9'; });
  return {.what = describe(named),
          .advice = advice_for(fault),
          .cause = fault == entity_fault::refused_write
                       ? refused_write_cause
                       : std::to_string(content_hash{text}.finish()),
          .is_symptom = is_queueing(fault),
          .entities = ids_of(named.key)};
}

void entity_faults::add_shares(held_findings& held, std::vector<finding>& result) const {
  for (std::size_t index = 0; index < held.shares.size(); ++index) {
    const auto& [percent, last] = held.shares[index];
    if (percent == 0)
      continue;
    const auto kind = static_cast<request_failure>(index);
    auto& found = result.emplace_back(share_finding(kind));
    auto example = last;
    if (const auto fault = fault_of(kind))
      if (auto& named = held.by_fault[static_cast<std::size_t>(*fault)]; !named.empty()) {
        example = named.front();
        found.cause = finding_of(*fault, named.front()).cause;
        named.erase(named.begin());
      }
    found.what = "at least " + std::to_string(percent) + " % of recent " + found.what
                 + ", for example " + describe(example);
    found.entities = ids_of(example.key);
  }
}

void entity_faults::add_notices(const host_notices& notices, std::vector<finding>& result) const {
  result.insert(result.end(), notices.delivery.begin(), notices.delivery.end());
  const auto& parked = notices.parked;
  for (const auto& entity : std::span{parked}.first(std::min(parked.size(), named_max)))
    result.push_back({.what = "entity " + reports_.printed_id(entity.key)
                              + " is parked: " + printable(entity.reason),
                      .advice = "fix the handler, and then run `gossipctl entities resume TYPE ID`",
                      .topic = finding_topic::parked_entity,
                      .entities = ids_of(entity.key)});
  if (parked.size() > named_max)
    result.push_back({std::to_string(parked.size() - named_max) + " more entities are parked",
                      "list them with `gossipctl entities parked`"});
  if (notices.are_wakeups_paused)
    result.push_back(
        {.what = "wakeups are paused: no reminder fires, and no entity is reactivated",
         .advice = "run `gossipctl wakeups resume HOST`, and unset gossip.wakeups-paused",
         .topic = finding_topic::paused_wakeups});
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
    result.push_back({.what = describe({entity.key, text, entity.message}),
                      .advice = advice_for(entity_fault::stuck),
                      .entities = ids_of(entity.key)});
  }
  if (stuck_count > oldest.size())
    result.push_back(
        {"at least " + std::to_string(std::bit_floor(stuck_count)) + " entities are stuck",
         "look for a service or lock that they share; see `gossipctl top`"});
  add_notices(notices, result);
  auto held = unexpired(notices.store_failure, now);
  if (!held.outage.text.empty())
    result.push_back({held.outage.text, "see the log of the database", "", store_outage_cause});
  add_shares(held, result);
  for (std::size_t fault = 0; fault < entity_fault_count; ++fault)
    for (const auto& named : held.by_fault[fault])
      result.push_back(finding_of(static_cast<entity_fault>(fault), named));
  return result;
}

} // namespace caf_gossip
