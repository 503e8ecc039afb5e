/// What the cluster remembers of one dead member.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "caf_gossip/base/labels.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/members/cause.hpp"

namespace caf_gossip {

/// A death only moves to a later state. It has ended in each state but the first.
enum class death_state : std::uint8_t {
  open,
  /// A new member with the same roles has taken its place. That may have been a scale-up instead.
  replaced,
  /// An operator has confirmed that the member is permanently down.
  dismissed,
  /// A later incarnation has the member's id or address, or the member had left gracefully.
  resolved,
};

struct death_record {
  member_ref member;
  death_state state = death_state::open;
  /// The members, vacancies and open deaths with the same roles at that time, including this one.
  /// 0 once it has ended.
  std::uint64_t cluster_size = 0;

  // Each node keeps its own observation of the other fields.

  unix_time died_at{};
  unix_time ended_at{};
  cause why{};
  /// The zone and the labels are empty once the death has ended.
  std::string zone{};
  std::vector<std::string> roles{};
  label_map labels{};

  friend bool operator==(const death_record&, const death_record&) = default;
};

/// The order of two records of one node id. Merging keeps the greater, so nodes converge.
[[nodiscard]] inline bool supersedes(const death_record& lhs, const death_record& rhs) {
  return std::tie(lhs.member.incarnation, lhs.state, lhs.cluster_size)
         > std::tie(rhs.member.incarnation, rhs.state, rhs.cluster_size);
}

} // namespace caf_gossip
