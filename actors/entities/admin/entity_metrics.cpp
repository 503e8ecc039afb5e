#include "actors/entities/admin/entity_metrics.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <type_traits>
#include <utility>

#include "actors/cluster/admin/family_writer.hpp"
#include "actors/entities/feed/feed_commands.hpp"
#include "actors/entities/feed/feed_services.hpp"
#include "actors/entities/hosts/stats_collector.hpp"
#include "actors/entities/inbox/unhosted_watch.hpp"
#include "actors/entities/monitoring/entity_monitor.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/services/call_status.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip {

namespace {

struct entity_metric {
  /// Counters end in "_total".
  std::string_view name;
  std::uint64_t entity_census::*value;
  std::string_view help;
  bool covers_unhosted = false;
};

constexpr entity_metric entity_metrics[] = {
    {"activations", &entity_census::running, "active entities"},
    {"states", &entity_census::states, "states in memory, without replicas"},
    {"shards", &entity_census::slots, "shards that this host runs"},
    {"waiting", &entity_census::waiting, "buffered messages and responses"},
    {"unsaved", &entity_census::unsaved, "states not yet saved to the store"},
    {"unreadable", &entity_census::unreadable, "entities whose state this host cannot read"},
    {"overdue_reminders", &entity_census::overdue_reminders, "reminders that are late"},
    {"stalled_shards", &entity_census::stalled_shards, "shards whose migration is stalled"},
    {"lost_shards", &entity_census::lost_shards, "shards that refuse requests for lack of a copy"},
    {"store_failing", &entity_census::store_failing, "whether this host cannot use the store"},
    {"inbox_messages", &entity_census::inbox_messages, "durable messages that wait in the store",
     true},
    {"parked_messages", &entity_census::parked_messages, "durable messages that are parked", true},
    {"inbox_age_seconds", &entity_census::inbox_age_seconds,
     "age of the oldest waiting durable message", true},
    {"suspected_messages", &entity_census::suspected_messages,
     "durable messages that run again after a crash"},
    {"scan_failing", &entity_census::scan_failing, "whether the scan for durable messages fails"},
    {"refused_total", &entity_census::refused, "rejected messages"},
    {"dropped_total", &entity_census::dropped, "messages that were accepted and then dropped"},
};

/// By `write_status`.
constexpr std::array<std::string_view, 4> write_outcomes{"done", "conflict", "refused", "unknown"};

std::string type_label(const std::string& type) {
  return escaped_label("type", type);
}

std::string labels_with(const std::string& type, std::string_view name, std::string_view value) {
  return type_label(type).append(",").append(name).append("=\"").append(value).append("\"");
}

void write_request_metrics(family_writer& out, const std::vector<typed_request_metrics>& types) {
  const auto add_counters = [&](auto field) {
    for (const auto& metrics : types)
      out.add(type_label(metrics.type), metrics.counters.*field);
  };
  out.begin("entities_requests_total", "requests and one-way messages that were handled or shed");
  add_counters(&request_counters::requests);
  out.begin("entities_failures_total", "failed requests and one-way messages, by cause");
  for (const auto& metrics : types)
    for (std::size_t cause = 0; cause < retried_index; ++cause)
      out.add(labels_with(metrics.type, "cause", request_failure_names[cause]),
              metrics.counters.failures[cause]);
  out.begin("entities_retries_total", "attempts that were rejected, and that the library repeats");
  for (const auto& metrics : types)
    out.add(type_label(metrics.type), metrics.counters.failures[retried_index]);
  out.begin("entities_mailbox_seconds", "time that a message waited on its host", "histogram");
  add_counters(&request_counters::mailbox_time);
  out.begin("entities_handler_seconds", "duration of a turn", "histogram");
  add_counters(&request_counters::handler_time);
  out.begin("entities_commit_seconds", "time that a response waited for the store or the replicas",
            "histogram");
  add_counters(&request_counters::commit_time);
  out.begin("entities_stuck", "entities that have been in one handler, or blocked, for 5 s");
  for (const auto& metrics : types)
    out.add(type_label(metrics.type), metrics.stuck);
  out.begin("entities_parked", "entities that are parked because they crashed a host");
  for (const auto& metrics : types)
    out.add(type_label(metrics.type), metrics.parked);
}

void write_delivery_metrics(family_writer& out, const std::vector<typed_request_metrics>& types) {
  using detail::delivery_report;
  out.begin("entities_deliveries_total", "attempts to deliver a durable message, by outcome");
  for (const auto& metrics : types)
    for (const auto& [outcome, field] : {std::pair{"delivered", &delivery_report::delivered},
                                         {"failed", &delivery_report::failed},
                                         {"deferred", &delivery_report::deferred},
                                         {"parked", &delivery_report::parked},
                                         {"skipped", &delivery_report::skipped}})
      out.add(labels_with(metrics.type, "outcome", outcome), metrics.delivery.*field);
  out.begin("entities_delayed_messages", "durable messages that wait for a retry, by reason");
  for (const auto& metrics : types)
    for (std::size_t reason = 0; reason < metrics.delivery.delayed.size(); ++reason)
      out.add(
          labels_with(metrics.type, "reason", to_string(static_cast<detail::delay_reason>(reason))),
          metrics.delivery.delayed[reason].count);
  out.begin("entities_delivery_overflows_total",
            "times that a table for durable messages was full, so that they waited in the store");
  for (const auto& metrics : types)
    out.add(type_label(metrics.type), metrics.delivery.overflows);
  out.begin("entities_evictions_total", "activations that were passivated for running_bytes_max");
  for (const auto& metrics : types)
    out.add(type_label(metrics.type), metrics.evictions.total);
  out.begin("entities_premature_evictions_total", "evictions for memory right after the last use");
  for (const auto& metrics : types)
    out.add(type_label(metrics.type), metrics.evictions.premature);
}

void write_call_metrics(family_writer& out, const std::vector<typed_request_metrics>& types) {
  using detail::call_report;
  const auto add = [&](std::string_view name, std::string_view help, auto field) {
    out.begin(name, help);
    for (const auto& metrics : types)
      for (const auto& queue : metrics.queues) {
        const auto labels =
            labels_with(queue.type, "kind", queue.kind) + ',' + escaped_label("name", queue.name);
        if constexpr (std::is_invocable_v<decltype(field), call_report>)
          out.add(labels, queue.calls.*field);
        else
          out.add(labels, queue.*field);
      }
  };
  add("calls_open", "calls without a response, except the parked calls", &call_report::open);
  add("calls_running", "attempts that have a slot", &call_report::running);
  add("calls_failing", "open calls that have had a failed attempt", &call_report::failing);
  add("calls_overdue", "functions that have not returned since their timeout",
      &call_report::overdue);
  add("calls_parked", "calls that are parked", &detail::queue_status::parked);
  add("calls_oldest_seconds", "age of the oldest open call", &detail::queue_status::oldest_seconds);
  add("calls_completed_total", "calls that have got their response or refusal",
      &call_report::completed);
  add("calls_failed_attempts_total", "attempts that have failed or timed out",
      &call_report::failed_attempts);
  add("calls_overflows_total", "times that a queue was full, so that calls waited in the store",
      &call_report::overflows);
}

std::string feed_metrics_text(const cluster& node, const detail::feed_services& services) {
  using detail::feed_report;
  auto feeds = detail::published_feeds(node);
  std::erase_if(feeds, [&](const auto& published) { return published.first != node.self().id; });
  std::string text;
  family_writer out{text};
  const auto add = [&](std::string_view name, std::string_view help, auto field) {
    out.begin(name, help);
    for (const auto& [host, feed] : feeds)
      if constexpr (std::is_member_pointer_v<decltype(field)>)
        out.add(type_label(feed.type), feed.*field);
      else
        for (const auto& follower : feed.followers)
          out.add(type_label(feed.type) + ',' + escaped_label("follower", follower.name),
                  field(feed, follower));
  };
  add("feed_head", "position of the last event", &feed_report::head);
  add("feed_start", "position of the last expired event", &feed_report::start);
  add("feed_unnumbered_seconds", "age of the oldest event without a position",
      &feed_report::unnumbered_seconds);
  add("feed_omitted_followers", "followers without samples, which lag less than the others",
      &feed_report::omitted_followers);
  add("feed_lag_events", "events of all types behind a follower's position",
      [](const auto& feed, const auto& follower) { return feed.head - follower.position; });
  add("feed_inbox_messages", "waiting and parked messages of a follower's entity, up to 1024",
      [](const auto&, const auto& follower) { return follower.waiting + follower.parked; });
  add("feed_lag_seconds", "age of the oldest event that a follower has not handled",
      [](const auto&, const auto& follower) { return follower.lag_seconds; });
  out.begin("feed_watches_stalled_total", "watches that have ended for lack of a response");
  out.add("", services.stalled_watches());
  const auto faults = services.faults().all();
  const auto add_faults = [&](std::string_view name, std::string_view help,
                              detail::feed_fault::kind cause) {
    std::map<std::string, std::size_t> counts;
    for (const auto& fault : faults)
      if (fault.cause == cause)
        ++counts[fault.type];
    out.begin(name, help);
    for (const auto& [type, count] : counts)
      out.add(type_label(type), count);
  };
  add_faults("feed_stopped_followers", "followers of this host that get no events",
             detail::feed_fault::kind::stopped_follower);
  add_faults("feed_expiry_failing", "whether this host fails to delete old events",
             detail::feed_fault::kind::failing_expiry);
  return text;
}

void write_store_metrics(family_writer& out, const std::vector<typed_store_metrics>& stores) {
  const auto add_calls = [&](auto field) {
    for (const auto& [type, metrics, evictions] : stores)
      for (std::size_t call = 0; call < store_call_names.size(); ++call)
        out.add(labels_with(type, "call", store_call_names[call]), metrics.by_call[call].*field);
  };
  out.begin("store_call_seconds", "latency of the calls to the store", "histogram");
  add_calls(&store_metrics::calls::latency);
  out.begin("store_failures_total", "store calls that failed or have an unknown outcome");
  add_calls(&store_metrics::calls::failures);
  out.begin("store_writes_total", "rows that were sent to the store, by outcome");
  for (const auto& [type, metrics, evictions] : stores)
    for (std::size_t outcome = 0; outcome < write_outcomes.size(); ++outcome)
      out.add(labels_with(type, "outcome", write_outcomes[outcome]), metrics.rows[outcome]);
  out.begin("store_blocked_seconds", "duration of the store call in progress");
  for (const auto& [type, metrics, evictions] : stores)
    out.add(type_label(type), std::chrono::duration<double>{metrics.blocked_for}.count());
  out.begin("store_evictions_total", "entries that the store dropped from a full in-memory table");
  for (const auto& [type, metrics, evictions] : stores) {
    out.add(labels_with(type, "table", "deadlines"), evictions.deadlines);
    out.add(labels_with(type, "table", "inbox_floors"), evictions.inbox_floors);
  }
}

} // namespace

std::string entity_metrics_text(const std::vector<entity_census>& types,
                                const std::vector<typed_store_metrics>& stores,
                                const std::vector<typed_request_metrics>& requests,
                                const std::vector<entity_census>& unhosted) {
  std::string text;
  family_writer out{text};
  for (const auto& metric : entity_metrics) {
    out.begin("entities_" + std::string{metric.name}, metric.help);
    for (const auto& stats : types)
      out.add(type_label(stats.kind), stats.*metric.value);
    for (const auto& stats : unhosted)
      if (metric.covers_unhosted
          && std::ranges::count(types, stats.kind, &entity_census::kind) == 0)
        out.add(type_label(stats.kind), stats.*metric.value);
  }
  out.begin("entities_unhosted", "1 for a type that has durable messages but no host");
  for (const auto& stats : unhosted)
    out.add(type_label(stats.kind), 1);
  out.begin("entities_problem",
            "whether this host is excluded from shard placement, or its store is failing");
  for (const auto& stats : types)
    out.add(type_label(stats.kind), stats.problem.empty() ? 0 : 1);
  write_request_metrics(out, requests);
  write_delivery_metrics(out, requests);
  write_call_metrics(out, requests);
  write_store_metrics(out, stores);
  return text;
}

std::string entity_metrics_text(const cluster& node, const entity_types& types) {
  const bool is_stopped = node.snapshot()->mode == node_mode::stopped;
  const auto hosted = is_stopped ? std::vector<entity_census>{} : types.stats().local();
  std::vector<typed_store_metrics> stores;
  std::vector<typed_request_metrics> requests;
  for (const auto& known : types.all()) {
    auto& region = *known.region;
    auto& monitor = region.monitor();
    const auto now = monitor.now();
    requests.push_back({region.name(), monitor.measure(now).total, monitor.stuck_count(now),
                        region.parked().size()});
    region.decide([&](const entity_core& core, time_point) {
      requests.back().delivery = core.delivery();
      requests.back().delivery.skipped = region.reports().skipped_events();
      requests.back().queues = detail::queue_statuses(core, region.time_of_day());
      requests.back().evictions = core.evictions();
    });
    if (!region.config().has_store())
      continue;
    stores.push_back(
        {region.name(), region.store().monitor().metrics(std::chrono::steady_clock::now())});
    const auto retained = region.retain();
    auto* const store = retained ? retained->store().traits().batching : nullptr;
    if (const auto admin = store != nullptr ? store->inboxes() : nullptr)
      stores.back().evictions = admin->evictions();
  }
  auto unhosted = detail::published_unhosted_types(node);
  std::erase_if(unhosted, [&](const auto& stats) { return stats.member != node.self().id; });
  return entity_metrics_text(hosted, stores, requests, unhosted)
         + feed_metrics_text(node, types.feeds());
}

} // namespace caf_gossip
