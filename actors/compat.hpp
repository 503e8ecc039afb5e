/// The calls for sending that differ between the major versions of CAF.
#pragma once

#include <type_traits>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/exit_reason.hpp>
#include <caf/send.hpp>

namespace caf_gossip::compat {

/// Returns a handle that CAF can send to. A typed handle keeps its checks.
template <class Handle>
[[nodiscard]] auto sendable(const Handle& receiver) {
  if constexpr (std::is_same_v<Handle, caf::strong_actor_ptr>)
    return caf::actor_cast<caf::actor>(receiver);
  else
    return receiver;
}

/// Sends a one-way message without a sender.
template <class Handle, class Message>
void tell(const Handle& receiver, Message&& msg) {
  caf::anon_send(sendable(receiver), std::forward<Message>(msg));
}

/// Sends a request from the event-based actor `self`, which later calls one of the two handlers.
/// `timeout` is a duration or `caf::infinite`.
template <class Self, class Handle, class Timeout, class Message, class OnResponse, class OnError>
void ask(Self& self, const Handle& receiver, Timeout timeout, Message msg, OnResponse on_response,
         OnError on_error) {
  self.request(sendable(receiver), timeout, std::move(msg))
      .then(std::move(on_response), std::move(on_error));
}

/// Sends an exit signal, which overtakes the messages in the receiver's mailbox.
template <class Handle>
void send_exit(const Handle& receiver, caf::exit_reason reason = caf::exit_reason::user_shutdown) {
  caf::anon_send_exit(receiver, reason);
}

} // namespace caf_gossip::compat
