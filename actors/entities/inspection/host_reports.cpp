#include "actors/entities/inspection/host_reports.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "actors/entities/hosts/stats_collector.hpp"
#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/monitoring/entity_monitor.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip {

namespace {

std::uint64_t whole_milliseconds(duration span) {
  return static_cast<std::uint64_t>(std::max(span, duration{}) / std::chrono::milliseconds{1});
}

reported_entity name_entity(shard_region& region, const std::string& key, std::uint64_t value,
                            std::string detail) {
  if (key.empty() || key.size() > entity_monitor::ranked_key_bytes_max)
    return {"", "(a long id)", value, std::move(detail)};
  auto id = format_entity_id(region.type().key_type, key);
  auto label = id.starts_with(hex_id_prefix) ? region.reports().printed_id(key) : "";
  return {std::move(id), std::move(label), value, std::move(detail)};
}

void add_rankings(shard_region& region, std::size_t limit, time_point now, type_report& report) {
  auto& monitor = region.monitor();
  const auto rankings = monitor.rank(limit, now);
  report.ranking_ms = whole_milliseconds(rankings.span);
  for (const auto& entity : rankings.busiest)
    report.busiest.push_back(name_entity(region, entity.key, entity.value, ""));
  for (const auto& entity : rankings.slowest)
    report.slowest.push_back(
        name_entity(region, entity.key, entity.value, monitor.text_of(entity.message)));
  for (const auto& entity : rankings.largest)
    report.largest.push_back(name_entity(region, entity.key, entity.value, ""));
}

type_report report_of(shard_region& region, const report_request& request) {
  auto& monitor = region.monitor();
  const auto now = monitor.now();
  const auto measured = monitor.measure(now);
  const auto& recent = measured.recent;
  type_report report;
  report.type = region.name();
  report.counter_ms = whole_milliseconds(measured.span);
  report.requests = recent.requests;
  for (std::size_t kind = 0; kind < recent.failures.size(); ++kind)
    if (recent.failures[kind] > 0)
      report.failures.emplace(request_failure_names[kind], recent.failures[kind]);
  report.mailbox_buckets = recent.mailbox_time.counts();
  report.handler_buckets = recent.handler_time.counts();
  report.commit_buckets = recent.commit_time.counts();
  report.stuck_count = monitor.stuck_count(now);
  add_rankings(region, std::min(request.ranked, report_request::ranked_max), now, report);
  auto parked = region.parked();
  report.parked_count = parked.size();
  parked.resize(std::min<std::size_t>({parked.size(), request.parked, report_request::parked_max}));
  for (const auto& entity : parked)
    report.parked.push_back(name_entity(region, entity.key, 0, printable(entity.reason)));
  return report;
}

} // namespace

expected<host_report> execute_on_host(const entity_types& types, const report_request& request,
                                      detail::execution_unit*) {
  host_report report;
  for (const auto& known : types.all())
    if (request.type.empty() || request.type == known.region->name())
      report.types.push_back(report_of(*known.region, request));
  return report;
}

expected<stats_response> execute_on_host(const entity_types& types, const stats_request&,
                                         detail::execution_unit*) {
  return types.stats().respond();
}

expected<change_count> execute_on_host(const entity_types& types, const resume_request& request,
                                       detail::execution_unit* ctx) {
  const auto region = types.find(request.type);
  if (!region || !region->type().make)
    return change_count{};
  if (!request.id)
    return change_count{region->resume_parked(std::nullopt, ctx)};
  return parse_entity_id(region->type().key_type, *request.id).map([&](const std::string& key) {
    return change_count{region->resume_parked(key, ctx)};
  });
}

expected<change_count> execute_on_host(const entity_types& types,
                                       const accept_loss_request& request,
                                       detail::execution_unit* ctx) {
  change_count shards;
  if (const auto region = types.find(request.type))
    region->drive(ctx,
                  [&](entity_core& core, time_point now) { shards.count = core.accept_loss(now); });
  return shards;
}

expected<change_count> execute_on_host(const entity_types& types, const pause_request& request,
                                       detail::execution_unit* ctx) {
  change_count changed;
  for (const auto& known : types.all())
    if (known.region->type().make) {
      known.region->set_wakeups_paused(request.is_paused, ctx);
      ++changed.count;
    }
  return changed;
}

expected<inbox_response> execute_on_host(const entity_types& types, const inbox_notice& notice,
                                         detail::execution_unit* ctx) {
  inbox_response in_progress;
  const auto region = types.find(notice.type);
  if (region && !region->config().has_effects())
    return in_progress;
  bool is_hosted = false;
  const auto apply = [&](entity_core& core, time_point now) {
    is_hosted = true;
    for (const auto& key : notice.keys)
      if (notice.hold.count() <= 0)
        core.reread_inbox(key, now);
      else if (const auto position =
                   core.hold_inbox(key, notice.calls, now + clamp_limit(notice.hold), now))
        in_progress.messages.push_back({key, *position});
  };
  if (region)
    region->drive(ctx, apply);
  if (!is_hosted) // A successor may be running the messages.
    for (const auto& key : notice.keys)
      in_progress.messages.push_back({key});
  return in_progress;
}

} // namespace caf_gossip
