#include "actors/entities/monitoring/entity_monitor.hpp"

#include <algorithm>
#include <cassert>
#include <functional>
#include <map>
#include <string_view>
#include <thread>
#include <type_traits>
#include <utility>

#include <caf/actor_clock.hpp>
#include <caf/actor_system.hpp>

#include "actors/cluster/threads/worker_canary.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

static_assert(std::is_trivially_copyable_v<compat::message_signature>);

using ranked_keys = std::map<std::string, entity_monitor::ranked_key>;

double in_seconds(duration elapsed) {
  return std::chrono::duration<double>{elapsed}.count();
}

std::uint64_t in_nanoseconds(duration elapsed) {
  return static_cast<std::uint64_t>(std::chrono::nanoseconds{elapsed}.count());
}

std::string_view ranked_name(const std::string& key) {
  return key.size() <= entity_monitor::ranked_key_bytes_max ? key : std::string_view{};
}

void keep_highest(ranked_keys& ranking, entity_monitor::ranked_key candidate) {
  if (auto& known = ranking[candidate.key]; candidate.value > known.value)
    known = std::move(candidate);
}

template <class Sketch, class Visit>
void for_each_ranked(sliding_window<Sketch>& window, time_point now, const Visit& visit) {
  for (const auto& entry : window.at(now).entries())
    visit(entry);
  for (const auto& entry : window.previous().entries())
    visit(entry);
}

std::vector<entity_monitor::ranked_key> highest_of(const ranked_keys& ranking, std::size_t limit) {
  std::vector<entity_monitor::ranked_key> result;
  result.reserve(ranking.size());
  for (const auto& [key, ranked] : ranking)
    result.push_back({key, ranked.value, ranked.message});
  std::ranges::stable_sort(result, std::greater{}, &entity_monitor::ranked_key::value);
  result.resize(std::min(result.size(), limit));
  return result;
}

} // namespace

entity_monitor::probe::probe(const std::string& key)
    : key_(key), hash_(std::hash<std::string>{}(key)) {}

entity_monitor::probe::~probe() {
  if (monitor_ != nullptr)
    monitor_->remove(*this);
}

request_counters& entity_monitor::stripe::counters_at(time_point now) {
  return counters.at(now, [this](const request_counters& expired) { retired.add(expired); });
}

void entity_monitor::stripe::unwatch(probe& source) {
  assert(watched.at(source.position_) == &source);
  watched.back()->position_ = source.position_;
  watched[source.position_] = watched.back();
  watched.pop_back();
  source.position_ = probe::unwatched;
  source.monitor_ = nullptr;
  source.is_logged_as_stuck_ = false;
  source.trace_ = {};
}

entity_monitor::entity_monitor(caf::actor_system& sys, const std::string& type,
                               region_reports& reports, bool has_age_limit)
    : system_(sys), type_(type), start_(now()), faults_(sys, reports, has_age_limit) {}

time_point entity_monitor::now() const {
  return system_.clock().now();
}

// -- inputs ---------------------------------------------------------------------------------------

void entity_monitor::begin_turn(probe& source, const compat::message_signature& message,
                                time_point now, bool is_internal) {
  auto& own = stripe_of(source.hash_);
  const std::lock_guard guard{own.mutex};
  if (source.is_removed_)
    return;
  source.running_since_ = now;
  source.message_ = message;
  source.is_internal_ = is_internal;
  source.trace_ = detail::trace_scope::current();
  if (source.monitor_ == nullptr) {
    own.watched.push_back(&source);
    source.position_ = static_cast<std::uint32_t>(own.watched.size() - 1);
    source.monitor_ = this;
  }
}

void entity_monitor::end_turn(probe& source, const turn_sample& sample, time_point now) {
  worker_canary::note_progress();
  auto& own = stripe_of(source.hash_);
  std::unique_lock guard{own.mutex};
  if (source.running_since_ == never)
    return;
  const auto elapsed = std::max(now - std::exchange(source.running_since_, never), duration{});
  if (sample.is_skipped && sample.mailbox_time)
    source.blocked_since_ = std::min(source.blocked_since_, now);
  else if (!sample.is_skipped && (sample.mailbox_time || sample.unread == 0))
    source.blocked_since_ = never;
  if (source.blocked_since_ == never)
    own.unwatch(source);
  if (sample.is_skipped || (source.is_internal_ && elapsed < entity_faults::slow_turn))
    return;
  auto& counters = own.counters_at(now);
  counters.handler_time.add(in_seconds(elapsed));
  if (sample.mailbox_time) {
    ++counters.requests;
    counters.mailbox_time.add(in_seconds(*sample.mailbox_time));
  }
  const auto name = ranked_name(source.key_);
  own.busiest.at(now).count(source.hash_, name);
  own.slowest.at(now).raise(source.hash_, name, in_nanoseconds(elapsed), source.message_);
  own.largest.at(now).raise(source.hash_, name, sample.state_bytes, {});
  guard.unlock();
  // Only the entity's own thread writes `message_`.
  if (elapsed >= entity_faults::slow_turn)
    faults_.report(entity_fault::slow, source.key_,
                   "slow: its handler took "
                       + std::to_string(elapsed / std::chrono::milliseconds{1}) + " ms",
                   &source.message_, now);
  if (sample.mailbox_time >= entity_faults::old_message && !sample.is_durable)
    faults_.report(entity_fault::old_queue, source.key_,
                   "old queue: a message waited "
                       + std::to_string(*sample.mailbox_time / std::chrono::seconds{1})
                       + " s in its mailbox",
                   &source.message_, now);
}

void entity_monitor::remove(probe& source) {
  auto& own = stripe_of(source.hash_);
  const std::lock_guard guard{own.mutex};
  source.is_removed_ = true;
  source.running_since_ = never;
  if (source.monitor_ != nullptr)
    own.unwatch(source);
}

void entity_monitor::note_commit(duration elapsed, time_point now) {
  auto& own = stripe_of(std::hash<std::thread::id>{}(std::this_thread::get_id()));
  const std::lock_guard guard{own.mutex};
  own.counters_at(now).commit_time.add(in_seconds(elapsed));
}

void entity_monitor::count_failure(request_failure kind, const std::string& key,
                                   const std::string& text,
                                   const compat::message_signature* message, bool is_durable) {
  const auto time = now();
  if (!is_durable)
    faults_.note_failure(kind, key, text, time);
  {
    auto& own = stripe_of(std::hash<std::string>{}(key));
    const std::lock_guard guard{own.mutex};
    auto& counters = own.counters_at(time);
    counters.count(kind);
    counters.durable_failures[static_cast<std::size_t>(kind)] += is_durable ? 1U : 0U;
  }
  if (const auto fault = fault_of(kind); fault && is_durable)
    faults_.log(*fault, key, text, message, time);
  else if (fault)
    faults_.report(*fault, key, text, message, time);
}

void entity_monitor::check_reminder(const caf::abstract_actor& entity, const std::string& key,
                                    const std::string& name, const caf::message& content) {
  std::call_once(has_interface_, [&] { interface_ = entity.message_types(); });
  const auto& sys = entity.home_system();
  if (interface_.empty() || std::ranges::any_of(interface_, [&](const std::string& signature) {
        return compat::matches_signature(sys, content, signature);
      }))
    return;
  const auto signature = compat::signature_of(content);
  const auto text = "the reminder " + in_quotes(name)
                    + " cannot fire until the entity's typed interface accepts its message "
                    + compat::to_text(sys, signature);
  faults_.report(entity_fault::unhandled, key, text, nullptr, now());
  detail::report_test_defect(sys, "entity type " + in_quotes(type_) + ": " + text);
}

// -- stuck entities -------------------------------------------------------------------------------

std::optional<duration> entity_monitor::stuck_for(const probe& source, time_point now) {
  const auto since = std::min(source.running_since_, source.blocked_since_);
  return since <= now - entity_faults::stuck_turn ? std::optional{now - since} : std::nullopt;
}

stuck_entity entity_monitor::as_stuck(const probe& source, duration elapsed, time_point now) {
  // A blocked entity also runs briefly, whenever CAF offers it a message.
  const bool is_running = source.running_since_ <= now - entity_faults::stuck_turn;
  return {source.key_, source.message_, is_running ? now - source.running_since_ : elapsed,
          !is_running, source.trace_};
}

entity_monitor::stuck_entities entity_monitor::find_stuck(std::size_t limit, time_point now) {
  stuck_entities result;
  auto& oldest = result.oldest;
  for (auto& part : stripes_) {
    const std::lock_guard guard{part.mutex};
    result.is_any_watched |= !part.watched.empty();
    for (const auto* source : part.watched) {
      const auto elapsed = stuck_for(*source, now);
      if (!elapsed)
        continue;
      ++result.count;
      if (oldest.size() == limit && (limit == 0 || *elapsed <= oldest.back().elapsed))
        continue;
      auto entity = as_stuck(*source, *elapsed, now);
      const auto place =
          std::ranges::upper_bound(oldest, entity.elapsed, std::greater{}, &stuck_entity::elapsed);
      oldest.insert(place, std::move(entity));
      oldest.resize(std::min(oldest.size(), limit));
    }
  }
  return result;
}

void entity_monitor::log_newly_stuck(time_point now) {
  std::vector<stuck_entity> entities;
  for (auto& part : stripes_) {
    const std::lock_guard guard{part.mutex};
    for (auto* source : part.watched)
      if (const auto elapsed = stuck_for(*source, now);
          elapsed && !std::exchange(source->is_logged_as_stuck_, true))
        entities.push_back(as_stuck(*source, *elapsed, now));
  }
  for (const auto& entity : entities)
    faults_.log_stuck(entity, now);
}

// -- outputs --------------------------------------------------------------------------------------

bool entity_monitor::tick(state_access& node, const host_notices& notices, time_point now) {
  const auto stuck = find_stuck(entity_faults::named_max, now);
  if (stuck.count > 0)
    log_newly_stuck(now);
  faults_.check_shares(measure(now).recent, now);
  publish_entity_findings(node, type_, faults_.findings(stuck.oldest, stuck.count, notices, now));
  return stuck.is_any_watched || faults_.is_holding();
}

entity_monitor::measurements entity_monitor::measure(time_point now) {
  measurements result;
  for (auto& part : stripes_) {
    const std::lock_guard guard{part.mutex};
    result.recent.add(part.counters_at(now));
    result.recent.add(part.counters.previous());
    result.total.add(part.retired);
  }
  result.total.add(result.recent);
  result.span = window_span(counter_period, start_, now);
  return result;
}

entity_monitor::rankings entity_monitor::rank(std::size_t limit, time_point now) {
  ranked_keys busiest;
  ranked_keys slowest;
  ranked_keys largest;
  for (auto& part : stripes_) {
    const std::lock_guard guard{part.mutex};
    for_each_ranked(part.busiest, now,
                    [&](const auto& entry) { busiest[entry.key].value += entry.value; });
    for_each_ranked(part.slowest, now, [&](const auto& entry) {
      keep_highest(slowest, {entry.key, entry.value, entry.detail});
    });
    for_each_ranked(part.largest, now, [&](const auto& entry) {
      keep_highest(largest, {entry.key, entry.value});
    });
  }
  for (const auto& entity : find_stuck(limit, now).oldest)
    keep_highest(slowest, {std::string{ranked_name(entity.key)}, in_nanoseconds(entity.elapsed),
                           entity.message});
  return {highest_of(busiest, limit), highest_of(slowest, limit), highest_of(largest, limit),
          window_span(ranking_period, start_, now)};
}

} // namespace caf_gossip
