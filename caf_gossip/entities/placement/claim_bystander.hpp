/// Responds to the control messages of the entity types that this member does not know.
///
/// It has no shards, so it grants a claim as soon as the claimant knows all members that it knows.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/placement/placement_member.hpp"
#include "caf_gossip/entities/shard_message.hpp"

namespace caf_gossip::detail {

class claim_bystander {
public:
  /// Messages wait for this member's view to catch up. Older ones are dropped and retransmitted.
  static constexpr std::size_t waiting_max = 1024;
  static constexpr std::chrono::seconds wait_limit{1};
  static constexpr std::chrono::milliseconds retry_interval{25};

  struct addressed {
    std::string type;
    /// The sender of a request, and the receiver of a response.
    member_ref peer;
    shard_message message;
  };

  /// Returns false if an older message had to make room.
  bool receive(addressed request, time_point now);

  /// `members` is this member's view. Drops the messages of the types that `is_known` by now.
  /// Call it again after `retry_interval` unless `is_empty`.
  [[nodiscard]] std::vector<addressed>
  respond(const std::vector<placement_member>& members,
          const std::function<bool(const std::string&)>& is_known, time_point now);

  [[nodiscard]] bool is_empty() const { return waiting_.empty(); }

private:
  struct waiting_request {
    addressed request;
    time_point deadline;
  };

  std::deque<waiting_request> waiting_;
};

} // namespace caf_gossip::detail
