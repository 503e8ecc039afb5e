#include "actors/cluster/events/event_stream_actor.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <type_traits>
#include <utility>
#include <variant>

#include <caf/actor_cast.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/notify.hpp"
#include "actors/cluster/state/state_copy.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "seam/event_group.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

template <class Event, class... Others>
constexpr bool is_one_of = (std::is_same_v<Event, Others> || ...);

/// Reports that come with the gossip itself.
template <class Event>
constexpr bool is_progress =
    is_one_of<Event, disseminated, seen_changed, confirmed, gossip_send_failed,
              reconciling_requested, gossip_update, gossip_request_failed>;

/// How often the actor checks what a subscriber with a backlog has read.
constexpr std::chrono::milliseconds backlog_poll_interval{10};

} // namespace

bool is_kept(const cluster_event& event) {
  return std::visit([]<class Event>(const Event&) { return !is_progress<Event>; }, event);
}

event_stream_actor::event_stream_actor(caf::actor_config& cfg, compat::event_group events,
                                       std::shared_ptr<shared_gossiper> state,
                                       std::shared_ptr<actor_thread> thread,
                                       std::shared_ptr<subscription_quota> quota, observer on_event)
    : apart(cfg, std::move(thread)),
      events_(std::move(events)),
      state_(std::move(state)),
      quota_(std::move(quota)),
      clock_(wall_clock(clock().now())),
      on_event_(std::move(on_event)) {
  // A subscriber that is gone needs no events; its place in the group would keep it in memory.
  compat::set_down_handler(*this, [this](caf::scheduled_actor*, caf::down_msg& msg) {
    remove_state(msg.source);
    remove_events(msg.source);
  });
  store_changed_ =
      std::make_shared<wake_up>(notify<event_stream_actor_handle, outcome_ready>(ctrl()),
                                [is_recording = is_recording_] { return is_recording->load(); });
  if (state_)
    state_->on_change(store_changed_);
}

void event_stream_actor::on_exit() {
  for (const auto& [address, one] : subscribers_)
    if (one.which.is_everything())
      events_.unsubscribe(one.who);
  subscribers_.clear();
  batch_subscriptions_ = {};
  events_ = {};
  on_event_ = {};
}

event_stream_actor::behavior_type event_stream_actor::make_behavior() {
  return {
      [this](publish_events& what) {
        for (auto& event : what.events)
          publish(std::move(event));
        if (!what.members.empty())
          member_subscriptions_.publish(what.members, {sequence_, observed({})});
      },
      [this](const subscribe_events& what) { return add(what); },
      [this](const unsubscribe_events& what) {
        if (what.subscriber)
          remove_events(caf::actor_cast<caf::actor_addr>(what.subscriber));
      },
      [this](const replay_events& what) { return replay(what.after, what.subscriber); },
      [this](const subscribe_state& what) { return admit(what, false); },
      [this](const subscribe_batches& request) {
        return admit({request.subscriber, request.key, request.is_prefix, start_with::live}, true);
      },
      [this](const unsubscribe_state& what) {
        if (what.subscriber)
          remove_state(caf::actor_cast<caf::actor_addr>(what.subscriber));
      },
      [this](const unsubscribe_key& request) {
        const auto address = caf::actor_cast<caf::actor_addr>(request.subscriber);
        quota_->release({address, request.key, request.is_prefix});
        state_subscriptions_.remove(address, request.key, request.is_prefix);
        batch_subscriptions_.remove(address, request.key, request.is_prefix);
        release(address);
      },
      [this](const get_event_stats&) {
        const auto count = std::count_if(subscribers_.begin(), subscribers_.end(),
                                         [](auto& one) { return one.second.which.bits != 0; });
        return event_stats{sequence_, kept_.size(), static_cast<std::uint64_t>(count),
                           state_subscriptions_.size() + batch_subscriptions_.size(),
                           invalid_subscriptions_ + quota_->refused()};
      },
      [this](const reserved_subscription& reserved) {
        quota_->on_reserved(reserved.ticket);
        if (reserved.is_batched)
          add_batches(reserved.request);
        else
          add_state(reserved.request, reserved.decode);
      },
      [this](const dismiss_subscribers& what) { dismiss_all(what.except); },
      [this](const loop_tick&) { poll_backlogs(); },
      [this](const outcome_ready&) { send_batches(); },
      [](const directory_call& call) { call.what(); },
  };
}

void event_stream_actor::publish(cluster_event event) {
  // Only those who asked for a key get its updates. They take no number, so that everybody else
  // sees numbers without gaps.
  if (auto* update = std::get_if<gossip_update>(&event)) {
    update->stamp = {sequence_, observed(update->stamp.observed_at)};
    if (on_event_)
      on_event_(event);
    pass_on(*update);
    return;
  }
  std::visit(
      [this](auto& what) {
        what.stamp = {++sequence_, observed(what.stamp.observed_at)};
      },
      event);
  if (on_event_)
    on_event_(event);
  if (const auto* changed = std::get_if<topology_updated>(&event))
    last_topology_ = *changed;
  // These two events promise that all earlier updates have been delivered.
  if (std::holds_alternative<shutdown>(event) || std::holds_alternative<state_received>(event))
    for (auto& [address, receiver] : subscribers_)
      if (std::holds_alternative<shutdown>(event) || receiver.which.contains(event.index()))
        send_held(receiver, true);
  if (const auto* ended = std::get_if<shutdown>(&event)) {
    last_topology_ = {};
    member_subscriptions_.clear_members(last_stamp());
    pass_on(*ended);
    for (auto& [address, one] : subscribers_)
      one.is_told = true;
  }
  const bool is_kept_event = is_kept(event);
  const auto type = event.index();
  // All receivers share the content of one message.
  const auto message =
      std::visit([](auto& what) { return caf::make_message(std::move(what)); }, event);
  events_.publish(message);
  for (const auto& [address, one] : subscribers_)
    if (!one.which.is_everything() && one.which.contains(type))
      compat::tell(one.who, message);
  if (!is_kept_event)
    return;
  kept_.push_back({sequence_, type, message});
  if (kept_.size() > events_kept_max)
    kept_.pop_front();
}

/// Returns a time that is never before that of an earlier event.
unix_time event_stream_actor::observed(unix_time at) {
  // Those who have no core to ask do not know the time.
  last_observed_ = std::max(last_observed_, at == unix_time{} ? clock_.at(clock().now()) : at);
  return last_observed_;
}

std::uint64_t event_stream_actor::replay(std::uint64_t after, const caf::strong_actor_ptr& to,
                                         const event_selection& which) const {
  std::uint64_t count = 0;
  for (const auto& event : kept_) {
    if (event.sequence <= after || !to || !which.contains(event.type))
      continue;
    compat::tell(caf::actor_cast<caf::actor>(to), event.message);
    ++count;
  }
  return count;
}

void event_stream_actor::snapshot(const caf::strong_actor_ptr& to) const {
  if (last_topology_.update.members.empty())
    return;
  auto all = last_topology_;
  all.update.joined = all.update.members;
  all.update.left.clear();
  all.update.dead.clear();
  compat::tell(caf::actor_cast<caf::actor>(to), std::move(all));
}

std::uint64_t event_stream_actor::add(const subscribe_events& what) {
  if (!what.subscriber)
    return sequence_;
  const auto known = subscribers_.find(caf::actor_cast<caf::actor_addr>(what.subscriber));
  const auto before = known == subscribers_.end() ? 0 : known->second.which.bits;
  const event_selection added{what.which.bits & ~before};
  const bool names_types = what.which.names_types();
  if (names_types)
    member_subscriptions_.add(what.subscriber, what.which, what.first != start_with::live,
                              last_stamp());
  if (added.bits == 0)
    return sequence_;
  if (what.first == start_with::replay)
    replay(0, what.subscriber, added);
  if (what.first == start_with::snapshot && added.contains(event_type<topology_updated>))
    snapshot(what.subscriber);
  if (what.first == start_with::snapshot && names_types
      && added.contains(event_type<member_status_changed>))
    member_subscriptions_.send_statuses(what.subscriber, last_stamp());
  auto& whom = hold(what.subscriber);
  whom.which.bits |= added.bits;
  if (whom.which.is_everything())
    events_.subscribe(what.subscriber);
  subscribed(whom);
  return sequence_;
}

void event_stream_actor::remove_events(const caf::actor_addr& who) {
  const auto known = subscribers_.find(who);
  if (known == subscribers_.end())
    return;
  member_subscriptions_.remove(who);
  if (std::exchange(known->second.which, event_selection{0}).is_everything())
    events_.unsubscribe(known->second.who);
  release(who);
}

event_stream_actor::subscriber& event_stream_actor::hold(const caf::strong_actor_ptr& who) {
  const auto [known, is_new] = subscribers_.try_emplace(caf::actor_cast<caf::actor_addr>(who));
  if (is_new) {
    known->second.who = who;
    compat::monitor(*this, who);
  }
  return known->second;
}

void event_stream_actor::subscribed(subscriber& whom) {
  whom.is_told = false;
  if (is_dismissed_)
    dismiss_one(whom);
}

void event_stream_actor::release(const caf::actor_addr& who) {
  const auto known = subscribers_.find(who);
  if (known == subscribers_.end())
    return;
  auto& remaining = known->second;
  remaining.follows_state =
      state_subscriptions_.contains(who) || batch_subscriptions_.contains(who);
  if (remaining.which.bits != 0 || remaining.follows_state)
    return;
  compat::demonitor(*this, who);
  subscribers_.erase(known);
}

// -- state ----------------------------------------------------------------------------------------

caf::result<void> event_stream_actor::admit(const subscribe_state& request, bool is_batched) {
  if (!request.subscriber)
    return {};
  if (auto valid = check_subscription(request.key, request.is_prefix, request.first); !valid) {
    ++invalid_subscriptions_;
    return to_caf(valid.error());
  }
  if (auto acquired = quota_->acquire(
          {request.subscriber->address(), request.key, request.is_prefix, nullptr, is_batched});
      !acquired)
    return to_caf(acquired.error());
  if (is_batched)
    add_batches(request);
  else
    add_state(request, nullptr);
  return {};
}

void event_stream_actor::add_state(const subscribe_state& what, update_decoder decode) {
  const auto who = caf::actor_cast<caf::actor_addr>(what.subscriber);
  std::uint64_t since = 0;
  std::vector<gossip_update> stored;
  if (what.first == start_with::snapshot && state_) {
    node_id self_id;
    state_->read([&](const gossiper& core) {
      since = core.revision();
      self_id = core.self().id;
    });
    // An entry that changes during the copy is left out, because its update follows.
    stored = copy_entries(*state_,
                          {.key = what.key, .is_prefix = what.is_prefix, .revision_max = since});
    // This node's own writes are not told later either.
    std::erase_if(stored, [&](const auto& update) { return update.member_id == self_id; });
  }
  const bool is_new = state_subscriptions_.add(who, what.key, what.is_prefix, since, decode);
  auto& receiver = hold(what.subscriber);
  receiver.follows_state = true;
  if (is_new)
    for (auto& update : stored) {
      update.stamp = last_stamp();
      deliver(receiver, update, decode);
    }
  subscribed(receiver);
}

void event_stream_actor::add_batches(const subscribe_state& request) {
  batch_subscriptions_.add(request.subscriber, request.key, request.is_prefix);
  auto& receiver = hold(request.subscriber);
  receiver.follows_state = true;
  *is_recording_ = true;
  send_batches();
  subscribed(receiver);
}

void event_stream_actor::send_batches() {
  store_changed_->reset();
  if (!state_ || !*is_recording_)
    return;
  *is_recording_ = batch_subscriptions_.size() > 0;
  if (batch_subscriptions_.send_batches(*state_))
    poll_later();
}

void event_stream_actor::deliver(subscriber& to, const gossip_update& update, update_decoder decode,
                                 const caf::message& shared) {
  if (to.backlog.is_open())
    send_update(to, update, decode, shared);
  else
    to.backlog.hold(update, decode);
  if (!to.backlog.is_idle())
    poll_later();
}

void event_stream_actor::send_update(subscriber& to, const gossip_update& update,
                                     update_decoder decode, const caf::message& shared) {
  caf::message message;
  if (decode != nullptr) // It constructs and moves a value of the user's type.
    (void)thrown_by([&] { message = decode(update); });
  else
    message = shared.empty() || to.backlog.is_sample(update) ? caf::make_message(update) : shared;
  if (!message.empty()) {
    to.backlog.sent(update, message);
    compat::tell(caf::actor_cast<caf::actor>(to.who), message);
  } else if (state_) {
    state_->count_undecodable();
  }
}

void event_stream_actor::send_held(subscriber& to, bool is_forced) {
  while (is_forced || to.backlog.has_capacity()) {
    const auto next = to.backlog.take();
    if (!next)
      break;
    // The subscription may have ended since.
    const auto receivers = state_subscriptions_.concerned(next->update, true);
    const state_subscriptions::receiver held_for{caf::actor_cast<caf::actor_addr>(to.who),
                                                 next->decode};
    if (std::ranges::find(receivers, held_for) != receivers.end())
      send_update(to, next->update, next->decode);
  }
}

void event_stream_actor::poll_backlogs() {
  is_polling_ = false;
  for (auto& [address, receiver] : subscribers_) {
    receiver.backlog.release_read();
    send_held(receiver, false);
    if (!receiver.backlog.is_idle())
      poll_later();
  }
  send_batches();
}

void event_stream_actor::poll_later() {
  if (!std::exchange(is_polling_, true))
    compat::send_after(this, this, backlog_poll_interval, loop_tick{});
}

void event_stream_actor::pass_on(const gossip_update& what) {
  const auto concerned = state_subscriptions_.concerned(what);
  if (concerned.empty())
    return;
  const auto message = caf::make_message(what);
  for (const auto& [who, decode] : concerned)
    deliver(subscribers_.at(who), what, decode, message);
}

/// Whoever follows keys only learns that no more updates come.
void event_stream_actor::pass_on(const shutdown& what) const {
  for (const auto& [address, receiver] : subscribers_)
    if (receiver.follows_state && !receiver.which.contains(event_type<shutdown>))
      compat::tell(caf::actor_cast<caf::actor>(receiver.who), what);
}

void event_stream_actor::remove_state(const caf::actor_addr& who) {
  quota_->release({who});
  state_subscriptions_.remove(who);
  batch_subscriptions_.remove(who);
  release(who);
}

// -- the end of the program -----------------------------------------------------------------------

void event_stream_actor::dismiss_all(const std::vector<caf::strong_actor_ptr>& except) {
  is_dismissed_ = true;
  const std::set spared(except.begin(), except.end());
  for (auto& [address, one] : subscribers_)
    if (!spared.contains(one.who))
      dismiss_one(one);
}

void event_stream_actor::dismiss_one(subscriber& whom) const {
  const bool wants_it = whom.which.bits == 0 || whom.which.contains(event_type<shutdown>);
  if (!std::exchange(whom.is_told, true) && wants_it)
    compat::tell(whom.who, shutdown{last_stamp()});
  dismiss(whom.who);
}

} // namespace caf_gossip
