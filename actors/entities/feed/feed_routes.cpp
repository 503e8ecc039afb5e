#include "actors/entities/feed/feed_routes.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "actors/entities/admission/host_admission.hpp"
#include "actors/entities/feed/feed_commands.hpp"
#include "actors/entities/feed/stopped_followers.hpp"
#include "actors/entities/hosts/host_directory.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/inspection/host_survey.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/stores/feed/feed_store.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip::feed_routes {

using detail::feed_report;
using detail::feed_request;
using detail::feed_store;
using net::http_response;
using nlohmann::json;
using namespace route_support;

namespace {

/// Asks a host of `request.store_of`, and waits up to `request.timeout`. Fails with disabled only
/// if that store has no feed.
expected<detail::feed_response> request_feed(caf::actor_system& sys,
                                             const detail::feed_request& request) {
  const auto hosts = surveyed_hosts(sys, request.store_of);
  const auto* services = entity_services::of(sys);
  if (!hosts || services == nullptr)
    return hosts ? fail(errc::not_started, "this node is not running")
                 : tl::unexpected<error>{hosts.error()};
  if (const auto enabled = services->directory()->require_enabled(); !enabled)
    return fail(errc::invalid_state, enabled.error().text);
  const auto gates = host_directory::of(sys).members(*hosts);
  if (gates.empty())
    return fail(errc::unreachable, "all hosts of " + in_quotes(request.store_of)
                                       + " are joining or leaving; try again");
  // If all hosts are refused, the request fails with the reason.
  const auto gate = std::ranges::min(gates, {}, &listed_actor::is_refused);
  return ask_gate<detail::feed_response>(sys, gate, request, request.timeout);
}

/// Returns the report of each database with a feed, or only that of the type `database`.
expected<std::vector<feed_report>> find_feeds(caf::actor_system& sys, const std::string& database) {
  const auto node = cluster::of(sys);
  std::map<std::string, expected<detail::feed_response>> responses;
  if (!database.empty())
    responses.emplace("", request_feed(sys, {.store_of = database}));
  else if (const auto hosts = published_entity_hosts(node, {}); !hosts)
    return tl::unexpected<error>{hosts.error()};
  else
    for (const auto& host : *hosts) {
      const auto identity = published_inbox_database(node, host.kind).value_or("");
      if (!identity.empty() && !responses.contains(identity))
        responses.emplace(identity, request_feed(sys, {.store_of = host.kind}));
    }
  std::vector<feed_report> feeds;
  for (auto& [identity, response] : responses) {
    if (!response && (response.error().code != errc::disabled || !database.empty()))
      return tl::unexpected<error>{response.error()};
    if (response && !response->report.database.empty())
      feeds.push_back(std::move(response->report));
  }
  return feeds;
}

/// Without `store_of`, the cluster must have exactly one feed.
expected<detail::feed_response> ask_feed(caf::actor_system& sys, feed_request request) {
  if (!request.store_of.empty())
    return request_feed(sys, request);
  const auto feeds = find_feeds(sys, "");
  if (!feeds)
    return tl::unexpected<error>{feeds.error()};
  if (feeds->empty())
    return fail(errc::state_not_found, "no host's database has a feed; see entity_options::events");
  if (feeds->size() > 1)
    return fail(errc::invalid_argument,
                "several databases have a feed; select one by an entity type, such as --database "
                    + printable(feeds->front().type) + " (HTTP: ?database=)");
  request.store_of = feeds->front().type;
  return request_feed(sys, request);
}

json feed_json(const cluster& node, const feed_report& feed) {
  json followers = json::array();
  for (const auto& follower : feed.followers)
    followers.push_back({{"name", follower.name},
                         {"source_type", follower.source_type},
                         {"target_type", follower.target_type},
                         {"position", follower.position},
                         {"lag", feed.head - follower.position},
                         {"lag_seconds", follower.lag_seconds},
                         {"lagging", follower.lag_seconds >= feed_report::late_seconds},
                         {"waiting", follower.waiting},
                         {"parked", follower.parked}});
  json stopped = json::array();
  for (const auto& [name, target_type, text] :
       detail::published_stopped_followers(node, feed.database))
    stopped.push_back({{"name", name}, {"target_type", target_type}, {"problem", text}});
  return {{"type", feed.type},
          {"start", feed.start},
          {"head", feed.head},
          {"unnumbered_seconds", feed.unnumbered_seconds},
          {"followers", std::move(followers)},
          {"stopped_followers", std::move(stopped)},
          {"omitted_followers", feed.omitted_followers}};
}

json event_json(const feed_event& event) {
  auto data = json::parse(event.json, nullptr, false);
  return {{"position", event.position},
          {"cursor", event.cursor},
          {"time", event.time_ms},
          {"type", event.type},
          {"id", event.id},
          {"name", event.name},
          {"data", data.is_discarded() ? json{} : std::move(data)},
          {"deleted", event.is_deletion},
          {"erased", event.is_erased}};
}

http_response change_follower(caf::actor_system& sys, const feed_request& command) {
  const auto response = ask_feed(sys, command);
  if (!response)
    return error_response(response.error());
  const auto& followers = response->report.followers;
  const auto before =
      std::ranges::find(followers, command.follower, &detail::follower_report::name);
  return json_answer(
      {{"previous_position", before == followers.end() ? json{} : json(before->position)}});
}

} // namespace

http_response show(caf::actor_system& sys, const admin_request& request) {
  auto parameters = check_parameters(decode_parameters(request.request), {"database", "poll"});
  if (!parameters)
    return error_response(parameters.error());
  const auto node = cluster::of(sys);
  json result = json::array();
  if (parameters->contains("poll")) {
    if (parameters->at("poll") != "true" || parameters->size() > 1)
      return error_response(
          invalid_parameter(*parameters, "poll", "true, without database").value());
    for (const auto& [host, feed] : detail::published_feeds(node))
      result.push_back(feed_json(node, feed));
    return json_answer(result);
  }
  const auto feeds = find_feeds(sys, (*parameters)["database"]);
  if (!feeds)
    return error_response(feeds.error());
  for (const auto& feed : *feeds)
    result.push_back(feed_json(node, feed));
  return json_answer(result);
}

http_response list_events(caf::actor_system& sys, const admin_request& request) {
  auto checked = check_parameters(decode_parameters(request.request),
                                  {"database", "type", "id", "after", "limit"});
  if (!checked)
    return error_response(checked.error());
  auto& parameters = *checked;
  feed_request query{parameters.contains("after") ? feed_operation::read : feed_operation::tail,
                     parameters[parameters.contains("database") ? "database" : "type"],
                     parameters["after"] == "start" ? "" : parameters["after"], parameters["type"],
                     parameters["id"]};
  if (parameters.contains("limit")
      && (!parse_whole(parameters["limit"], query.limit) || query.limit < 1
          || query.limit > feed_store::rows_max))
    return error_response(
        invalid_parameter(parameters, "limit", "1 to " + std::to_string(feed_store::rows_max))
            .value());
  const auto response = ask_feed(sys, query);
  if (!response)
    return error_response(response.error());
  json events = json::array();
  for (const auto& event : response->page.events)
    events.push_back(event_json(event));
  return json_answer({{"events", std::move(events)},
                      {"next", response->page.next},
                      {"more", response->page.has_more}});
}

http_response move_follower(caf::actor_system& sys, const admin_request& request) {
  auto parameters =
      check_parameters(decode_parameters(request.request), {"database", "to", "repeat"});
  if (!parameters)
    return error_response(parameters.error());
  const bool may_repeat = parameters->contains("repeat");
  if (may_repeat && parameters->at("repeat") != "true")
    return error_response(invalid_parameter(*parameters, "repeat", "true").value());
  feed_request command{.operation =
                           may_repeat ? feed_operation::move_and_repeat : feed_operation::move,
                       .store_of = (*parameters)["database"],
                       .follower = request.name};
  if (const auto& target = (*parameters)["to"]; target == "start" || target == "end")
    command.position = target == "start" ? feed_store::at_start : feed_store::at_head;
  else if (target == "resume")
    command.position = feed_store::at_resume;
  else if (!parse_whole(target, command.position) || command.position < 0)
    return problem(
        400, "cannot move a follower to " + in_quotes(target)
                 + "; expected resume, start, end, or the position of the last event to skip");
  return change_follower(sys, command);
}

http_response drop_follower(caf::actor_system& sys, const admin_request& request) {
  auto parameters = check_parameters(decode_parameters(request.request), {"database"});
  if (!parameters)
    return error_response(parameters.error());
  return change_follower(sys, {.operation = feed_operation::drop,
                               .store_of = (*parameters)["database"],
                               .follower = request.name});
}

} // namespace caf_gossip::feed_routes
