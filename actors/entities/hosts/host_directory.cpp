#include "actors/entities/hosts/host_directory.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <vector>

#include "actors/entities/node/entity_services.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"

namespace caf_gossip {

host_directory::host_directory(const name_index& index)
    : index_(index), gates_(index.find(gate_name)) {}

host_directory host_directory::of(caf::actor_system& sys) {
  static const name_index empty;
  const auto* services = entity_services::of(sys);
  return host_directory{
      services != nullptr && services->directory() ? services->directory()->index() : empty};
}

actor_listing host_directory::members(const std::set<node_id>& ids) const {
  auto gates = *gates_;
  std::erase_if(gates, [&](const auto& gate) { return !ids.contains(gate->member.id); });
  return gates;
}

actor_listing host_directory::hosts_of(const std::string& type) const {
  // Each change of a region's view calls this, so it copies no id.
  const auto regions = index_.find(region_name(type));
  std::vector<std::string_view> ids;
  for (const auto& region : *regions)
    ids.emplace_back(region->member.id);
  std::ranges::sort(ids);
  actor_listing hosts;
  std::ranges::copy_if(*gates_, std::back_inserter(hosts), [&](const auto& gate) {
    return std::ranges::binary_search(ids, std::string_view{gate->member.id});
  });
  return hosts;
}

bool host_directory::has_regions(const std::string& type) const {
  return !index_.find(region_name(type))->empty();
}

expected<listed_actor_ptr> host_directory::member(const node_id& id) const {
  const auto gate =
      std::ranges::find_if(*gates_, [&](const auto& listed) { return listed->member.id == id; });
  if (gate == gates_->end())
    return fail(errc::unreachable, "it is joining or leaving");
  return *gate;
}

bool host_directory::is_accepted(const listed_actor& actor) const {
  // Another incarnation of the member has another connection.
  const auto is_its_gate = [&](const auto& gate) {
    return gate->link == actor.link && gate->member.id == actor.member.id;
  };
  return actor.local || (std::ranges::any_of(*gates_, is_its_gate) && !actor.is_refused());
}

bool host_directory::reports_for(const std::string& type,
                                 const std::function<std::set<std::string>()>& rivals) const {
  const auto hosts = hosts_of(type);
  const auto precedes_this_node = [&](const auto& gate) {
    return gate->member.id < hosts[0]->member.id;
  };
  return !hosts.empty() && hosts[0]->local && std::ranges::none_of(hosts, precedes_this_node)
         && std::ranges::none_of(rivals(), [&](const std::string& rival) {
              return rival < type && !hosts_of(rival).empty();
            });
}

} // namespace caf_gossip
