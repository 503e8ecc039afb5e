#include "caf_gossip/state/message.hpp"

#include <functional>

namespace caf_gossip {

bool is_valid(const state_question& what) {
  return what.ranges.size() <= state_question::ranges_max
         && what.scope.size() <= state_question::ranges_max
         && what.entries.size() <= state_question::entries_max && are_in_order(what.ranges)
         && are_in_order(what.scope)
         && std::ranges::is_sorted(what.entries, {}, &entry_digest::place);
}

bool is_valid(const state_findings& what) {
  return what.different.size() <= 2 * state_question::ranges_max
         && what.wanted.size() <= state_question::entries_max && are_in_order(what.different);
}

bool is_valid(const state_summary& summary) {
  const auto has_valid_ranges = [](const held_writes& held) {
    const auto is_empty = [](const sequence_range& range) { return range.after >= range.last; };
    const auto touch = [](const sequence_range& left, const sequence_range& right) {
      return left.last >= right.after;
    };
    return held.ranges.size() <= held_writes::ranges_max
           && std::ranges::none_of(held.ranges, is_empty)
           && std::ranges::adjacent_find(held.ranges, touch) == held.ranges.end();
  };
  return summary.held.size() <= state_summary::owners_max
         && std::ranges::adjacent_find(summary.held, std::greater_equal{}, &held_writes::owner)
                == summary.held.end()
         && std::ranges::all_of(summary.held, has_valid_ranges)
         && summary.completed.after <= summary.completed.last;
}

bool is_valid(const state_position& what) {
  return what.key.size() <= key_bytes_max
         && (what.owner.empty() ? what.key.empty() : is_valid_node_id(what.owner));
}

} // namespace caf_gossip
