/// What the membership of a node tells the node's tables.
#pragma once

#include "caf_gossip/base/seat_view.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip::detail {

/// Requires that the node has joined.
[[nodiscard]] table_members table_members_of(const membership_snapshot& membership);

} // namespace caf_gossip::detail
