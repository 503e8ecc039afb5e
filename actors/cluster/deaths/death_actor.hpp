/// The actor that publishes this node's list of deaths, and saves it in the state directory.
#pragma once

#include <memory>
#include <string>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>

#include "actors/cluster/deaths/death_tracker.hpp"
#include "actors/cluster/events/event_stream_actor.hpp"
#include "actors/cluster/membership/saved_state/state_folder.hpp"

namespace caf_gossip {

struct death_actor_context {
  std::shared_ptr<death_tracker> tracker;
  std::string cluster_name;
  /// Null without a state directory.
  std::shared_ptr<const state_folder> folder;
  /// Gets a `security_warning` if the file cannot be read or written.
  event_stream_actor_handle events;
};

/// Restores the saved deaths first. The actor gets no message while the list is empty. With a state
/// directory it has a thread of its own, because it blocks while it writes.
[[nodiscard]] caf::actor spawn_death_actor(caf::actor_system& sys, death_actor_context context);

} // namespace caf_gossip
