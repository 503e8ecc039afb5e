// Loads the full library into an actor system of CAF 1.x.
#include <caf/init_global_meta_objects.hpp>

#include "actors/caf_1/remoting/links/stream_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/module/actor_extensions.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/errors.hpp"

static_assert(caf::id_block::caf_gossip_streams::end <= caf::id_block::caf_gossip_seam::begin);

namespace caf_gossip {

void node_module::init_global_meta_objects() {
  member_module::init_global_meta_objects();
  caf::init_global_meta_objects<public_actor_types>();
  caf::init_global_meta_objects<caf::id_block::caf_gossip_remoting>();
  caf::init_global_meta_objects<caf::id_block::caf_gossip_actors>();
  caf::init_global_meta_objects<caf::id_block::caf_gossip_actors_local>();
  caf::init_global_meta_objects<caf::id_block::caf_gossip_streams>();
}

void node_module::add_module_options(caf::actor_system_config& cfg) {
  member_module::add_module_options(cfg);
  compat::pass_to_module(cfg, {{}, actor_extensions()});
}

namespace {

/// CAF's table of types must not grow while an actor system runs.
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): only if there is no memory
[[maybe_unused]] const bool has_actor_types = (node_module::init_global_meta_objects(), true);

} // namespace

/// The call makes a static link include the initializer above.
void add_actor_types(caf::actor_system_config&) {}

} // namespace caf_gossip
