#include "actors/admin/message_routes.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "actors/admin/delivery_summary.hpp"
#include "actors/entities/inspection/unhosted_watch.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::message_routes {

using net::http_response;
using nlohmann::json;
using namespace route_support;

namespace {

using parameter_map = std::map<std::string, std::string>;

/// Reads the query, and a body in the same form. A misspelled or empty filter is an error, because
/// it would widen a discard.
expected<parameter_map> parameters_of(const net::http_request& request,
                                      std::initializer_list<std::string_view> names) {
  auto text = request.target.substr(std::min(request.path().size() + 1, request.target.size()));
  text.append("&").append(request.body);
  std::ranges::replace(text, '+', ' ');
  parameter_map parameters;
  std::istringstream pairs{text};
  for (std::string pair; std::getline(pairs, pair, '&');) {
    if (pair.empty() || pair == "after=")
      continue;
    const auto name = pair.substr(0, pair.find('='));
    if (std::ranges::find(names, name) == names.end()) {
      auto reason = "unknown parameter " + in_quotes(name) + "; expected one of:";
      for (const auto known : names)
        reason.append(" ").append(known);
      return fail(errc::invalid_argument, reason);
    }
    if (pair.size() <= name.size() + 1
        || !parameters.emplace(name, decode_url(pair.substr(name.size() + 1))).second)
      return fail(errc::invalid_argument, "the parameter " + name + " needs exactly one value");
  }
  return parameters;
}

template <class Number>
bool parse_whole(const std::string& text, Number& number) {
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  return parsed.ec == std::errc{} && parsed.ptr == text.data() + text.size();
}

expected<message_query> to_query(const std::string& type, parameter_map parameters) {
  message_query query{
      .type = type, .message_type = parameters["message_type"], .cursor = parameters["after"]};
  if (parameters.contains("id"))
    query.id = parameters["id"];
  if (parameters.contains("position")
      && !parse_whole(parameters["position"], query.position.emplace()))
    return fail(errc::invalid_argument, "position must be a number, as the list shows it");
  if (parameters.contains("limit") && !parse_whole(parameters["limit"], query.page_size))
    return fail(errc::invalid_argument,
                "limit must be 1 to " + std::to_string(message_query::page_size_max));
  const auto state = parameters.emplace("state", "any").first->second;
  query.selects_parked = state == "parked" || state == "any";
  query.selects_waiting = state == "waiting" || state == "any";
  if (!query.selects_parked && !query.selects_waiting)
    return fail(errc::invalid_argument, "state must be parked, waiting or any");
  return query;
}

expected<message_query> query_to_read(const admin_request& request,
                                      std::initializer_list<std::string_view> names) {
  return parameters_of(request.request, names).and_then([&](parameter_map parameters) {
    return to_query(request.name, std::move(parameters));
  });
}

/// A forgotten id must not select all entities, nor a forgotten state their healthy messages.
expected<message_query> query_to_change(const admin_request& request) {
  return parameters_of(request.request,
                       {"id", "all", "position", "state", "message_type", "limit", "after"})
      .and_then([&](parameter_map parameters) -> expected<message_query> {
        if (parameters.contains("id") == (parameters["all"] == "true"))
          return fail(errc::invalid_argument,
                      "expected either an ID or --all (HTTP: ?id=ID or ?all=true)");
        if (!parameters.contains("position"))
          parameters.emplace("state", "parked");
        return to_query(request.name, std::move(parameters));
      });
}

http_response page_response(const char* name, json value, const std::string& next) {
  return json_answer({{name, std::move(value)}, {"next", next.empty() ? json{} : json(next)}});
}

json message_json(const listed_message& message) {
  auto content = json::parse(message.content, nullptr, false);
  return {{"id", message.id},
          {"position", message.position},
          {"state", message.is_parked ? "parked" : "waiting"},
          {"sender_type", message.sender_type},
          {"sender_id", message.sender_id},
          {"message_type", message.message_type},
          {"returned", message.is_returned},
          {"age_ms", message.age_ms ? json(*message.age_ms) : json{}},
          {"attempts", message.attempts},
          {"last_error", message.last_error},
          {"bytes", message.bytes},
          {"content", content.is_discarded() ? json{} : std::move(content)},
          {"content_problem", message.content_problem}};
}

} // namespace

json backlogs_json(const cluster& node, const std::string& type) {
  std::map<std::string, std::vector<entity_stats>> by_type;
  for (auto& host : node.entities_of(type).value_or(std::vector<entity_stats>{}))
    by_type[host.kind].push_back(host);
  auto unhosted = detail::published_unhosted_types(node);
  for (const auto& backlog : unhosted)
    if (type.empty() || type == backlog.kind)
      by_type[backlog.kind] = {backlog};
  json result = json::array();
  for (const auto& [name, hosts] : by_type) {
    const auto sum = detail::total_backlog(hosts, name);
    const bool has_hosts = std::ranges::count(unhosted, name, &entity_stats::kind) == 0;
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

http_response backlogs(cluster& node, const admin_request&) {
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
  for (const auto& message : page->messages)
    messages.push_back(message_json(message));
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
  return changes ? page_response("discarded", changes->discarded, changes->next)
                 : error_response(changes.error());
}

http_response remove_entity(cluster& node, const admin_request& request) {
  const delete_entity command{selected_entity(request)};
  const auto inbox = query_value(request.request.target, "inbox");
  if (inbox.empty())
    return done(node.delete_entity(command));
  if (inbox != "return" && inbox != "discard" && inbox != "default")
    return problem(400, "inbox must be return, discard or default");
  const auto changes = node.delete_with_inbox(
      command, inbox == "discard" ? inbox_disposal::discard : inbox_disposal::return_to_senders);
  if (changes)
    return json_answer({{"returned", changes->returned},
                        {"parked", changes->parked},
                        {"discarded", changes->discarded}});
  const auto& reason = changes.error();
  if (inbox != "default" || (reason.code != errc::wrong_protocol && reason.code != errc::disabled))
    return error_response(reason);
  const auto deleted = node.delete_entity(command);
  return deleted ? json_answer({{"warning", "the entity is deleted, but any durable messages to it "
                                            "remain: "
                                                + reason.text}})
                 : error_response(deleted.error());
}

} // namespace caf_gossip::message_routes
