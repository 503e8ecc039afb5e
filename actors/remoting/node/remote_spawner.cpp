#include "actors/remoting/node/remote_spawner.hpp"

#include <optional>
#include <string>
#include <utility>

#include <caf/abstract_actor.hpp>
#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/exit_reason.hpp>

#include "actors/cluster/threads/ending.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

expected<spawned_at_gate> remote_spawner::spawn(spawn_at_gate& request,
                                                detail::execution_unit* ctx) {
  const auto directory = directory_.lock();
  if (!directory)
    return fail(errc::already_stopped, "this node is terminating");
  std::optional<caf::actor_factory_result> result;
  if (const auto thrown = thrown_by([&] {
        result = compat::spawn_by_name(directory->wire()->system(), request.type, request.arguments,
                                       ctx);
      }))
    return fail(errc::invalid_argument,
                "the constructor of " + in_quotes(request.type) + " has thrown: " + *thrown);
  if (!result)
    return fail(errc::invalid_argument,
                in_quotes(request.type) + " is not a registered actor type on this node");
  const auto& actor = result->first;
  auto interface = portable_interface(std::move(result->second));
  if (!actor) {
    std::string arguments = "that were given";
    (void)thrown_by([&] { arguments = caf::to_string(request.arguments); });
    return fail(errc::invalid_argument,
                in_quotes(request.type) + " does not take the arguments " + arguments);
  }
  actor->get()->unregister_from_system();
  track(actor);
  if (!compat::sees_local_spawns)
    counter_->count(request.type, actor);
  const auto number = directory->wire()->exposed().give(actor);
  if (!request.name.empty())
    if (const auto published = directory->publish(request.name, actor, interface); !published) {
      compat::send_exit(actor, caf::exit_reason::kill);
      return tl::unexpected<error>{published.error()};
    }
  return spawned_at_gate{number, std::move(interface), actor};
}

void remote_spawner::track(const caf::strong_actor_ptr& actor) {
  {
    const std::lock_guard guard{mutex_};
    running_.emplace(actor->id(), caf::weak_actor_ptr{actor.get()});
  }
  actor->get()->attach_functor([weak = weak_from_this(), id = actor->id()] {
    if (const auto self = weak.lock()) {
      const std::lock_guard guard{self->mutex_};
      self->running_.erase(id);
    }
  });
}

void remote_spawner::dismiss_all() {
  std::unique_lock guard{mutex_};
  const auto running = running_;
  guard.unlock();
  for (const auto& [id, weak] : running)
    if (const auto actor = weak.lock())
      dismiss(actor);
}

void remote_spawner::terminate_all() {
  std::unique_lock guard{mutex_};
  const auto running = std::exchange(running_, {});
  guard.unlock();
  for (const auto& [id, weak] : running)
    if (const auto actor = weak.lock())
      compat::send_exit(actor);
}

} // namespace caf_gossip
