/// How CAF writes the notes between a client and a member.
#pragma once

#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/detail/inspect.hpp"
#include "caf_gossip/planes/client_notes.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/mirror/state_mirror.hpp"

namespace caf_gossip {

CAF_GOSSIP_FIELDS(incarnation_state, incarnation, entries)
CAF_GOSSIP_FIELDS(gossip_state, members)
CAF_GOSSIP_FIELDS(mirror_position, watermark, hash)
CAF_GOSSIP_FIELDS(mirror_page, state, next)
CAF_GOSSIP_FIELDS(client_question, number, roster, position, state_hash)
CAF_GOSSIP_FIELDS(client_news, number, roster, members, page, dead)

} // namespace caf_gossip
