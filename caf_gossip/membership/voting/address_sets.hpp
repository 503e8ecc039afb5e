/// Voter sets that only list addresses: the first set of a cluster, and every set beside a voter
/// that runs 0.8.0. Their members recognize them by the digest alone.
#pragma once

#include <cstdint>

#include "caf_gossip/membership/voting/attendance.hpp"

namespace caf_gossip::detail {

/// Never 0.
[[nodiscard]] std::uint64_t digest_of_addresses(const voting_view& members);

/// Returns the set of these members, without a generation. The absent voters of `committed` leave
/// vacant seats, and each member without a seat fills one before the set grows.
[[nodiscard]] voter_configuration address_set_of(const voting_view& members,
                                                 const voter_configuration& committed);

/// Do the members need a new set? An unreachable voter alone changes nothing.
[[nodiscard]] bool is_address_set_outdated(const voter_configuration& committed,
                                           const voting_view& members);

/// Adds the members that must have a seat in a set that this node knows only from their votes.
void name_known_voters(voter_configuration& incomplete, const voting_view& members);

} // namespace caf_gossip::detail
