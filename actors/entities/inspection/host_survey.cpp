#include "actors/entities/inspection/host_survey.hpp"

#include <algorithm>
#include <set>

#include <caf/actor_system.hpp>

#include "actors/entities/hosts/host_directory.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip {

expected<std::set<node_id>> surveyed_hosts(caf::actor_system& sys, const std::string& type) {
  if (const auto* services = entity_services::of(sys))
    if (const auto joined = services->directory()->require_joined(); !joined)
      return tl::unexpected<error>{joined.error()};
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

expected<detail::survey_plan> detail::plan_survey(caf::actor_system& sys, const std::string& type,
                                                  const std::optional<node_id>& only) {
  auto hosts = surveyed_hosts(sys, type);
  if (!hosts)
    return tl::unexpected<error>{hosts.error()};
  std::erase_if(*hosts, [&](const node_id& host) { return only && host != *only; });
  const auto* services = entity_services::of(sys);
  if (services == nullptr)
    return fail(errc::not_started, "this node is not running");
  if (const auto enabled = services->directory()->require_enabled(); !enabled && !hosts->empty())
    return tl::unexpected<error>{enabled.error()};
  const auto node = cluster::of(sys);
  const host_directory directory{services->directory()->index()};
  survey_plan plan{.own_id = node.self().id};
  for (const auto& host : *hosts)
    if (host == plan.own_id)
      plan.own_types = &services->entities();
    else if (const auto gate = directory.member(host))
      plan.remote_gates.push_back(*gate);
    else
      plan.missing[host] = gate.error();
  return plan;
}

tl::unexpected<error> detail::host_failure(caf::actor_system& sys, const node_id& host,
                                           const std::map<node_id, error>& missing) {
  if (const auto failed = missing.find(host); failed != missing.end())
    return fail(failed->second.code, "host " + in_quotes(host) + ": " + failed->second.text);
  const auto view = cluster::of(sys).snapshot();
  const auto has_id = [&](const member_view& entry) { return entry.rec.id == host; };
  if (host != view->self.id && std::ranges::none_of(view->members, has_id))
    return fail(errc::actor_not_found,
                "unknown host " + in_quotes(host)
                    + "; expected the id of a member, see `gossipctl hosts`");
  return fail(errc::actor_not_found,
              in_quotes(host) + " hosts no entity type; see `gossipctl entities`");
}

expected<void> request_on_host(caf::actor_system& sys, const node_id& host,
                               const pause_request& request) {
  return request_on_host<pause_request>(sys, host, request).and_then([&](change_count changed) {
    return changed.count > 0 ? expected<void>{} : detail::host_failure(sys, host, {});
  });
}

json_response request_json(caf::actor_system& sys, const node_id& owner,
                           const json_request& request, std::chrono::milliseconds timeout) {
  const auto gate = host_directory::of(sys).member(owner);
  const auto subject = "its owner " + in_quotes(owner);
  if (!gate)
    return {{}, subject + " is leaving; try again"};
  auto response = ask_gate<json_response>(sys, *gate, request, timeout);
  if (!response)
    return {{}, subject + " has not sent it: " + response.error().text};
  return std::move(*response);
}

expected<detail::entity_waits> request_waits(caf::actor_system& sys, const node_id& owner,
                                             const entity_selector& entity) {
  const auto gate = host_directory::of(sys).member(owner);
  if (!gate)
    return fail(errc::unreachable, "its owner " + in_quotes(owner) + " is leaving; try again");
  const inbox_request request{
      inbox_operation::describe_waits, {entity.type, entity.id}, {}, entity.type};
  auto response = ask_gate<inbox_response>(sys, *gate, request, survey_timeout);
  if (!response && response.error().code == errc::disabled)
    return {};
  return response.map([](inbox_response& described) { return std::move(described.waits); });
}

} // namespace caf_gossip
