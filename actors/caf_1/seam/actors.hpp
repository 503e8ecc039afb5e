/// The base classes of the library's actors, and the mailbox of an actor, with CAF 1.x. The header
/// for 0.17 has the comments.
#pragma once

#include <utility>

#include <caf/abstract_actor.hpp>
#include <caf/actor_config.hpp>
#include <caf/actor_proxy.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/system_messages.hpp>

#include "caf_gossip/caf_version.hpp"

namespace caf_gossip::compat {

[[nodiscard]] inline bool is_terminated(const caf::abstract_actor& actor) {
  return actor.getf(caf::abstract_actor::is_terminated_flag);
}

template <class Base>
class intercepting : public Base {
public:
  explicit intercepting(caf::actor_config& cfg) : Base(cfg) {}

  bool enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) final {
    on_enqueue(std::move(element), ctx);
    return true;
  }

protected:
  virtual void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) = 0;
};

/// Is the actor system past the `stop` of the module? Then CAF clears its registry under a lock. An
/// actor that the middleman has put there must not run its attachables, which take the same lock.
[[nodiscard]] bool has_stopped_module(const caf::actor_system& sys);
/// For the destructor of the module.
void forget_module(const caf::actor_system& sys);

class mailboxless_actor : public intercepting<caf::abstract_actor> {
public:
  using intercepting::intercepting;

  [[nodiscard]] const char* name() const override { return "caf_gossip.mailboxless_actor"; }
  /// `caf::make_actor` calls it.
  void setup_metrics() {}

protected:
  virtual void on_destroy() {}

  bool handle_system_message(caf::mailbox_element& element, detail::execution_unit* ctx,
                             bool traps_exit) {
    if (traps_exit || !element.content().match_elements<caf::exit_msg>())
      return false;
    if (auto reason = element.content().get_as<caf::exit_msg>(0).reason)
      cleanup(std::move(reason), ctx);
    return true;
  }

  void on_unreachable() override {
    // No other thread can reach this actor any more.
    if (attachables_head_ != nullptr && has_stopped_module(home_system()))
      attachables_head_.reset();
    on_destroy();
    if (attachables_head_ != nullptr)
      caf::abstract_actor::on_unreachable();
    else
      setf(is_terminated_flag); // CAF asserts it.
  }

private:
  void force_close_mailbox() override {}
};

class proxy_base : public intercepting<caf::actor_proxy> {
public:
  using intercepting::intercepting;

protected:
  virtual void on_attach() = 0;

private:
  void force_close_mailbox() final {}
};

// -- only for the actor itself --------------------------------------------------------------------

/// An entity puts its skipped messages back before it terminates.
template <class Visit>
void drain_mailbox(caf::scheduled_actor& self, const Visit& visit) {
  if (!self.mailbox().closed())
    while (auto element = self.mailbox().pop_front())
      visit(std::move(element));
}

inline void push_first_message(caf::scheduled_actor& self, caf::mailbox_element_ptr element) {
  self.mailbox().push_front(std::move(element));
}

[[nodiscard]] inline bool has_streams(caf::scheduled_actor&) {
  return false;
}

/// That happens after each message.
inline void retry_urgent_messages(caf::scheduled_actor&) {}

} // namespace caf_gossip::compat
