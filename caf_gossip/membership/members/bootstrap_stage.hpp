/// What a member of a new cluster publishes until it votes. Docs: internals/protocol/voting.md.
#pragma once

#include <string_view>

#include "caf_gossip/membership/members/record.hpp"

namespace caf_gossip::detail::bootstrap_stage {

inline constexpr const char* attribute = "bootstrap";

/// The cluster is smaller than this member's `bootstrap-expect`.
inline constexpr std::string_view awaits_members = "members";
/// The survivors of an earlier cluster still have time to reach this member.
inline constexpr std::string_view awaits_survivors = "survivors";
/// The same for a member with saved voters, which then votes whatever the others wait for.
inline constexpr std::string_view resumes = "saved";
/// That time is over, and a seed of this member is silent.
inline constexpr std::string_view awaits_seeds = "seeds";
/// This member is alone, and cannot tell a new cluster from one whose other members are away.
inline constexpr std::string_view awaits_partner = "partner";
/// The cluster has had `bootstrap-expect` members. A vote says the same.
inline constexpr std::string_view done = "done";

/// Empty if the member publishes no stage.
[[nodiscard]] inline std::string_view of(const record& member) {
  const auto found = member.attrs.find(attribute);
  return found == member.attrs.end() ? std::string_view{} : found->second;
}

} // namespace caf_gossip::detail::bootstrap_stage
