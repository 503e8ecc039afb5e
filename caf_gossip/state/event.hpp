/// The events of the key/value plane, one struct for each.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/message.hpp"

namespace caf_gossip {

/// Another member has changed a key, or is gone with all its keys. The store has the change
/// already. Writes of this node are not reported: its program knows them, and reads them at once.
struct gossip_update {
  event_stamp stamp;
  node_id member_id;
  std::string key;
  /// The key within the map under `key`; nothing for a plain value.
  std::optional<std::string> map_key;
  byte_buffer value;
  std::uint64_t sequence_number = 0;
  /// There is no value any more: the member has removed the key, has left, or was declared dead.
  bool removed = false;
  /// The revision of the store after this change. A read at revision r shows exactly the changes up
  /// to r.
  std::uint64_t revision = 0;
  /// Which run of the member has written it.
  std::uint64_t incarnation = 0;
  /// True only if this node had no value under the key before. It is not serialized.
  bool was_absent = false;
  friend bool operator==(const gossip_update&, const gossip_update&) = default;
};

enum class block_reason : std::uint8_t {
  expired_heartbeat = 0,
  gracefully_left = 1,
  /// An operator or the application has asked for it.
  requested = 2,
  /// The member is not in the membership any more. It is refused, but not listed as blocked.
  removed = 3,
};

/// Returns "expired heartbeat", "gracefully left", "requested" or "removed"; "unknown" for values
/// outside the enumeration.
[[nodiscard]] constexpr std::string_view to_string(block_reason reason) {
  switch (reason) {
    case block_reason::expired_heartbeat:
      return "expired heartbeat";
    case block_reason::gracefully_left:
      return "gracefully left";
    case block_reason::requested:
      return "requested";
    case block_reason::removed:
      return "removed";
  }
  return "unknown";
}

/// This node exchanges no state with this incarnation any more, and has deleted its entries.
struct member_blocked {
  event_stamp stamp;
  node_id id;
  std::uint64_t incarnation = 0;
  block_reason reason = block_reason::requested;
  friend bool operator==(const member_blocked&, const member_blocked&) = default;
};

struct member_unblocked {
  event_stamp stamp;
  node_id id;
  friend bool operator==(const member_unblocked&, const member_unblocked&) = default;
};

/// A request was not answered, could not be sent, or was rejected. Its entries are sent again.
struct gossip_request_failed {
  event_stamp stamp;
  member_ref target;
  /// timeout, send_failed, or the reason of the target.
  errc code = errc::none;
  std::string reason;
  friend bool operator==(const gossip_request_failed&, const gossip_request_failed&) = default;
};

/// This node could not use an input: another member has sent an undecodable heartbeat, or a
/// consensus extractor or an actor counter of the application has thrown.
struct gossip_input_refused {
  event_stamp stamp;
  /// The member that sent it; empty for code of the application.
  node_id member_id;
  /// The key, or the name of the function.
  std::string what;
  std::string reason;
  friend bool operator==(const gossip_input_refused&, const gossip_input_refused&) = default;
};

/// This node has come, and has the state of all members of that moment. All gossip_updates about it
/// were reported before.
struct state_received {
  event_stamp stamp;
  /// The member that has sent the end of it; empty if each member has sent its own part, or there
  /// was nobody to ask.
  node_id source;
  /// Those of this node included.
  std::uint64_t entries = 0;
  std::chrono::milliseconds took{};
  /// Which run of this node has it.
  std::uint64_t incarnation = 0;
  friend bool operator==(const state_received&, const state_received&) = default;
};

// -- of the actors that this node runs for the cluster --------------------------------------------

/// This node is on a side of a partition that has to stop (`in-partition`), or goes on again.
struct side_changed {
  event_stamp stamp;
  /// The singleton, or the kind of entities.
  std::string name;
  bool may_run = false;
  friend bool operator==(const side_changed&, const side_changed&) = default;
};

/// Entities go on here without their last states.
struct entity_states_lost {
  event_stamp stamp;
  std::string kind;
  /// The slots that they belong to.
  std::vector<std::uint16_t> slots;
  std::string reason;
  friend bool operator==(const entity_states_lost&, const entity_states_lost&) = default;
};

/// This node cannot read the state of an entity. The state is kept, and its requests fail.
struct entity_state_unreadable {
  event_stamp stamp;
  std::string kind;
  /// The entity id, printed.
  std::string id;
  std::uint32_t stored_version = 0;
  /// The version of the state type in this program.
  std::uint32_t host_version = 0;
  std::string reason;
  friend bool operator==(const entity_state_unreadable&, const entity_state_unreadable&) = default;
};

using state_event = std::variant<gossip_update, member_blocked, member_unblocked,
                                 gossip_request_failed, gossip_input_refused, state_received,
                                 side_changed, entity_states_lost, entity_state_unreadable>;

} // namespace caf_gossip
