/// Sending and monitoring with CAF 0.17. `self` is a pointer to an actor, or a scoped actor.
#pragma once

#include <chrono>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_clock.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/after.hpp>
#include <caf/behavior.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>
#include <caf/message_handler.hpp>
#include <caf/message_priority.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/send.hpp>

#include "actors/cluster/compat/sendable.hpp"

namespace caf_gossip::compat {

/// Sends a one-way message without a sender.
template <caf::message_priority Priority = caf::message_priority::normal, class Handle,
          class... Values>
void tell(const Handle& receiver, Values&&... values) {
  caf::anon_send<Priority>(sendable(receiver), std::forward<Values>(values)...);
}

/// The same after a delay.
template <class Handle, class... Values>
void tell_after(const Handle& receiver, caf::actor_clock::duration_type delay, Values&&... values) {
  caf::delayed_anon_send(sendable(receiver), delay, std::forward<Values>(values)...);
}

/// Sends a one-way message from `self`.
template <caf::message_priority Priority = caf::message_priority::normal, class Self, class Handle,
          class... Values>
void send(Self&& self, const Handle& receiver, Values&&... values) {
  self->template send<Priority>(sendable(receiver), std::forward<Values>(values)...);
}

/// The same at a time of the system's clock.
template <class Self, class Handle, class... Values>
void send_at(Self&& self, const Handle& receiver, caf::actor_clock::time_point due,
             Values&&... values) {
  self->scheduled_send(sendable(receiver), due, std::forward<Values>(values)...);
}

template <class Self, class Handle, class... Values>
void send_after(Self&& self, const Handle& receiver, caf::actor_clock::duration_type delay,
                Values&&... values) {
  send_at(self, receiver, self->clock().now() + delay, std::forward<Values>(values)...);
}

/// Returns CAF's response handle, which must be used as an rvalue. `timeout` is a duration or
/// `caf::infinite`.
template <caf::message_priority Priority = caf::message_priority::normal, class Self, class Handle,
          class Timeout, class... Values>
[[nodiscard]] auto request(Self&& self, const Handle& receiver, Timeout timeout,
                           Values&&... values) {
  return self->template request<Priority>(sendable(receiver), timeout,
                                          std::forward<Values>(values)...);
}

/// Lets `receiver` respond to the current message of `self`.
template <class Self, class Handle, class... Values>
auto delegate(Self&& self, const Handle& receiver, Values&&... values) {
  return self->delegate(sendable(receiver), std::forward<Values>(values)...);
}

/// Sends an exit signal without a sender.
template <class Handle>
void send_exit(const Handle& receiver, caf::exit_reason reason = caf::exit_reason::user_shutdown) {
  caf::anon_send_exit(receiver, reason);
}

/// `self` gets a `caf::down_msg` when the other actor terminates.
inline void monitor(caf::local_actor& self, const caf::strong_actor_ptr& other) {
  self.monitor(other);
}
inline void demonitor(caf::local_actor& self, const caf::actor_addr& other) {
  self.demonitor(other);
}

/// These handlers stay when the behavior changes.
inline void set_down_handler(caf::scheduled_actor& self, caf::scheduled_actor::down_handler call) {
  self.set_down_handler(std::move(call));
}
inline void set_exit_handler(caf::scheduled_actor& self, caf::scheduled_actor::exit_handler call) {
  self.set_exit_handler(std::move(call));
}
inline void set_error_handler(caf::scheduled_actor& self,
                              caf::scheduled_actor::error_handler call) {
  self.set_error_handler(std::move(call));
}
inline void set_default_handler(caf::scheduled_actor& self,
                                caf::scheduled_actor::default_handler call) {
  self.set_default_handler(std::move(call));
}

/// Returns a behavior that also calls `on_idle` after each `interval` without a message.
template <class OnIdle, class... Handlers>
[[nodiscard]] caf::behavior with_idle_handler(caf::event_based_actor*,
                                              std::chrono::milliseconds interval, OnIdle on_idle,
                                              Handlers... handlers) {
  return {std::move(handlers)..., caf::after(interval) >> std::move(on_idle)};
}

} // namespace caf_gossip::compat
