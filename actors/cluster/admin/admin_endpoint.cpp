#include "actors/cluster/admin/admin_endpoint.hpp"

#include <algorithm>
#include <atomic>
#include <cctype>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <functional>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <caf/actor_system.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/admin/admin_access.hpp"
#include "actors/cluster/admin/diagnosis.hpp"
#include "actors/cluster/admin/doctor_window.hpp"
#include "actors/cluster/admin/event_log.hpp"
#include "actors/cluster/admin/lines/event_lines.hpp"
#include "actors/cluster/admin/lines/readable_value.hpp"
#include "actors/cluster/admin/metrics_text.hpp"
#include "actors/cluster/admin/page.hpp"
#include "actors/cluster/admin/route_support.hpp"
#include "actors/cluster/admin/state_listing.hpp"
#include "actors/cluster/deaths/death_tracker.hpp"
#include "actors/cluster/deaths/down_notices.hpp"
#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/threads/worker_canary.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/seat_view.hpp"
#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/member_access.hpp"
#include "caf_gossip/net/connect_time.hpp"
#include "caf_gossip/net/text_file.hpp"
#include "caf_gossip/net/transport.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/views.hpp"
#include "seam/admin/program_metrics.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

using net::http_response;
using nlohmann::json;
using namespace route_support;

/// What the answers are made of.
struct admin_context : admin_sources {
  caf::actor_system& system;
  member_access node;
  const config cfg;
  const access_policy access;
  const std::shared_ptr<worker_canary> canary;
  /// It holds this context.
  const net::http_server* server = nullptr;
  const std::shared_ptr<event_log> events =
      std::make_shared<event_log>(event_log::first_of_run(time_of_day()));
  const std::shared_ptr<event_durations> durations = std::make_shared<event_durations>();
  doctor_window<net::transport_stats> network_window = {};
  doctor_window<std::uint64_t> replacement_window = {};
  /// Requests that have carried the token over a network in plain text.
  const std::shared_ptr<std::atomic<std::uint64_t>> token_exposures =
      std::make_shared<std::atomic<std::uint64_t>>(0);
  doctor_window<std::uint64_t> exposure_window = {};
  /// The count is that of the process, which may have run other nodes before.
  const std::uint64_t earlier_shortages = net::descriptor_shortages();
  doctor_window<limit_counters> limit_window = {};
  std::vector<admin_route> routes = {};
};

namespace {

json describe(const admin_route& what) {
  json result{{"summary", what.summary},
              {"responses",
               {{"2XX", {{"description", "success"}}},
                {"default",
                 {{"description", "error details (RFC 9457)"},
                  {"content", {{"application/problem+json", json::object()}}}}}}}};
  if (!what.name.empty())
    result["parameters"] = {{{"name", what.name},
                             {"in", "path"},
                             {"required", true},
                             {"schema", {{"type", "string"}}}}};
  if (what.method == "PUT")
    result["requestBody"] = {{"content", {{"text/plain", {{"schema", {{"type", "string"}}}}}}}};
  return result;
}

json describe(const member_ref& who, member_status status, unix_time since, const cause& why) {
  json result{{"id", who.id},
              {"address", to_string(who.address)},
              {"incarnation", who.incarnation},
              {"status", to_string(status)},
              {"since", since.time_since_epoch().count()},
              {"cause", to_string(why.kind)}};
  if (!why.informant.empty())
    result["informant"] = why.informant;
  return result;
}

json describe(const member_view& what) {
  auto result = describe(ref_of(what.rec), what.rec.status, what.since, what.why);
  result.update({{"zone", zone_of(what.rec)},
                 {"roles", roles_of(what.rec)},
                 {"labels", labels_of(what.rec)}});
  return result;
}

json describe(const death_record& entry) {
  auto result = describe(entry.member, member_status::dead, entry.died_at, entry.why);
  result.update({{"zone", entry.zone}, {"roles", entry.roles}, {"labels", entry.labels}});
  return result;
}

std::string readable_value(const admin_context& at, const gossip_update& update,
                           std::size_t shown_max) {
  for (const auto& layer : at.extensions)
    if (auto text = layer->describe(update))
      return std::move(*text);
  return lines::readable_bytes(update.value, shown_max);
}

json entries(const admin_context& at, const std::vector<gossip_update>& all,
             std::size_t shown_max) {
  json result = json::array();
  for (const auto& one : all)
    if (!is_reserved_key(one.key)) {
      auto entry = lines::to_json(one);
      entry.erase("event");
      entry.erase("removed");
      entry["text"] = readable_value(at, one, shown_max);
      result.push_back(std::move(entry));
    }
  return result;
}

/// Empty if the node is ready.
std::string readiness_problem(const admin_context& at) {
  if (at.canary->are_workers_stuck())
    return stuck_workers_finding().what;
  const auto why_not = at.node.why_not_ready();
  return why_not ? why_not->what : "";
}

http_response no_member(const std::string& id) {
  return problem(404, "unknown member '" + id + "'");
}

namespace answers {

// -- members --------------------------------------------------------------------------------------

http_response members(admin_context& at, const admin_request& what) {
  json result = json::array();
  const auto now = at.node.snapshot();
  const auto oldest = at.node.oldest();
  for (const auto& member : now->members)
    result.emplace_back(describe(member))["oldest"] = ref_of(member.rec) == oldest;
  if (query_value(what.request.target, "dead") == "true")
    for (const auto& entry : at.deaths->open(*now))
      result.push_back(describe(entry));
  return json_answer(result);
}

/// The response includes the member's history, which explains its status.
http_response member(admin_context& at, const admin_request& what) {
  json result{{"id", what.name}, {"status", "gone"}};
  const auto now = at.node.snapshot();
  for (const auto& member : now->members)
    if (member.rec.id == what.name)
      result = describe(member);
  for (const auto& entry : at.deaths->open(*now))
    if (entry.member.id == what.name)
      result = describe(entry);
  auto& history = result["history"] = json::array();
  for (const auto& event : at.events->about(what.name))
    history.push_back(json::parse(event));
  if (history.empty() && result["status"] == "gone")
    return no_member(what.name);
  return json_answer(result);
}

http_response node(admin_context& at, const admin_request& request) {
  if (query_value(request.request.target, "confirm") == "true")
    at.view->request_confirmations();
  const auto now = at.node.snapshot();
  const auto why_not = readiness_problem(at);
  return json_answer({{"id", now->self.id},
                      {"address", to_string(now->self.address)},
                      {"incarnation", now->self.incarnation},
                      {"mode", to_string(now->mode)},
                      {"joined", now->joined},
                      {"isolated", now->is_isolated},
                      {"ready", why_not.empty()},
                      {"why_not_ready", why_not},
                      {"phase", to_string(now->phase)},
                      {"members", now->members.size()},
                      {"confirmed_peers", now->confirmed_peers},
                      {"peers", now->peers}});
}

http_response doctor(admin_context& at, const admin_request& request) {
  const bool is_poll = query_value(request.request.target, "poll") == "true";
  auto findings = diagnose(at.node, at.cfg, *at.events, at.deaths->open(*at.node.snapshot()),
                           at.network_window, is_poll);
  if (auto blocked = datagram_finding(at.view->stream_only_members()))
    findings.push_back(std::move(*blocked));
  const auto reported = at.replacement_window.baseline_for(at.deaths->replacements(), is_poll);
  for (const auto& entry : at.deaths->replaced_after(reported))
    findings.push_back(replacement_finding(entry));
  const auto keys = at.state->read([](const gossiper& core) { return core.own_keys(); });
  if (auto shortage = state_keys_finding(keys, at.cfg.state_keys_max))
    findings.push_back(std::move(*shortage));
  for (auto& refusal : at.state->read(refusal_findings))
    findings.push_back(std::move(refusal));
  const limit_counters limits{at.subscriptions->refused(),
                              net::descriptor_shortages() - at.earlier_shortages};
  for (auto& limit : limit_findings(limits, at.limit_window.baseline_for(limits, is_poll)))
    findings.push_back(std::move(limit));
  if (const std::uint64_t exposures = *at.token_exposures;
      exposures > at.exposure_window.baseline_for(exposures, is_poll))
    findings.push_back({"a client has sent the admin token over the network without TLS",
                        "remove the token from that client (Prometheus needs none), or let it use "
                        "https://; then replace the token"});
  for (const auto& layer : at.extensions)
    layer->diagnose(findings, is_poll);
  if (at.canary->are_workers_stuck())
    findings.insert(findings.begin(), stuck_workers_finding());
  json result = json::array();
  for (const auto& one : findings)
    result.push_back({{"what", one.what},
                      {"advice", one.advice},
                      {"types", one.types},
                      {"entities", one.entities},
                      {"topic", to_string(one.topic)}});
  return json_answer(result);
}

http_response ping(admin_context& at, const admin_request& what) {
  constexpr std::chrono::milliseconds limit{300};
  const auto now = at.node.snapshot();
  for (const auto& member : now->members)
    if (member.rec.id == what.name) {
      const auto time = net::connect_time(member.rec.address, limit);
      if (!time)
        return error_response(time.error());
      return json_answer(
          {{"id", what.name},
           {"address", to_string(member.rec.address)},
           {"milliseconds", std::chrono::duration<double, std::milli>(*time).count()}});
    }
  return no_member(what.name);
}

// -- state ----------------------------------------------------------------------------------------

/// Without a name it lists all keys, and shortens the `text` of large values.
http_response get_state(admin_context& at, const admin_request& request) {
  const auto& key = request.name;
  const auto listing =
      read_listing(*at.state, {.key = key, .is_prefix = key.empty()}, request.request);
  if (!listing)
    return error_response(listing.error());
  auto rows = entries(at, listing->entries, key.empty() ? lines::listed_value_bytes_max : SIZE_MAX);
  if (rows.empty() && !key.empty() && listing->after.value_or("").empty())
    return problem(404, "no member has the key '" + key + "'");
  return listing_response(*listing, std::move(rows));
}

http_response set_state(admin_context& at, const admin_request& what) {
  const auto& body = what.request.body;
  return done(at.node.set_state(what.name, byte_buffer{body.begin(), body.end()}));
}

http_response remove_state(admin_context& at, const admin_request& what) {
  return done(at.node.remove_state(what.name));
}

// -- events ---------------------------------------------------------------------------------------

http_response events(admin_context& at, const admin_request& what) {
  std::uint64_t last = 0;
  const auto& from = what.request.last_event_id;
  std::from_chars(from.data(), from.data() + from.size(), last);
  http_response result{200, "text/event-stream", ""};
  if (query_value(what.request.target, "follow") == "false") {
    for (auto part = at.events->after(last); !part.empty(); part = at.events->after(last))
      result.body += part;
    return result;
  }
  using clock = std::chrono::steady_clock;
  result.next = [log = at.events, last,
                 said = clock::now()]() mutable -> std::optional<std::string> {
    constexpr std::chrono::seconds silence_max{10};
    auto text = log->after(last);
    // A comment now and then shows whether the client is still there.
    if (text.empty() && clock::now() - said > silence_max)
      text = ":\n\n";
    if (!text.empty())
      said = clock::now();
    return text;
  };
  return result;
}

// -- commands -------------------------------------------------------------------------------------

http_response blocked(admin_context& at, const admin_request&) {
  json result = json::array();
  for (const auto& one : at.node.blocks())
    result.push_back({{"id", one.id}, {"reason", to_string(one.reason)}});
  return json_answer(result);
}

http_response block(admin_context& at, const admin_request& what) {
  return done(at.node.block_members({what.name}));
}

http_response unblock(admin_context& at, const admin_request& what) {
  return done(at.node.unblock_member(what.name));
}

http_response quarantine(admin_context& at, const admin_request&) {
  const auto all = at.node.quarantined();
  if (!all)
    return error_response(all.error());
  json result = json::array();
  for (const auto& one : *all)
    result.push_back({{"id", one.id},
                      {"address", to_string(one.address)},
                      {"reason", one.reason},
                      {"expires", one.expires_at.time_since_epoch().count()}});
  return json_answer(result);
}

http_response add_quarantine(admin_context& at, const admin_request& what) {
  unsigned seconds = 0;
  const auto text = query_value(what.request.target, "seconds");
  if (!text.empty() && !parse_whole(text, seconds))
    return problem(400, "seconds must be a number; 0 means the maximum");
  return done(parse_authority(what.name).and_then([&](const authority& where) {
    const auto& reason = what.request.body;
    return at.node.quarantine(where, reason.empty() ? "by an operator" : printable(reason),
                              std::chrono::seconds{seconds});
  }));
}

http_response clear_quarantine(admin_context& at, const admin_request& what) {
  return done(parse_authority(what.name).and_then(
      [&](const authority& where) { return at.node.clear_quarantine(where); }));
}

const member_ref* absent_seat_of(const membership_snapshot& now, const node_id& id) {
  if (!now.seats)
    return nullptr;
  const auto found = std::ranges::find(now.seats->absent, id, &member_ref::id);
  return found == now.seats->absent.end() ? nullptr : &*found;
}

/// Takes an address, or the id of a member that this node still remembers.
http_response remove_voter(admin_context& at, const admin_request& request) {
  const auto now = at.node.snapshot();
  for (const auto& member : now->members)
    if (member.rec.id == request.name)
      return done(at.node.remove_voter(member.rec.address));
  if (const auto* seat = absent_seat_of(*now, request.name))
    return done(at.node.remove_voter(seat->address));
  for (const auto& entry : at.deaths->open(*now))
    if (entry.member.id == request.name)
      return done(at.node.remove_voter(entry.member.address));
  if (request.name.find(':') == std::string::npos)
    return no_member(request.name);
  return done(parse_authority(request.name).and_then([&](const authority& address) {
    return at.node.remove_voter(address);
  }));
}

http_response join(admin_context& at, const admin_request& what) {
  return done(parse_authority(what.name).and_then(
      [&](const authority& where) { return at.node.join(where); }));
}

/// A member that is dead already does not come back, so nobody need be told of it any more.
http_response down(admin_context& at, const admin_request& what) {
  const auto now = at.node.snapshot();
  const auto spread = [&](const member_ref& member) -> expected<void> {
    // A node that cannot publish at all, such as a client, speaks only for itself.
    const auto published = publish_down_notice(at.node, member.id, member.incarnation);
    at.deaths->dismiss(member);
    if (published || published.error().code != errc::limit_reached)
      return {};
    return fail(errc::limit_reached, "'" + what.name
                                         + "' is down, but doctor still reports it on other nodes: "
                                         + published.error().text);
  };
  for (const auto& member : now->members)
    if (member.rec.id == what.name)
      return done(
          at.node.down(member.rec.address).and_then([&] { return spread(ref_of(member.rec)); }));
  const auto* seat = absent_seat_of(*now, what.name);
  if (seat != nullptr && std::ranges::any_of(now->members, [seat](const member_view& member) {
        return member.rec.address == seat->address;
      }))
    return done(fail(errc::invalid_state,
                     "another member has the address of that seat; run `gossipctl remove-voter "
                         + detail::shell_word(to_string(seat->address))
                         + "` if its disk is gone for good"));
  const auto released = seat == nullptr ? expected<void>{} : at.node.down(seat->address);
  for (const auto& entry : at.deaths->all())
    if (entry.member.id == what.name && entry.state < death_state::dismissed)
      return done(released.and_then([&] { return spread(entry.member); }));
  return seat == nullptr ? no_member(what.name) : done(released);
}

/// Does not wait for the end, because others want answers meanwhile.
http_response leave(admin_context& at, const admin_request&) {
  if (at.node.snapshot()->mode == node_mode::stopped)
    return error_response(error{errc::not_started, "this node is not running"});
  compat::tell(at.node.gossiper(), stop_gossip{});
  return {202, "application/json", ""};
}

http_response reload_keys(admin_context& at, const admin_request&) {
  return done(at.node.reload_keys());
}

/// Omits the parameter's own name, because `gossipctl labels` shows the same text.
std::string_view label_parameter_syntax(std::string_view parameter) {
  if (parameter == "set")
    return detail::label_syntax;
  if (parameter == "remove")
    return "a key of 1 to 63 letters, digits, '-', '_', '.' and '/'";
  return "the parameter 'set' or 'remove'";
}

http_response change_labels(admin_context& at, const admin_request& request) {
  label_map set;
  std::vector<std::string> remove;
  for (auto& [name, value] : decode_parameters(request.request)) {
    const auto key = value.substr(0, value.find('='));
    if (name == "set" && set.contains(key))
      return problem(400, "the label " + in_quotes(key) + " is set twice; expected each key once");
    if (name == "set" && detail::is_label(value))
      set.merge(detail::parse_labels({value}));
    else if (name == "remove" && key == value && detail::is_label(key + "="))
      remove.push_back(std::move(value));
    else
      return problem(400, in_quotes(value) + " is invalid for " + in_quotes(name) + "; expected "
                              + std::string{label_parameter_syntax(name)});
  }
  return done(at.node.change_labels(std::move(set), std::move(remove)));
}

// -- this process ---------------------------------------------------------------------------------

http_response settings(admin_context& at, const admin_request&) {
  const auto now = at.node.settings();
  return now ? json_answer(json(now->values)) : error_response(now.error());
}

http_response change_setting(admin_context& at, const admin_request& what) {
  return done(at.node.change_setting(what.name, what.request.body));
}

/// Describes all routes for other programs (OpenAPI 3.0.3).
http_response description(admin_context& at, const admin_request&) {
  json paths = json::object();
  for (const auto& one : at.routes) {
    std::string method{one.method};
    std::transform(method.begin(), method.end(), method.begin(),
                   [](unsigned char c) { return std::tolower(c); });
    auto path = std::string{one.path};
    if (!one.name.empty())
      path += "{" + std::string{one.name} + "}";
    paths[path][method] = describe(one);
  }
  return json_answer(
      {{"openapi", "3.0.3"},
       {"info", {{"title", "Administration of a caf_gossip node"}, {"version", "1"}}},
       {"components", {{"securitySchemes", {{"token", {{"type", "http"}, {"scheme", "bearer"}}}}}}},
       {"security", json::array({json::object(), {{"token", json::array()}}})},
       {"paths", std::move(paths)}});
}

http_response metrics(admin_context& at, const admin_request&) {
  const process_counters more{at.counter->uncounted(), at.subscriptions->refused(),
                              at.server->refused(), at.canary->are_workers_stuck()};
  return {200, "text/plain; version=0.0.4",
          metrics_text(at.node, more, at.extensions) + at.durations->text()
              + compat::program_metrics_text(at.system)};
}

http_response live(admin_context& at, const admin_request&) {
  if (const auto failure = at.supervision->failure())
    return {503, "text/plain", failure->what + "\n"};
  if (at.canary->are_workers_stuck())
    return {503, "text/plain", stuck_workers_finding().what + "\n"};
  return {200, "text/plain", "alive\n"};
}

http_response ready(admin_context& at, const admin_request&) {
  const auto why_not = readiness_problem(at);
  return why_not.empty() ? http_response{200, "text/plain", "ready\n"}
                         : http_response{503, "text/plain", why_not + "\n"};
}

} // namespace answers

std::vector<admin_route> cluster_routes(admin_context& at) {
  const auto with = [&at](auto* answer) { return std::bind_front(answer, std::ref(at)); };
  return {
      {"GET", "/v1/members", "", with(answers::members), "list the members known to this node"},
      {"GET", "/v1/members/", "id", with(answers::member), "show a member and its history"},
      {"GET", "/v1/node", "", with(answers::node), "show this node"},
      {"GET", "/v1/doctor", "", with(answers::doctor), "diagnose problems and suggest fixes"},
      {"GET", "/v1/ping/", "id", with(answers::ping), "measure the connection time to a member",
       route_kind::slow_read},
      {"GET", "/v1/state", "", with(answers::get_state), "list the shared state of all members"},
      {"GET", "/v1/state/", "key", with(answers::get_state), "get a key from all members"},
      {"PUT", "/v1/state/", "key", with(answers::set_state), "set a key on this node"},
      {"DELETE", "/v1/state/", "key", with(answers::remove_state), "remove a key from this node"},
      {"GET", "/v1/events", "", with(answers::events), "stream events (server-sent events)"},
      {"GET", "/v1/blocked", "", with(answers::blocked), "list the blocked members"},
      {"PUT", "/v1/blocked/", "id", with(answers::block), "stop exchanging state with a member"},
      {"DELETE", "/v1/blocked/", "id", with(answers::unblock),
       "resume exchanging state with a member"},
      {"GET", "/v1/quarantine", "", with(answers::quarantine), "list the quarantined addresses"},
      {"PUT", "/v1/quarantine/", "address", with(answers::add_quarantine), "quarantine an address"},
      {"DELETE", "/v1/quarantine/", "address", with(answers::clear_quarantine),
       "release an address from quarantine"},
      {"POST", "/v1/join/", "address", with(answers::join), "join the cluster of another node"},
      {"POST", "/v1/down/", "id", with(answers::down),
       "declare a member dead, or a dead member permanently down"},
      {"POST", "/v1/remove-voter/", "address", with(answers::remove_voter),
       "remove a lost member from the voter set"},
      {"POST", "/v1/leave", "", with(answers::leave), "leave the cluster"},
      {"POST", "/v1/reload-keys", "", with(answers::reload_keys), "reload the cluster keys"},
      {"POST", "/v1/labels", "", with(answers::change_labels),
       "change this node's labels by `?set=KEY=VALUE` and `?remove=KEY`"},
      {"GET", "/v1/config", "", with(answers::settings), "list all settings"},
      {"PUT", "/v1/config/", "setting", with(answers::change_setting),
       "change a setting at run time"},
      {"GET", "/v1/openapi.json", "", with(answers::description), "get this OpenAPI description"},
      {"GET", "/metrics", "", with(answers::metrics), "get the Prometheus metrics",
       route_kind::metrics},
      {"GET", "/health/live", "", with(answers::live), "liveness probe", route_kind::health_check},
      {"GET", "/health/ready", "", with(answers::ready),
       "readiness probe, with the reason if not ready", route_kind::health_check},
  };
}

/// Does the path belong to remote actors or entities? A node without them can then say so.
bool needs_full_library(std::string_view path) {
  constexpr std::string_view resources[] = {
      "accept-loss",    "actors",    "calls",   "drain",          "entities", "entity", "feed",
      "feed-events",    "followers", "hosts",   "message-types",  "messages", "parked", "purge",
      "retry-messages", "top",       "traffic", "wakeups-paused", "weight"};
  constexpr std::string_view prefix = "/v1/";
  return path.starts_with(prefix)
         && std::ranges::count(resources,
                               path.substr(0, path.find('/', prefix.size())).substr(prefix.size()))
                > 0;
}

bool fits(const admin_route& one, std::string_view path) {
  return one.name.empty() ? path == one.path
                          : path.size() > one.path.size() && path.starts_with(one.path);
}

bool has_kind(const admin_context& at, route_kind kind, const net::http_request& request) {
  return std::ranges::any_of(at.routes, [&](const admin_route& route) {
    return route.kind == kind && request.method == route.method && fits(route, request.path());
  });
}

http_response answer_by_route(admin_context& at, const net::http_request& what) {
  const auto path = what.path();
  std::string other_methods;
  for (const auto& one : at.routes) {
    if (!fits(one, path))
      continue;
    if (what.method == one.method)
      return one.run({decode_url(path.substr(one.path.size())), what});
    other_methods.append(other_methods.empty() ? "" : ", ").append(one.method);
  }
  if (const auto* file = what.method == "GET" ? find_page_file(path) : nullptr)
    return {200, std::string{file->type}, std::string{file->text}};
  if (other_methods.empty() && find_page_file(path) != nullptr)
    other_methods = "GET";
  if (!other_methods.empty()) {
    auto result = problem(405, "method not allowed; expected " + other_methods);
    if (const auto get = other_methods.find("GET"); get != std::string::npos)
      other_methods.insert(get, "HEAD, "); // GET without the body
    result.fields = {{"Allow", std::move(other_methods)}};
    return result;
  }
  if (!at.has_full_library && needs_full_library(path))
    return error_response(missing_full_library("the route " + std::string{path}).value());
  return problem(404, "unknown path " + std::string{path} + "; see /v1/openapi.json");
}

void log_given_up(event_log& log, const node_id& id) {
  const json line{{"event", "given_up"},
                  {"member", id},
                  {"text", id + " is permanently down: confirmed by an operator"},
                  {"at", time_of_day().time_since_epoch().count()}};
  log.add({"given_up", id, lines::to_text(line)});
}

/// Progress of the gossip would push out what has happened to members, so it is not kept.
caf::behavior event_keeper(caf::event_based_actor*, const std::shared_ptr<event_log>& log,
                           const std::shared_ptr<event_durations>& durations,
                           const std::shared_ptr<const shared_view>& view) {
  const caf::message_handler progress{
      [durations](const confirmed& what) { durations->converged(what.stamp.observed_at); }};
  return caf::message_handler{progress}.or_else(lines::each_event(
      view, [log, durations](const cluster_event& what, const nlohmann::json& line) {
        event_log::event kept{line["event"], line.value("member", ""), lines::to_text(line)};
        // Typed, if it is of a type from which conclusions are drawn.
        std::visit(
            [&](const auto& one) {
              if constexpr (requires { kept.what = one; })
                kept.what = one;
            },
            what);
        log->add(std::move(kept));
        if (const auto* change = std::get_if<member_status_changed>(&what))
          durations->add(*change);
      }));
}

// -- who may speak to it --------------------------------------------------------------------------

constexpr std::size_t token_bytes_min = 16;

admin_resource resource_of(const net::http_request& request) {
  if (request.method != "GET")
    return admin_resource::api;
  if (request.path() == "/metrics")
    return admin_resource::metrics;
  return find_page_file(request.path()) != nullptr ? admin_resource::page : admin_resource::api;
}

http_response answer_if_allowed(admin_context& at, const net::http_request& what) {
  *at.token_exposures += exposes_token(at.access, what) ? 1 : 0;
  auto refused = refuse_access(at.access, resource_of(what), what);
  if (refused && !has_kind(at, route_kind::health_check, what))
    return std::move(*refused);
  auto result = answer_by_route(at, what);
  if (refused && result.status != 200)
    result.body = "not ready; the reason requires authorization\n";
  return result;
}

} // namespace

expected<std::string> read_token(const std::string& file) {
  const auto refuse = [&](const std::string& why) {
    return fail(errc::invalid_config, "gossip.admin-token-file: '" + file + "' " + why);
  };
  const auto text = net::read_secret(file);
  if (!text)
    return refuse(text.error().text);
  auto result = first_line(*text);
  if (result.size() < token_bytes_min)
    return refuse(
        "has " + std::to_string(result.size())
        + " characters in its first line; at least 16 are needed, as made by: openssl rand "
          "-hex 32");
  return result;
}

std::shared_ptr<net::https_certificate> make_admin_certificate(const config& cfg) {
  if (cfg.admin_address.empty() || cfg.admin_certificate_file.empty())
    return nullptr;
  return std::make_shared<net::https_certificate>(cfg.admin_certificate_file,
                                                  cfg.admin_certificate_key_file);
}

expected<admin_endpoint>
open_admin_endpoint(caf::actor_system& sys, const config& cfg, const admin_sources& sources,
                    const std::shared_ptr<net::https_certificate>& certificate,
                    const std::shared_ptr<actor_thread>& service_thread) {
  const auto token =
      cfg.admin_token_file.empty() ? std::string{} : read_token(cfg.admin_token_file);
  if (!token)
    return tl::unexpected{token.error()};
  if (cfg.admin_certificate_file.empty() != cfg.admin_certificate_key_file.empty())
    return fail(errc::invalid_config, "TLS for the admin endpoint needs both "
                                      "gossip.admin-certificate-file and "
                                      "gossip.admin-certificate-key-file");
  if (const auto loaded = certificate ? certificate->read() : expected<void>{}; !loaded)
    return fail(loaded.error().code, "gossip.admin-certificate-file: " + loaded.error().text);
  const access_policy access{*token, cfg.admin_insecure, cfg.admin_public_metrics};
  const auto at = std::make_shared<admin_context>(admin_context{
      sources, sys, member_access::of(sys), cfg, access, std::make_shared<worker_canary>(sys)});
  at->routes = cluster_routes(*at);
  for (const auto& layer : at->extensions)
    std::ranges::move(layer->routes(), std::back_inserter(at->routes));
  const auto is = [&](route_kind kind) { return std::bind_front(has_kind, std::cref(*at), kind); };
  auto server = std::make_unique<net::http_server>(
      [at](const net::http_request& what) { return answer_if_allowed(*at, what); },
      net::http_limits{}, is(route_kind::health_check), is(route_kind::slow_read),
      is(route_kind::metrics));
  at->server = server.get();
  auto bound = server->start(cfg.admin_address, certificate);
  if (!bound)
    return fail(bound.error().code, "gossip.admin-address: " + bound.error().text);
  if (service_thread)
    at->canary->start(service_thread);
  auto keeper = sys.spawn<caf::hidden>(event_keeper, at->events, at->durations, at->view);
  at->deaths->on_dismissal([log = at->events](const node_id& id) { log_given_up(*log, id); });
  return admin_endpoint{std::move(server), std::move(*bound), std::move(keeper), at->routes};
}

} // namespace caf_gossip
