#include "actors/entities/inspection/unhosted_watch.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include <caf/event_based_actor.hpp>

#include "actors/directory/actor_directory.hpp"
#include "actors/directory/published_actor.hpp"
#include "actors/entities/admission/host_admission.hpp"
#include "actors/entities/entity_services.hpp"
#include "actors/entities/region/published_stats.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/batching_store.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/typed_state.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::string_view unhosted_key = "caf.unhosted";

/// Among the hosts that can poll, the one with the lowest id.
std::optional<node_id> first_polling_host(actor_directory& directory, const std::string& type) {
  const auto regions = directory.index().find(region_name(type));
  const auto gates = directory.index().find(gate_name);
  std::set<node_id> hosts;
  for (const auto& region : *regions)
    hosts.insert(region->member.id);
  std::optional<node_id> first;
  for (const auto& gate : *gates)
    if ((gate->local || gate->revision >= inbox_revision) && hosts.contains(gate->member.id))
      first = std::min(gate->member.id, first.value_or(gate->member.id));
  return first;
}

std::set<std::string> types_with_hosts(const cluster& node, actor_directory& directory) {
  std::set<std::string> types;
  for (const auto& host : published_entity_hosts(node, {}).value_or(std::vector<entity_stats>{}))
    types.insert(host.kind);
  std::erase_if(
      types, [&](const auto& type) { return directory.index().find(region_name(type))->empty(); });
  return types;
}

expected<void> measure_unhosted(inbox_admin& inboxes, const std::set<std::string>& hosted,
                                std::vector<entity_stats>& result) {
  const auto types = inboxes.list_types(hosted, unhosted_watch::types_max);
  if (!types)
    return tl::unexpected<error>{types.error()};
  for (const auto& type : *types) {
    const auto found = inboxes.summarize(type, unhosted_watch::messages_max / types->size());
    if (!found)
      return tl::unexpected<error>{found.error()};
    const bool is_young = found->age_ms && *found->age_ms < unhosted_watch::age_min.count();
    if (found->parked == 0 && (found->waiting == 0 || is_young))
      continue;
    auto& stats = result.emplace_back();
    stats.kind = type;
    stats.inbox_messages = found->waiting;
    stats.parked_messages = found->parked;
    stats.inbox_age_seconds = static_cast<std::uint64_t>(found->age_ms.value_or(0) / 1000);
  }
  return {};
}

} // namespace

void unhosted_watch::schedule() {
  compat::send_after(&manager_, &manager_, interval, directory_call{[this] { poll(); }});
}

bool unhosted_watch::is_responsible(actor_directory& directory) const {
  if (first_polling_host(directory, region_.name()) != region_.own_id())
    return false;
  const auto node = cluster::of(region_.system());
  return std::ranges::none_of(types_with_hosts(node, directory), [&](const std::string& type) {
    return type < region_.name() && first_polling_host(directory, type)
           && published_inbox_database(node, type) == region_.store().identity();
  });
}

void unhosted_watch::poll() {
  const auto* services = entity_services::of(region_.system());
  if (services == nullptr)
    return;
  auto& directory = *services->directory();
  if (!is_responsible(directory)) {
    publish({});
    return schedule();
  }
  const auto found = std::make_shared<std::vector<entity_stats>>();
  jobs_.run(
      [found, inboxes = region_.store().traits().batching->inboxes(),
       hosted = types_with_hosts(cluster::of(region_.system()), directory)] {
        return measure_unhosted(*inboxes, hosted, *found);
      },
      [this, found](const expected<void>& result) {
        if (result) // The region's own scan reports an inbox table that cannot be read.
          publish(*found);
        schedule();
      });
}

void unhosted_watch::publish(const std::vector<entity_stats>& types) {
  stats_response encoded;
  for (const auto& stats : types)
    encoded.types.push_back(encode_stats(stats));
  auto node = cluster::of(region_.system());
  publish_if_changed(node, unhosted_key, region_.name(),
                     types.empty() ? std::nullopt
                                   : std::optional{to_bytes(encoded).value_or(byte_buffer{})});
}

std::vector<entity_stats> published_unhosted_types(const state_access& node) {
  std::vector<entity_stats> result;
  std::set<std::string> seen; // Two hosts report a type while the responsibility moves.
  for (const auto& [watcher, hosts] :
       node.get_merged_map_state(unhosted_key).value_or(merged_map{}))
    for (const auto& [host, bytes] : hosts) {
      const auto published = from_bytes<stats_response>(bytes).value_or(stats_response{});
      for (const auto& encoded : published.types)
        if (auto stats = decode_stats(encoded); stats && seen.insert(stats->kind).second)
          result.emplace_back(std::move(*stats)).member = host;
    }
  return result;
}

} // namespace caf_gossip::detail
