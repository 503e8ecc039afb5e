/// Sending and monitoring with CAF 1.x. The header for 0.17 has the comments.
#pragma once

#include <chrono>
#include <type_traits>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_clock.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/anon_mail.hpp>
#include <caf/behavior.hpp>
#include <caf/default_attachable.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>
#include <caf/message_handler.hpp>
#include <caf/message_priority.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/send.hpp>

#include "actors/cluster/compat/sendable.hpp"

namespace caf_gossip::compat {

template <caf::message_priority Priority, class Mail>
[[nodiscard]] decltype(auto) with_priority(Mail&& mail) {
  if constexpr (Priority == caf::message_priority::high)
    return std::forward<Mail>(mail).urgent();
  else
    return std::forward<Mail>(mail);
}

template <caf::message_priority Priority = caf::message_priority::normal, class Handle,
          class... Values>
void tell(const Handle& receiver, Values&&... values) {
  with_priority<Priority>(caf::anon_mail(std::forward<Values>(values)...)).send(sendable(receiver));
}

template <class Handle, class... Values>
void tell_after(const Handle& receiver, caf::actor_clock::duration_type delay, Values&&... values) {
  const auto handle = sendable(receiver);
  const auto due = handle->home_system().clock().now() + delay; // `delay` ignores a virtual clock.
  caf::anon_mail(std::forward<Values>(values)...).schedule(due).send(handle);
}

template <caf::message_priority Priority = caf::message_priority::normal, class Self, class Handle,
          class... Values>
void send(Self&& self, const Handle& receiver, Values&&... values) {
  with_priority<Priority>(self->mail(std::forward<Values>(values)...)).send(sendable(receiver));
}

template <class Self, class Handle, class... Values>
void send_at(Self&& self, const Handle& receiver, caf::actor_clock::time_point due,
             Values&&... values) {
  self->mail(std::forward<Values>(values)...).schedule(due).send(sendable(receiver));
}

template <class Self, class Handle, class... Values>
void send_after(Self&& self, const Handle& receiver, caf::actor_clock::duration_type delay,
                Values&&... values) {
  send_at(self, receiver, self->clock().now() + delay, std::forward<Values>(values)...);
}

template <caf::message_priority Priority = caf::message_priority::normal, class Self, class Handle,
          class Timeout, class... Values>
[[nodiscard]] auto request(Self&& self, const Handle& receiver, Timeout timeout,
                           Values&&... values) {
  return with_priority<Priority>(self->mail(std::forward<Values>(values)...))
      .request(sendable(receiver), timeout);
}

template <class Self, class Handle, class... Values>
auto delegate(Self&& self, const Handle& receiver, Values&&... values) {
  return self->mail(std::forward<Values>(values)...).delegate(sendable(receiver));
}

template <class Handle>
void send_exit(const Handle& receiver, caf::exit_reason reason = caf::exit_reason::user_shutdown) {
  if (const auto actor = caf::actor_cast<caf::strong_actor_ptr>(receiver))
    tell(actor, caf::exit_msg{actor->address(), reason});
}

/// A monitor with a callback cannot be removed from the monitored actor.
inline void monitor(caf::local_actor& self, const caf::strong_actor_ptr& other) {
  if (other)
    other->get()->attach(caf::default_attachable::make_monitor(other->address(), self.address()));
}
inline void demonitor(caf::local_actor& self, const caf::actor_addr& other) {
  if (const auto actor = caf::actor_cast<caf::strong_actor_ptr>(other))
    actor->get()->detach(
        caf::default_attachable::observe_token{self.address(), caf::default_attachable::monitor});
}

/// CAF 1.x wants these handlers in the behavior, but that of an entity belongs to the program.
struct fallback_handlers : caf::scheduled_actor {
  static constexpr auto on_down = &fallback_handlers::down_handler_;
  static constexpr auto on_exit_signal = &fallback_handlers::exit_handler_;
  static constexpr auto on_error = &fallback_handlers::error_handler_;
  static constexpr auto on_other = &fallback_handlers::default_handler_;
};

inline void set_down_handler(caf::scheduled_actor& self, caf::scheduled_actor::down_handler call) {
  self.*fallback_handlers::on_down = std::move(call);
}
inline void set_exit_handler(caf::scheduled_actor& self, caf::scheduled_actor::exit_handler call) {
  self.*fallback_handlers::on_exit_signal = std::move(call);
}
inline void set_error_handler(caf::scheduled_actor& self,
                              caf::scheduled_actor::error_handler call) {
  self.*fallback_handlers::on_error = std::move(call);
}
inline void set_default_handler(caf::scheduled_actor& self,
                                caf::scheduled_actor::default_handler call) {
  self.*fallback_handlers::on_other = std::move(call);
}

template <class OnIdle, class... Handlers>
[[nodiscard]] caf::behavior with_idle_handler(caf::event_based_actor* self,
                                              std::chrono::milliseconds interval, OnIdle on_idle,
                                              Handlers... handlers) {
  self->set_idle_handler(interval, caf::strong_ref, caf::repeat, std::move(on_idle));
  // An actor without a handler would terminate.
  return {std::move(handlers)..., [](caf::idle_atom) {}};
}

} // namespace caf_gossip::compat
