/// Typed messages for actors that talk to the actors of this library, and what these answer.
///
/// An actor must not call the commands of `cluster`, because they wait. It sends the message of the
/// same name instead: `self->request(cluster.gossiper(), 15s, caf_gossip::start_gossip{})`. Errors
/// come as `caf::error`; `from_caf` (caf_error.hpp) reads them.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/message.hpp>
#include <caf/typed_actor.hpp>

#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/actor_handles.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/detail/inspect.hpp"
#include "caf_gossip/event_selection.hpp"
#include "caf_gossip/membership/members/record.hpp"
#include "caf_gossip/membership/topology/topology.hpp"
#include "caf_gossip/node_messages.hpp"
#include "caf_gossip/start_with.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/typed_state.hpp"
#include "caf_gossip/views.hpp"

namespace caf_gossip {

// -- to the gossiper ----------------------------------------------------------------------------

/// Binds, joins and starts the loop. Answered when this node has begun to join.
struct start_gossip {};

/// Leaves, closes everything and ends the loop. Answered when all that is done.
struct stop_gossip {};

/// Answered with a `gossiper_status`.
struct get_gossiper_status {};

// -- to the gossiper: the state of the cluster, as in gossiper_interface ------------------------

struct get_state {
  std::string key;
};

/// With `ttl`, of at least 1 ms, the key is removed by itself after that time.
struct set_state {
  std::string key;
  byte_buffer value;
  std::optional<std::chrono::milliseconds> ttl = std::nullopt;
};

struct remove_state {
  std::string key;
};

struct set_map_state {
  std::string key;
  std::string map_key;
  byte_buffer value;
};

struct get_map_state {
  std::string key;
  std::string map_key;
};

/// Nothing for an unknown entry.
struct map_state_value {
  std::optional<byte_buffer> value;

  friend bool operator==(const map_state_value&, const map_state_value&) = default;
};

struct remove_map_state {
  std::string key;
  std::string map_key;
};

struct get_map_keys {
  std::string key;
};

/// Sorted.
struct map_state_keys {
  std::vector<std::string> keys;

  friend bool operator==(const map_state_keys&, const map_state_keys&) = default;
};

struct get_merged_map {
  std::string key;
};

struct merged_map_values {
  merged_map entries;

  friend bool operator==(const merged_map_values&, const merged_map_values&) = default;
};

/// Answered with the block list, sorted by id.
struct get_blocked {};

struct block_member {
  node_id id;
};

struct unblock_member {
  node_id id;
};

struct get_state_metrics {};

// -- to the membership coordinator --------------------------------------------------------------

struct join_member {
  record newcomer;
};

/// Asks the node at this authority to let this node in, which joins two clusters that never knew
/// each other.
struct join_through {
  authority who;
};

struct leave_member {
  authority who;
};

struct down_member {
  authority who;
};

/// A sign of life that the application saw.
struct heard_member {
  authority who;
};

struct quarantine_member {
  authority who;
  std::string reason;
  /// 0 = `quarantine-ttl-max`.
  std::chrono::milliseconds ttl{0};
};

struct clear_quarantine {
  authority who;
};

/// Changes one of `live_settings` until the process ends; the value is written as in a file, texts
/// without quotes. Errors: invalid_config, invalid_state for a setting that cannot change.
struct change_setting {
  std::string name;
  std::string value;
};

struct get_settings {};
struct get_membership {};
struct get_quarantine {};
struct get_membership_metrics {};

/// Admits, removes and downs members as a topology from another source says, for the whole cluster.
/// It must name each present member. If it omits one, or has one with a tombstone, the response is
/// invalid_topology, and a `topology_apply_failed` is published.
struct apply_topology {
  topology update;
};

// -- to the event stream ------------------------------------------------------------------------

/// Subscribes an actor; events come as plain messages in order, each once. Answered with the
/// sequence number of the last event published before.
struct subscribe_events {
  caf::strong_actor_ptr subscriber;
  start_with first = start_with::live;
  /// For example `only<topology_updated, shutdown>()`. Further messages add types.
  event_selection which{};
};

struct unsubscribe_events {
  caf::strong_actor_ptr subscriber;
};

/// Sends the kept events with a sequence number above `after` to `subscriber` once more. Answered
/// with their number.
struct replay_events {
  std::uint64_t after = 0;
  caf::strong_actor_ptr subscriber;
};

/// Sends every gossip_update of one key, its map's entries included, or of all keys that begin
/// with it, to `subscriber`. An identical subscription changes nothing. Answered with an error:
/// limit_reached, or invalid_argument for a bad key and for `replay`, because updates are not kept.
///
/// With `snapshot` it gets first what the other members have now, then every later change, each
/// exactly once. A snapshot's updates bear the number of the last event before them.
struct subscribe_state {
  caf::strong_actor_ptr subscriber;
  std::string key;
  bool is_prefix = false;
  start_with first = start_with::live;
};

/// Sends `entries_changed` (typed_state.hpp) for one key, or for all keys that begin with it. An
/// identical subscription changes nothing. Errors: limit_reached, invalid_argument.
struct subscribe_batches {
  caf::strong_actor_ptr subscriber;
  std::string key;
  bool is_prefix = false;
};

/// Ends all subscriptions of an actor to state.
struct unsubscribe_state {
  caf::strong_actor_ptr subscriber;
};

struct get_event_stats {};

// -- to the directory of actors -----------------------------------------------------------------

/// Errors: invalid_argument, limit_reached, disabled.
struct publish_actor {
  std::string name;
  caf::strong_actor_ptr who;
  actor_interface interface;
};

/// Errors: actor_not_found.
struct withdraw_actor {
  std::string name;
  caf::strong_actor_ptr who;
};

/// Answered with an actor of that name, as soon as there is one. Errors: timeout, wrong_interface.
struct await_actor {
  std::string name;
  actor_interface interface;
  std::chrono::milliseconds limit{0};
};

/// Sends `subscriber` an `actor_up` for each actor of that name, those that are there first, and an
/// `actor_down` when one is gone. Errors: invalid_argument, limit_reached.
struct watch_name {
  std::string name;
  caf::strong_actor_ptr subscriber;
};

struct unwatch_names {
  caf::strong_actor_ptr subscriber;
};

/// Sends `subscriber` one `node_down` when this incarnation of the member is gone. Errors:
/// limit_reached.
struct monitor_member {
  node_id member;
  caf::strong_actor_ptr subscriber;
};

/// Spawns an actor of a type that the member has registered in its configuration. With a name it
/// can be found by it. Answered with its handle. Errors: unknown_authority, invalid_argument,
/// timeout.
struct spawn_on_member {
  node_id member;
  std::string type;
  caf::message arguments;
  std::string name;
  std::chrono::milliseconds limit{5000};
};

// -- to a transport actor (transport_actor.hpp) ---------------------------------------------------

/// Binds and starts to accept. Answered with the bound authority.
struct bind_transport {
  authority where;
};

/// Writes what is queued, for `flush_for` at the most, then closes everything.
struct stop_transport {
  std::chrono::milliseconds flush_for{0};
};

// -- their fields, for CAF ------------------------------------------------------------------------

CAF_GOSSIP_FIELDS(bind_transport, where)
CAF_GOSSIP_FIELDS(stop_transport, flush_for)
CAF_GOSSIP_FIELDS(start_gossip)
CAF_GOSSIP_FIELDS(stop_gossip)
CAF_GOSSIP_FIELDS(get_gossiper_status)
CAF_GOSSIP_FIELDS(get_state, key)
CAF_GOSSIP_FIELDS(set_state, key, value, ttl)
CAF_GOSSIP_FIELDS(remove_state, key)
CAF_GOSSIP_FIELDS(set_map_state, key, map_key, value)
CAF_GOSSIP_FIELDS(get_map_state, key, map_key)
CAF_GOSSIP_FIELDS(map_state_value, value)
CAF_GOSSIP_FIELDS(remove_map_state, key, map_key)
CAF_GOSSIP_FIELDS(get_map_keys, key)
CAF_GOSSIP_FIELDS(map_state_keys, keys)
CAF_GOSSIP_FIELDS(get_merged_map, key)
CAF_GOSSIP_FIELDS(merged_map_values, entries)
CAF_GOSSIP_FIELDS(get_blocked)
CAF_GOSSIP_FIELDS(block_member, id)
CAF_GOSSIP_FIELDS(unblock_member, id)
CAF_GOSSIP_FIELDS(get_state_metrics)

CAF_GOSSIP_FIELDS(join_member, newcomer)
CAF_GOSSIP_FIELDS(join_through, who)
CAF_GOSSIP_FIELDS(leave_member, who)
CAF_GOSSIP_FIELDS(down_member, who)
CAF_GOSSIP_FIELDS(heard_member, who)
CAF_GOSSIP_FIELDS(quarantine_member, who, reason, ttl)
CAF_GOSSIP_FIELDS(clear_quarantine, who)
CAF_GOSSIP_FIELDS(change_setting, name, value)
CAF_GOSSIP_FIELDS(get_settings)
CAF_GOSSIP_FIELDS(get_membership)
CAF_GOSSIP_FIELDS(get_quarantine)
CAF_GOSSIP_FIELDS(get_membership_metrics)
CAF_GOSSIP_FIELDS(apply_topology, update)

CAF_GOSSIP_FIELDS(subscribe_events, subscriber, first, which)
CAF_GOSSIP_FIELDS(unsubscribe_events, subscriber)
CAF_GOSSIP_FIELDS(replay_events, after, subscriber)
CAF_GOSSIP_FIELDS(subscribe_state, subscriber, key, is_prefix, first)
CAF_GOSSIP_FIELDS(subscribe_batches, subscriber, key, is_prefix)
CAF_GOSSIP_FIELDS(unsubscribe_state, subscriber)
CAF_GOSSIP_FIELDS(get_event_stats)

CAF_GOSSIP_FIELDS(publish_actor, name, who, interface)
CAF_GOSSIP_FIELDS(withdraw_actor, name, who)
CAF_GOSSIP_FIELDS(await_actor, name, interface, limit)
CAF_GOSSIP_FIELDS(watch_name, name, subscriber)
CAF_GOSSIP_FIELDS(unwatch_names, subscriber)
CAF_GOSSIP_FIELDS(monitor_member, member, subscriber)
CAF_GOSSIP_FIELDS(spawn_on_member, member, type, arguments, name, limit)

} // namespace caf_gossip
