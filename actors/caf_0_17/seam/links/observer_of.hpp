/// Reads which actor a monitor or link notifies.
#pragma once

#include <caf/actor_addr.hpp>
#include <caf/attachable.hpp>

namespace caf_gossip::compat {

/// Returns null for other attachables, such as functors.
[[nodiscard]] const caf::actor_addr* observer_of(const caf::attachable& attached);

} // namespace caf_gossip::compat
