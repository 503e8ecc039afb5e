/// Lets a host of the test kit announce no gate for a while, and then a gate with any revision.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/test_kit.hpp"

namespace caf_gossip::test {

/// The host's peers lack its gate during `meanwhile`. The gate must be the host's first name.
inline void republish_gate(test_cluster& nodes, const node_id& host, std::uint8_t revision,
                           const std::function<void()>& meanwhile) {
  using namespace std::chrono_literals;
  const auto key = map_entry_key(actors_key, "1");
  const auto gate =
      to_bytes(published_actor{gate_name, remoting::gate_number, {}, false, revision});
  const auto state = entity_services::of(nodes.system(host))->state();
  state->with([&](gossiper& core, time_point now) { BOOST_REQUIRE(core.remove_entry(key, now)); });
  nodes.advance(1s);
  meanwhile();
  state->with(
      [&](gossiper& core, time_point now) { BOOST_REQUIRE(core.set_entry(key, *gate, now)); });
  nodes.advance(5s);
}

} // namespace caf_gossip::test
