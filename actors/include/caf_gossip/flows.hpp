/// Events, state changes and topics as observables. Only with CAF 1.x. Docs: reference/events.md.
///
/// Each function subscribes at once, and returns an observable for one observer in the flows of
/// `self`, an event-based actor. Disposing of the flow ends the subscription. The source cannot
/// wait, so when `buffer_max` items are pending, the observable fails after them with
/// `caf::sec::backpressure_overflow`. It completes at the end of `leave_on_return`.
#pragma once

#include "caf_gossip/caf_version.hpp"

#if CAF_GOSSIP_CAF_1

#  include <atomic>
#  include <cstddef>
#  include <string>
#  include <type_traits>
#  include <utility>

#  include <caf/actor_from_state.hpp>
#  include <caf/actor_system.hpp>
#  include <caf/anon_mail.hpp>
#  include <caf/async/producer.hpp>
#  include <caf/async/spsc_buffer.hpp>
#  include <caf/disposable.hpp>
#  include <caf/event_based_actor.hpp>
#  include <caf/flow/observable.hpp>
#  include <caf/flow/observable_builder.hpp>
#  include <caf/flow/op/cold.hpp>
#  include <caf/message_handler.hpp>
#  include <caf/scheduled_actor/flow.hpp>

#  include "caf_gossip/caf_error.hpp"
#  include "caf_gossip/cluster.hpp"
#  include "caf_gossip/detail/pointer_view.hpp"

namespace caf_gossip {

inline constexpr std::size_t default_flow_buffer_max = 4096;

// -- for the templates of this library ------------------------------------------------------------

/// Brings items from a hidden subscriber, the *relay*, to the flow of another actor. Thread-safe.
///
/// That actor disposes of it when it terminates, because CAF 1.1 does not cancel the buffer then.
template <class T>
class flow_feed final : public caf::async::producer,
                        public caf::disposable::impl,
                        public caf::ref_counted {
public:
  flow_feed(caf::async::spsc_buffer_ptr<T> buffer, std::size_t buffer_max)
      : buffer_(std::move(buffer)), buffer_max_(buffer_max) {}

  /// Before any other call. The feed closes when the relay terminates.
  void attach_to(const caf::actor& relay) {
    relay_ = relay.address();
    relay->attach_functor([buffer = buffer_] { buffer->close(); });
    buffer_->set_producer(caf::async::producer_ptr{this});
  }

  /// Only the relay calls it.
  void push(caf::event_based_actor& relay, const T& item) {
    if (buffer_->available() < buffer_max_)
      return void(buffer_->push(item));
    buffer_->abort(caf::sec::backpressure_overflow);
    relay.quit();
  }

  void abort(caf::error reason) {
    buffer_->abort(std::move(reason));
    stop_relay();
  }

  /// The flow has completed or failed.
  void set_done() { is_done_ = true; }

  // Each base class has these.
  friend void intrusive_ptr_add_ref(const flow_feed* feed) noexcept { feed->ref(); }
  friend void intrusive_ptr_release(const flow_feed* feed) noexcept { feed->deref(); }

private:
  void stop_relay() {
    caf::anon_mail(caf::exit_msg{relay_, caf::exit_reason::user_shutdown})
        .send(caf::actor_cast<caf::actor>(relay_));
  }

  void dispose() override { buffer_->cancel(); }
  bool disposed() const noexcept override { return is_done_; }
  void ref_disposable() const noexcept override { ref(); }
  void deref_disposable() const noexcept override { deref(); }

  void on_consumer_cancel() override {
    set_done();
    stop_relay();
  }

  void on_consumer_ready() override {}
  void on_consumer_demand(std::size_t) override {}
  void ref_producer() const noexcept override { ref(); }
  void deref_producer() const noexcept override { deref(); }

  const caf::async::spsc_buffer_ptr<T> buffer_;
  const std::size_t buffer_max_;
  caf::actor_addr relay_;
  std::atomic<bool> is_done_ = false;
};

/// Lets the actor dispose of the subscription to `source` when it terminates. CAF 1.1 would keep
/// the operators behind a buffer, and with them the actor, in a cycle of references.
template <class T>
class watched_flow final : public caf::flow::op::cold<T> {
public:
  watched_flow(caf::flow::coordinator* parent, caf::flow::observable<T> source)
      : caf::flow::op::cold<T>(parent), source_(std::move(source)) {}

  caf::disposable subscribe(caf::flow::observer<T> observer) override {
    auto subscription = source_.subscribe(std::move(observer));
    this->parent()->watch(subscription);
    return subscription;
  }

private:
  caf::flow::observable<T> source_;
};

/// `make_behavior(relay, feed)` returns the behavior of the relay, and `subscribe(relay)` an
/// `expected<void>`.
template <class T, class Self, class MakeBehavior, class Subscribe>
[[nodiscard]] caf::flow::observable<T> observe_relay(Self* self, std::size_t buffer_max,
                                                     MakeBehavior make_behavior,
                                                     const Subscribe& subscribe) {
  auto [consumer, producer] = caf::async::make_spsc_buffer_resource<T>();
  const auto feed = caf::make_counted<flow_feed<T>>(producer.try_open(), buffer_max);
  const caf::actor relay = self->system().template spawn<caf::hidden + caf::lazy_init>(
      [feed, make_behavior](caf::event_based_actor* own) -> caf::behavior {
        return make_behavior(own, feed);
      });
  feed->attach_to(relay);
  if (const auto subscribed = subscribe(relay); !subscribed)
    feed->abort(to_caf(subscribed.error()));
  self->watch(feed->as_disposable());
  auto items = self->make_observable().from_resource(std::move(consumer)).do_finally([feed] {
    feed->set_done();
  });
  return self->add_child_hdl(std::in_place_type<watched_flow<T>>, std::move(items).as_observable());
}

struct state_flow_access {
  static void count_undecodable(const state_access& node) { node.count_undecodable(); }
};

// -- for programs ---------------------------------------------------------------------------------

/// The events of one type, as `cluster::subscribe` sends them. It completes when the node stops,
/// and fails if the module is not loaded.
template <class Event, class Self>
[[nodiscard]] caf::flow::observable<Event>
observe(const member_access& node, Self* self, start_with first = start_with::live,
        std::size_t buffer_max = default_flow_buffer_max) {
  const auto make_behavior = [](caf::event_based_actor* relay, auto feed) -> caf::behavior {
    return {[relay, feed](const Event& event) {
              feed->push(*relay, event);
              if (std::is_same_v<Event, shutdown>)
                relay->quit();
            },
            [relay](const shutdown&) { relay->quit(); }};
  };
  return observe_relay<Event>(self, buffer_max, make_behavior, [&](const caf::actor& relay) {
    return node.status().map([&](const auto&) {
      node.subscribe<Event>(relay, first);
      node.subscribe<shutdown>(relay); // A replay may have the shutdown of an earlier start.
    });
  });
}

/// The changes of one key on the other members, as `subscribe_state<T>` sends them, but `T` needs
/// no type id. It completes when the node stops, and fails with the errors of `subscribe_state`.
template <class T, class Self>
[[nodiscard]] caf::flow::observable<state_changed<T>>
observe_state(const member_access& node, Self* self, const std::string& key,
              start_with first = start_with::live,
              std::size_t buffer_max = default_flow_buffer_max) {
  const auto make_behavior = [node](caf::event_based_actor* relay, auto feed) -> caf::behavior {
    return {[node, relay, feed](const gossip_update& update) {
              if (const auto change = change_in<T>(update))
                feed->push(*relay, *change);
              else
                state_flow_access::count_undecodable(node);
            },
            [relay](const shutdown&) { relay->quit(); }};
  };
  return observe_relay<state_changed<T>>(
      self, buffer_max, make_behavior,
      [&](const caf::actor& relay) { return node.subscribe_state(relay, key, first); });
}

/// The published messages that consist of one `T`. It fails with the errors of `subscribe`.
template <class T, class Self>
[[nodiscard]] caf::flow::observable<T>
observe_topic(const topic_handle& topic, Self* self,
              std::size_t buffer_max = default_flow_buffer_max) {
  const auto make_behavior = [](caf::event_based_actor* relay, auto feed) -> caf::behavior {
    return {[relay, feed](const T& value) { feed->push(*relay, value); }, [](caf::message) {}};
  };
  return observe_relay<T>(self, buffer_max, make_behavior,
                          [&](const caf::actor& relay) { return topic.subscribe(relay); });
}

/// The same three for a `Handle::pointer_view`.
template <class Event, detail::pointer_view View>
[[nodiscard]] auto observe(const member_access& node, const View& self,
                           start_with first = start_with::live,
                           std::size_t buffer_max = default_flow_buffer_max) {
  return observe<Event>(node, self.internal_ptr(), first, buffer_max);
}

template <class T, detail::pointer_view View>
[[nodiscard]] auto observe_state(const member_access& node, const View& self,
                                 const std::string& key, start_with first = start_with::live,
                                 std::size_t buffer_max = default_flow_buffer_max) {
  return observe_state<T>(node, self.internal_ptr(), key, first, buffer_max);
}

template <class T, detail::pointer_view View>
[[nodiscard]] auto observe_topic(const topic_handle& topic, const View& self,
                                 std::size_t buffer_max = default_flow_buffer_max) {
  return observe_topic<T>(topic, self.internal_ptr(), buffer_max);
}

} // namespace caf_gossip

#endif
