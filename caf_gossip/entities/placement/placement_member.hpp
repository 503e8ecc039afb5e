/// What placement knows of a member.
#pragma once

#include <cstdint>
#include <string>

#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {

namespace detail {

/// How many shards a host asks for. It can change while the members stay the same.
struct host_share {
  /// Relative to the other hosts. 0 = the host is drained.
  std::uint32_t weight = 100;
  /// The host owns at most an eighth more than its weight's part of the shards, rounded up.
  bool is_capped = false;

  friend bool operator==(const host_share&, const host_share&) = default;
};

} // namespace detail

/// A living member as this node sees it, without its port. Suspects count as living.
struct placement_member {
  member_ref member;
  /// It may own shards. A leaving member may not.
  bool is_host = false;
  /// Empty = the unnamed zone.
  std::string zone{};
  detail::host_share share{};
  /// The host of its address.
  std::string machine{};

  friend bool operator==(const placement_member&, const placement_member&) = default;
};

} // namespace caf_gossip
