#include "actors/cluster/admin/admin_endpoint.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <caf/actor_system.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/admin/diagnosis.hpp"
#include "actors/cluster/admin/doctor_window.hpp"
#include "actors/cluster/admin/down_notices.hpp"
#include "actors/cluster/admin/event_log.hpp"
#include "actors/cluster/admin/label_history.hpp"
#include "actors/cluster/admin/lines/event_lines.hpp"
#include "actors/cluster/admin/lines/readable_value.hpp"
#include "actors/cluster/admin/metrics_text.hpp"
#include "actors/cluster/admin/page.hpp"
#include "actors/cluster/admin/route_support.hpp"
#include "actors/cluster/common/clocks.hpp"
#include "actors/cluster/common/messages.hpp"
#include "actors/cluster/common/type_ids.hpp"
#include "actors/cluster/common/worker_canary.hpp"
#include "actors/entities/admin/call_json.hpp"
#include "actors/entities/admin/entity_json.hpp"
#include "actors/entities/admin/entity_metrics.hpp"
#include "actors/entities/admin/feed_routes.hpp"
#include "actors/entities/admin/message_routes.hpp"
#include "actors/entities/admin/report_json.hpp"
#include "actors/entities/admin/tombstone_purger.hpp"
#include "actors/entities/entity_services.hpp"
#include "actors/entities/inspection/host_survey.hpp"
#include "actors/entities/inspection/unhosted_watch.hpp"
#include "actors/entities/region/published_stats.hpp"
#include "actors/entities/shares/share_commands.hpp"
#include "actors/remoting/admin/dial_check.hpp"
#include "actors/remoting/admin/traffic_json.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entity_inspection.hpp"
#include "caf_gossip/net/connect_time.hpp"
#include "caf_gossip/net/text_file.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/typed_state.hpp"
#include "caf_gossip/views.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

using net::http_response;
using nlohmann::json;
using namespace route_support;

/// What the answers are made of.
struct admin_context {
  cluster node;
  const config cfg;
  /// Empty = none is needed.
  const std::string token;
  const std::shared_ptr<shared_gossiper> state;
  const std::shared_ptr<actor_counter> counter;
  const std::shared_ptr<const entity_types> entities;
  /// Null if this node has no remoting.
  const std::shared_ptr<remoting> wire;
  caf::actor_system& sys;
  const std::shared_ptr<worker_canary> canary = std::make_shared<worker_canary>(sys);
  /// It holds this context.
  const net::http_server* server = nullptr;
  const std::shared_ptr<event_log> events =
      std::make_shared<event_log>(event_log::first_of_run(time_of_day()), cfg.tombstone_ttl);
  const std::shared_ptr<event_durations> durations = std::make_shared<event_durations>();
  const std::shared_ptr<label_history> labels = std::make_shared<label_history>();
  const std::shared_ptr<detail::tombstone_purger> purger =
      std::make_shared<detail::tombstone_purger>();
  const std::shared_ptr<detail::dial_check> dials =
      std::make_shared<detail::dial_check>(std::bind_front(&remoting::probe, wire));
  /// When `doctor` was asked last.
  doctor_baseline last_counted = {};
  doctor_window polled_counters = {};
};

namespace {

member_labels labels_of(const record& member) {
  member_labels result{std::string{zone_of(member)}, {}};
  const auto found = member.attrs.find(roles_attribute);
  std::istringstream roles{found == member.attrs.end() ? std::string{} : found->second};
  for (std::string role; std::getline(roles, role, ',');)
    result.roles.push_back(role);
  return result;
}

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

json describe(const member_ref& who, member_status status, unix_time since, const cause& why,
              const member_labels& labels) {
  json result{{"id", who.id},
              {"address", to_string(who.address)},
              {"incarnation", who.incarnation},
              {"status", to_string(status)},
              {"since", since.time_since_epoch().count()},
              {"cause", to_string(why.kind)},
              {"zone", labels.zone},
              {"roles", labels.roles}};
  if (!why.informant.empty())
    result["informant"] = why.informant;
  return result;
}

json describe(const member_view& what) {
  return describe(ref_of(what.rec), what.rec.status, what.since, what.why, labels_of(what.rec));
}

json entries(const std::vector<gossip_update>& all) {
  json result = json::array();
  for (const auto& one : all)
    if (!is_reserved_key(one.key)) {
      auto entry = lines::to_json(one);
      entry.erase("event");
      entry.erase("removed");
      entry["text"] = lines::readable_value(one);
      result.push_back(std::move(entry));
    }
  return result;
}

/// Returns `fallback` without `?limit=`, and nothing if it is not a number from 1 to `highest`.
std::optional<std::uint32_t> limit_in(const net::http_request& request, std::uint32_t fallback,
                                      std::uint32_t highest) {
  const auto text = query_value(request.target, "limit");
  auto limit = fallback;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), limit);
  const bool is_number = read.ec == std::errc{} && read.ptr == text.data() + text.size();
  return text.empty() || (is_number && limit >= 1 && limit <= highest) ? std::optional{limit}
                                                                       : std::nullopt;
}

http_response wrong_limit(std::uint32_t highest) {
  return problem(400, "limit must be 1 to " + std::to_string(highest));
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

/// Copies the entries, so that the gossiper does not wait until they are written.
std::vector<gossip_update> read(const admin_context& at, const std::string& key, bool is_prefix) {
  return at.state->copy([&](const gossiper& core) { return core.read_updates(key, is_prefix); });
}

namespace answers {

// -- members --------------------------------------------------------------------------------------

http_response members(admin_context& at, const admin_request& what) {
  json result = json::array();
  const auto now = at.node.snapshot();
  for (const auto& member : now->members)
    result.push_back(describe(member));
  if (query_value(what.request.target, "dead") == "true")
    for (const auto& death : at.events->lost(*now, time_of_day()))
      result.push_back(describe(death.member, death.to, death.stamp.observed_at, death.why,
                                at.labels->of(death.member.id)));
  return json_answer(result);
}

/// Also tells what has happened to it, because whoever asks for one member wants to know why.
http_response member(admin_context& at, const admin_request& what) {
  json result{{"id", what.name}, {"status", "gone"}};
  const auto now = at.node.snapshot();
  for (const auto& member : now->members)
    if (member.rec.id == what.name)
      result = describe(member);
  auto& history = result["history"] = json::array();
  for (const auto& event : at.events->about(what.name))
    history.push_back(json::parse(event));
  if (history.empty() && result["status"] == "gone")
    return no_member(what.name);
  return json_answer(result);
}

http_response node(admin_context& at, const admin_request&) {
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

/// A client that polls must not consume the findings that `gossipctl doctor` has yet to report.
http_response doctor(admin_context& at, const admin_request& request) {
  const bool is_poll = query_value(request.request.target, "poll") == "true";
  auto counters = is_poll ? at.polled_counters.baseline() : at.last_counted;
  auto findings = diagnose(at.node, at.cfg, *at.events, counters);
  const auto keys = at.state->read([](const gossiper& core) { return core.own_keys(); });
  if (auto shortage = state_keys_finding(keys, at.cfg.state_keys_max))
    findings.push_back(std::move(*shortage));
  for (auto& found : detail::share_findings(at.sys))
    findings.push_back(std::move(found));
  if (at.wire)
    for (auto& found :
         at.dials->run(*at.node.snapshot(), is_poll, std::chrono::steady_clock::now()))
      findings.push_back(std::move(found));
  if (at.canary->are_workers_stuck())
    findings.insert(findings.begin(), stuck_workers_finding());
  json result = json::array();
  for (const auto& one : findings)
    result.push_back({{"what", one.what}, {"advice", one.advice}});
  if (is_poll)
    at.polled_counters.record(std::move(counters), std::chrono::steady_clock::now());
  else
    at.last_counted = std::move(counters);
  return json_answer(result);
}

http_response ping(admin_context& at, const admin_request& what) {
  constexpr std::chrono::milliseconds limit{300}; // others wait meanwhile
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

http_response traffic(admin_context& at, const admin_request&) {
  return json_answer(at.wire ? traffic_json(*at.wire) : json::array());
}

// -- state ----------------------------------------------------------------------------------------

http_response state(admin_context& at, const admin_request&) {
  return json_answer(entries(read(at, "", true)));
}

http_response get_state(admin_context& at, const admin_request& what) {
  const auto all = entries(read(at, what.name, false));
  return all.empty() ? problem(404, "no member has the key '" + what.name + "'") : json_answer(all);
}

/// Nodes that reach no actors of others know them, too.
http_response actors(admin_context& at, const admin_request&) {
  json result = json::array();
  for (const auto& entry : read(at, std::string{actors_key}, false)) {
    const auto actor = from_bytes<published_actor>(entry.value);
    if (actor && !actor->has_ended && actor->name != gate_name)
      result.push_back({{"name", actor->name},
                        {"member", entry.member_id},
                        {"actor", actor->id},
                        {"interface", actor->interface}});
  }
  std::stable_sort(result.begin(), result.end(),
                   [](const json& lhs, const json& rhs) { return lhs["name"] < rhs["name"]; });
  return json_answer(result);
}

http_response set_state(admin_context& at, const admin_request& what) {
  const auto& body = what.request.body;
  return done(at.node.set_state(what.name, byte_buffer{body.begin(), body.end()}));
}

http_response remove_state(admin_context& at, const admin_request& what) {
  return done(at.node.remove_state(what.name));
}

// -- entities -------------------------------------------------------------------------------------

http_response entities(admin_context& at, const admin_request&) {
  const auto hosts = at.node.entities_of();
  return hosts ? json_answer(entity_hosts_json(*hosts)) : error_response(hosts.error());
}

http_response entity_ids(admin_context& at, const admin_request& request) {
  list_entities query{request.name, "", query_or_body(request.request, "after")};
  const auto limit = limit_in(request.request, query.page_size, list_entities::page_size_max);
  if (!limit)
    return wrong_limit(list_entities::page_size_max);
  query.page_size = *limit;
  const auto page = at.node.list_entities(std::move(query));
  return page ? json_answer(entity_page_json(*page)) : error_response(page.error());
}

http_response show_entity(admin_context& at, const admin_request& request) {
  const auto entity = selected_entity(request);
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

http_response open_calls(admin_context& at, const admin_request&) {
  const auto hosts = survey_calls(at.sys);
  return hosts ? json_answer(calls_json(*hosts, detail::published_unhosted_types(at.node)))
               : error_response(hosts.error());
}

http_response start_purge(admin_context& at, const admin_request& request) {
  std::optional<std::chrono::seconds> grace;
  if (const auto text = query_value(request.request.target, "grace_seconds"); !text.empty()) {
    std::uint32_t seconds = 0;
    const auto parsed = std::from_chars(text.data(), text.data() + text.size(), seconds);
    if (parsed.ec != std::errc{} || parsed.ptr != text.data() + text.size())
      return problem(400, "grace_seconds must be 0 to 4294967295");
    grace = std::chrono::seconds{seconds};
  }
  if (query_value(request.request.target, "irreversible") != "true")
    return problem(400, "a purge enables erasure, which cannot be undone and rules out a rollback "
                        "to 0.4.0; confirm with --irreversible (HTTP: ?irreversible=true)");
  if (const auto started = at.purger->start(at.node, *at.entities, request.name, grace); !started)
    return error_response(started.error());
  auto response = json_answer({{"status", "running"}});
  response.status = 202;
  return response;
}

http_response show_purge(admin_context& at, const admin_request& request) {
  const auto outcome = at.purger->outcome(request.name);
  if (!outcome)
    return error_response(outcome.error());
  const auto& result = *outcome;
  if (!result)
    return json_answer({{"status", "running"}});
  return json_answer({{"status", result->has_run ? "done" : "skipped"},
                      {"deleted", result->deleted},
                      {"kept_messages", result->kept_messages},
                      {"discarded_messages", result->discarded_messages},
                      {"erased_events", result->erased_events},
                      {"unread_deletions", result->unread_deletions},
                      {"kept_receipts", result->kept_receipts},
                      {"skipped_effects", result->has_skipped_effects}});
}

http_response top(admin_context& at, const admin_request& request) {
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

http_response parked(admin_context& at, const admin_request&) {
  const auto reports = survey_hosts(at.sys, report_request{"", 0, report_request::parked_max});
  return reports ? json_answer(parked_json(*reports)) : error_response(reports.error());
}

/// A forgotten id must not resume all entities, because they may crash their hosts again.
http_response resume_parked(admin_context& at, const admin_request& request) {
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

http_response pause_wakeups(admin_context& at, const admin_request& request) {
  return done(request_on_host(at.sys, request.name, pause_request{true}));
}

http_response resume_wakeups(admin_context& at, const admin_request& request) {
  return done(request_on_host(at.sys, request.name, pause_request{false}));
}

// -- weights and drains ---------------------------------------------------------------------------

http_response share_answer(admin_context& at, const node_id& host, const share_request& request) {
  const auto status = request_on_host(at.sys, host, request);
  return status ? json_answer(host_status_json(host, *status)) : error_response(status.error());
}

http_response list_hosts(admin_context& at, const admin_request&) {
  const auto hosts = survey_host_status(at.sys);
  return hosts ? json_answer(host_status_json(*hosts)) : error_response(hosts.error());
}

http_response show_host(admin_context& at, const admin_request& request) {
  return share_answer(at, request.name, {});
}

http_response set_weight(admin_context& at, const admin_request& request) {
  const auto& text = request.request.body;
  std::uint32_t weight = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), weight);
  if (parsed.ec != std::errc{} || parsed.ptr != text.data() + text.size())
    return problem(400, "the weight must be a whole number from 1 to 10000");
  return share_answer(at, request.name, {.weight = weight});
}

http_response drain(admin_context& at, const admin_request& request) {
  return share_answer(at, request.name, {.is_draining = true});
}

http_response undrain(admin_context& at, const admin_request& request) {
  return share_answer(at, request.name, {.is_draining = false});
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
  const auto read = std::from_chars(text.data(), text.data() + text.size(), seconds);
  if (!text.empty() && (read.ec != std::errc{} || read.ptr != text.data() + text.size()))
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

/// Takes an address, or the id of a member that this node still remembers.
http_response remove_voter(admin_context& at, const admin_request& request) {
  const auto now = at.node.snapshot();
  for (const auto& member : now->members)
    if (member.rec.id == request.name)
      return done(at.node.remove_voter(member.rec.address));
  for (const auto& death : at.events->lost(*now, time_of_day()))
    if (death.member.id == request.name)
      return done(at.node.remove_voter(death.member.address));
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
  const auto spread = [&](std::uint64_t incarnation) -> expected<void> {
    // A node that cannot publish at all, such as a client, speaks only for itself.
    const auto published = publish_down_notice(at.node, what.name, incarnation);
    if (published || published.error().code != errc::limit_reached)
      return {};
    return fail(errc::limit_reached, "'" + what.name
                                         + "' is down, but doctor still reports it on other nodes: "
                                         + published.error().text);
  };
  for (const auto& member : now->members)
    if (member.rec.id == what.name)
      return done(at.node.down(member.rec.address).and_then([&] {
        return spread(member.rec.incarnation);
      }));
  const auto lost = at.events->lost(*now, time_of_day());
  if (!at.events->give_up(what.name, time_of_day()))
    return no_member(what.name);
  log_given_up(*at.events, what.name);
  for (const auto& death : lost)
    if (death.member.id == what.name)
      return done(spread(death.member.incarnation));
  return done({});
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

// -- this process ---------------------------------------------------------------------------------

http_response settings(admin_context& at, const admin_request&) {
  const auto now = at.node.settings();
  return now ? json_answer(json(now->values)) : error_response(now.error());
}

http_response change_setting(admin_context& at, const admin_request& what) {
  return done(at.node.change_setting(what.name, what.request.body));
}

/// Describes all routes for other programs (OpenAPI 3.0.3).
http_response description(admin_context&, const admin_request&) {
  json paths = json::object();
  for (const auto& one : admin_routes()) {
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
  const process_counters more{at.counter->uncounted(), at.server->refused(),
                              at.wire ? &at.wire->counters() : nullptr,
                              at.canary->are_workers_stuck()};
  return {200, "text/plain; version=0.0.4",
          metrics_text(at.node, more) + at.durations->text()
              + entity_metrics_text(at.node, *at.entities)};
}

http_response live(admin_context& at, const admin_request&) {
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

/// For the routes that need only the facade.
template <auto Route>
http_response on_node(admin_context& at, const admin_request& request) {
  return Route(at.node, request);
}

template <auto Route>
http_response on_system(admin_context& at, const admin_request& request) {
  return Route(at.sys, request);
}

constexpr admin_route routes[] = {
    {"GET", "/v1/members", "", answers::members, "list the members known to this node"},
    {"GET", "/v1/members/", "id", answers::member, "show a member and its history"},
    {"GET", "/v1/node", "", answers::node, "show this node"},
    {"GET", "/v1/doctor", "", answers::doctor, "diagnose problems and suggest fixes"},
    {"GET", "/v1/ping/", "id", answers::ping, "measure the connection time to a member"},
    {"GET", "/v1/traffic", "", answers::traffic, "count actor messages and errors per peer"},
    {"GET", "/v1/state", "", answers::state, "list the shared state of all members"},
    {"GET", "/v1/state/", "key", answers::get_state, "get a key from all members"},
    {"PUT", "/v1/state/", "key", answers::set_state, "set a key on this node"},
    {"DELETE", "/v1/state/", "key", answers::remove_state, "remove a key from this node"},
    {"GET", "/v1/actors", "", answers::actors, "list the published actors"},
    {"GET", "/v1/entities", "", answers::entities, "show entity and migration counts per host"},
    {"GET", "/v1/entities/", "type", answers::entity_ids, "list one page of entity ids"},
    {"GET", "/v1/entity/", "type", answers::show_entity, "describe the entity given by `?id=`"},
    {"DELETE", "/v1/entity/", "type", on_node<message_routes::remove_entity>,
     "delete the entity given by `?id=`"},
    {"GET", "/v1/calls", "", answers::open_calls,
     "show the open calls to each service and transaction"},
    {"GET", "/v1/messages", "", on_node<message_routes::backlogs>,
     "show the backlog of durable messages of each type"},
    {"GET", "/v1/messages/", "type", on_node<message_routes::list>,
     "list one page of waiting and parked messages"},
    {"DELETE", "/v1/messages/", "type", on_node<message_routes::discard>,
     "discard one page of messages; needs `?id=` or `?all=true`"},
    {"POST", "/v1/retry-messages/", "type", on_node<message_routes::retry>,
     "retry one page of messages; needs `?id=` or `?all=true`"},
    {"GET", "/v1/message-types/", "type", on_node<message_routes::count_types>,
     "count one page of stored messages and reminders by their type"},
    {"GET", "/v1/feed", "", on_system<feed_routes::show>,
     "show each feed and the lag of its followers"},
    {"GET", "/v1/feed-events", "", on_system<feed_routes::list_events>,
     "list the last events of the feed, or those behind `?after=`"},
    {"PUT", "/v1/followers/", "name", on_system<feed_routes::move_follower>,
     "move a follower; `?to=` is start, end or a position"},
    {"DELETE", "/v1/followers/", "name", on_system<feed_routes::drop_follower>, "drop a follower"},
    {"POST", "/v1/purge/", "type", answers::start_purge,
     "enable erasure and start to purge tombstones; needs `?irreversible=true`"},
    {"GET", "/v1/purge/", "type", answers::show_purge, "show the last purge on this node"},
    {"GET", "/v1/top", "", answers::top, "show the load and the top entities of each type"},
    {"GET", "/v1/parked", "", answers::parked, "list the parked entities"},
    {"DELETE", "/v1/parked/", "type", answers::resume_parked,
     "resume the parked entity given by `?id=`, or all with `?all=true`"},
    {"PUT", "/v1/wakeups-paused/", "id", answers::pause_wakeups, "pause the wakeups of a host"},
    {"DELETE", "/v1/wakeups-paused/", "id", answers::resume_wakeups,
     "resume the wakeups of a host"},
    {"GET", "/v1/hosts", "", answers::list_hosts, "list the weight and shards of each entity host"},
    {"GET", "/v1/hosts/", "id", answers::show_host, "show a host and the progress of its drain"},
    {"PUT", "/v1/weight/", "id", answers::set_weight, "set the weight of a host to the body"},
    {"PUT", "/v1/drain/", "id", answers::drain, "start to move all shards off a host"},
    {"DELETE", "/v1/drain/", "id", answers::undrain, "end the drain of a host"},
    {"GET", "/v1/events", "", answers::events, "stream events (server-sent events)"},
    {"GET", "/v1/blocked", "", answers::blocked, "list the blocked members"},
    {"PUT", "/v1/blocked/", "id", answers::block, "stop exchanging state with a member"},
    {"DELETE", "/v1/blocked/", "id", answers::unblock, "resume exchanging state with a member"},
    {"GET", "/v1/quarantine", "", answers::quarantine, "list the quarantined addresses"},
    {"PUT", "/v1/quarantine/", "address", answers::add_quarantine, "quarantine an address"},
    {"DELETE", "/v1/quarantine/", "address", answers::clear_quarantine,
     "release an address from quarantine"},
    {"POST", "/v1/join/", "address", answers::join, "join the cluster of another node"},
    {"POST", "/v1/down/", "id", answers::down,
     "declare a member dead, or a dead member permanently down"},
    {"POST", "/v1/remove-voter/", "address", answers::remove_voter,
     "remove a lost member from the voter set"},
    {"POST", "/v1/leave", "", answers::leave, "leave the cluster"},
    {"POST", "/v1/reload-keys", "", answers::reload_keys, "reload the cluster keys"},
    {"GET", "/v1/config", "", answers::settings, "list all settings"},
    {"PUT", "/v1/config/", "setting", answers::change_setting, "change a setting at run time"},
    {"GET", "/v1/openapi.json", "", answers::description, "get this OpenAPI description"},
    {"GET", "/metrics", "", answers::metrics, "get the Prometheus metrics"},
    {"GET", "/health/live", "", answers::live, "liveness probe", true},
    {"GET", "/health/ready", "", answers::ready, "readiness probe, with the reason if not ready",
     true},
};

bool fits(const admin_route& one, std::string_view path) {
  return one.name.empty() ? path == one.path
                          : path.size() > one.path.size() && path.starts_with(one.path);
}

bool is_health_check(const net::http_request& what) {
  return std::any_of(std::begin(routes), std::end(routes), [&](const admin_route& one) {
    return one.is_health_check && what.method == one.method && fits(one, what.path());
  });
}

/// These reads wait for other hosts or a store. They run concurrently, so they may use only the
/// facade and the actor system of the context.
bool is_slow_read(const net::http_request& request) {
  constexpr std::string_view prefixes[] = {
      "/v1/entities/",      "/v1/entity/", "/v1/calls",  "/v1/messages/",
      "/v1/message-types/", "/v1/top",     "/v1/parked", "/v1/feed"};
  return request.method == "GET" && std::ranges::any_of(prefixes, [&](std::string_view prefix) {
           return request.path().starts_with(prefix);
         });
}

http_response answer_by_route(admin_context& at, const net::http_request& what) {
  const auto path = what.path();
  std::string other_methods;
  for (const auto& one : routes) {
    if (!fits(one, path))
      continue;
    if (what.method == one.method)
      return one.run(at, {decode_url(path.substr(one.path.size())), what});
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
  return problem(404, "unknown path " + std::string{path} + "; see /v1/openapi.json");
}

void remember_labels(const membership_snapshot& view, const node_id& id, label_history& labels) {
  for (const auto& member : view.members)
    if (member.rec.id == id)
      labels.remember(id, labels_of(member.rec));
}

/// Progress of the gossip would push out what has happened to members, so it is not kept.
caf::behavior event_keeper(caf::event_based_actor* self, const std::shared_ptr<event_log>& log,
                           const std::shared_ptr<event_durations>& durations,
                           const std::shared_ptr<label_history>& labels) {
  const caf::message_handler progress{
      [durations](const confirmed& what) { durations->converged(what.stamp.observed_at); },
      [log](const gossip_update& update) { apply_down_notice(*log, update); }};
  return caf::message_handler{progress}.or_else(lines::each_event(
      [self, log, durations, labels](const cluster_event& what, const nlohmann::json& line) {
        event_log::event kept{line["event"], line.value("member", ""), lines::to_text(line)};
        // Typed, if it is of a type from which conclusions are drawn.
        std::visit(
            [&](const auto& one) {
              if constexpr (requires { kept.what = one; })
                kept.what = one;
            },
            what);
        log->add(std::move(kept));
        const auto* change = std::get_if<member_status_changed>(&what);
        if (change == nullptr)
          return;
        durations->add(*change);
        if (!is_final(change->to))
          remember_labels(*cluster::of(self->system()).snapshot(), change->member.id, *labels);
      }));
}

// -- who may speak to it --------------------------------------------------------------------------

constexpr std::size_t token_bytes_min = 16;

/// Takes the same time wherever the texts differ.
bool is_same(const std::string& lhs, const std::string& rhs) {
  unsigned difference = lhs.size() == rhs.size() ? 0 : 1;
  for (std::size_t i = 0; i < lhs.size() && i < rhs.size(); ++i)
    difference |= static_cast<unsigned char>(lhs[i]) ^ static_cast<unsigned char>(rhs[i]);
  return difference == 0;
}

/// Without a port it means the one of HTTP.
bool names_loopback(const std::string& host) {
  auto where = parse_authority(host);
  if (!where)
    where = parse_authority(host + ":80");
  return where && is_loopback(where->host);
}

/// The name of a scheme has no case (RFC 9110, 11.1).
std::string bearer_of(const net::http_request& what) {
  constexpr std::string_view scheme = "bearer ";
  auto result = what.authorization;
  const auto is_bearer = std::equal(
      scheme.begin(), scheme.end(), result.begin(),
      result.begin() + static_cast<std::ptrdiff_t>(std::min(scheme.size(), result.size())),
      [](char lhs, char rhs) { return lhs == std::tolower(static_cast<unsigned char>(rhs)); });
  return is_bearer ? result.substr(scheme.size()) : std::string{};
}

/// Returns the refusal for a request that is not allowed, if it is not.
///
/// With a token, whoever knows it may do everything. Without one, the host of the request must be a
/// loopback one, so that a web page cannot reach this node by a name that it has made point here.
/// Pages of other origins are refused in any case. The files of the live page are no secret.
std::optional<net::http_response> refuse_access(const net::http_request& what,
                                                const std::string& token) {
  // The page is no secret. It asks for the token.
  if (what.method == "GET" && find_page_file(what.path()) != nullptr)
    return std::nullopt;
  const auto& site = what.fetch_site;
  const bool is_foreign = !site.empty() && site != "none" && site != "same-origin";
  // Behind a proxy that terminates TLS, the dashboard's own origin has the scheme https.
  const bool is_own_origin =
      what.origin == "http://" + what.host || what.origin == "https://" + what.host;
  if (is_foreign || (!what.origin.empty() && !is_own_origin))
    return problem(403, "cross-origin requests are not allowed");
  if (!token.empty() && !is_same(bearer_of(what), token)) {
    auto result = problem(401, "send the header 'Authorization: Bearer TOKEN' with the token from "
                               "gossip.admin-token-file");
    result.fields = {{"WWW-Authenticate", "Bearer realm=\"gossip\""}};
    return result;
  }
  if (token.empty() && !names_loopback(what.host))
    return problem(
        403, "without an admin token, the Host header must be localhost or a loopback address");
  return std::nullopt;
}

http_response answer_if_allowed(admin_context& at, const net::http_request& what) {
  auto refused = refuse_access(what, at.token);
  if (refused && !is_health_check(what))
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

std::span<const admin_route> admin_routes() {
  return routes;
}

expected<admin_endpoint> open_admin_endpoint(caf::actor_system& sys, const config& cfg,
                                             std::shared_ptr<shared_gossiper> state,
                                             std::shared_ptr<actor_counter> counter,
                                             std::shared_ptr<const entity_types> entities,
                                             std::shared_ptr<remoting> wire) {
  const auto token =
      cfg.admin_token_file.empty() ? std::string{} : read_token(cfg.admin_token_file);
  if (!token)
    return tl::unexpected{token.error()};
  const auto at = std::make_shared<admin_context>(
      admin_context{cluster::of(sys), cfg, *token, std::move(state), std::move(counter),
                    std::move(entities), std::move(wire), sys});
  auto server = std::make_unique<net::http_server>(
      [at](const net::http_request& what) { return answer_if_allowed(*at, what); },
      net::http_limits{}, is_health_check, is_slow_read);
  at->server = server.get();
  auto bound = server->start(cfg.admin_address);
  if (!bound)
    return fail(bound.error().code, "gossip.admin-address: " + bound.error().text);
  if (const auto* services = entity_services::of(sys); services && services->service_thread())
    at->canary->start(services->service_thread());
  auto keeper = sys.spawn<caf::hidden>(event_keeper, at->events, at->durations, at->labels);
  return at->node.subscribe_prefix(keeper, std::string{down_notice_prefix}).map([&] {
    return admin_endpoint{std::move(server), std::move(*bound), std::move(keeper)};
  });
}

} // namespace caf_gossip
