/// The typed handles of the actors that users may talk to. The messages are defined in
/// messages.hpp.
#pragma once

#include <cstdint>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/state/message.hpp"

namespace caf_gossip {

struct start_gossip;
struct stop_gossip;
struct get_gossiper_status;
struct gossiper_status;
struct get_state;
struct set_state;
struct remove_state;
struct set_map_state;
struct get_map_state;
struct map_state_value;
struct remove_map_state;
struct get_map_keys;
struct map_state_keys;
struct get_merged_map;
struct merged_map_values;
struct get_blocked;
struct blocked_view;
struct block_member;
struct unblock_member;
struct get_state_metrics;
struct state_metrics;

struct join_member;
struct join_through;
struct leave_member;
struct down_member;
struct heard_member;
struct quarantine_member;
struct clear_quarantine;
struct change_setting;
struct get_settings;
struct setting_values;
struct get_membership;
struct membership_snapshot;
struct get_quarantine;
struct quarantine_view;
struct get_membership_metrics;
struct membership_metrics;
struct apply_topology;

struct await_joined;
struct await_converged;
struct get_node_status;
struct node_status;
struct reload_keys;
struct change_labels;
struct get_members;
struct get_member;
struct get_oldest;
struct remove_voter;
struct get_member_state;
struct set_map_entry;
struct get_merged_map_entry;
struct unsubscribe_key;
struct set_actor_counts;
struct get_actor_statistics;
struct actor_statistics;
struct watch_agreement;
struct unwatch_agreement;
struct await_agreement;
struct agreement_changed;
struct member_list;
struct found_member;
struct member_state_value;
struct member_ref;

struct publish_actor;
struct withdraw_actor;
struct await_actor;
struct watch_name;
struct unwatch_names;
struct monitor_member;
struct spawn_on_member;

struct subscribe_events;
struct unsubscribe_events;
struct replay_events;
struct subscribe_state;
struct subscribe_batches;
struct unsubscribe_state;
struct get_event_stats;
struct event_stats;

struct authority;
struct bind_transport;
struct stop_transport;
struct transmit_frame;
struct subscribe_frames;
struct unsubscribe_frames;
struct get_transport_counters;
struct transport_counters;

/// Registered under `gossip.actor-name`, and spawnable by the name "gossip".
using gossiper_handle = caf::typed_actor<
    compat::signature<start_gossip>, compat::signature<stop_gossip>,
    compat::signature<get_gossiper_status, gossiper_status>,
    compat::signature<get_state, gossip_values>, compat::signature<set_state>,
    compat::signature<remove_state>, compat::signature<set_map_state>,
    compat::signature<get_map_state, map_state_value>, compat::signature<remove_map_state>,
    compat::signature<get_map_keys, map_state_keys>,
    compat::signature<get_merged_map, merged_map_values>,
    compat::signature<get_blocked, std::vector<blocked_view>>, compat::signature<block_member>,
    compat::signature<unblock_member>, compat::signature<get_state_metrics, state_metrics>>;

using membership_coordinator_handle =
    caf::typed_actor<compat::signature<join_member>, compat::signature<join_through>,
                     compat::signature<leave_member>, compat::signature<down_member>,
                     compat::signature<heard_member>, compat::signature<quarantine_member>,
                     compat::signature<clear_quarantine>, compat::signature<change_setting>,
                     compat::signature<get_settings, setting_values>,
                     compat::signature<get_membership, membership_snapshot>,
                     compat::signature<get_quarantine, std::vector<quarantine_view>>,
                     compat::signature<get_membership_metrics, membership_metrics>,
                     compat::signature<apply_topology>>;

using event_stream_handle = caf::typed_actor<
    compat::signature<subscribe_events, std::uint64_t>, compat::signature<unsubscribe_events>,
    compat::signature<replay_events, std::uint64_t>, compat::signature<subscribe_state>,
    compat::signature<subscribe_batches>, compat::signature<unsubscribe_state>,
    compat::signature<get_event_stats, event_stats>>;

/// Offers what only the facade has besides the three handles above. See node_messages.hpp.
using node_actor_handle = caf::typed_actor<
    compat::signature<await_joined>, compat::signature<await_converged>,
    compat::signature<get_node_status, node_status>, compat::signature<reload_keys>,
    compat::signature<change_labels>, compat::signature<get_members, member_list>,
    compat::signature<get_member, found_member>, compat::signature<get_oldest, member_ref>,
    compat::signature<remove_voter>, compat::signature<get_member_state, member_state_value>,
    compat::signature<set_map_entry>, compat::signature<get_merged_map_entry, merged_map_values>,
    compat::signature<unsubscribe_key>, compat::signature<set_actor_counts>,
    compat::signature<get_actor_statistics, actor_statistics>,
    compat::signature<watch_agreement, std::uint64_t>, compat::signature<unwatch_agreement>,
    compat::signature<await_agreement, agreement_changed>>;

using actor_directory_handle =
    caf::typed_actor<compat::signature<publish_actor>, compat::signature<withdraw_actor>,
                     compat::signature<await_actor, caf::strong_actor_ptr>,
                     compat::signature<watch_name>,
                     compat::signature<spawn_on_member, caf::strong_actor_ptr>,
                     compat::signature<unwatch_names>, compat::signature<monitor_member>>;

/// Include transport_actor.hpp to use it.
using transport_handle =
    caf::typed_actor<compat::signature<bind_transport, authority>,
                     compat::signature<stop_transport>, compat::signature<transmit_frame>,
                     compat::signature<subscribe_frames>, compat::signature<unsubscribe_frames>,
                     compat::signature<get_transport_counters, transport_counters>>;

/// The transport actor of a node. The node binds and stops it, and receives its frames.
using node_transport_handle =
    caf::typed_actor<compat::signature<transmit_frame>,
                     compat::signature<get_transport_counters, transport_counters>>;

} // namespace caf_gossip
