/// The base of the actors that retry keyed requests, coordinate transactions and serve the feed.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/make_actor.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "caf_gossip/base/time.hpp"
#include "seam/actors.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

/// Runs posted functions, and then `proceed` once for all that have arrived together.
class service_actor : public caf::event_based_actor {
public:
  using caf::event_based_actor::event_based_actor;

  /// Lets the actor call `job(Service&)`, unless it has terminated. For any thread.
  template <class Service, class Job>
  static void post(const caf::actor& service, Job job) {
    if (!service)
      return;
    auto* const self = static_cast<Service*>(caf::actor_cast<caf::abstract_actor*>(service));
    compat::tell(service, directory_call{[self, job = std::move(job)]() mutable { job(*self); }});
  }

protected:
  /// Returns when it has to be called again.
  virtual time_point proceed(time_point now) = 0;
  /// A topic has delivered a `feed_notice`.
  virtual void on_notice() {}
  /// Returns the result for `proceed`. Work that is due continues behind the unread messages.
  [[nodiscard]] time_point continue_at(time_point due) {
    if (due > clock().now())
      return due;
    flush();
    return never;
  }

  caf::behavior make_behavior() final {
    return {[this](const directory_call& job) {
              job.what();
              flush();
            },
            [this](const std::string&) {
              on_notice();
              flush();
            },
            [this](caf::flush_atom) {
              is_flushing_ = false;
              advance();
            },
            [this](caf::tick_atom) { advance(); }};
  }

private:
  void flush() {
    if (!std::exchange(is_flushing_, true))
      compat::send(this, this, caf::flush_atom{});
  }

  void advance() {
    const auto now = clock().now();
    timers_.erase(timers_.begin(), timers_.upper_bound(now));
    if (const auto due = proceed(now); due < (timers_.empty() ? never : *timers_.begin()))
      compat::send_at(this, this, *timers_.insert(due).first, caf::tick_atom{});
  }

  bool is_flushing_ = false;
  /// CAF's timers cannot be cancelled.
  std::set<time_point> timers_;
};

/// Passes each message to a function, in the thread of its sender.
class function_actor final : public compat::mailboxless_actor {
public:
  using receiver = std::function<void(caf::mailbox_element&)>;

  function_actor(caf::actor_config& cfg, receiver receive)
      : compat::mailboxless_actor(cfg), receive_(std::move(receive)) {}

  [[nodiscard]] static caf::strong_actor_ptr make(caf::actor_system& sys, receiver receive) {
    caf::actor_config cfg;
    return caf::make_actor<function_actor, caf::strong_actor_ptr>(sys.next_actor_id(), sys.node(),
                                                                  &sys, cfg, std::move(receive));
  }

private:
  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit*) override {
    receive_(*element);
  }

  const receiver receive_;
};

} // namespace caf_gossip
