/// Actors of the whole cluster by name: what those are told who watch names and members.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>

#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/detail/inspect.hpp"
#include "caf_gossip/detail/pointer_view.hpp"
#include "caf_gossip/membership/members/cause.hpp"

namespace caf_gossip {

/// The message types of an actor as CAF names them. Empty = those of a `caf::actor`, which takes
/// any message.
using actor_interface = std::set<std::string>;

#if CAF_GOSSIP_CAF_1
/// Returns the signatures as CAF 0.17 spells them, so that nodes of both versions agree.
[[nodiscard]] actor_interface portable_interface(actor_interface interface);
#else
[[nodiscard]] inline actor_interface portable_interface(actor_interface interface) {
  return interface;
}
#endif

/// Returns the interface of a type of handles, or of a pointer `self`. The parameter is a template
/// because the header of the actor system takes long to compile; every program has included it
/// anyway.
template <class Handle, class System>
[[nodiscard]] actor_interface interface_of(const System& sys) {
  if constexpr (detail::pointer_view<Handle>)
    return interface_of<typename detail::self_traits<Handle>::handle>(sys);
  else if constexpr (requires { typename std::remove_pointer_t<Handle>::actor_hdl; })
    return interface_of<typename std::remove_pointer_t<Handle>::actor_hdl>(sys);
  else
    return portable_interface(sys.template message_types<Handle>());
}

// -- what watchers get ----------------------------------------------------------------------------

/// An actor can be found under a name from now on.
struct actor_up {
  std::string name;
  member_ref member;
  caf::strong_actor_ptr who;

  /// Only for the interface that the actor was published with.
  template <class Handle>
  [[nodiscard]] Handle as() const {
    return caf::actor_cast<Handle>(who);
  }
};

enum class actor_down_cause : std::uint8_t {
  /// It runs on, but not under this name.
  withdrawn = 0,
  /// The actor has ended.
  ended = 1,
  /// Its member has left, was declared dead, or was replaced.
  member_gone = 2,
};

[[nodiscard]] std::string_view to_string(actor_down_cause cause);

/// An actor can no longer be found under a name.
struct actor_down {
  std::string name;
  member_ref member;
  caf::strong_actor_ptr who;
  actor_down_cause cause = actor_down_cause::withdrawn;
};

/// A monitored member is gone. It comes once for each `monitor_node`, also for a member that was
/// gone before.
struct node_down {
  member_ref member;
  cause why;
};

/// What became of messages to other nodes, since this system started.
struct actor_metrics {
  /// Names that somebody has published (a gauge).
  std::uint64_t names = 0;
  /// Connections to other nodes that were opened, and lost while their member was up.
  std::uint64_t connections_opened = 0;
  std::uint64_t connections_lost = 0;
  /// Messages and requests that could not be delivered. Requests get an error.
  std::uint64_t messages_failed = 0;
  /// Requests that had no answer when the connection or the actor ended. They get an error.
  std::uint64_t requests_failed = 0;
  /// Messages of other nodes that no actor here has got. Requests get an error.
  std::uint64_t messages_refused = 0;
  /// Clients that are connected to this member now (a gauge).
  std::uint64_t clients = 0;
  /// How often a client was refused.
  std::uint64_t clients_refused = 0;
  /// Connections of this node through a relay that were opened.
  std::uint64_t relayed_connections_opened = 0;
  /// Connections of this node through a relay that are open now (a gauge).
  std::uint64_t relayed_connections = 0;
  /// Connections that this node relays for other members now (a gauge).
  std::uint64_t relay_circuits = 0;
  /// Bytes that this node has forwarded as a relay.
  std::uint64_t relay_bytes_forwarded = 0;
  /// Forwarded bytes without an acknowledgment, which limit what the relay buffers (a gauge).
  std::uint64_t relay_bytes_in_flight = 0;
  /// Subscriptions to topics of the entities that this host owns (a gauge).
  std::uint64_t entity_subscriptions = 0;
  /// Subscriptions of clients that this member is the gateway for (a gauge).
  std::uint64_t client_subscriptions = 0;
  /// How often a subscription to a topic has been refused.
  std::uint64_t subscriptions_refused = 0;

  friend bool operator==(const actor_metrics&, const actor_metrics&) = default;
};

CAF_GOSSIP_FIELDS(actor_up, name, member, who)
CAF_GOSSIP_FIELDS(actor_down, name, member, who, cause)
CAF_GOSSIP_FIELDS(node_down, member, why)
CAF_GOSSIP_FIELDS(actor_metrics, names, connections_opened, connections_lost, messages_failed,
                  requests_failed, messages_refused, clients, clients_refused,
                  relayed_connections_opened, relayed_connections, relay_circuits,
                  relay_bytes_forwarded, relay_bytes_in_flight, entity_subscriptions,
                  client_subscriptions, subscriptions_refused)

} // namespace caf_gossip
