/// The ids of the cluster layer's internal message types.
#pragma once

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/type_id.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "caf_gossip/detail/type_ids.hpp"
#include "caf_gossip/table_messages.hpp"
#include "caf_gossip/transport_actor.hpp"

namespace caf_gossip {

/// The public types of this layer, as an id block.
struct public_cluster_types {
  static constexpr caf::type_id_t begin = caf::id_block::caf_gossip::begin;
  static constexpr caf::type_id_t end = caf::type_id<actor_up>::value;
};

} // namespace caf_gossip

CAF_BEGIN_TYPE_ID_BLOCK(caf_gossip_internal, caf_gossip::end)

CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::leave_finished))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::loop_tick))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::start_membership))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::shut_down_membership))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::leave_cluster))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::run_round))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::core_tick))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::frames_arrived))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::outcome_ready))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::autostart_gossip))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::prepare_leave))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::dismiss_subscribers))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::enable_voting))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::flush_topology))
CAF_ADD_TYPE_ID(caf_gossip_internal, (caf_gossip::announce_tables))

CAF_END_TYPE_ID_BLOCK(caf_gossip_internal)

// These never leave the process. Only CAF 1.x needs their ids.
CAF_BEGIN_TYPE_ID_BLOCK(caf_gossip_local, caf_gossip_internal::end)

CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::seeds_looked_up))
CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::follow_upstream))
CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::client_refused))
CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::name_answered))
CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::transport_started))
CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::transport_stopped))
CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::publish_events))
CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::directory_call))
CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::reserved_subscription))
CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::consensus_due))
CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::local_box))
CAF_ADD_TYPE_ID(caf_gossip_local, (caf_gossip::frame_sent))

CAF_END_TYPE_ID_BLOCK(caf_gossip_local)

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::seeds_looked_up)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::follow_upstream)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::client_refused)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::name_answered)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::transport_started)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::transport_stopped)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::frame_sent)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::publish_events)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::directory_call)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::reserved_subscription)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::consensus_due)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::local_box)
