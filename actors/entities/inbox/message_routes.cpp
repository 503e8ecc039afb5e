#include "actors/entities/inbox/message_routes.hpp"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/inbox/delivery_summary.hpp"
#include "actors/entities/inbox/unhosted_watch.hpp"
#include "actors/entities/inspection/host_survey.hpp"
#include "actors/entities/services/call_json.hpp"
#include "actors/entities/services/call_reports.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/detail/transaction_support.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"

namespace caf_gossip::message_routes {

using net::http_response;
using nlohmann::json;
using namespace route_support;

namespace {

/// Whether the parameter is `inbox`, or was probably meant to be.
bool concerns_inbox(const parameter_list::value_type& parameter) {
  auto [name, value] = parameter;
  std::ranges::transform(name, name.begin(), [](unsigned char character) {
    return static_cast<char>(std::tolower(character));
  });
  return name.find("inbox") != std::string::npos || name == "discard" || value == "discard"
         || value == "return";
}

expected<message_query> to_query(const std::string& type, parameter_map parameters) {
  message_query query{.type = type,
                      .message_type = parameters["message_type"],
                      .cursor = parameters["after"],
                      .reason = parameters["reason"]};
  if (parameters.contains("id"))
    query.id = parameters["id"];
  if (parameters.contains("position")
      && (!parse_whole(parameters["position"], query.position.emplace()) || *query.position < 1))
    return invalid_parameter(parameters, "position", "a positive integer from the message list");
  if (parameters.contains("limit")
      && (!parse_whole(parameters["limit"], query.page_size) || query.page_size < 1
          || query.page_size > message_query::page_size_max))
    return invalid_parameter(parameters, "limit",
                             "1 to " + std::to_string(message_query::page_size_max));
  if (query.message_type.find(" version=") != std::string::npos)
    return invalid_parameter(parameters, "message_type", "NAME+version=N, with %2B for + in a URL");
  const auto state = parameters.emplace("state", "any").first->second;
  query.selects_parked = state == "parked" || state == "any";
  query.selects_waiting = state == "waiting" || state == "any";
  if (!query.selects_parked && !query.selects_waiting)
    return invalid_parameter(parameters, "state", "parked, waiting or any");
  return query;
}

expected<message_query> query_to_read(const admin_request& request,
                                      std::initializer_list<std::string_view> names) {
  return check_parameters(decode_parameters(request.request), names)
      .and_then(
          [&](parameter_map parameters) { return to_query(request.name, std::move(parameters)); });
}

/// A forgotten id must not select all entities, nor a forgotten state their healthy messages.
expected<message_query> query_to_change(const admin_request& request) {
  return check_parameters(
             decode_parameters(request.request),
             {"id", "all", "position", "state", "message_type", "limit", "after", "reason"})
      .and_then([&](parameter_map parameters) -> expected<message_query> {
        const auto all = parameters.emplace("all", "false").first->second;
        if (all != "true" && all != "false")
          return invalid_parameter(parameters, "all", "true or false");
        if (parameters.contains("id") == (all == "true"))
          return fail(errc::invalid_argument,
                      "expected exactly one of id=ID (one receiver) and all=true (all receivers)");
        if (!parameters.contains("position"))
          parameters.emplace("state", "parked");
        return to_query(request.name, std::move(parameters));
      });
}

http_response page_response(const char* name, json value, const std::string& next, json page = {}) {
  page[name] = std::move(value);
  page["next"] = next.empty() ? json{} : json(next);
  return json_answer(page);
}

json message_json(const listed_message& message) {
  auto content = json::parse(message.content, nullptr, false);
  auto context = json::parse(message.context, nullptr, false);
  return {{"id", message.id},
          {"position", message.position},
          {"state", message.is_parked ? "parked" : "waiting"},
          {"sender_type", message.sender_type},
          {"sender_id", message.sender_id},
          {"message_type", message.message_type},
          {"kind", message.kind},
          {"idempotency_key", message.idempotency_key},
          {"context", context.is_discarded() ? json{} : std::move(context)},
          {"returned", message.is_returned},
          {"age_ms", message.age_ms ? json(*message.age_ms) : json{}},
          {"attempts", message.attempts},
          {"running", json{}},
          {"next_attempt_ms", json{}},
          {"last_error", message.last_error},
          {"bytes", message.bytes},
          {"content", content.is_discarded() ? json{} : std::move(content)},
          {"content_problem", message.content_problem}};
}

} // namespace

json backlogs_json(const cluster& node, const std::string& type) {
  std::map<std::string, std::vector<entity_census>> by_type;
  for (auto& host : node.entities_of(type).value_or(std::vector<entity_census>{}))
    by_type[host.kind].push_back(host);
  auto unhosted = detail::published_unhosted_types(node);
  for (const auto& backlog : unhosted)
    if (type.empty() || type == backlog.kind)
      by_type[backlog.kind] = {backlog};
  json result = json::array();
  for (const auto& [name, hosts] : by_type) {
    const auto sum = detail::total_backlog(hosts, name);
    const bool has_hosts = std::ranges::count(unhosted, name, &entity_census::kind) == 0;
    result.push_back({{"type", name},
                      {"hosts", has_hosts ? hosts.size() : 0},
                      {"waiting", sum.inbox_messages},
                      {"delayed", sum.delayed_messages},
                      {"suspected", sum.suspected_messages},
                      {"parked", sum.parked_messages},
                      {"oldest_seconds", sum.inbox_age_seconds},
                      {"delivered_per_second", static_cast<double>(sum.delivered_per_minute) / 60},
                      {"failing_scans", sum.scan_failing}});
  }
  return result;
}

http_response backlogs(cluster& node, const admin_request& request) {
  if (const auto checked = check_parameters(decode_parameters(request.request), {}); !checked)
    return error_response(checked.error());
  if (node.snapshot()->mode == node_mode::stopped)
    return error_response({errc::not_started, "this node is not running"});
  return json_answer(backlogs_json(node, ""));
}

http_response list(cluster& node, const admin_request& request) {
  const auto page =
      query_to_read(request, {"id", "position", "state", "message_type", "limit", "after"})
          .and_then([&](const message_query& query) { return node.list_messages(query); });
  if (!page)
    return error_response(page.error());
  json messages = json::array();
  attempts_request calls{request.name, {}};
  const auto queue_prefix = format_entity_id({}, detail::call_queue_key());
  for (const auto& message : page->messages) {
    messages.push_back(message_json(message));
    if (message.id.starts_with(queue_prefix) && !message.is_parked)
      calls.positions.push_back(message.position);
  }
  if (!calls.positions.empty())
    if (const auto hosts = survey_hosts(detail::system_access::of(node), calls))
      add_next_attempts_to_calls(messages, *hosts);
  return page_response("messages", std::move(messages), page->next);
}

http_response count_types(cluster& node, const admin_request& request) {
  const auto page =
      query_to_read(request, {"id", "after"}).and_then([&](const message_query& query) {
        return node.list_message_types(query);
      });
  if (!page)
    return error_response(page.error());
  json types = json::array();
  for (const auto& count : page->types)
    types.push_back({{"message_type", count.message_type},
                     {"waiting", count.waiting},
                     {"parked", count.parked},
                     {"reminders", count.reminders}});
  return page_response("types", std::move(types), page->next);
}

http_response retry(cluster& node, const admin_request& request) {
  const auto changes = query_to_change(request).and_then(
      [&](const message_query& query) { return node.retry_messages(query); });
  return changes ? page_response("retried", changes->retried, changes->next)
                 : error_response(changes.error());
}

http_response discard(cluster& node, const admin_request& request) {
  const auto changes = query_to_change(request).and_then(
      [&](const message_query& query) { return node.discard_messages(query); });
  if (changes && changes->refused_requests > 0)
    return page_response("discarded", changes->discarded, changes->next,
                         {{"refused", changes->refused_requests}});
  return changes ? page_response("discarded", changes->discarded, changes->next)
                 : error_response(changes.error());
}

http_response remove_entity(cluster& node, const admin_request& request) {
  const delete_entity command{selected_entity(request)};
  // Without an id in the query, the body is the id.
  auto given =
      decode_parameters(request.request, !query_value(request.request.target, "id").empty());
  const auto ids = std::erase_if(given, [](const auto& entry) { return entry.first == "id"; });
  // Only a request about the inbox is refused for an unknown parameter.
  if (std::ranges::none_of(given, concerns_inbox)) {
    auto response = done(node.delete_entity(command));
    if (!given.empty())
      response.fields = {
          {"Warning", R"(299 - "ignored unknown parameters; expected id and inbox")"}};
    return response;
  }
  if (ids > 1)
    return problem(400, "parameter 'id' is repeated; expected one value");
  const auto parameters = check_parameters(given, {"id", "inbox"});
  if (!parameters)
    return error_response(parameters.error());
  const auto& inbox = parameters->at("inbox");
  if (inbox != "return" && inbox != "discard" && inbox != "default")
    return error_response(
        invalid_parameter(*parameters, "inbox", "return, discard or default").value());
  const auto changes = node.delete_with_inbox(
      command, inbox == "discard" ? inbox_disposal::discard : inbox_disposal::return_to_senders);
  if (changes)
    return json_answer({{"returned", changes->returned},
                        {"parked", changes->parked},
                        {"discarded", changes->discarded},
                        {"discarded_reports", changes->discarded_reports}});
  const auto& reason = changes.error();
  if (inbox != "default" || reason.code != errc::disabled)
    return error_response(reason);
  const auto deleted = node.delete_entity(command);
  return deleted ? json_answer({{"warning", "the entity is deleted, but any durable messages to it "
                                            "remain: "
                                                + reason.text}})
                 : error_response(deleted.error());
}

entity_selector selected_entity(const admin_request& request) {
  return {request.name, "", query_or_body(request.request, "id")};
}

} // namespace caf_gossip::message_routes
