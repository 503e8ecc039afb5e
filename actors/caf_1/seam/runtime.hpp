/// The scheduler, the threads and the registry of CAF 1.x. The header for 0.17 has the comments.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <caf/actor_factory.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/ref_counted.hpp>
#include <caf/resumable.hpp>
#include <caf/scheduler.hpp>

#include "caf_gossip/caf_version.hpp"

namespace caf_gossip::compat {

/// `attach` and the destructor of a mailbox element are not virtual.
inline constexpr bool needs_polling = true;
/// The factories of a configuration are private.
inline constexpr bool sees_local_spawns = false;

class custom_unit : public caf::scheduler {
public:
  explicit custom_unit(caf::actor_system* sys) : system_(sys) {}

  virtual void exec_later(caf::resumable* work) = 0;
  [[nodiscard]] caf::actor_system& system() const { return *system_; }

private:
  void schedule(caf::resumable* work) final { exec_later(work); }
  void delay(caf::resumable* work) final { exec_later(work); }
  void start() final {}
  void stop() final {}

  caf::actor_system* system_;
};

class scheduler_unit final : public custom_unit {
public:
  using custom_unit::custom_unit;
  void exec_later(caf::resumable* work) override { system().scheduler().schedule(work); }
};

class job : public caf::resumable, public caf::ref_counted {
  void ref_resumable() const noexcept final { ref(); }
  void deref_resumable() const noexcept final { deref(); }
};

inline void schedule(caf::actor_system& sys, caf::resumable* work) {
  sys.scheduler().schedule(work);
}
inline void run_later(detail::execution_unit& unit, caf::resumable* work) {
  unit.delay(work);
}

/// A scheduler does not name its system. Any scheduler can run a job of the library.
[[nodiscard]] inline bool belongs_to(const detail::execution_unit&, const caf::actor_system&) {
  return true;
}

[[nodiscard]] std::size_t worker_count(caf::actor_system& sys);
[[nodiscard]] std::size_t max_throughput(caf::actor_system& sys);

[[nodiscard]] inline std::string option_name(std::string_view name) {
  return std::string{"caf."}.append(name);
}

[[nodiscard]] bool has_policy(const caf::actor_system& sys, std::string_view policy);
inline void set_policy(caf::actor_system_config& cfg, std::string_view policy) {
  cfg.set("caf.scheduler.policy", std::string{policy});
}

void thread_started(caf::actor_system& sys);

[[nodiscard]] inline std::string registry_key(const std::string& name) {
  return name;
}

[[nodiscard]] std::optional<caf::actor_factory_result> spawn_by_name(caf::actor_system& sys,
                                                                     const std::string& name,
                                                                     caf::message& arguments,
                                                                     detail::execution_unit* ctx);

[[nodiscard]] void* module_address(caf::actor_system& sys);
void set_module_address(caf::actor_system& sys, void* address);

} // namespace caf_gossip::compat
