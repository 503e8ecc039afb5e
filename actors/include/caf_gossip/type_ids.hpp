/// The type ids of the messages that a program exchanges with this library.
///
/// With CAF 1.x the other headers include this one. No id travels or is stored, so programs may
/// differ in them.
#pragma once

#include <vector>

#include <caf/type_id.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/state/message.hpp"

/// The CMake option of this name sets it.
#ifndef CAF_GOSSIP_FIRST_TYPE_ID
#  define CAF_GOSSIP_FIRST_TYPE_ID 4096
#endif

namespace caf_gossip {

/// The ids from `first_type_id` up to `end_type_id` belong to this library.
inline constexpr caf::type_id_t first_type_id = CAF_GOSSIP_FIRST_TYPE_ID;
inline constexpr caf::type_id_t end_type_id = first_type_id + 256;

struct actor_down;
struct actor_up;
struct apply_topology;
struct authority;
struct await_actor;
struct bind_transport;
struct block_member;
struct blocked_view;
struct change_setting;
struct clear_quarantine;
struct confirmed;
struct conflict_detected;
struct delete_entity;
struct describe_entity;
struct disseminated;
struct down_member;
struct entity_deleted;
struct entity_ends;
struct returned_message;
struct entity_info;
struct entity_key_page;
struct entity_state_unreadable;
struct entity_states_lost;
struct event_page;
struct event_stats;
struct get_blocked;
struct get_event_stats;
struct get_gossiper_status;
struct get_map_keys;
struct get_map_state;
struct get_membership;
struct get_membership_metrics;
struct get_merged_map;
struct get_quarantine;
struct get_settings;
struct get_state;
struct get_state_metrics;
struct gossip_input_refused;
struct gossip_request_failed;
struct gossip_send_failed;
struct gossip_update;
struct gossiper_status;
struct heard_member;
struct join_member;
struct join_refused;
struct join_through;
struct leave_member;
struct list_entities;
struct map_state_keys;
struct map_state_value;
struct member_blocked;
struct member_quarantined;
struct member_ref;
struct member_status_changed;
struct member_unblocked;
struct membership_metrics;
struct membership_snapshot;
struct merged_map_values;
struct monitor_member;
struct node_down;
struct publish_actor;
struct quarantine_cleared;
struct quarantine_member;
struct quarantine_view;
struct reconciling_requested;
struct refused;
struct rejoin_refused;
struct remove_map_state;
struct remove_state;
struct replay_events;
struct security_warning;
struct seen_changed;
struct self_declared_dead;
struct set_map_state;
struct set_state;
struct setting_values;
struct shutdown;
struct shutdown_failed;
struct side_changed;
struct spawn_on_member;
struct start_gossip;
struct startup;
struct startup_failed;
struct state_metrics;
struct state_received;
struct stop_gossip;
struct stop_transport;
struct subscribe_events;
struct subscribe_state;
struct tombstones_forgotten;
struct topology_apply_failed;
struct topology_updated;
struct transition_refused;
struct unblock_member;
struct unsubscribe_events;
struct unsubscribe_state;
struct unwatch_names;
struct watch_failed;
struct watch_name;
struct withdraw_actor;

} // namespace caf_gossip

CAF_BEGIN_TYPE_ID_BLOCK(caf_gossip, ::caf_gossip::first_type_id)

#if CAF_GOSSIP_CAF_1
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::errc))
#endif
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::authority))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::membership_snapshot))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::membership_metrics))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::gossiper_status))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::quarantine_view))
CAF_ADD_TYPE_ID(caf_gossip, (std::vector<caf_gossip::quarantine_view>))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::event_stats))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::startup))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::startup_failed))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::shutdown))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::shutdown_failed))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::join_refused))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::self_declared_dead))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::member_status_changed))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::transition_refused))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::member_quarantined))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::quarantine_cleared))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::rejoin_refused))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::topology_updated))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::topology_apply_failed))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::disseminated))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::reconciling_requested))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::conflict_detected))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::confirmed))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::seen_changed))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::gossip_send_failed))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::start_gossip))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::stop_gossip))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_gossiper_status))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::join_member))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::join_through))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::leave_member))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::down_member))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::heard_member))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::quarantine_member))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::clear_quarantine))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_membership))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_quarantine))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_membership_metrics))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::apply_topology))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::subscribe_events))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::unsubscribe_events))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::replay_events))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_event_stats))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::gossip_update))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::member_blocked))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::member_unblocked))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::gossip_request_failed))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::gossip_input_refused))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_state))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::set_state))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::remove_state))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::set_map_state))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_map_state))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::map_state_value))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::remove_map_state))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_map_keys))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::map_state_keys))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_merged_map))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::merged_map_values))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_blocked))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::blocked_view))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::block_member))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::unblock_member))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_state_metrics))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::state_metrics))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::subscribe_state))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::unsubscribe_state))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::gossip_values))
CAF_ADD_TYPE_ID(caf_gossip, (std::vector<caf_gossip::blocked_view>))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::tombstones_forgotten))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::member_ref))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::security_warning))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::change_setting))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::get_settings))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::setting_values))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::state_received))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::side_changed))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::entity_states_lost))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::entity_state_unreadable))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::bind_transport))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::stop_transport))

// From `actor_up` on, the types belong to caf_gossip::actors.
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::actor_up))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::actor_down))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::node_down))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::publish_actor))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::withdraw_actor))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::await_actor))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::watch_name))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::unwatch_names))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::monitor_member))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::spawn_on_member))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::entity_ends))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::entity_info))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::list_entities))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::entity_key_page))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::describe_entity))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::delete_entity))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::returned_message))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::refused))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::entity_deleted))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::event_page))
CAF_ADD_TYPE_ID(caf_gossip, (caf_gossip::watch_failed))

CAF_END_TYPE_ID_BLOCK(caf_gossip)
