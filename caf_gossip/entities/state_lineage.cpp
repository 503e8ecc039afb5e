#include "caf_gossip/entities/state_lineage.hpp"

namespace caf_gossip {

bool state_lineage::descends_from(write_tag ancestor) const {
  return ancestor == stored || own.contains(ancestor)
         || std::ranges::any_of(earlier,
                                [&](const tag_range& range) { return range.contains(ancestor); });
}

void state_lineage::branch(write_tag first) {
  if (earlier.size() >= earlier_max)
    earlier.erase(earlier.begin() + 1); // The first range has the origin.
  earlier.push_back(own);
  own = {first, first};
}

} // namespace caf_gossip
