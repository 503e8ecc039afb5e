#include "actors/entities/shares/share_commands.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "actors/entities/hosts/entity_peers.hpp"
#include "actors/entities/hosts/published_share.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/shares/own_share.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/placement/shard_owners.hpp"

namespace caf_gossip::detail {

namespace {

void add_region_status(const cluster& node, shard_region& region, host_status& status) {
  entity_census stats;
  bool is_empty = true;
  region.decide([&](const entity_core& core, time_point) {
    stats = core.stats();
    is_empty = core.is_empty();
  });
  status.shards += stats.slots;
  status.incoming += stats.coming.size();
  status.outgoing += stats.going.size();
  if (!status.is_draining)
    return;
  const auto view = current_entity_view(node, *region.services().directory(), region.name());
  const auto successors = std::ranges::count_if(view.living(), [&](const placement_member& entry) {
    return entry.is_host && entry.share.weight > 0 && entry.member.id != view.membership->self.id;
  });
  if (view.is_joined && successors == 0 && status.problem.empty())
    status.problem = "no other host can take the entity type " + in_quotes(region.name())
                     + "; start another host, or undo another drain";
  const bool keeps_replicas =
      successors > 0 && std::cmp_less_equal(successors, region.config().replicas);
  status.keeps_replicas = status.keeps_replicas || keeps_replicas;
  status.is_drained = status.is_drained && (is_empty || keeps_replicas);
}

/// Returns the status that this host has, or would have, with `share`.
host_status status_with_share(const cluster& node, const entity_services& services,
                              const published_share& share) {
  host_status status{share.weight, share.is_capped, share.is_draining, share.is_draining};
  for (const auto& type : services.entities().all())
    if (type.region->type().make)
      add_region_status(node, *type.region, status);
  if (!status.problem.empty() || status.shards + status.incoming + status.outgoing > 0)
    status.is_drained = false;
  return status;
}

} // namespace

expected<host_status> execute_share_request(caf::actor_system& sys, const share_request& request) {
  const auto node = cluster::of(sys);
  const auto* services = entity_services::of(sys);
  if (services == nullptr && cluster_module::of(sys) != nullptr)
    return missing_full_library("this call");
  if (services == nullptr || !services->status())
    return fail(errc::not_started, "this node is not running");
  if (is_client(*services->status()))
    return not_for_clients("host entities");
  if (request.weight && (*request.weight == 0 || *request.weight > shard_owners::weight_max))
    return fail(errc::invalid_argument,
                "the weight is " + std::to_string(*request.weight) + "; expected 1 to "
                    + std::to_string(shard_owners::weight_max) + ", or a drain for no shards");
  if (request.is_draining.value_or(false))
    if (const auto planned = status_with_share(node, *services, {.is_draining = true});
        !planned.problem.empty())
      return fail(errc::invalid_state, "cannot drain: " + planned.problem);
  const auto edit = [&](published_share& share) {
    share.weight = request.weight.value_or(share.weight);
    share.is_draining = request.is_draining.value_or(share.is_draining);
  };
  return services->entities().share().update(sys, edit).map(
      [&](const published_share& share) { return status_with_share(node, *services, share); });
}

std::vector<finding> share_findings(caf::actor_system& sys) {
  std::vector<finding> result;
  for (const auto& [host, published] : published_shares(cluster::of(sys)))
    if (published.is_draining)
      result.push_back(
          {"host " + in_quotes(host) + " is draining or drained",
           "see `gossipctl hosts`; stop the host, or run `gossipctl drain --undo HOST`"});
  return result;
}

} // namespace caf_gossip::detail
