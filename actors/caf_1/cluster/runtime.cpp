#include "seam/runtime.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

#include <caf/abstract_actor.hpp>
#include <caf/defaults.hpp>
#include <caf/logger.hpp>
#include <caf/thread_owner.hpp>

#include "seam/actors.hpp"

namespace caf_gossip::compat {

namespace {

struct module_table {
  std::mutex mutex;
  /// Null from the `stop` of a module to its destruction.
  std::map<const caf::actor_system*, void*> addresses;
};

/// Never destroyed, because an actor system may be a static object.
module_table& modules() {
  static auto* const table = new module_table;
  return *table;
}

} // namespace

std::size_t worker_count(caf::actor_system& sys) {
  static const std::size_t by_default = std::max(std::thread::hardware_concurrency(), 4U);
  return caf::get_or(sys.config(), "caf.scheduler.max-threads", by_default);
}

std::size_t max_throughput(caf::actor_system& sys) {
  return caf::get_or(sys.config(), "caf.scheduler.max-throughput",
                     caf::defaults::scheduler::max_throughput);
}

bool has_policy(const caf::actor_system& sys, std::string_view policy) {
  const auto* configured = caf::get_if<std::string>(&sys.config().content, "caf.scheduler.policy");
  return configured == nullptr ? policy == "stealing" : policy == *configured;
}

void thread_started(caf::actor_system& sys) {
  caf::logger::current_logger(&sys);
  sys.thread_started(caf::thread_owner::other);
}

std::optional<caf::actor_factory_result> spawn_by_name(caf::actor_system& sys,
                                                       const std::string& name,
                                                       caf::message& arguments,
                                                       detail::execution_unit* ctx) {
  auto actor = sys.spawn<caf::strong_actor_ptr>(name, arguments, ctx, false);
  if (!actor && actor.error() == caf::sec::cannot_spawn_actor_from_arguments)
    return caf::actor_factory_result{};
  if (!actor)
    return std::nullopt;
  auto interface = (*actor)->get()->message_types();
  return caf::actor_factory_result{std::move(*actor), std::move(interface)};
}

void* module_address(caf::actor_system& sys) {
  const std::lock_guard guard{modules().mutex};
  const auto found = modules().addresses.find(&sys);
  return found == modules().addresses.end() ? nullptr : found->second;
}

void set_module_address(caf::actor_system& sys, void* address) {
  const std::lock_guard guard{modules().mutex};
  modules().addresses[&sys] = address;
}

bool has_stopped_module(const caf::actor_system& sys) {
  const std::lock_guard guard{modules().mutex};
  const auto found = modules().addresses.find(&sys);
  return found != modules().addresses.end() && found->second == nullptr;
}

void forget_module(const caf::actor_system& sys) {
  const std::lock_guard guard{modules().mutex};
  modules().addresses.erase(&sys);
}

} // namespace caf_gossip::compat
