/// Puts the full library together.
#pragma once

#include "actors/cluster/module/module.hpp"
#include "actors/remoting/links/letters.hpp"

namespace caf_gossip {

[[nodiscard]] extension_factory actor_extensions(letters_factory make_network = make_letters);

} // namespace caf_gossip
