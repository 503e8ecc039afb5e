#include "actors/remoting/directory/zone_preference.hpp"

#include <algorithm>

#include "actors/remoting/directory/member_memo.hpp"

namespace caf_gossip {

std::shared_ptr<const actor_listing>
zone_preference::sorted(std::shared_ptr<const actor_listing> listing) const {
  if (!is_enabled() || listing->size() < 2)
    return listing;
  auto result = std::make_shared<actor_listing>(*listing);
  member_memo is_preferred{[this](const node_id& id) { return prefers(id).value_or(false); }};
  std::stable_partition(result->begin(), result->end(), [&](const listed_actor_ptr& actor) {
    return is_preferred.holds_for(actor->member.id);
  });
  return result;
}

} // namespace caf_gossip
