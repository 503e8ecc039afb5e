#include "actors/entities/admin/entity_routes.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>

#include <nlohmann/json.hpp>

#include "actors/cluster/admin/route_support.hpp"
#include "actors/entities/admin/entity_json.hpp"
#include "actors/entities/erasure/tombstone_purger.hpp"
#include "actors/entities/feed/feed_routes.hpp"
#include "actors/entities/inbox/message_routes.hpp"
#include "actors/entities/inbox/unhosted_watch.hpp"
#include "actors/entities/inspection/host_survey.hpp"
#include "actors/entities/inspection/report_json.hpp"
#include "actors/entities/services/call_json.hpp"
#include "actors/entities/services/call_reports.hpp"
#include "actors/entities/shares/share_commands.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip {

namespace {

/// Slow reads must not use the purger.
struct entity_route_context {
  entity_route_context(caf::actor_system& system, const entity_types& hosted)
      : sys(system), types(hosted) {}

  caf::actor_system& sys;
  const entity_types& types;
  cluster node = cluster::of(sys);
  detail::tombstone_purger purger;
};

namespace entity_answers {

using net::http_response;
using namespace route_support;

/// Returns `fallback` without `?limit=`, and nothing if it is not a number from 1 to `highest`.
std::optional<std::uint32_t> limit_in(const net::http_request& request, std::uint32_t fallback,
                                      std::uint32_t highest) {
  const auto text = query_value(request.target, "limit");
  auto limit = fallback;
  const bool is_valid = parse_whole(text, limit) && limit >= 1 && limit <= highest;
  return text.empty() || is_valid ? std::optional{limit} : std::nullopt;
}

http_response wrong_limit(std::uint32_t highest) {
  return problem(400, "limit must be 1 to " + std::to_string(highest));
}

http_response entities(entity_route_context& at, const admin_request&) {
  const auto hosts = at.node.entities_of();
  return hosts ? json_answer(entity_hosts_json(*hosts)) : error_response(hosts.error());
}

http_response entity_ids(entity_route_context& at, const admin_request& request) {
  list_entities query{request.name, "", query_or_body(request.request, "after")};
  const auto limit = limit_in(request.request, query.page_size, list_entities::page_size_max);
  if (!limit)
    return wrong_limit(list_entities::page_size_max);
  query.page_size = *limit;
  const auto page = at.node.list_entities(std::move(query));
  return page ? json_answer(entity_page_json(*page)) : error_response(page.error());
}

http_response show_entity(entity_route_context& at, const admin_request& request) {
  const auto entity = message_routes::selected_entity(request);
  const auto deadline = std::chrono::steady_clock::now() + default_inspection_timeout;
  const auto info = at.node.describe_entity({entity});
  if (!info)
    return error_response(info.error());
  const auto time_left =
      std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  const auto state =
      info->exists ? request_json(at.sys, info->owner, {entity.type, *entity.id},
                                  std::max<std::chrono::milliseconds>(time_left, survey_timeout))
                   : json_response{};
  auto result = entity_info_json(entity, *info, state);
  result.update(waits_json(info->exists ? request_waits(at.sys, info->owner, entity)
                                        : detail::entity_waits{}));
  return json_answer(result);
}

http_response open_calls(entity_route_context& at, const admin_request&) {
  const auto hosts = survey_hosts(at.sys, calls_request{});
  if (!hosts)
    return error_response(hosts.error());
  auto calls = calls_json(*hosts, detail::published_unhosted_types(at.node));
  const auto has_calls = [](const detail::queue_status& queue) { return queue.calls.open > 0; };
  for (const auto& [host, response] : hosts->responses)
    if (std::ranges::any_of(response.queues, has_calls))
      add_next_attempts_to_queues(
          calls,
          request_on_host(at.sys, host, attempts_request{"", {0}}).value_or(attempts_response{}));
  return json_answer(calls);
}

http_response start_purge(entity_route_context& at, const admin_request& request) {
  std::optional<std::chrono::seconds> grace;
  if (const auto text = query_value(request.request.target, "grace_seconds"); !text.empty()) {
    std::uint32_t seconds = 0;
    if (!parse_whole(text, seconds))
      return problem(400, "grace_seconds must be 0 to 4294967295");
    grace = std::chrono::seconds{seconds};
  }
  if (query_value(request.request.target, "irreversible") != "true")
    return problem(400, "a purge enables erasure, which cannot be undone; "
                        "confirm with --irreversible (HTTP: ?irreversible=true)");
  if (const auto started = at.purger.start(at.node, at.types, request.name, grace); !started)
    return error_response(started.error());
  auto response = json_answer({{"status", "running"}});
  response.status = 202;
  return response;
}

http_response show_purge(entity_route_context& at, const admin_request& request) {
  const auto outcome = at.purger.outcome(request.name);
  if (!outcome)
    return error_response(outcome.error());
  const auto& result = *outcome;
  if (!result)
    return json_answer({{"status", "running"}});
  auto remains = nlohmann::json::array();
  for (const auto& [kind, type, count, reason] : result->remains)
    remains.push_back({{"kind", kind}, {"type", type}, {"count", count}, {"reason", reason}});
  return json_answer({{"status", result->has_run ? "done" : "skipped"},
                      {"deleted", result->deleted},
                      {"kept_messages", result->kept_messages},
                      {"discarded_messages", result->discarded_messages},
                      {"erased_events", result->erased_events},
                      {"unread_deletions", result->unread_deletions},
                      {"kept_receipts", result->kept_receipts},
                      {"skipped_effects", result->has_skipped_effects},
                      {"withdrawn_calls", result->withdrawn_calls},
                      {"remains", std::move(remains)}});
}

http_response top(entity_route_context& at, const admin_request& request) {
  const auto limit = limit_in(request.request, 10, report_request::ranked_max);
  if (!limit)
    return wrong_limit(report_request::ranked_max);
  const auto type = query_or_body(request.request, "type");
  const auto reports = survey_hosts(at.sys, report_request{type, *limit, 0});
  auto backlogs = message_routes::backlogs_json(at.node, type);
  if (!reports && (reports.error().code != errc::actor_not_found || backlogs.empty()))
    return error_response(reports.error());
  auto result = top_json(reports.value_or(survey<host_report>{}), *limit);
  result["durable_messages"] = std::move(backlogs);
  return json_answer(result);
}

http_response parked(entity_route_context& at, const admin_request&) {
  const auto reports = survey_hosts(at.sys, report_request{"", 0, report_request::parked_max});
  return reports ? json_answer(parked_json(*reports)) : error_response(reports.error());
}

/// A forgotten id must not resume all entities, because they may crash their hosts again.
http_response resume_parked(entity_route_context& at, const admin_request& request) {
  resume_request command{request.name, query_or_body(request.request, "id")};
  if (command.id->empty() != (query_value(request.request.target, "all") == "true"))
    return problem(400, "expected either ?id=ID or ?all=true");
  if (command.id->empty())
    command.id.reset();
  const auto counts = survey_hosts(at.sys, command);
  if (!counts)
    return error_response(counts.error());
  for (const auto& [host, failure] : counts->missing)
    if (failure.code == errc::invalid_argument)
      return error_response(failure);
  return json_answer(resumed_json(*counts));
}

http_response accept_loss(entity_route_context& at, const admin_request& request) {
  const auto shards = at.node.accept_loss(request.name);
  return shards ? json_answer({{"shards", *shards}}) : error_response(shards.error());
}

http_response set_paused(entity_route_context& at, const admin_request& request) {
  return done(
      request_on_host(at.sys, request.name, pause_request{request.request.method == "PUT"}));
}

// -- weights and drains ---------------------------------------------------------------------------

http_response share_answer(entity_route_context& at, const node_id& host,
                           const share_request& request) {
  const auto status = request_on_host(at.sys, host, request);
  return status ? json_answer(host_status_json(host, *status)) : error_response(status.error());
}

http_response list_hosts(entity_route_context& at, const admin_request&) {
  const auto hosts = survey_hosts(at.sys, share_request{});
  return hosts ? json_answer(host_status_json(*hosts)) : error_response(hosts.error());
}

http_response show_host(entity_route_context& at, const admin_request& request) {
  return share_answer(at, request.name, {});
}

http_response set_weight(entity_route_context& at, const admin_request& request) {
  std::uint32_t weight = 0;
  if (!parse_whole(request.request.body, weight))
    return problem(400, "the weight must be a whole number from 1 to 10000");
  return share_answer(at, request.name, {.weight = weight});
}

http_response set_draining(entity_route_context& at, const admin_request& request) {
  return share_answer(at, request.name, {.is_draining = request.request.method == "PUT"});
}

} // namespace entity_answers

} // namespace

std::vector<admin_route> entity_routes(caf::actor_system& sys, const entity_types& types) {
  using namespace entity_answers;
  using enum route_kind;
  const auto at = std::make_shared<entity_route_context>(sys, types);
  const auto with = [&](auto* answer) {
    return [at, answer](const admin_request& request) { return answer(*at, request); };
  };
  const auto on_node = [&](auto* answer) { return std::bind_front(answer, at->node); };
  const auto on_system = [&](auto* answer) { return std::bind_front(answer, std::ref(sys)); };
  return {
      {"GET", "/v1/entities", "", with(entities), "show entity and migration counts per host"},
      {"GET", "/v1/entities/", "type", with(entity_ids), "list one page of entity ids", slow_read},
      {"GET", "/v1/entity/", "type", with(show_entity), "describe the entity given by `?id=`",
       slow_read},
      {"DELETE", "/v1/entity/", "type", on_node(message_routes::remove_entity),
       "delete the entity given by `?id=`"},
      {"GET", "/v1/calls", "", with(open_calls),
       "show the open calls to each service and transaction", slow_read},
      {"GET", "/v1/messages", "", on_node(message_routes::backlogs),
       "show the backlog of durable messages of each type"},
      {"GET", "/v1/messages/", "type", on_node(message_routes::list),
       "list one page of waiting and parked messages", slow_read},
      {"DELETE", "/v1/messages/", "type", on_node(message_routes::discard),
       "discard one page of messages; needs `?id=` or `?all=true`"},
      {"POST", "/v1/retry-messages/", "type", on_node(message_routes::retry),
       "retry one page of messages; needs `?id=` or `?all=true`"},
      {"GET", "/v1/message-types/", "type", on_node(message_routes::count_types),
       "count one page of stored messages and reminders by their type", slow_read},
      {"GET", "/v1/feed", "", on_system(feed_routes::show),
       "show each feed and the lag of its followers", slow_read},
      {"GET", "/v1/feed-events", "", on_system(feed_routes::list_events),
       "list the last events of the feed, or those behind `?after=`", slow_read},
      {"PUT", "/v1/followers/", "name", on_system(feed_routes::move_follower),
       "move a follower; `?to=` is start, end or a position; a move back needs `?repeat=true`"},
      {"DELETE", "/v1/followers/", "name", on_system(feed_routes::drop_follower),
       "drop a follower"},
      {"POST", "/v1/purge/", "type", with(start_purge),
       "enable erasure and start to purge tombstones; needs `?irreversible=true`"},
      {"GET", "/v1/purge/", "type", with(show_purge), "show the last purge on this node"},
      {"GET", "/v1/top", "", with(top), "show the load and the top entities of each type",
       slow_read},
      {"GET", "/v1/parked", "", with(parked), "list the parked entities", slow_read},
      {"DELETE", "/v1/parked/", "type", with(resume_parked),
       "resume the parked entity given by `?id=`, or all with `?all=true`"},
      {"POST", "/v1/accept-loss/", "type", with(accept_loss),
       "start the lost shards of a type without their states"},
      {"PUT", "/v1/wakeups-paused/", "id", with(set_paused), "pause the wakeups of a host"},
      {"DELETE", "/v1/wakeups-paused/", "id", with(set_paused), "resume the wakeups of a host"},
      {"GET", "/v1/hosts", "", with(list_hosts), "list the weight and shards of each entity host",
       slow_read},
      {"GET", "/v1/hosts/", "id", with(show_host), "show a host and the progress of its drain",
       slow_read},
      {"PUT", "/v1/weight/", "id", with(set_weight), "set the weight of a host to the body"},
      {"PUT", "/v1/drain/", "id", with(set_draining), "start to move all shards off a host"},
      {"DELETE", "/v1/drain/", "id", with(set_draining), "end the drain of a host"},
  };
}

} // namespace caf_gossip
