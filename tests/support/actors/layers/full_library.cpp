#include "actors/entities/module/actor_extensions.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

extension_factory linked_extensions(const deterministic_actors& world) {
  return actor_extensions(caf_gossip::detail::virtual_letters_on(world.wires));
}

} // namespace caf_gossip::test
