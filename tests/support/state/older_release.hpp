/// Makes a simulated node exchange state as 0.7.0 does.
#pragma once

#include <variant>

#include "simulator/message.hpp"

namespace caf_gossip::test {

/// For each message from or to that node. A node that never sees a summary sends whole deltas, and
/// only broadcasts its writes.
inline void remove_summary(sim_message& message) {
  if (auto* state = std::get_if<state_payload>(&message.body))
    std::visit([](auto& payload) { payload.summary.reset(); }, *state);
}

} // namespace caf_gossip::test
