#include "actors/remoting/directory/zone_preference.hpp"

#include <algorithm>

namespace caf_gossip {

std::shared_ptr<const actor_listing>
zone_preference::sorted(std::shared_ptr<const actor_listing> listing) const {
  if (!is_enabled() || listing->size() < 2)
    return listing;
  auto result = std::make_shared<actor_listing>(*listing);
  std::stable_partition(result->begin(), result->end(), [this](const listed_actor_ptr& actor) {
    return prefers(actor->member.id).value_or(false);
  });
  return result;
}

} // namespace caf_gossip
