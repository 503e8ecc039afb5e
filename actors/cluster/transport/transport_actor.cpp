#include "actors/cluster/transport/transport_actor.hpp"

#include <iterator>
#include <string>
#include <utility>
#include <variant>

#include "actors/cluster/messages/notify.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "caf_gossip/wire/codec.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// A receiver drops an invalid frame without telling the sender.
expected<void> check_frame(const wire::frame& frame) {
  constexpr std::size_t flatbuffer_bytes_max = INT32_MAX;
  if (std::holds_alternative<wire::link_hello>(frame.body)
      || std::holds_alternative<wire::table_message>(frame.body))
    return fail(errc::invalid_argument,
                "link_hello and table_message are reserved for the library; expected a "
                "membership payload, a state payload or a reject");
  const auto bytes = wire::encode(frame, flatbuffer_bytes_max);
  if (!bytes)
    return fail(errc::send_failed, bytes.error().text);
  if (!wire::decode(*bytes, flatbuffer_bytes_max))
    return fail(
        errc::invalid_argument,
        "no receiver would decode this frame; it needs head.cluster, and an id, an incarnation and "
        "an address in head.sender and in each record, all within the bounds of the wire format");
  return {};
}

} // namespace

transport_actor::transport_actor(caf::actor_config& cfg, std::shared_ptr<net::transport> network,
                                 std::shared_ptr<actor_thread> thread, caf::actor owner)
    : apart(cfg, std::move(thread), owner != nullptr),
      network_(std::move(network)),
      owner_(std::move(owner)) {}

void transport_actor::on_exit() {
  network_->stop_in_background(std::chrono::milliseconds{0}, [] {});
  network_ = nullptr;
  // A promise keeps the actor that waits for it alive until it is answered.
  const auto why = to_caf({errc::network_error, "the transport has terminated"});
  for (auto& waiting : std::exchange(starting_, {}))
    waiting.deliver(why);
  for (auto& waiting : std::exchange(stopping_, {}))
    waiting.deliver(why);
  for (auto& [number, promise] : std::exchange(sending_, {}))
    promise.deliver(why);
  set_subscription({});
  if (const auto owner = std::exchange(owner_, nullptr))
    compat::tell(owner, stop_transport{});
}

transport_actor::behavior_type transport_actor::make_behavior() {
  if (owner_)
    network_->on_arrival(net::inbox::membership,
                         notify<transport_actor_handle, frames_arrived>(ctrl()));
  return {
      [this](const bind_transport& what) { return start(what.where); },
      [this](const stop_transport& what) { return stop(what.flush_for); },
      [this](transmit_frame& request) { return transmit(std::move(request)); },
      [this](const subscribe_frames& request) { return to_result(add_subscriber(request)); },
      [this](const unsubscribe_frames&) { set_subscription({}); },
      [this](const get_transport_counters&) {
        counters_.network = network_->stats();
        return counters_;
      },
      [this](const transport_started& what) { started(what.bound); },
      [this](const transport_stopped&) { stopped(); },
      [this](const frame_sent& report) { on_sent(report); },
      [this](const frames_arrived&) { deliver_frames(); },
  };
}

caf::result<authority> transport_actor::start(const authority& where) {
  auto promise = make_response_promise<authority>();
  starting_.push_back(promise);
  network_->start_in_background(where, notify<transport_actor_handle, transport_started>(ctrl()));
  return promise;
}

void transport_actor::started(const expected<authority>& bound) {
  auto waiting = std::move(starting_.front());
  starting_.pop_front();
  if (bound)
    waiting.deliver(*bound);
  else
    waiting.deliver(to_caf(bound.error()));
}

caf::result<void> transport_actor::stop(std::chrono::milliseconds flush_for) {
  auto promise = make_response_promise<void>();
  stopping_.push_back(promise);
  network_->stop_in_background(flush_for,
                               notify<transport_actor_handle, transport_stopped>(ctrl()));
  return promise;
}

void transport_actor::stopped() {
  fulfil(stopping_.front());
  stopping_.pop_front();
}

caf::result<void> transport_actor::transmit(transmit_frame request) {
  if (const auto valid = check_frame(request.frame); !valid)
    return to_caf(valid.error());
  auto promise = make_response_promise<void>();
  sending_.emplace(++last_send_, promise);
  network_->send_confirmed(
      {std::move(request.target), std::move(request.frame), request.via},
      [report = notify<transport_actor_handle, frame_sent>(ctrl()),
       number = last_send_](const expected<void>& outcome) { report(number, outcome); });
  return promise;
}

void transport_actor::on_sent(const frame_sent& report) {
  auto entry = sending_.extract(report.number);
  if (entry && report.outcome)
    fulfil(entry.mapped());
  else if (entry)
    entry.mapped().deliver(to_caf(report.outcome.error()));
}

expected<void> transport_actor::add_subscriber(const subscribe_frames& request) {
  if (!owner_)
    return fail(errc::invalid_state,
                "a node receives the frames of its transport; use spawn_transport");
  const auto& subscriber = request.subscriber.get();
  if (!subscriber || subscriber->node() != node())
    return fail(errc::invalid_argument, "the subscriber must be an actor of this actor system");
  if (request.in_flight_max == 0)
    return fail(errc::invalid_argument, "in_flight_max is 0; expected at least 1");
  set_subscription(request);
  deliver_frames();
  return {};
}

void transport_actor::set_subscription(subscribe_frames subscription) {
  if (subscription.subscriber.get() != subscription_.subscriber.get()) {
    ++generation_;
    counters_.frames_in_flight = 0;
  }
  subscription_ = std::move(subscription);
}

void transport_actor::deliver_frames() {
  const auto subscriber = subscription_.subscriber.get();
  if (!subscriber || has_ended(*subscriber->get()))
    return set_subscription({});
  while (counters_.frames_in_flight < subscription_.in_flight_max) {
    if (polled_.empty()) {
      auto arrived = network_->poll();
      if (arrived.empty())
        return;
      polled_.assign(std::make_move_iterator(arrived.begin()),
                     std::make_move_iterator(arrived.end()));
    }
    if (auto* frame = std::get_if<wire::frame>(&polled_.front()))
      deliver(std::move(*frame));
    else if (const auto* dropped = std::get_if<net::frames_dropped>(&polled_.front()))
      unreported_drops_ += dropped->count;
    polled_.pop_front();
  }
}

void transport_actor::deliver(wire::frame frame) {
  const auto complete = [this, generation = generation_](bool is_handled) {
    ++(is_handled ? counters_.frames_handled : counters_.frames_rejected);
    if (generation == generation_)
      --counters_.frames_in_flight;
    deliver_frames();
  };
  using subscriber_handle = caf::typed_actor<compat::signature<frame_received>>;
  ++counters_.frames_in_flight;
  compat::request(this, caf::actor_cast<subscriber_handle>(subscription_.subscriber.get()),
                  caf::infinite,
                  frame_received{std::move(frame), std::exchange(unreported_drops_, 0)})
      .then([complete] { complete(true); }, [complete](const caf::error&) { complete(false); });
}

} // namespace caf_gossip
