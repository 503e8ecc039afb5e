/// What a client and a member tell each other, beside the messages of their actors. These travel,
/// so their fields never change (docs/internals/wire-format.md).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/membership/members/record.hpp"
#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/state/gossiper.hpp"
#include "caf_gossip/state/mirror/state_mirror.hpp"

namespace caf_gossip {

/// Is answered once, as soon as the member has something else than the client. It replaces the
/// question before.
struct client_question {
  std::uint64_t number = 0;
  /// The version of the member's roster that the client has; 0 = none.
  std::uint64_t roster = 0;
  mirror_position position;
  /// Of the client's own store.
  std::uint64_t state_hash = 0;
};

struct client_news {
  /// That of the question; 0 = nobody has asked, and only `dead` says something.
  std::uint64_t number = 0;
  /// 0 = this member does not know the cluster itself now.
  std::uint64_t roster = 0;
  /// All of them; empty = as before.
  std::vector<record> members;
  mirror_page page;
  /// Every member tells of a death, because an upstream cannot tell of its own.
  node_id dead;
};

/// Returns what a member answers; nothing while the client has all that it has. `roster` must not
/// be older than `state`, so that the owners of all entries are in it.
[[nodiscard]] std::optional<client_news> answer_client(const client_question& what,
                                                       const membership_snapshot& roster,
                                                       const gossiper& state);

} // namespace caf_gossip
