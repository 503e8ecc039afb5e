/// The ids of the internal message types of entities. A type travels under the name
/// that is spelled here.
#pragma once

#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/messages/call_messages.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/feed_messages.hpp"
#include "actors/entities/messages/inbox_messages.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "actors/remoting/messages/type_ids.hpp"
#include "caf_gossip/entity_info.hpp"
#include "caf_gossip/entity_inspection.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/feed_event.hpp"
#include "caf_gossip/refused.hpp"
#include "caf_gossip/retry_after.hpp"

namespace caf_gossip {

/// The public types of remoting and entities, as an id block.
struct public_actor_types {
  static constexpr caf::type_id_t begin = public_cluster_types::end;
  static constexpr caf::type_id_t end = caf::id_block::caf_gossip::end;
};

} // namespace caf_gossip

CAF_BEGIN_TYPE_ID_BLOCK(caf_gossip_actors, caf_gossip_remoting::end)

CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::letter_head))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::placement_head))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::letter_recall))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::letters_recalled))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::entity_command))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::key_batch_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::key_batch))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::report_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::host_report))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::resume_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::pause_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::change_count))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::stats_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::stats_response))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::keyed_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::keyed_response))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::detail::entity_notice))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::json_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::json_response))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::share_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::host_status))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::inbox_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::inbox_response))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::inbox_notice))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::call_origin))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::calls_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::calls_response))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::traced_header))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::detail::feed_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::detail::feed_response))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::attempts_request))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::attempts_response))
CAF_ADD_TYPE_ID(caf_gossip_actors, (caf_gossip::accept_loss_request))

CAF_END_TYPE_ID_BLOCK(caf_gossip_actors)

// These never leave the process. Only CAF 1.x needs their ids.
CAF_BEGIN_TYPE_ID_BLOCK(caf_gossip_actors_local, caf_gossip_actors::end)

CAF_ADD_TYPE_ID(caf_gossip_actors_local, (caf_gossip::publication_mark))
CAF_ADD_TYPE_ID(caf_gossip_actors_local, (caf_gossip::wakeup_signal))
CAF_ADD_TYPE_ID(caf_gossip_actors_local, (caf_gossip::passivation_signal))
CAF_ADD_TYPE_ID(caf_gossip_actors_local, (caf_gossip::durable_signal))
CAF_ADD_TYPE_ID(caf_gossip_actors_local, (caf_gossip::suspend_signal))
CAF_ADD_TYPE_ID(caf_gossip_actors_local, (caf_gossip::resume_signal))

CAF_END_TYPE_ID_BLOCK(caf_gossip_actors_local)

static_assert(caf::id_block::caf_gossip_actors_local::end
              <= caf::id_block::caf_gossip_transport::begin);

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::publication_mark)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::wakeup_signal)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::passivation_signal)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::durable_signal)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::suspend_signal)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::resume_signal)
