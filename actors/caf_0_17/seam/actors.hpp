/// The base classes of the library's actors, and the mailbox of an actor, with CAF 0.17.
#pragma once

#include <utility>

#include <caf/abstract_actor.hpp>
#include <caf/actor_config.hpp>
#include <caf/actor_proxy.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/monitorable_actor.hpp>
#include <caf/scheduled_actor.hpp>

#include "caf_gossip/caf_version.hpp"

namespace caf_gossip::compat {

[[nodiscard]] inline bool is_terminated(const caf::abstract_actor& actor) {
  return actor.getf(caf::abstract_actor::is_cleaned_up_flag);
}

/// Lets a subclass see each message in the thread of its sender. `Base::enqueue` accepts it.
template <class Base>
class intercepting : public Base {
public:
  explicit intercepting(caf::actor_config& cfg) : Base(cfg) {}

  using Base::enqueue;
  void enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) final {
    on_enqueue(std::move(element), ctx);
  }

protected:
  virtual void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) = 0;
};

/// An actor without a mailbox. It may override `on_destroy`, which runs when the last handle is
/// gone, and `on_cleanup`. `handle_system_message(element, ctx, traps_exit)` terminates it for an
/// exit signal, and returns whether it has consumed the message.
using mailboxless_actor = intercepting<caf::monitorable_actor>;

class proxy_base : public intercepting<caf::actor_proxy> {
public:
  using intercepting::intercepting;

  void attach(caf::attachable_ptr observer) final {
    caf::actor_proxy::attach(std::move(observer));
    on_attach();
  }

protected:
  /// The proxy has got a monitor. Not called if `needs_polling`.
  virtual void on_attach() = 0;
};

// -- only for the actor itself --------------------------------------------------------------------

/// Removes all messages from the mailbox, skipped ones too, and passes each to `visit`.
template <class Visit>
void drain_mailbox(caf::scheduled_actor& self, const Visit& visit) {
  self.peek_at_next_mailbox_element(); // moves all that have arrived into the queues
  const auto drain = [&](auto& queue) {
    while (auto element = queue.take_front())
      visit(std::move(element));
  };
  drain(self.get_urgent_queue());
  drain(self.get_normal_queue());
}

/// Before the actor has read a message: puts this one in front of all of normal priority.
inline void push_first_message(caf::scheduled_actor& self, caf::mailbox_element_ptr element) {
  self.get_normal_queue().push_back(std::move(element));
}

/// Can stream handlers run without a call of `consume`?
[[nodiscard]] inline bool has_streams(caf::scheduled_actor& self) {
  return !self.stream_managers().empty() || !self.pending_stream_managers().empty();
}

/// Offers the skipped urgent messages again.
inline void retry_urgent_messages(caf::scheduled_actor& self) {
  self.get_urgent_queue().flush_cache();
}

} // namespace caf_gossip::compat
