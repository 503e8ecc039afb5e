/// Rosters of members whose names are single letters.
#pragma once

#include <cstdint>
#include <string>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip::test {

/// The last one in the alphabet has come first.
inline member_ref lettered(char name) {
  return {{name}, static_cast<std::uint64_t>('z' - name + 1), {}};
}

/// What the first of these members sees.
inline membership_snapshot seen_roster(const std::string& names) {
  membership_snapshot result;
  result.mode = node_mode::member;
  result.joined = true;
  result.self = lettered(names.front());
  for (const char name : names) {
    const auto who = lettered(name);
    result.members.push_back(
        {{who.id, who.address, who.incarnation, 1, member_status::up, {}}, {}, {}});
  }
  return result;
}

} // namespace caf_gossip::test
