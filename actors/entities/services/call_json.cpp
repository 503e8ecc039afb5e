#include "actors/entities/services/call_json.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/inspection/report_json.hpp"
#include "actors/entities/services/call_status.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"

namespace caf_gossip {

using nlohmann::json;

namespace {

/// A previous owner can still have attempts, but the new owner counts their calls.
void add_to_queue_row(json& row, const node_id& host, const detail::queue_status& queue) {
  const auto& calls = queue.calls;
  if (row.is_null() || calls.open > 0)
    row.update(
        {{"kind", queue.kind},
         {"name", queue.name},
         {"type", queue.type},
         {"id", queue.id},
         {"host", calls.open > 0 ? host : ""},
         {"oldest_position", calls.oldest_position > 0 ? json(calls.oldest_position) : json{}},
         {"oldest_seconds", queue.oldest_seconds},
         {"next_attempt_ms", json{}},
         {"last_error", calls.oldest_error}});
  for (const auto& [name, count] : {std::pair{"open", calls.open},
                                    {"running", std::min(calls.running, calls.open)},
                                    {"failing", calls.failing},
                                    {"overdue", calls.overdue},
                                    {"parked", queue.parked}})
    row[name] = row.value(name, std::uint64_t{0}) + count;
}

} // namespace

json calls_json(const survey<calls_response>& hosts, const std::vector<entity_census>& unhosted) {
  std::map<std::pair<std::string, std::string>, json> rows;
  for (const auto& [host, response] : hosts.responses)
    for (const auto& queue : response.queues)
      add_to_queue_row(rows[{queue.type, queue.id}], host, queue);
  for (const auto& backlog : unhosted) {
    auto queue = detail::name_queue(backlog.kind, detail::call_queue_key());
    queue.parked = backlog.parked_messages;
    queue.oldest_seconds = static_cast<std::int64_t>(backlog.inbox_age_seconds);
    queue.calls.open = backlog.inbox_messages;
    queue.calls.oldest_error = "no member hosts the service";
    if (queue.kind == "service" && !rows.contains({queue.type, queue.id}))
      add_to_queue_row(rows[{queue.type, queue.id}], "", queue);
  }
  json queues = json::array();
  for (auto& [name, row] : rows)
    queues.push_back(std::move(row));
  return {{"calls", std::move(queues)}, {"missing", missing_json(hosts.missing)}};
}

void add_next_attempts_to_queues(json& calls, const attempts_response& owner) {
  for (const auto& [type, plan] : owner.attempts)
    for (auto& row : calls.at("calls"))
      if (row.at("type") == type && row.at("id") == format_entity_id({}, plan.key))
        row["next_attempt_ms"] = plan.due_in_ms;
}

void add_next_attempts_to_calls(json& messages, const survey<attempts_response>& hosts) {
  std::map<std::int64_t, detail::planned_attempt> plans;
  for (const auto& [host, response] : hosts.responses)
    for (const auto& [type, plan] : response.attempts)
      if (plan.is_running || !plans.contains(plan.position)) // Two hosts know a leased call.
        plans[plan.position] = plan;
  for (auto& message : messages)
    if (const auto found = plans.find(message.at("position").get<std::int64_t>());
        found != plans.end())
      message.update(
          {{"running", found->second.is_running},
           {"next_attempt_ms", found->second.is_running ? json{} : json(found->second.due_in_ms)}});
}

json waits_json(const expected<detail::entity_waits>& waits) {
  if (!waits)
    return {{"waits_problem", waits.error().text}};
  json requests = json::array();
  for (const auto& request : waits->requests)
    requests.push_back({{"target", request.peer},
                        {"message_type", request.message_type},
                        {"since", request.since}});
  json callers = json::array();
  for (const auto& caller : waits->callers)
    callers.push_back({{"caller", caller.peer}, {"since", caller.since}});
  return {{"open_requests", waits->request_count},
          {"waits_for", std::move(requests)},
          {"open_replies", waits->caller_count},
          {"owes_replies_to", std::move(callers)}};
}

} // namespace caf_gossip
