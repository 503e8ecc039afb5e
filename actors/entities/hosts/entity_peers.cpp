#include "actors/entities/hosts/entity_peers.hpp"

#include "actors/entities/hosts/host_directory.hpp"
#include "actors/entities/hosts/published_share.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip {

entity_view current_entity_view(const cluster& node, actor_directory& directory,
                                const std::string& type) {
  entity_view view{node.snapshot(), {}, node.is_joined()};
  // The node may have restarted between the two calls.
  view.is_joined = view.is_joined && view.membership->joined;
  const host_directory gates{directory.index()};
  const auto hosts = gates.hosts_of(type);
  auto next_host = hosts.begin();
  view.reachable.reserve(gates.members().size());
  for (const auto& gate : gates.members()) {
    const bool is_host = next_host != hosts.end() && *next_host == gate;
    next_host += is_host ? 1 : 0;
    const auto& member = gate->local ? view.membership->self : gate->member;
    // A refused member may run shards, also after it has withdrawn its region to leave. As a member
    // that gets no shard and grants no claim, it keeps this node from starting them too.
    if (!gate->local || !directory.is_leaving())
      view.reachable.push_back({.member = {member.id, member.incarnation, {}},
                                .is_host = is_host && !gate->is_refused()});
  }
  detail::apply_shares(detail::published_shares(node), view.reachable);
  return view;
}

} // namespace caf_gossip
