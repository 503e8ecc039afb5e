/// What nodes send each other about entities.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>

#include <caf/deserializer.hpp>
#include <caf/detail/network_order.hpp>
#include <caf/serializer.hpp>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/outcome.hpp"
#include "caf_gossip/entities/slot.hpp"
#include "caf_gossip/fields.hpp"

namespace caf_gossip {

/// Stands before what two processes send each other through their gates. Recalls need no `from`.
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
                  refused, problem, has_run)

/// Each letter has a head, and CAF makes several virtual calls for each number. So this hands over
/// the same bytes at once.
template <class Inspector>
requires std::derived_from<Inspector, caf::serializer> || std::derived_from<Inspector,
                                                                            caf::deserializer>
typename Inspector::result_type inspect(Inspector& f, letter_head& whole) {
  using caf::detail::to_network_order; // and back
  auto& [key, origin, number, deadline, may_be_seen] = whole;
  struct {
    std::uint64_t origin, number, deadline;
    std::uint8_t may_be_seen;
  } raw{to_network_order(origin), to_network_order(number),
        to_network_order(static_cast<std::uint64_t>(deadline)), may_be_seen};
  if (auto failed = f.apply(key))
    return failed;
  auto failed = f.apply_raw(3 * sizeof(std::uint64_t) + 1, &raw);
  if constexpr (Inspector::writes_state) {
    origin = to_network_order(raw.origin);
    number = to_network_order(raw.number);
    deadline = static_cast<std::int64_t>(to_network_order(raw.deadline));
    may_be_seen = raw.may_be_seen != 0;
  }
  return failed;
}

} // namespace caf_gossip
