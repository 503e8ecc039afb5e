/// What a region tells the actor of an activation. These messages never leave the process.
#pragma once

#include <string>
#include <vector>

#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

/// See `entity_action::wake`. With `no_wake` it only ends the running turn and a deferred wakeup.
struct wakeup_signal {
  wake_time now = 0;
  std::vector<detail::reminder_id> postponed{};
};

struct passivation_signal {
  passivation_mode mode = passivation_mode::drain;
};

/// Stands in for the entity id in a message that has come through a subscription.
struct publication_mark {
  std::string topic;
};

} // namespace caf_gossip
