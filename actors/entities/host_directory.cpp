#include "actors/entities/host_directory.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <vector>

#include "actors/entities/entity_services.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"

namespace caf_gossip {

namespace {

template <class Condition>
listed_actor_ptr first_gate(const actor_listing& gates, const Condition& condition) {
  const auto gate = std::ranges::find_if(gates, condition);
  return gate == gates.end() ? nullptr : *gate;
}

} // namespace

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

expected<listed_actor_ptr> host_directory::member(const node_id& id, capability needed) const {
  auto gate = first_gate(*gates_, [&](const auto& listed) { return listed->member.id == id; });
  if (!gate)
    return fail(errc::unreachable, "it is joining or leaving");
  if (!gate->supports(needed))
    return fail(errc::wrong_protocol, "it runs an earlier version of caf_gossip");
  return gate;
}

std::optional<std::uint8_t> host_directory::revision_of(const listed_actor& actor) const {
  if (actor.local)
    return remoting_revision;
  // Another incarnation of the member has another connection.
  const auto gate = first_gate(*gates_, [&](const auto& listed) {
    return listed->link == actor.link && listed->member.id == actor.member.id;
  });
  return gate ? std::optional{gate->revision} : std::nullopt;
}

bool host_directory::all_support(capability needed) const {
  return std::ranges::all_of(*gates_, [&](const auto& gate) { return gate->supports(needed); });
}

listed_actor_ptr host_directory::host_without(const std::string& type, capability needed) const {
  if (all_support(needed)) // Each durable request asks, so the usual case reads no region.
    return nullptr;
  return first_gate(hosts_of(type), [&](const auto& gate) { return !gate->supports(needed); });
}

bool host_directory::reports_for(const std::string& type,
                                 const std::function<std::set<std::string>()>& rivals) const {
  const auto hosts = hosts_of(type);
  const auto precedes_this_node = [&](const auto& gate) {
    return gate->supports(capability::inbox_commands) && gate->member.id < hosts[0]->member.id;
  };
  return !hosts.empty() && hosts[0]->local && std::ranges::none_of(hosts, precedes_this_node)
         && std::ranges::none_of(rivals(), [&](const std::string& rival) {
              return rival < type && first_with(hosts_of(rival), capability::inbox_commands);
            });
}

listed_actor_ptr first_with(const actor_listing& gates, capability needed) {
  return first_gate(gates, [&](const auto& gate) { return gate->supports(needed); });
}

} // namespace caf_gossip
