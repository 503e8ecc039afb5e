/// Sends an operator's request to the hosts of entities, and collects their responses.
///
/// The calls block for at most `survey_timeout` and need no worker of CAF. Their errors are
/// not_started, disabled (this node has no remoting), and actor_not_found (no such host).
#pragma once

#include <chrono>
#include <map>

#include <caf/fwd.hpp>

#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/feed_messages.hpp"
#include "actors/entities/messages/inbox_messages.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {

/// For all hosts together. It is short, because other admin requests wait meanwhile.
inline constexpr std::chrono::seconds survey_timeout{2};

template <class Response>
struct survey {
  std::map<node_id, Response> responses;
  /// The hosts that failed, did not respond in time, or run an older release.
  std::map<node_id, error> missing;
};

/// Without a type, a cluster without hosts is no error.
[[nodiscard]] expected<survey<host_report>> survey_hosts(caf::actor_system& sys,
                                                         const report_request& request);
[[nodiscard]] expected<survey<change_count>> survey_hosts(caf::actor_system& sys,
                                                          const resume_request& request);
[[nodiscard]] expected<survey<host_status>> survey_host_status(caf::actor_system& sys);
[[nodiscard]] expected<survey<calls_response>> survey_calls(caf::actor_system& sys);
/// Both also return the error of that host.
[[nodiscard]] expected<void> request_on_host(caf::actor_system& sys, const node_id& host,
                                             const pause_request& request);
[[nodiscard]] expected<host_status> request_on_host(caf::actor_system& sys, const node_id& host,
                                                    const share_request& request);

/// Asks an entity's owner for the state. Each failure becomes the response's `problem`.
[[nodiscard]] json_response request_json(caf::actor_system& sys, const node_id& owner,
                                         const json_request& request,
                                         std::chrono::milliseconds timeout);
/// The result is empty if the owner's release or store cannot tell.
[[nodiscard]] expected<detail::entity_waits>
request_waits(caf::actor_system& sys, const node_id& owner, const entity_selector& entity);
/// Asks a host of `request.store_of`, and waits up to `request.timeout`. Fails with disabled only
/// if that store has no feed.
[[nodiscard]] expected<detail::feed_response> request_feed(caf::actor_system& sys,
                                                           const detail::feed_request& request);

} // namespace caf_gossip
