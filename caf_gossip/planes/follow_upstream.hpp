/// The arguments of `membership_coordinator::follow`.
#pragma once

#include <cstdint>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/membership/members/record.hpp"

namespace caf_gossip {

struct follow_upstream {
  node_id upstream;
  std::vector<record> members;
  /// For `client_sync::followed`, after that call.
  std::uint64_t number = 0;
};

} // namespace caf_gossip
