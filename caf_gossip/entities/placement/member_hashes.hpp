/// A membership view as a claim names it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/entities/placement/placement_member.hpp"

namespace caf_gossip::detail {

[[nodiscard]] inline std::uint64_t member_hash(const member_ref& member) {
  return mix(hash_bytes(member.id.data(), member.id.size()), member.incarnation);
}

struct member_hashes {
  /// A claim may have only one of the two.
  std::vector<std::uint64_t> sorted;
  std::uint64_t digest = 0;

  [[nodiscard]] static member_hashes of(const std::vector<placement_member>& members) {
    member_hashes result{{}, 1};
    result.sorted.reserve(members.size());
    for (const auto& entry : members)
      result.sorted.push_back(member_hash(entry.member));
    std::ranges::sort(result.sorted);
    for (const auto hash : result.sorted)
      result.digest = mix(result.digest, hash);
    return result;
  }

  /// `own` must have both fields.
  [[nodiscard]] bool equals(const member_hashes& own) const {
    return sorted.empty() ? digest == own.digest : sorted == own.sorted;
  }
  [[nodiscard]] bool includes(const member_hashes& own) const {
    return sorted.empty() ? digest == own.digest : std::ranges::includes(sorted, own.sorted);
  }
};

} // namespace caf_gossip::detail
