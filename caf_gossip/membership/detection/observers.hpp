/// Which members observe a member: a function of the member table, so all members agree on it.
///
/// All members stand on one ring, sorted by the hash of their ids. The observers of a member in the
/// unnamed zone are its successors. Of the observers of a member in a named zone, half are in other
/// zones, so that they outlive its zone, and half are in its own zone.
///
/// Invariant: a member in the unnamed zone observes exactly its predecessors.
#pragma once

#include <cstddef>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/membership/members/member_table.hpp"

namespace caf_gossip {

/// Observers are chosen among this many times as many successors. That bounds the load on the
/// members of a small zone.
inline constexpr std::size_t observer_window_factor = 4;

/// Returns `count` active members, or all others if there are fewer, in the order of the ring.
[[nodiscard]] std::vector<const member_entry*>
observers_of(const member_table& table, const node_id& subject, std::size_t count);

/// Returns the active members that have `observer` among their `count` observers.
[[nodiscard]] std::vector<const member_entry*>
subjects_of(const member_table& table, const node_id& observer, std::size_t count);

} // namespace caf_gossip
