#include "actors/entities/types/state_key_check.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>

#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/entities/admission/host_admission.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/topics/topic_registry.hpp"
#include "actors/stores/store_backend.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip {

namespace {

std::size_t count_if_missing(const cluster& node, std::string_view key, std::string_view entry) {
  return node.get_map_state(key, entry).value_or(std::nullopt) ? 0 : 1;
}

std::size_t unpublished_host_keys(const cluster& node, const std::string& type,
                                  bool has_conditional_store, bool marks_write_behind,
                                  bool has_field_names) {
  constexpr std::size_t profile_and_region = 2;
  const auto stats = count_if_missing(node, entity_stats_key, type);
  if (!awaits_admission(node, type))
    return stats;
  return stats + profile_and_region
         + (has_conditional_store ? count_if_missing(node, candidate_profile_key, type) : 0)
         + (marks_write_behind ? count_if_missing(node, write_behind_key, type) : 0)
         + (has_field_names ? count_if_missing(node, field_names_key, type) : 0);
}

std::size_t reserved_keys(entity_services& owner) {
  return owner.topics()->reserved_relays() + owner.directory()->local().reserved_keys();
}

std::size_t unpublished_keys(entity_services& owner, const cluster& node) {
  auto count = reserved_keys(owner);
  for (const auto& known : owner.entities().all())
    if (const auto& type = known.region->config(); known.region->type().make)
      count += unpublished_host_keys(node, type.type, type.store == store_kind::conditional,
                                     type.has_groups && !type.has_effects(),
                                     !known.region->type().field_names.empty());
  return count;
}

std::size_t claimed_state_keys(entity_services& owner, const cluster& node) {
  const auto actor_names = owner.directory()->index().size(); // All are local before the start.
  const auto used = owner.state()->read(
      [&](const gossiper& core) { return core.require_running() ? core.own_keys() : actor_names; });
  return used + unpublished_keys(owner, node);
}

} // namespace

expected<void> check_free_keys(entity_services& owner, const cluster& node,
                               const std::string& subject, std::size_t needed) {
  const auto limit = owner.status()->state_keys_max;
  const auto used = claimed_state_keys(owner, node);
  if (used + needed <= limit)
    return {};
  return fail(errc::limit_reached, "cannot host " + subject + ": this node uses "
                                       + std::to_string(used) + " of " + std::to_string(limit)
                                       + " state keys and needs " + std::to_string(needed)
                                       + " more; raise gossip.state-keys-max on all nodes");
}

expected<void> check_keys_for_host(entity_services& owner, const cluster& node,
                                   const std::string& type, const entity_options& options,
                                   bool has_field_names) {
  if (owner.entities().hosting_manager(type))
    return {}; // A repeated registration has its own error.
  const auto store = store_traits::of(options.store.get());
  const bool marks_write_behind =
      store.transactional != nullptr && options.save_after != entity_options::write_through;
  return check_free_keys(owner, node, "the entity type " + in_quotes(type),
                         unpublished_host_keys(node, type, store.conditional != nullptr,
                                               marks_write_behind, has_field_names));
}

bool are_free_keys_claimed(caf::actor_system& sys, std::size_t free_keys) {
  auto* const owner = entity_services::of(sys);
  if (owner == nullptr)
    return false;
  // Far from the limit, a bound saves the lookups for each type.
  constexpr std::size_t keys_per_type_max = 7;
  const auto hosted = static_cast<std::size_t>(
      std::ranges::count_if(owner->entities().all(), [](const auto& known) {
        return known.region->type().make != nullptr;
      }));
  if (free_keys > hosted * keys_per_type_max + reserved_keys(*owner))
    return false;
  const auto node = cluster::of(sys);
  const auto claimed = unpublished_keys(*owner, node);
  return claimed > 0 && claimed >= free_keys;
}

} // namespace caf_gossip
