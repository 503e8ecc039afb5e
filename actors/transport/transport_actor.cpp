#include "actors/transport/transport_actor.hpp"

#include <utility>

#include "actors/notify.hpp"

namespace caf_gossip {

transport_actor::transport_actor(caf::actor_config& cfg, std::shared_ptr<net::transport> network,
                                 std::shared_ptr<actor_thread> thread)
    : apart(cfg, std::move(thread)), network_(std::move(network)) {}

void transport_actor::on_exit() {
  network_->stop_in_background(std::chrono::milliseconds{0}, [] {});
  network_ = nullptr;
  // A promise keeps the actor that waits for it alive until it is answered.
  const auto why = to_caf({errc::network_error, "the transport has terminated"});
  for (auto& waiting : std::exchange(starting_, {}))
    waiting.deliver(why);
  for (auto& waiting : std::exchange(stopping_, {}))
    waiting.deliver(why);
}

transport_actor::behavior_type transport_actor::make_behavior() {
  return {
      [this](const bind_transport& what) { return start(what.where); },
      [this](const stop_transport& what) { return stop(what.flush_for); },
      [this](const transport_started& what) { started(what.bound); },
      [this](const transport_stopped&) { stopped(); },
  };
}

caf::result<authority> transport_actor::start(const authority& where) {
  auto promise = make_response_promise<authority>();
  starting_.push_back(promise);
  network_->start_in_background(where, notify<transport_handle, transport_started>(ctrl()));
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
  network_->stop_in_background(flush_for, notify<transport_handle, transport_stopped>(ctrl()));
  return promise;
}

void transport_actor::stopped() {
  fulfil(stopping_.front());
  stopping_.pop_front();
}

} // namespace caf_gossip
