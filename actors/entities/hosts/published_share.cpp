#include "actors/entities/hosts/published_share.hpp"

namespace caf_gossip::detail {

share_map published_shares(const state_access& node) {
  return node.get<published_share>(share_key).value_or(share_map{});
}

void apply_shares(const share_map& shares, std::vector<placement_member>& members) {
  for (auto& entry : members)
    if (const auto published = shares.find(entry.member.id); published != shares.end())
      entry.share = published->second.share();
}

} // namespace caf_gossip::detail
