/// One whole node without clock, thread or socket: both cores, and everything between them.
///
/// Actors, the simulator and programs without CAF run this class. They bring it messages and time,
/// send what comes out of it, and decide nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/membership_coordinator.hpp"
#include "caf_gossip/planes/membership_news.hpp"
#include "caf_gossip/planes/start_membership.hpp"
#include "caf_gossip/state/gossiper.hpp"

namespace caf_gossip {

/// Which cores a call may touch. Only a shell that shares the store with other threads names one:
/// calls for the membership then need no lock, and so never wait for the store (decision 0016).
enum class planes : std::uint8_t { both, membership, state };

/// A message of the key/value plane to send. Its fields are those of `membership_outbound`.
struct outbound_state {
  authority target;
  node_id receiver;
  envelope head;
  state_payload payload;
  channel via = channel::datagram;
  bool expects_reply = false;
};

/// The steps by which a node stops, in their order. The core leaves out those that it does not
/// need.
enum class stop_step : std::uint8_t {
  none,
  /// The shell lets the application answer what other members have asked.
  hand_over,
  /// The core tells some peers what this node has published, and waits until the voters have
  /// released its seat. The shell only goes on as ever.
  announce,
  /// The shell calls `leave_cluster` of the membership. An outcome of both planes with the reply
  /// ends this step by itself.
  leave,
  /// The shell calls `shut_down` of the membership.
  shut_down,
  /// The shell closes its network.
  close,
  /// The node may start again.
  ended,
};

/// The effects of all inputs since the last outcome.
struct node_outcome {
  membership_outcome membership;
  std::vector<outbound_state> state_outbounds;
  std::vector<state_event> state_events;
  /// The step that has begun; each is told once. With `stop-when-replaced` the first one may come
  /// without a call of `stop`.
  stop_step stopping = stop_step::none;
  /// The plane that was left out wants `tick` at once.
  bool wakes_other_plane = false;

  /// Gives away the messages of both planes, in the order in which they are to be sent.
  template <class Send>
  void send_by(Send&& send) {
    for (auto& out : std::exchange(membership.outbounds, {}))
      send(std::move(out));
    for (auto& out : std::exchange(state_outbounds, {}))
      send(std::move(out));
  }
};

/// One thread at a time calls it. Others may use `state()` during calls for `planes::membership`.
class node_core {
public:
  /// `cfg` must be valid. Equal configurations, seeds and inputs give equal outcomes. With
  /// `signatures` members sign what they say of themselves and what they publish.
  node_core(const config& cfg, std::uint64_t seed, unix_clock clock = {},
            const std::shared_ptr<node_signatures>& signatures = nullptr);

  /// Whoever guesses the number of a request for state can answer in the place of the member that
  /// was asked. Without this call the numbers follow from the seed.
  void number_requests_by(std::function<std::uint64_t()> draw) { draw_ = std::move(draw); }

  // -- start and stop; all but `enter` use the store --------------------------------------------

  /// Does the steps below at once, for a shell that knows its address and its seeds. Errors: those
  /// of `begin_start` and `enter`; no plane has started then.
  expected<void> start(const member_ref& self, std::vector<authority> seeds, time_point now);

  /// 1. Opens the store, while the shell opens its network. Errors: already_started.
  expected<void> begin_start(const node_id& id, time_point now);
  /// 2. Takes address, mode and seeds from the settings. The shell may add to the result what it
  /// has stored or looked up. Errors: invalid_config.
  expected<start_membership> listen_at(const authority& bound, std::uint64_t incarnation,
                                       time_point now);
  /// 3. Errors: those of `start_member` and `start_client` of the membership.
  expected<void> enter(const start_membership& how, time_point now);
  /// 4. Lets the rounds begin, or closes the store because a step after the first has failed.
  void finish_start(bool has_succeeded);

  /// Begins to stop; the outcomes name the steps. Errors: not_started, invalid_state (while it
  /// starts), already_stopped (also while it stops).
  expected<void> stop();
  /// An isolated node gets no responses, so its `hand_over` only counts what the leave loses.
  [[nodiscard]] bool may_await_peers() const;
  /// The shell has done a step, or has failed in it. Without effect unless it is the present one.
  void done(stop_step step, time_point now);

  // -- commands and queries ---------------------------------------------------------------------

  /// A node whose shell starts only one of the two has only that plane.
  [[nodiscard]] membership_coordinator& membership() { return membership_; }
  [[nodiscard]] gossiper& state() { return state_; }
  [[nodiscard]] const gossiper& state() const { return state_; }
  /// The same, after it has learned all that the membership has to say.
  gossiper& informed_state(time_point now);
  /// For a shell that speaks in the place of the membership.
  [[nodiscard]] membership_news& news() { return news_; }

  // -- network ----------------------------------------------------------------------------------

  /// Errors say why nothing was merged. They are counted, and the caller need not do anything.
  expected<void> receive(const membership_message& what, time_point now,
                         planes which = planes::both);
  void receive(const envelope& head, const state_payload& what, time_point now,
               planes which = planes::both);
  /// The transport of the sender of `head` has refused a message of this node.
  void rejected(const envelope& head, const error& why, time_point now,
                planes which = planes::both);
  /// A message could not be delivered, or a request had no answer within `request-timeout`.
  void delivery_failed(std::uint64_t correlation, const authority& target, const error& why,
                       time_point now, planes which = planes::both);

  // -- time and effects -------------------------------------------------------------------------

  /// Does what is due. Each round of the key/value plane is one of the membership too. Early and
  /// repeated calls do no harm.
  void tick(time_point now, planes which = planes::both);
  /// Ask after `take_outcome`.
  [[nodiscard]] time_point next_deadline(planes which = planes::both) const;
  [[nodiscard]] node_outcome take_outcome(time_point now, planes which = planes::both);

private:
  struct open_request {
    /// The number that the gossiper has given it.
    std::uint64_t token = 0;
    member_ref asked;
  };

  start_membership become(const member_ref& self, std::vector<authority> seeds, time_point now);
  [[nodiscard]] bool concerns_state(std::uint64_t correlation, planes which) const;
  void answer(const envelope& head, const gossip_request& what, time_point now);
  void end_request(const envelope& head, expected<const gossip_response*> response, time_point now);
  void take_state_outcome(node_outcome& result, time_point now);
  void look_at_state();

  membership_coordinator membership_;
  gossiper state_;

  // -- from the membership to the key/value plane
  membership_news news_;
  bool has_urgent_news_ = false;

  // -- from the key/value plane to the membership
  bool has_state_ = false;
  /// Stands on every message of the membership.
  std::uint64_t state_hash_ = 0;
  bool is_round_due_ = false;

  // -- between the key/value plane and the network
  std::function<std::uint64_t()> draw_;
  /// By correlation id. Each ends by its answer, or by `delivery_failed`.
  std::map<std::uint64_t, open_request> requests_;
  std::vector<outbound_state> answers_;

  // -- while the node starts or stops
  bool is_starting_ = false;
  stop_step step_ = stop_step::none;
  stop_step told_step_ = stop_step::none;
  /// As of the last outcome of the membership.
  bool awaits_release_ = false;
  /// Until when it waits for the answers of peers; `never` when it does not.
  time_point announced_until_ = never;
};

} // namespace caf_gossip
