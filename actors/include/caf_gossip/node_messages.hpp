/// The messages of the node actor, `member_access::node_actor()`. With those of messages.hpp, an
/// actor can do all that the facade does. Docs: reference/messages.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor_control_block.hpp>

#include "caf_gossip/actor_handles.hpp"
#include "caf_gossip/base/labels.hpp"
#include "caf_gossip/detail/inspect.hpp"

// No released type gets a type id or an `inspect` here, because programs may have added their own.

namespace caf_gossip {

// -- this node ------------------------------------------------------------------------------------

/// Both respond when the call of the same name would return. Errors: timeout, limit_reached.
struct await_joined {
  std::chrono::milliseconds timeout{0};
};

struct await_converged {
  std::chrono::milliseconds timeout{0};
};

struct get_node_status {};

/// What the calls of the same names return.
struct node_status {
  member_ref self;
  bool is_joined = false;
  /// Empty if the node is ready.
  std::string why_not_ready;
  /// Empty without an endpoint.
  std::string admin_address;
  std::uint64_t own_sequence = 0;
  /// The peers that have all that this node has published, and all peers.
  std::uint64_t holders = 0;
  std::uint64_t peers = 0;
  std::uint64_t undecodable = 0;
  consensus_stats consensus;
};

struct reload_keys {};

// -- members --------------------------------------------------------------------------------------

/// Removes labels of this node, and then sets others, in one update.
struct change_labels {
  label_map set{};
  std::vector<std::string> remove{};
};

/// Selects the active members with this role, if it is not empty, and with all these labels.
struct get_members {
  std::string role{};
  label_map labels{};
};

/// Sorted by id.
struct member_list {
  std::vector<member_view> members;
};

/// Also finds a member that has left or died. The incarnation 0 selects the newest one. Errors:
/// unknown_authority.
struct get_member {
  node_id id;
  std::uint64_t incarnation = 0;
};

struct found_member {
  member_view member;
};

/// Errors: unknown_authority.
struct get_oldest {
  std::string role{};
};

struct remove_voter {
  authority address;
};

// -- shared state ---------------------------------------------------------------------------------

/// Errors: unknown_authority, state_not_found.
struct get_member_state {
  node_id member;
  std::string key;
};

struct member_state_value {
  gossip_key_value entry;
};

/// Like `set_map_state`. With `ttl`, of at least 1 ms, the entry is removed after that time.
struct set_map_entry {
  std::string key;
  std::string map_key;
  byte_buffer value;
  std::optional<std::chrono::milliseconds> ttl = std::nullopt;
};

struct get_merged_map_entry {
  std::string key;
  std::string map_key;
};

/// Ends the subscriptions that `subscribe_state` or `subscribe_batches` made with the same fields.
struct unsubscribe_key {
  caf::strong_actor_ptr subscriber;
  std::string key;
  bool is_prefix = false;
};

// -- actor statistics -----------------------------------------------------------------------------

/// The number of actors of each kind.
using actor_count_map = std::map<std::string, std::int64_t>;

/// Sets the counts in this node's heartbeats. Nothing = count the actors spawned by name again.
struct set_actor_counts {
  std::optional<actor_count_map> counts;
};

struct get_actor_statistics {};

struct actor_statistics {
  /// As of the last heartbeat of each member, this node included.
  std::map<node_id, actor_count_map> members;
  actor_count_map totals;
};

// -- agreement ------------------------------------------------------------------------------------

/// Sends `subscriber` an `agreement_changed` whenever all active members come to have the same
/// bytes under these keys, or cease to. It ends with the subscriber or by `unwatch_agreement`. The
/// response is the id of the check. Errors: invalid_argument, limit_reached.
struct watch_agreement {
  caf::strong_actor_ptr subscriber;
  std::vector<std::string> keys;
};

struct unwatch_agreement {
  std::uint64_t id = 0;
};

/// Responds as soon as the members agree. Errors: timeout, invalid_argument, limit_reached.
struct await_agreement {
  std::vector<std::string> keys;
  std::chrono::milliseconds timeout{0};
};

struct agreement_changed {
  std::vector<std::string> keys;
  /// One value for each key; nothing when the agreement is lost.
  std::optional<std::vector<byte_buffer>> values;
};

CAF_GOSSIP_FIELDS(await_joined, timeout)
CAF_GOSSIP_FIELDS(await_converged, timeout)
CAF_GOSSIP_FIELDS(get_node_status)
CAF_GOSSIP_FIELDS(node_status, self, is_joined, why_not_ready, admin_address, own_sequence, holders,
                  peers, undecodable, consensus)
CAF_GOSSIP_FIELDS(reload_keys)
CAF_GOSSIP_FIELDS(change_labels, set, remove)
CAF_GOSSIP_FIELDS(get_members, role, labels)
CAF_GOSSIP_FIELDS(get_member, id, incarnation)
CAF_GOSSIP_FIELDS(member_list, members)
CAF_GOSSIP_FIELDS(found_member, member)
CAF_GOSSIP_FIELDS(member_state_value, entry)
CAF_GOSSIP_FIELDS(get_oldest, role)
CAF_GOSSIP_FIELDS(remove_voter, address)
CAF_GOSSIP_FIELDS(get_member_state, member, key)
CAF_GOSSIP_FIELDS(set_map_entry, key, map_key, value, ttl)
CAF_GOSSIP_FIELDS(get_merged_map_entry, key, map_key)
CAF_GOSSIP_FIELDS(unsubscribe_key, subscriber, key, is_prefix)
CAF_GOSSIP_FIELDS(set_actor_counts, counts)
CAF_GOSSIP_FIELDS(get_actor_statistics)
CAF_GOSSIP_FIELDS(actor_statistics, members, totals)
CAF_GOSSIP_FIELDS(watch_agreement, subscriber, keys)
CAF_GOSSIP_FIELDS(unwatch_agreement, id)
CAF_GOSSIP_FIELDS(await_agreement, keys, timeout)
CAF_GOSSIP_FIELDS(agreement_changed, keys, values)

} // namespace caf_gossip
