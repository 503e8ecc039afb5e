/// The weights and drains of the members, as they are gossiped.
///
/// Placement reads even this node's share from the shared state, so that it never uses a share
/// that the other members cannot see.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/entities/placement/placement_member.hpp"
#include "caf_gossip/state_access.hpp"

namespace caf_gossip::detail {

/// A member with the default share has no such key.
inline constexpr std::string_view share_key = "caf.share";

/// It is on the wire, so its fields never change.
struct published_share {
  std::uint32_t weight = host_share{}.weight;
  bool is_capped = false;
  bool is_draining = false;
  /// Always false. A member of 0.8.0 expects the field.
  bool serves_older_client = false;

  [[nodiscard]] host_share share() const { return {is_draining ? 0 : weight, is_capped}; }

  friend bool operator==(const published_share&, const published_share&) = default;
};

CAF_GOSSIP_FIELDS(published_share, weight, is_capped, is_draining, serves_older_client)

using share_map = std::map<node_id, published_share>;

[[nodiscard]] share_map published_shares(const state_access& node);

/// Sets the shares of the members.
void apply_shares(const share_map& shares, std::vector<placement_member>& members);

} // namespace caf_gossip::detail
