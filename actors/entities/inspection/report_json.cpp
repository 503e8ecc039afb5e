#include "actors/entities/inspection/report_json.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "actors/entities/monitoring/request_counters.hpp"

namespace caf_gossip {

using nlohmann::json;

namespace {

using host_type_reports = std::vector<std::pair<node_id, const type_report*>>;

json reported_json(const node_id& host, const reported_entity& entity) {
  json result{{"id", entity.id}, {"host", host}};
  if (!entity.label.empty())
    result["label"] = entity.label;
  return result;
}

/// A host that has just started would report absurd rates.
double per_second(std::uint64_t count, std::uint64_t span_ms) {
  return 1000 * static_cast<double>(count)
         / static_cast<double>(std::max<std::uint64_t>(span_ms, 1000));
}

/// Returns null without samples.
json latency_json(const host_type_reports& hosts, std::vector<std::uint64_t> type_report::*field) {
  const auto& bounds = request_counters::time_bounds;
  std::vector<std::uint64_t> counts(bounds.size() + 1);
  for (const auto& [host, report] : hosts)
    if (const auto& buckets = report->*field; buckets.size() == counts.size())
      std::ranges::transform(counts, buckets, counts.begin(), std::plus{});
  if (std::ranges::all_of(counts, [](std::uint64_t count) { return count == 0; }))
    return {};
  return {{"p50", estimate_quantile(bounds, counts, 0.5)},
          {"p99", estimate_quantile(bounds, counts, 0.99)}};
}

/// An entity's turns run on several hosts if it migrates, or takes part in a transaction.
enum class across_hosts : std::uint8_t { sum, maximum };

/// Leaves one row for each entity, that of the host with the highest value.
std::vector<json> merge_hosts(std::vector<json> rows, const char* name, across_hosts merge) {
  const auto is_higher = [name](const json& lhs, const json& rhs) { return lhs[name] > rhs[name]; };
  std::stable_sort(rows.begin(), rows.end(), is_higher);
  std::vector<json> entities;
  std::map<std::string, std::size_t> positions;
  for (auto& row : rows) {
    const auto id = row["id"].get<std::string>(); // A host reports a long id as empty.
    const auto [known, is_new] = positions.emplace(id, entities.size());
    if (is_new || id.empty())
      entities.push_back(std::move(row));
    else if (auto& value = entities[known->second][name]; merge == across_hosts::sum)
      value = value.get<double>() + row[name].get<double>();
  }
  std::stable_sort(entities.begin(), entities.end(), is_higher);
  return entities;
}

/// `value_of(report, entity)` ranks the entity, and becomes its field `name`.
template <class Value>
json ranking_json(const host_type_reports& hosts, std::vector<reported_entity> type_report::*field,
                  std::size_t limit, const char* name, const Value& value_of, across_hosts merge) {
  std::vector<json> rows;
  for (const auto& [host, report] : hosts)
    for (const auto& entity : report->*field) {
      auto& row = rows.emplace_back(reported_json(host, entity));
      row[name] = value_of(*report, entity);
      if (!entity.detail.empty())
        row["message"] = entity.detail;
    }
  auto entities = merge_hosts(std::move(rows), name, merge);
  entities.resize(std::min(entities.size(), limit));
  return entities;
}

json type_top_json(const std::string& type, const host_type_reports& hosts, std::size_t limit) {
  using enum across_hosts;
  double requests = 0;
  std::map<std::string, double> failures;
  std::uint64_t stuck = 0;
  std::uint64_t parked = 0;
  for (const auto& [host, report] : hosts) {
    requests += per_second(report->requests, report->counter_ms);
    for (const auto& [cause, count] : report->failures)
      failures[cause] += per_second(count, report->counter_ms);
    stuck += report->stuck_count;
    parked += report->parked_count;
  }
  const auto retries = failures.extract(std::string{request_failure_names[retried_index]});
  const auto rate = [](const type_report& report, const reported_entity& entity) {
    return per_second(entity.value, report.ranking_ms);
  };
  const auto seconds = [](const type_report&, const reported_entity& entity) {
    return static_cast<double>(entity.value) / 1e9;
  };
  const auto bytes = [](const type_report&, const reported_entity& entity) { return entity.value; };
  return {
      {"type", type},
      {"requests_per_second", requests},
      {"failures_per_second", failures},
      {"retries_per_second", retries ? retries.mapped() : 0.0},
      {"mailbox_seconds", latency_json(hosts, &type_report::mailbox_buckets)},
      {"handler_seconds", latency_json(hosts, &type_report::handler_buckets)},
      {"commit_seconds", latency_json(hosts, &type_report::commit_buckets)},
      {"stuck", stuck},
      {"parked", parked},
      {"busiest", ranking_json(hosts, &type_report::busiest, limit, "per_second", rate, sum)},
      {"slowest", ranking_json(hosts, &type_report::slowest, limit, "seconds", seconds, maximum)},
      {"largest", ranking_json(hosts, &type_report::largest, limit, "bytes", bytes, maximum)}};
}

} // namespace

json missing_json(const std::map<node_id, error>& missing) {
  json result = json::array();
  for (const auto& [host, failure] : missing)
    result.push_back({{"host", host}, {"reason", failure.text}});
  return result;
}

json top_json(const survey<host_report>& reports, std::size_t limit) {
  std::map<std::string, host_type_reports> by_type;
  for (const auto& [host, report] : reports.responses)
    for (const auto& part : report.types)
      by_type[part.type].emplace_back(host, &part);
  json types = json::array();
  for (const auto& [type, hosts] : by_type)
    types.push_back(type_top_json(type, hosts, limit));
  return {{"types", std::move(types)}, {"missing", missing_json(reports.missing)}};
}

json parked_json(const survey<host_report>& reports) {
  json entities = json::array();
  std::uint64_t total = 0;
  for (const auto& [host, report] : reports.responses)
    for (const auto& part : report.types) {
      total += part.parked_count;
      for (const auto& entity : part.parked) {
        auto entry = reported_json(host, entity);
        entry["type"] = part.type;
        entry["reason"] = entity.detail;
        entities.push_back(std::move(entry));
      }
    }
  return {{"entities", std::move(entities)},
          {"total", total},
          {"missing", missing_json(reports.missing)}};
}

json resumed_json(const survey<change_count>& counts) {
  std::uint64_t total = 0;
  for (const auto& [host, changed] : counts.responses)
    total += changed.count;
  return {{"resumed", total}, {"missing", missing_json(counts.missing)}};
}

json host_status_json(const node_id& host, const host_status& status) {
  const auto* drain_state = status.is_drained ? "drained" : "draining";
  return {{"host", host},
          {"state", status.is_draining ? drain_state : "active"},
          {"weight", status.weight},
          {"capped", status.is_capped},
          {"shards", status.shards},
          {"incoming", status.incoming},
          {"outgoing", status.outgoing},
          {"keeps_replicas", status.keeps_replicas},
          {"problem", status.problem}};
}

json host_status_json(const survey<host_status>& hosts) {
  json rows = json::array();
  for (const auto& [host, status] : hosts.responses)
    rows.push_back(host_status_json(host, status));
  return {{"hosts", std::move(rows)}, {"missing", missing_json(hosts.missing)}};
}

} // namespace caf_gossip
