/// Sends an operator's request to the hosts of entities, and collects their responses.
///
/// The calls block for at most `survey_timeout` and need no worker of CAF. Their errors are
/// not_started, disabled (this node has no remoting), and actor_not_found (no such host).
///
/// A new request needs a handler in the gate, and an overload of `execute_on_host`.
#pragma once

#include <chrono>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/inspection/host_reports.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/inbox_messages.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/shares/share_commands.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

/// For all hosts together. It is short, because other admin requests wait meanwhile.
inline constexpr std::chrono::seconds survey_timeout{2};

template <class Response>
struct survey {
  std::map<node_id, Response> responses;
  /// The hosts that failed, or did not respond in time.
  std::map<node_id, error> missing;
};

namespace detail {

/// The hosts that a survey asks, and those that it cannot ask.
struct survey_plan {
  /// Null unless this node is among the hosts.
  const entity_types* own_types = nullptr;
  node_id own_id{};
  actor_listing remote_gates{};
  std::map<node_id, error> missing{};
};

/// Selects the hosts of `type`, or of any type if it is empty, or `only` one of these.
[[nodiscard]] expected<survey_plan> plan_survey(caf::actor_system& sys, const std::string& type,
                                                const std::optional<node_id>& only);
/// The error for a host that a survey has no response from.
[[nodiscard]] tl::unexpected<error> host_failure(caf::actor_system& sys, const node_id& host,
                                                 const std::map<node_id, error>& missing);

/// All requests leave before the first response is awaited, so their timeouts run side by side.
template <class Response, class Request>
void ask(caf::actor_system& sys, const actor_listing& gates, const Request& request,
         survey<Response>& result, std::chrono::milliseconds timeout = survey_timeout) {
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
auto execute_locally(caf::actor_system& sys, const entity_types& types, const Request& request) {
  if constexpr (std::is_same_v<Request, share_request>)
    return execute_share_request(sys, request);
  else
    return execute_on_host(types, request, nullptr);
}

template <class Request>
auto run_survey(caf::actor_system& sys, const std::string& type, const std::optional<node_id>& only,
                const Request& request) {
  return plan_survey(sys, type, only).map([&](survey_plan plan) {
    using own_result = decltype(execute_locally(sys, *plan.own_types, request));
    survey<typename own_result::value_type> result{{}, std::move(plan.missing)};
    if (plan.own_types != nullptr) {
      if (auto response = execute_locally(sys, *plan.own_types, request))
        result.responses[plan.own_id] = std::move(*response);
      else
        result.missing[plan.own_id] = response.error();
    }
    if (!plan.remote_gates.empty())
      ask(sys, plan.remote_gates, request, result);
    return result;
  });
}

} // namespace detail

/// The hosts of `type`, or of any type if it is empty. Unlike the registry, gossip also names the
/// hosts that are excluded or unfit, which an operator must be able to ask.
[[nodiscard]] expected<std::set<node_id>> surveyed_hosts(caf::actor_system& sys,
                                                         const std::string& type);

template <class Response, class Request>
[[nodiscard]] expected<Response> ask_gate(caf::actor_system& sys, const listed_actor_ptr& gate,
                                          const Request& request,
                                          std::chrono::milliseconds timeout) {
  survey<Response> result;
  detail::ask(sys, {gate}, request, result, timeout);
  if (result.responses.empty())
    return tl::unexpected<error>{result.missing[gate->member.id]};
  return std::move(result.responses[gate->member.id]);
}

/// Asks the hosts of `request.type`, or else all hosts. Without a type, a cluster without hosts is
/// no error.
template <class Request>
[[nodiscard]] auto survey_hosts(caf::actor_system& sys, const Request& request) {
  if constexpr (requires { request.type; })
    return detail::run_survey(sys, request.type, std::nullopt, request);
  else
    return detail::run_survey(sys, "", std::nullopt, request);
}

/// Both also return the error of that host.
template <class Request>
[[nodiscard]] auto request_on_host(caf::actor_system& sys, const node_id& host,
                                   const Request& request) {
  return detail::run_survey(sys, "", host, request).and_then([&](auto result) {
    using response = expected<typename decltype(result.responses)::mapped_type>;
    return result.responses.empty() ? response{detail::host_failure(sys, host, result.missing)}
                                    : response{std::move(result.responses.at(host))};
  });
}
[[nodiscard]] expected<void> request_on_host(caf::actor_system& sys, const node_id& host,
                                             const pause_request& request);

/// Asks an entity's owner for the state. Each failure becomes the response's `problem`.
[[nodiscard]] json_response request_json(caf::actor_system& sys, const node_id& owner,
                                         const json_request& request,
                                         std::chrono::milliseconds timeout);
/// The result is empty if the owner's store cannot tell.
[[nodiscard]] expected<detail::entity_waits>
request_waits(caf::actor_system& sys, const node_id& owner, const entity_selector& entity);

} // namespace caf_gossip
