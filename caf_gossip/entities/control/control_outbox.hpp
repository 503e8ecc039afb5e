/// Collects the control messages of all entity types of a process into one bundle for each member.
///
/// Invariants: the messages for a member keep their order, and no bundle exceeds
/// `control_bundle::items_max`. Not thread-safe.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/entities/control/control_bundle.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/shard_message.hpp"

namespace caf_gossip::detail {

class control_outbox {
public:
  /// Of one bundle. A shard or a member counts 1, and a state counts 1 for each 16 bytes.
  static constexpr std::size_t weight_max = 16'384;

  struct outgoing {
    member_ref to;
    control_bundle bundle;
  };

  /// A response waits for a change and for its acknowledgment, so these are never held.
  [[nodiscard]] static bool is_urgent(const shard_message& message);

  /// Returns the bundles to send now, in order. Call `flush` within `action.delay_max`.
  [[nodiscard]] std::vector<outgoing> add(const std::string& type,
                                          entity_action::send_control action);
  [[nodiscard]] std::vector<outgoing> flush();
  [[nodiscard]] bool is_empty() const { return held_.empty(); }

private:
  struct held_bundle {
    control_bundle bundle;
    std::size_t weight = 0;
  };

  std::map<member_ref, held_bundle> held_;
};

} // namespace caf_gossip::detail
