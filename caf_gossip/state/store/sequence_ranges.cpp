#include "caf_gossip/state/store/sequence_ranges.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace caf_gossip {

void add_range(sequence_ranges& ranges, sequence_range added) {
  if (added.after >= added.last)
    return;
  const auto first = std::ranges::lower_bound(ranges, added.after, {}, &sequence_range::last);
  auto end = first;
  for (; end != ranges.end() && end->after <= added.last; ++end)
    added = {std::min(added.after, end->after), std::max(added.last, end->last)};
  ranges.insert(ranges.erase(first, end), added);
  if (ranges.size() > held_writes::ranges_max)
    ranges.erase(ranges.begin() + (prefix_of(ranges) > 0 ? 1 : 0));
  assert(ranges.size() <= held_writes::ranges_max);
}

bool has_sequence(const sequence_ranges& ranges, std::uint64_t sequence) {
  const auto found = std::ranges::lower_bound(ranges, sequence, {}, &sequence_range::last);
  return found != ranges.end() && found->after < sequence;
}

const held_writes* find_owner(const std::vector<held_writes>& held, std::uint64_t owner) {
  const auto found = std::ranges::lower_bound(held, owner, {}, &held_writes::owner);
  return found != held.end() && found->owner == owner ? &*found : nullptr;
}

std::uint64_t prefix_of(const std::vector<held_writes>& held, std::uint64_t owner) {
  const auto* found = find_owner(held, owner);
  return found == nullptr ? 0 : prefix_of(found->ranges);
}

void set_owner(std::vector<held_writes>& held, held_writes item) {
  const auto found = std::ranges::lower_bound(held, item.owner, {}, &held_writes::owner);
  if (found != held.end() && found->owner == item.owner)
    *found = std::move(item);
  else
    held.insert(found, std::move(item));
}

} // namespace caf_gossip
