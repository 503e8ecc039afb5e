#include "actors/cluster/threads/supervisor.hpp"

#include <utility>

#include <caf/local_actor.hpp>

#include "caf_gossip/base/text/printable.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

void supervisor::start(failure_handler handler) {
  const std::lock_guard guard{mutex_};
  handler_ = std::move(handler);
}

void supervisor::watch(const caf::strong_actor_ptr& actor, std::string name) {
  if (const auto* local = dynamic_cast<const caf::local_actor*>(actor->get()); name.empty())
    name = "actor " + in_quotes(local != nullptr ? local->name() : "");
  std::unique_lock guard{mutex_};
  watched_.insert(actor->id());
  guard.unlock();
  actor->get()->attach_functor(
      [weak = weak_from_this(), id = actor->id(), name](const caf::error& reason) {
        if (const auto self = weak.lock())
          self->terminated(id, "this node has failed: its " + name + " has terminated"
                                   + (reason ? " with " + printable(compat::render(reason)) : ""));
      });
}

void supervisor::release(caf::actor_id actor) {
  const std::lock_guard guard{mutex_};
  watched_.erase(actor);
}

void supervisor::stop() {
  failure_handler released; // It holds actors.
  const std::lock_guard guard{mutex_};
  is_stopped_ = true;
  released.swap(handler_);
}

void supervisor::set_leave_result(expected<void> result) {
  const std::lock_guard guard{mutex_};
  leave_result_ = std::move(result);
}

bool supervisor::is_stopped() const {
  const std::lock_guard guard{mutex_};
  return is_stopped_;
}

std::optional<not_ready_reason> supervisor::failure() const {
  const std::lock_guard guard{mutex_};
  return failure_;
}

expected<void> supervisor::result() const {
  const std::lock_guard guard{mutex_};
  if (failure_)
    return fail(errc::invalid_state, failure_->what);
  return leave_result_;
}

void supervisor::terminated(caf::actor_id actor, const std::string& reason) {
  std::unique_lock guard{mutex_};
  if (watched_.erase(actor) == 0 || is_stopped_)
    return;
  if (!failure_)
    failure_ = {reason, "restart the process; send no exit signal to an actor of the library"};
  const auto handler = handler_;
  guard.unlock();
  if (handler)
    handler(actor, reason);
}

} // namespace caf_gossip
