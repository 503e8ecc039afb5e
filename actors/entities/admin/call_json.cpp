#include "actors/entities/admin/call_json.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "actors/entities/admin/report_json.hpp"
#include "actors/entities/region/call_status.hpp"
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
         {"last_error", calls.oldest_error}});
  for (const auto& [name, count] : {std::pair{"open", calls.open},
                                    {"running", std::min(calls.running, calls.open)},
                                    {"failing", calls.failing},
                                    {"overdue", calls.overdue},
                                    {"parked", queue.parked}})
    row[name] = row.value(name, std::uint64_t{0}) + count;
}

} // namespace

json calls_json(const survey<calls_response>& hosts, const std::vector<entity_stats>& unhosted) {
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
