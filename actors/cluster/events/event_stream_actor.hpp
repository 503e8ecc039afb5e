/// The one publisher of the group that carries this node's events.
///
/// A CAF group orders messages only per publisher and replays nothing. Therefore everything goes
/// through this actor: it numbers the events, keeps the last ones, and publishes them. A subscriber
/// that it adds itself gets what was kept and what comes, in order and each event once. Updates of
/// state go to those only who have subscribed to their keys, and every other event to everybody
/// else; both learn of the shutdown. Subscribers to some types of events get these from it
/// directly.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>

#include <caf/message.hpp>
#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/cluster/events/batch_subscriptions.hpp"
#include "actors/cluster/events/member_subscriptions.hpp"
#include "actors/cluster/events/state_subscriptions.hpp"
#include "actors/cluster/events/subscription_quota.hpp"
#include "actors/cluster/events/update_backlog.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/cluster/threads/actor_thread.hpp"
#include "seam/event_group.hpp"

namespace caf_gossip {

/// Events that are kept for replay.
inline constexpr std::size_t events_kept_max = 256;

/// The handle of users, and what the actors of this library publish.
using event_stream_actor_handle = event_stream_handle::extend<
    compat::signature<publish_events>, compat::signature<reserved_subscription>,
    compat::signature<directory_call>, compat::signature<dismiss_subscribers>,
    compat::signature<unsubscribe_key>, compat::signature<loop_tick>,
    compat::signature<outcome_ready>>;

class event_stream_actor : public apart<event_stream_actor_handle::base> {
public:
  /// Sees each event and each update of the state, before the subscribers. It must not block.
  using observer = std::function<void(const cluster_event&)>;

  /// `state` is read for snapshots of state; without it they are empty.
  event_stream_actor(
      caf::actor_config& cfg, compat::event_group events,
      std::shared_ptr<shared_gossiper> state = nullptr,
      std::shared_ptr<actor_thread> thread = nullptr,
      std::shared_ptr<subscription_quota> quota = std::make_shared<subscription_quota>(),
      observer on_event = {});

  void on_exit() override;

protected:
  behavior_type make_behavior() override;

private:
  void publish(cluster_event event);
  unix_time observed(unix_time at);
  std::uint64_t replay(std::uint64_t after, const caf::strong_actor_ptr& to,
                       const event_selection& which = {}) const;
  void snapshot(const caf::strong_actor_ptr& to) const;
  std::uint64_t add(const subscribe_events& what);
  /// Checks and adds a subscription that a user has sent as a message.
  caf::result<void> admit(const subscribe_state& request, bool is_batched);
  void add_state(const subscribe_state& what, update_decoder decode);
  void add_batches(const subscribe_state& request);
  void send_batches();
  void pass_on(const gossip_update& what);
  void pass_on(const shutdown& what) const;
  void remove_events(const caf::actor_addr& who);
  void remove_state(const caf::actor_addr& who);
  [[nodiscard]] event_stamp last_stamp() const { return {sequence_, last_observed_}; }
  void dismiss_all(const std::vector<caf::strong_actor_ptr>& except);

  struct subscriber {
    /// It lives until it ends itself, also if nobody else knows it.
    caf::strong_actor_ptr who;
    /// Who wants everything gets it by the group. Nothing = it only follows keys of the state.
    event_selection which{0};
    /// It has had a shutdown since it subscribed.
    bool is_told = false;
    /// It has a subscription to state.
    bool follows_state = false;
    update_backlog backlog;
  };

  /// Sends an update, or holds it back. `shared` is the undecoded message for all receivers, or
  /// empty.
  void deliver(subscriber& to, const gossip_update& update, update_decoder decode,
               const caf::message& shared = {});
  void send_update(subscriber& to, const gossip_update& update, update_decoder decode,
                   const caf::message& shared = {});
  /// Sends the held updates for which the subscriber has capacity, or all of them.
  void send_held(subscriber& to, bool is_forced);
  void poll_backlogs();
  void poll_later();

  /// Returns what is known of a subscriber, who may be new.
  subscriber& hold(const caf::strong_actor_ptr& who);
  /// Something has been added: whoever subscribes after the end of the program is dismissed.
  void subscribed(subscriber& whom);
  /// Lets go of an actor that has no subscription any more.
  void release(const caf::actor_addr& who);
  /// Sends the shutdown that this subscriber has not had, and lets it end.
  void dismiss_one(subscriber& whom) const;

  struct kept_event {
    std::uint64_t sequence = 0;
    std::size_t type = 0;
    caf::message message;
  };

  compat::event_group events_;
  std::shared_ptr<shared_gossiper> state_;
  std::shared_ptr<subscription_quota> quota_;
  unix_clock clock_;
  std::deque<kept_event> kept_;
  topology_updated last_topology_;
  std::uint64_t sequence_ = 0;
  unix_time last_observed_{};
  std::map<caf::actor_addr, subscriber> subscribers_;
  state_subscriptions state_subscriptions_;
  batch_subscriptions batch_subscriptions_;
  /// The store keeps a journal of its changes. Any thread reads this.
  std::shared_ptr<std::atomic<bool>> is_recording_ = std::make_shared<std::atomic<bool>>(false);
  /// Sends `outcome_ready` when the store has changed while it records.
  std::shared_ptr<wake_up> store_changed_;
  member_subscriptions member_subscriptions_;
  std::uint64_t invalid_subscriptions_ = 0;
  bool is_dismissed_ = false;
  /// A `loop_tick` is scheduled.
  bool is_polling_ = false;
  /// May be empty.
  observer on_event_;
};

/// Tells whether an event is kept for replay. Updates of state and reports on the progress of the
/// gossip are not: on a busy cluster they would push everything else out.
[[nodiscard]] bool is_kept(const cluster_event& event);

} // namespace caf_gossip
