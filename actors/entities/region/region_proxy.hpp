/// The handle of an entity type, which users hold and hosts publish.
#pragma once

#include <memory>

#include <caf/actor_control_block.hpp>

namespace caf_gossip {

class shard_region;

[[nodiscard]] caf::strong_actor_ptr make_region_proxy(const std::shared_ptr<shard_region>& region);
/// Returns nullptr unless the handle is such a proxy, with or without `traced`.
[[nodiscard]] std::shared_ptr<shard_region> region_of(const caf::strong_actor_ptr& handle);

} // namespace caf_gossip
