/// The scheduler, the threads and the registry of CAF 0.17.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <caf/actor_factory.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/atom.hpp>
#include <caf/execution_unit.hpp>
#include <caf/ref_counted.hpp>
#include <caf/resumable.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>
#include <caf/scoped_execution_unit.hpp>

#include "caf_gossip/caf_version.hpp"

namespace caf_gossip::compat {

/// Must the library poll for new monitors of proxies and for messages that have been read?
inline constexpr bool needs_polling = false;
/// Does the library see every spawn by name, and not only those that other nodes request?
inline constexpr bool sees_local_spawns = true;

/// The base of the library's execution units. It has `system` and a pure `exec_later`.
using custom_unit = caf::execution_unit;
/// Passes every job to the system's scheduler.
using scheduler_unit = caf::scoped_execution_unit;

/// Work for an execution unit that is no actor.
class job : public caf::resumable, public caf::ref_counted {
  void intrusive_ptr_add_ref_impl() final { ref(); }
  void intrusive_ptr_release_impl() final { deref(); }
};

/// Both take over a reference to `work`.
inline void schedule(caf::actor_system& sys, caf::resumable* work) {
  sys.scheduler().enqueue(work);
}
inline void run_later(detail::execution_unit& unit, caf::resumable* work) {
  unit.exec_later(work);
}

[[nodiscard]] inline bool belongs_to(const detail::execution_unit& unit,
                                     const caf::actor_system& sys) {
  return &unit.system() == &sys;
}

[[nodiscard]] inline std::size_t worker_count(caf::actor_system& sys) {
  return sys.scheduler().num_workers();
}
[[nodiscard]] inline std::size_t max_throughput(caf::actor_system& sys) {
  return sys.scheduler().max_throughput();
}

/// Returns the full name of an option of CAF itself, given such as "scheduler.max-threads".
[[nodiscard]] inline std::string option_name(std::string_view name) {
  return std::string{name};
}

/// `policy` is "stealing", "sharing" or "testing".
[[nodiscard]] inline bool has_policy(const caf::actor_system& sys, std::string_view policy) {
  return get_or(sys.config(), "scheduler.policy", caf::atom("stealing"))
         == caf::atom_from_string({policy.data(), policy.size()});
}
inline void set_policy(caf::actor_system_config& cfg, std::string_view policy) {
  cfg.set("scheduler.policy", caf::atom_from_string({policy.data(), policy.size()}));
}

/// Gives this thread the system's logger, and calls the thread hooks.
void thread_started(caf::actor_system& sys);

/// The key of a name in CAF's actor registry.
[[nodiscard]] inline caf::atom_value registry_key(const std::string& name) {
  return caf::atom_from_string(name);
}

/// Returns nothing if the configuration has no factory of this name, and an empty handle if the
/// factory does not take the arguments.
[[nodiscard]] std::optional<caf::actor_factory_result> spawn_by_name(caf::actor_system& sys,
                                                                     const std::string& name,
                                                                     caf::message& arguments,
                                                                     detail::execution_unit* ctx);

/// One pointer for each actor system, null at first.
[[nodiscard]] void* module_address(caf::actor_system& sys);
void set_module_address(caf::actor_system& sys, void* address);

} // namespace caf_gossip::compat
