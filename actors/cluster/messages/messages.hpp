/// The messages that only the actors of this library send to each other. Those of users are in
/// caf_gossip/messages.hpp.
///
/// Structs and not atoms, so that they name themselves and survive newer versions of CAF.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/typed_actor.hpp>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/membership/admission/seed_list.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/node/leave_finished.hpp"
#include "caf_gossip/messages.hpp"
#include "caf_gossip/planes/follow_upstream.hpp"
#include "caf_gossip/planes/start_membership.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

/// Local only: brings an object that cannot be copied to an actor, which knows its type.
struct local_box {
  std::shared_ptr<void> value;
};

// -- to the gossiper ----------------------------------------------------------------------------

/// Starts for the setting `autostart`. The program's own first `start_gossip` joins this start
/// instead of being refused.
struct autostart_gossip {};

/// The gossiper's own timer.
struct loop_tick {};

/// Somebody has called the core, and now it has something to do at once.
struct outcome_ready {};

// -- to the membership coordinator --------------------------------------------------------------

/// More is known of the seeds that have to be looked up.
struct seeds_looked_up {
  seed_answers answers;
};

/// A member does not let this client connect.
struct client_refused {
  authority by;
  error why;
};

struct shut_down_membership {};

/// Calls `membership_coordinator::enable_voting`.
struct enable_voting {};

/// Calls `membership_coordinator::announce_tables`.
struct announce_tables {};

/// Publishes the pending topology now.
struct flush_topology {};

/// Announces that this node leaves, and waits for acknowledgements or the leave timeout.
struct leave_cluster {};

/// One gossip round.
struct run_round {};

/// The coordinator's own timer.
struct core_tick {};

// -- to the consensus actor
// --------------------------------------------------------------------------

/// There may be something to evaluate.
struct consensus_due {};

// -- to the finder of seeds ---------------------------------------------------------------------

/// A name server has answered, or the system has given up to ask.
struct name_answered {};

// -- to the transport ---------------------------------------------------------------------------

/// The I/O thread tells the reader of an inbox that it is not empty any more.
struct frames_arrived {};

/// The transport has carried out a start, or a stop.
struct transport_started {
  expected<authority> bound;
};

struct transport_stopped {};

/// The outcome of a `transmit_frame`.
struct frame_sent {
  std::uint64_t number = 0;
  expected<void> outcome;
};

// -- to the event stream ------------------------------------------------------------------------

namespace detail {

template <class First, class Second>
struct concatenated;

template <class... First, class... Second>
struct concatenated<std::variant<First...>, std::variant<Second...>> {
  using type = std::variant<First..., Second...>;
};

} // namespace detail

/// The events of both planes as one type.
using cluster_event = detail::concatenated<membership_event, state_event>::type;

/// Returns the events of one plane as events of both.
[[nodiscard]] std::vector<cluster_event> to_cluster_events(std::vector<membership_event> events);
[[nodiscard]] std::vector<cluster_event> to_cluster_events(std::vector<state_event> events);

/// Local only: events of one step, in order.
struct publish_events {
  std::vector<cluster_event> events;
  /// The members that the step has changed.
  std::vector<member_view> members{};
};

/// Local only: a subscription that the facade has checked, and reserved in `subscription_quota`.
struct reserved_subscription {
  subscribe_state request;
  /// If set, the subscriber gets what it makes of the updates.
  update_decoder decode = nullptr;
  bool is_batched = false;
  std::uint64_t ticket = 0;
};

/// The program ends: every subscriber gets a `shutdown`, unless it has had one since it subscribed,
/// and is dismissed (ending.hpp). So are those who come later. Answered when all have been told.
struct dismiss_subscribers {
  /// The actors of this library.
  std::vector<caf::strong_actor_ptr> except;
};

// -- to several actors --------------------------------------------------------------------------

/// A call that its receiver runs, in order with its other messages.
struct directory_call {
  std::function<void()> what;
};

/// To the node's delegate (`cluster_module::set_delegate`) and table actor. Answered when nothing
/// is lost if the node leaves, after `stall` without progress, or after about `limit`.
struct prepare_leave {
  std::chrono::milliseconds limit{};
  std::chrono::milliseconds stall{};
};

// -- their fields, for CAF ------------------------------------------------------------------------

CAF_GOSSIP_FIELDS(autostart_gossip)
CAF_GOSSIP_FIELDS(loop_tick)
CAF_GOSSIP_FIELDS(outcome_ready)
CAF_GOSSIP_FIELDS(missing_seed, what, seed, code, reason)
CAF_GOSSIP_FIELDS(seed_answers, found, missing)
CAF_GOSSIP_FIELDS(start_membership, self, seeds, mode, members, answers)
CAF_GOSSIP_FIELDS(shut_down_membership)
CAF_GOSSIP_FIELDS(enable_voting)
CAF_GOSSIP_FIELDS(flush_topology)
CAF_GOSSIP_FIELDS(announce_tables)
CAF_GOSSIP_FIELDS(leave_cluster)
CAF_GOSSIP_FIELDS(leave_finished, acknowledged, asked)
CAF_GOSSIP_FIELDS(run_round)
CAF_GOSSIP_FIELDS(core_tick)
CAF_GOSSIP_FIELDS(frames_arrived)
CAF_GOSSIP_FIELDS(dismiss_subscribers, except)
CAF_GOSSIP_FIELDS(prepare_leave, limit, stall)

} // namespace caf_gossip
