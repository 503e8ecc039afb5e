/// Three nodes with `in-partition=majority`, and a factory for a singleton.
#pragma once

#include "tests/actors/entities/entity_fixture.hpp"

namespace caf_gossip::test {

inline caf::actor spawn_boss(caf::actor_system& sys) {
  return spawn_role(sys, [](caf::event_based_actor*) { return caf::behavior{[](int) {}}; });
}

struct majority_fixture : entity_fixture {
  majority_fixture() : entity_fixture("majority") { world.advance(4s); } // the founder's wait
};

} // namespace caf_gossip::test
