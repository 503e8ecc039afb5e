/// Looks inside the handles that `entity_ref` returns.
#pragma once

#include <caf/actor_control_block.hpp>

#include "caf_gossip/entity_ref.hpp"

namespace caf_gossip {

/// Returns null for any other handle. The result is valid as long as `handle`.
[[nodiscard]] const detail::entity_binding* entity_binding_of(const caf::strong_actor_ptr& handle);

} // namespace caf_gossip
