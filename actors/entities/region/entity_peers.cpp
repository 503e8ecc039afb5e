#include "actors/entities/region/entity_peers.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include "actors/entities/published_share.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip {

entity_view current_entity_view(const cluster& node, actor_directory& directory,
                                const std::string& type) {
  entity_view view{node.snapshot(), {}, node.is_joined()};
  // The node may have restarted between the two calls.
  view.is_joined = view.is_joined && view.membership->joined;
  const auto gates = directory.index().find(gate_name);
  const auto regions = directory.index().find(region_name(type));
  std::vector<std::string_view> hosts;
  hosts.reserve(regions->size());
  for (const auto& region : *regions)
    hosts.emplace_back(region->member.id);
  std::ranges::sort(hosts);
  view.reachable.reserve(gates->size());
  for (const auto& gate : *gates) {
    const auto& member = gate->local ? view.membership->self : gate->member;
    if (gate->local ? !directory.is_leaving() : !gate->link->is_blocked())
      view.reachable.push_back({{member.id, member.incarnation, {}},
                                std::ranges::binary_search(hosts, std::string_view{member.id}),
                                !gate->local && gate->revision == 0,
                                {},
                                gate->local || gate->revision >= compact_revision});
  }
  detail::apply_shares(detail::published_shares(node), view.reachable);
  return view;
}

} // namespace caf_gossip
