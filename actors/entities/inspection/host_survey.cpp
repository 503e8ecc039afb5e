#include "actors/entities/inspection/host_survey.hpp"

#include <algorithm>
#include <cstdint>
#include <list>
#include <set>
#include <string>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/cluster/common/error.hpp"
#include "actors/entities/entity_services.hpp"
#include "actors/entities/inspection/host_reports.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/published_stats.hpp"
#include "actors/entities/shares/share_commands.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// The hosts of `type`, or of any type if it is empty.
expected<std::set<node_id>> surveyed_hosts(caf::actor_system& sys, const std::string& type) {
  const auto published = published_entity_hosts(cluster::of(sys), type);
  if (!published)
    return tl::unexpected<error>{published.error()};
  if (published->empty() && !type.empty())
    return fail(errc::actor_not_found,
                "no member hosts the type " + in_quotes(type) + "; see `gossipctl entities`");
  std::set<node_id> hosts;
  for (const auto& stats : *published)
    hosts.insert(stats.member);
  return hosts;
}

/// All requests leave before the first response is awaited, so their timeouts run side by side.
template <class Response, class Request>
void collect_responses(caf::actor_system& sys, const actor_listing& gates, const Request& request,
                       survey<Response>& result,
                       std::chrono::milliseconds timeout = survey_timeout) {
  caf::scoped_actor self{sys, true};
  const auto send = [&](const listed_actor& gate) {
    return compat::request(self, caf::actor_cast<caf::actor>(gate.handle()), timeout, request);
  };
  std::list<std::pair<node_id, decltype(send(*gates.front()))>> pending;
  for (const auto& gate : gates)
    pending.emplace_back(gate->member.id, send(*gate));
  for (auto& host : pending)
    std::move(host.second)
        .receive(
            [&](Response& response) { result.responses[host.first] = std::move(response); },
            [&](const caf::error& failure) { result.missing[host.first] = from_caf(failure); });
}

template <class Request>
auto execute_locally(caf::actor_system&, const entity_types& types, const Request& request) {
  return execute_on_host(types, request, nullptr);
}

auto execute_locally(caf::actor_system& sys, const entity_types&, const share_request& request) {
  return detail::execute_share_request(sys, request);
}

template <class Response, class Request>
expected<survey<Response>> ask_hosts(caf::actor_system& sys, const std::set<node_id>& hosts,
                                     const Request& request, std::uint8_t revision_min = 0) {
  const auto* services = entity_services::of(sys);
  if (services == nullptr)
    return fail(errc::not_started, "this node is not running");
  auto& directory = *services->directory();
  if (const auto enabled = directory.require_enabled(); !enabled && !hosts.empty())
    return tl::unexpected<error>{enabled.error()};
  const auto node = cluster::of(sys);
  const auto reporting = reporting_hosts(node);
  const auto gates = directory.index().find(gate_name);
  survey<Response> result;
  actor_listing remote_gates;
  for (const auto& host : hosts) {
    const auto gate =
        std::ranges::find_if(*gates, [&](const auto& listed) { return listed->member.id == host; });
    if (host == node.self().id) {
      if (auto response = execute_locally(sys, services->entities(), request))
        result.responses[host] = std::move(*response);
      else
        result.missing[host] = response.error();
    } else if (!reporting.contains(host)
               || (gate != gates->end() && (*gate)->revision < revision_min)) {
      result.missing[host] = {errc::wrong_protocol, "it runs an earlier version of caf_gossip"};
    } else if (gate == gates->end()) {
      result.missing[host] = {errc::unreachable, "it is joining or leaving"};
    } else {
      remote_gates.push_back(*gate);
    }
  }
  if (!remote_gates.empty())
    collect_responses(sys, remote_gates, request, result);
  return result;
}

actor_listing gates_of_member(caf::actor_system& sys, const node_id& member) {
  const auto* services = entity_services::of(sys);
  auto gates =
      services != nullptr ? *services->directory()->index().find(gate_name) : actor_listing{};
  std::erase_if(gates, [&](const auto& gate) { return gate->member.id != member; });
  return gates;
}

tl::unexpected<error> not_a_host(caf::actor_system& sys, const node_id& host) {
  const auto view = cluster::of(sys).snapshot();
  const auto has_id = [&](const member_view& entry) { return entry.rec.id == host; };
  if (host != view->self.id && std::ranges::none_of(view->members, has_id))
    return fail(errc::actor_not_found,
                "unknown host " + in_quotes(host)
                    + "; expected the id of a member, see `gossipctl hosts`");
  return fail(errc::actor_not_found,
              in_quotes(host) + " hosts no entity type; see `gossipctl entities`");
}

template <class Response, class Request>
expected<Response> ask_one_host(caf::actor_system& sys, const node_id& host, const Request& request,
                                std::uint8_t revision_min) {
  const auto result = surveyed_hosts(sys, "").and_then([&](std::set<node_id> hosts) {
    std::erase_if(hosts, [&](const node_id& other) { return other != host; });
    return ask_hosts<Response>(sys, hosts, request, revision_min);
  });
  if (!result)
    return tl::unexpected<error>{result.error()};
  if (const auto failed = result->missing.find(host); failed != result->missing.end())
    return fail(failed->second.code, "host " + in_quotes(host) + ": " + failed->second.text);
  if (result->responses.empty())
    return not_a_host(sys, host);
  return result->responses.at(host);
}

} // namespace

expected<survey<host_report>> survey_hosts(caf::actor_system& sys, const report_request& request) {
  return surveyed_hosts(sys, request.type).and_then([&](const auto& hosts) {
    return ask_hosts<host_report>(sys, hosts, request);
  });
}

expected<survey<change_count>> survey_hosts(caf::actor_system& sys, const resume_request& request) {
  return surveyed_hosts(sys, request.type).and_then([&](const auto& hosts) {
    return ask_hosts<change_count>(sys, hosts, request);
  });
}

expected<survey<host_status>> survey_host_status(caf::actor_system& sys) {
  return surveyed_hosts(sys, "").and_then([&](const auto& hosts) {
    return ask_hosts<host_status>(sys, hosts, share_request{}, compact_revision);
  });
}

expected<survey<calls_response>> survey_calls(caf::actor_system& sys) {
  return surveyed_hosts(sys, "").and_then([&](const auto& hosts) {
    return ask_hosts<calls_response>(sys, hosts, calls_request{}, inbox_revision);
  });
}

expected<void> request_on_host(caf::actor_system& sys, const node_id& host,
                               const pause_request& request) {
  return ask_one_host<change_count>(sys, host, request, 0).and_then([&](change_count changed) {
    return changed.count > 0 ? expected<void>{} : not_a_host(sys, host);
  });
}

expected<host_status> request_on_host(caf::actor_system& sys, const node_id& host,
                                      const share_request& request) {
  return ask_one_host<host_status>(sys, host, request, compact_revision);
}

json_response request_json(caf::actor_system& sys, const node_id& owner,
                           const json_request& request, std::chrono::milliseconds timeout) {
  const auto gates = gates_of_member(sys, owner);
  const auto subject = "its owner " + in_quotes(owner);
  if (gates.empty())
    return {{}, subject + " is leaving; try again"};
  if (!gates.front()->local && gates.front()->revision < effects_revision)
    return {{}, subject + " runs a release that cannot print states; upgrade it"};
  survey<json_response> result;
  collect_responses(sys, gates, request, result, timeout);
  if (result.responses.empty())
    return {{}, subject + " has not sent it: " + result.missing[owner].text};
  return std::move(result.responses[owner]);
}

expected<detail::entity_waits> request_waits(caf::actor_system& sys, const node_id& owner,
                                             const entity_selector& entity) {
  const auto gates = gates_of_member(sys, owner);
  if (gates.empty())
    return fail(errc::unreachable, "its owner " + in_quotes(owner) + " is leaving; try again");
  if (!gates.front()->local && gates.front()->revision < inbox_revision)
    return {};
  survey<inbox_response> result;
  collect_responses(
      sys, gates,
      inbox_request{inbox_operation::describe_waits, {entity.type, entity.id}, {}, entity.type},
      result);
  if (result.responses.empty() && result.missing[owner].code != errc::disabled)
    return tl::unexpected<error>{result.missing[owner]};
  return std::move(result.responses[owner].waits);
}

expected<detail::feed_response> request_feed(caf::actor_system& sys,
                                             const detail::feed_request& request) {
  const auto hosts = surveyed_hosts(sys, request.store_of);
  const auto* services = entity_services::of(sys);
  if (!hosts || services == nullptr)
    return hosts ? fail(errc::not_started, "this node is not running")
                 : tl::unexpected<error>{hosts.error()};
  if (const auto enabled = services->directory()->require_enabled(); !enabled)
    return fail(errc::invalid_state, enabled.error().text);
  auto gates = *services->directory()->index().find(gate_name);
  const auto subject = "all hosts of " + in_quotes(request.store_of);
  std::erase_if(gates, [&](const auto& gate) { return !hosts->contains(gate->member.id); });
  if (gates.empty())
    return fail(errc::unreachable, subject + " are joining or leaving; try again");
  auto chosen =
      std::ranges::find_if(gates, [](const auto& gate) { return static_cast<bool>(gate->local); });
  if (chosen == gates.end())
    chosen = std::ranges::find_if(
        gates, [](const auto& gate) { return gate->revision >= inbox_revision; });
  if (chosen == gates.end())
    return fail(errc::wrong_protocol,
                subject + " run caf_gossip 0.5.0 or earlier, which has no feed; upgrade one");
  survey<detail::feed_response> result;
  collect_responses(sys, {*chosen}, request, result, request.timeout);
  if (result.responses.empty())
    return tl::unexpected<error>{result.missing.begin()->second};
  return std::move(result.responses.begin()->second);
}

} // namespace caf_gossip
