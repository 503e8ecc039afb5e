/// The table actor: the shell of all replicas of a node. It passes messages, members and time to
/// them, carries out their outcomes, and offers their calls as messages.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "actors/cluster/membership/seat_requests.hpp"
#include "actors/cluster/tables/journal_writer.hpp"
#include "actors/cluster/tables/table_network.hpp"
#include "actors/cluster/tables/table_registry.hpp"
#include "actors/cluster/threads/actor_thread.hpp"

namespace caf_gossip {

struct table_actor_context {
  std::shared_ptr<table_registry> registry;
  std::shared_ptr<table_network> network;
  std::shared_ptr<shared_view> view;
  std::optional<seat_requests> seats;
  /// Nothing without a state directory.
  std::optional<journal_writer> journals;
  /// Is called after each step, in which a table may have loaded.
  std::function<void()> notify_progress;
};

/// The actor starts with its first message. Besides the handle's messages it takes `outcome_ready`
/// as a wake-up, and `prepare_leave`, to which it responds when all tables are handed over.
[[nodiscard]] table_actor_handle spawn_table_actor(caf::actor_system& sys,
                                                   table_actor_context context,
                                                   std::shared_ptr<actor_thread> thread);

} // namespace caf_gossip
