/// Shrinks a large delta to the members whose entries a peer lacks.
///
/// A peer has usually got most of a delta from others, above all after a join, when it has
/// acknowledged nothing. So a round first compares one hash sum for each member, like the digests
/// of Scuttlebutt. The messages are those of state repair, which older releases respond to.
#pragma once

#include <vector>

#include "caf_gossip/base/gossip/hash_ranges.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/state_store.hpp"

namespace caf_gossip::detail {

/// The scope of a question that belongs to a round. The response to a question has no delta.
inline constexpr hash_range round_scope{0, 0, 0};

[[nodiscard]] bool is_worth_a_digest(const gossip_state& delta);

/// Returns the sorted ranges of the members in `delta`, at most `state_question::ranges_max`.
[[nodiscard]] std::vector<hash_range> owner_digest(const state_store& store,
                                                   const gossip_state& delta);

/// Removes the live entries of each member whose current sum the peer has confirmed. Sums do not
/// cover tombstones, so these stay.
void remove_confirmed(gossip_state& delta, const state_store& store,
                      const std::vector<hash_range>& digest, const state_findings& findings);

} // namespace caf_gossip::detail
