/// Spawns actors for other nodes. The actor system does not wait for these actors: they terminate
/// with the module.
///
/// Threads: any. `mutex_` is a leaf.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <utility>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/state/actor_counter.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/messages/directory_messages.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

class remote_spawner : public std::enable_shared_from_this<remote_spawner> {
public:
  remote_spawner(std::weak_ptr<actor_directory> directory, std::shared_ptr<actor_counter> counter)
      : directory_(std::move(directory)), counter_(std::move(counter)) {}

  /// Errors: invalid_argument, already_stopped, and those of `actor_directory::publish`.
  expected<spawned_at_gate> spawn(spawn_at_gate& request, detail::execution_unit* ctx);
  /// Unlike `terminate_all`, it lets them read their mailboxes first.
  void dismiss_all();
  void terminate_all();

private:
  void track(const caf::strong_actor_ptr& actor);

  const std::weak_ptr<actor_directory> directory_;
  const std::shared_ptr<actor_counter> counter_;
  std::mutex mutex_;
  std::map<caf::actor_id, caf::weak_actor_ptr> running_;
};

} // namespace caf_gossip
