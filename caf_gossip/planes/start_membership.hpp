/// How the membership of a node begins.
#pragma once

#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/membership/admission/seed_list.hpp"
#include "caf_gossip/membership/event.hpp"

namespace caf_gossip {

struct start_membership {
  member_ref self;
  std::vector<authority> seeds;
  node_mode mode = node_mode::member;
  /// Those that this node knew when it ran last. Without an incarnation, and perhaps without a
  /// name.
  std::vector<member_ref> members{};
  /// What is known of the seeds that have to be looked up.
  seed_answers answers{};
};

} // namespace caf_gossip
