/// What nodes send each other about entities.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/outcome.hpp"
#include "caf_gossip/entities/slot.hpp"
#include "caf_gossip/fields.hpp"

namespace caf_gossip {

/// Stands before what the placements of two members send each other, through their gates.
struct placement_head {
  std::string kind;
  member_ref from;
};

/// Follows the letters that a `letter_recall` has brought back.
struct letters_recalled {
  std::uint64_t number = 0;
};

/// Members publish an `entity_census` for each kind that they run, as a map under this key.
inline constexpr std::string_view census_key = "caf.census";

CAF_GOSSIP_FIELDS(placement_head, kind, from)
CAF_GOSSIP_FIELDS(slot_version, epoch, changes)
CAF_GOSSIP_FIELDS(entity_state, version, bytes)
CAF_GOSSIP_FIELDS(slot_states, slot, version, base, states)
CAF_GOSSIP_FIELDS(claimed_slot, slot, claim, has, won_by, base, is_copied)
CAF_GOSSIP_FIELDS(slot_claim, slots, members)
CAF_GOSSIP_FIELDS(granted_slot, slot, claim, newest, has_remains)
CAF_GOSSIP_FIELDS(slot_grant, slots, contents, remains)
CAF_GOSSIP_FIELDS(slot_contents, number, slots)
CAF_GOSSIP_FIELDS(slot_change, slot, version, key, state)
CAF_GOSSIP_FIELDS(copied_slot, slot, version)
CAF_GOSSIP_FIELDS(slots_copied, number, slots)
CAF_GOSSIP_FIELDS(slot_echo, number, is_answer)
CAF_GOSSIP_FIELDS(letter_head, key, origin, number, deadline, may_be_seen)
CAF_GOSSIP_FIELDS(letter_recall, origin, number, slots)
CAF_GOSSIP_FIELDS(letters_recalled, number)
CAF_GOSSIP_FIELDS(entity_census, kind, member, running, states, slots, coming, going, waiting,
                  refused, problem)

} // namespace caf_gossip
