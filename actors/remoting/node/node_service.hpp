/// The actor that takes the requests of peers to the node itself, published as `caf.gate`: drain
/// requests, remote spawns, subscriptions of clients, and the messages of the upper layer.
///
/// Threads: a reader thread or the service thread, never a worker. Remote spawns call the program's
/// factories, which may block, so another actor on CAF's scheduler takes them.
#pragma once

#include <memory>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "actors/cluster/threads/actor_thread.hpp"
#include "actors/remoting/extension/upper_layer.hpp"
#include "actors/remoting/node/remote_spawner.hpp"
#include "actors/remoting/topics/topic_registry.hpp"

namespace caf_gossip {

struct node_service_context {
  std::shared_ptr<remote_spawner> spawner;
  std::shared_ptr<topic_registry> topics;
  std::shared_ptr<const upper_layer> upper;
  /// Gets the drain requests.
  caf::weak_actor_ptr directory_actor;
  /// Null on CAF's test scheduler.
  std::shared_ptr<actor_thread> thread;
};

[[nodiscard]] caf::strong_actor_ptr spawn_node_service(caf::actor_system& sys,
                                                       node_service_context context);

} // namespace caf_gossip
