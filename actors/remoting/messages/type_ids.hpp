/// The ids of the internal message types of remoting. A type travels under the name that is spelled
/// here.
#pragma once

#include "actors/cluster/messages/type_ids.hpp"
#include "actors/remoting/messages/directory_messages.hpp"
#include "actors/remoting/messages/topic_messages.hpp"
#include "caf_gossip/ask_all.hpp"

CAF_BEGIN_TYPE_ID_BLOCK(caf_gossip_remoting, caf_gossip_local::end)

CAF_ADD_TYPE_ID(caf_gossip_remoting, (caf_gossip::directory_tick))
CAF_ADD_TYPE_ID(caf_gossip_remoting, (caf_gossip::spawn_at_gate))
CAF_ADD_TYPE_ID(caf_gossip_remoting, (caf_gossip::spawned_at_gate))
CAF_ADD_TYPE_ID(caf_gossip_remoting, (caf_gossip::farewell))
CAF_ADD_TYPE_ID(caf_gossip_remoting, (caf_gossip::hand_over))
CAF_ADD_TYPE_ID(caf_gossip_remoting, (caf_gossip::topic_publication))
CAF_ADD_TYPE_ID(caf_gossip_remoting, (caf_gossip::client_subscription))
CAF_ADD_TYPE_ID(caf_gossip_remoting, (caf_gossip::subscription_claim))
CAF_ADD_TYPE_ID(caf_gossip_remoting, (caf_gossip::subscription_backlog))
CAF_ADD_TYPE_ID(caf_gossip_remoting, (caf_gossip::subscription_grant))

CAF_END_TYPE_ID_BLOCK(caf_gossip_remoting)
