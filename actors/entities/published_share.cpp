#include "actors/entities/published_share.hpp"

#include <algorithm>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

namespace {

published_share share_published_by(const placement_member& entry, const share_map& shares) {
  const auto found = shares.find(entry.member.id);
  return found == shares.end() ? published_share{} : found->second;
}

} // namespace

share_map published_shares(const state_access& node) {
  return node.get<published_share>(share_key).value_or(share_map{});
}

void apply_shares(const share_map& shares, std::vector<placement_member>& members) {
  const auto serves_older_client = [&](const placement_member& entry) {
    return share_published_by(entry, shares).serves_older_client;
  };
  if (std::ranges::none_of(members, serves_older_client))
    for (auto& entry : members)
      entry.share = share_published_by(entry, shares).share();
}

std::string why_shares_are_ignored(const share_map& shares,
                                   const std::vector<placement_member>& members) {
  for (const auto& entry : members)
    if (!entry.is_compact || share_published_by(entry, shares).serves_older_client)
      return "weights, caps and drains have no effect, because member " + in_quotes(entry.member.id)
             + (entry.is_compact ? " has recently served a client" : " runs a version")
             + " older than 0.5.0";
  return "";
}

} // namespace caf_gossip::detail
