/// Reads which actor a monitor or link notifies. The header for 0.17 has the comments.
#pragma once

#include <caf/actor_addr.hpp>
#include <caf/attachable.hpp>

namespace caf_gossip::compat {

[[nodiscard]] const caf::actor_addr* observer_of(const caf::attachable& attached);

} // namespace caf_gossip::compat
