/// Sets of sequence numbers, as the sorted ranges of `held_writes`.
///
/// A set may forget numbers, which only makes a peer send their entries again. It never gains a
/// number that was not added.
#pragma once

#include <cstdint>
#include <vector>

#include "caf_gossip/state/message.hpp"

namespace caf_gossip {

using sequence_ranges = std::vector<sequence_range>;

/// Beyond `held_writes::ranges_max` it forgets the oldest range, but never the prefix.
void add_range(sequence_ranges& ranges, sequence_range added);

[[nodiscard]] bool has_sequence(const sequence_ranges& ranges, std::uint64_t sequence);

/// Returns the number up to which the set has no gap; 0 if it lacks the first number.
[[nodiscard]] inline std::uint64_t prefix_of(const sequence_ranges& ranges) {
  return ranges.empty() || ranges.front().after > 0 ? 0 : ranges.front().last;
}

/// Returns the numbers from 1 to `last`.
[[nodiscard]] inline sequence_ranges ranges_up_to(std::uint64_t last) {
  return last == 0 ? sequence_ranges{} : sequence_ranges{{0, last}};
}

// These take a list that is sorted by owner.

/// Returns nullptr if the owner is not listed.
[[nodiscard]] const held_writes* find_owner(const std::vector<held_writes>& held,
                                            std::uint64_t owner);
/// Returns the prefix of an owner; 0 if it is not listed.
[[nodiscard]] std::uint64_t prefix_of(const std::vector<held_writes>& held, std::uint64_t owner);
/// Adds or replaces the item of an owner.
void set_owner(std::vector<held_writes>& held, held_writes item);

} // namespace caf_gossip
