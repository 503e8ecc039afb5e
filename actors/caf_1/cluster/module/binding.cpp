#include "seam/module/binding.hpp"

#include <cstdlib>
#include <iostream>
#include <optional>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/init_global_meta_objects.hpp>
#include <caf/thread_hook.hpp>

#include "actors/caf_1/cluster/module/batching_clock.hpp"
#include "actors/caf_1/cluster/module/metrics_export.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/cluster/module/options.hpp"
#include "actors/cluster/module/syntax_hint.hpp"
#include "actors/cluster/threads/spawn_blocking.hpp"
#include "caf_gossip/member_access.hpp"
#include "seam/actors.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

namespace {

/// CAF constructs the modules of a system in one thread, directly after it has initialized the
/// thread hooks. A module's factory is a plain function, so a hook brings what `load` was given.
thread_local std::optional<module_factory> next_factory;
/// The system that has got the module, until all its modules are constructed.
thread_local const caf::actor_system* system_with_module = nullptr;

class factory_hook final : public caf::thread_hook {
public:
  explicit factory_hook(module_factory factory) : factory_(std::move(factory)) {}

  void init(caf::actor_system&) override {
    if (next_factory)
      next_factory->merge(factory_);
    else
      next_factory = factory_;
  }
  void thread_started(caf::thread_owner) override {}
  void thread_terminates() override {}

private:
  const module_factory factory_;
};

/// A factory has to return a module. CAF replaces this one at once by its own in the same slot.
class discarded_module final : public caf::actor_system_module {
public:
  void start() override {}
  void stop() override {}
  void init(caf::actor_system_config&) override {}
  [[nodiscard]] id_t id() const override { return daemons; }
  void* subtype_ptr() override { return this; }
};

void report_clash() {
  std::cerr << "caf_gossip: the module is not loaded, because caf::openssl::manager needs the same "
               "slot in the actor system; load only one of them\n";
}

} // namespace

void member_module::check_abi_compatibility(caf::version::abi_token token) {
  if (static_cast<int>(token) == CAF_VERSION_MAJOR)
    return;
  std::cerr << "caf_gossip was built for another major version of CAF\n";
  std::abort();
}

void member_module::add_module_options(caf::actor_system_config& cfg) {
  add_options(cfg);
  print_syntax_hint_at_exit();
}

caf::actor_system_module* member_module::make(caf::actor_system& sys) {
  const auto factory = std::exchange(next_factory, std::nullopt);
  if (!sys.has_openssl_manager())
    return factory.value_or(module_factory{})(sys);
  if (system_with_module != &sys) // Otherwise the program has loaded the module twice.
    report_clash();
  return new discarded_module;
}

void compat::pass_to_module(caf::actor_system_config& cfg, const module_factory& factory) {
  cfg.add_thread_hook<factory_hook>(factory);
}

void load_module(caf::actor_system_config& cfg, const module_factory& factory) {
  cfg.load<member_module>();
  compat::pass_to_module(cfg, factory);
}

compat::module_base::module_base(caf::actor_system& sys) : system_(sys) {
  system_with_module = &sys;
  install_batching_clock(sys);
}

compat::module_base::~module_base() {
  forget_module(system_);
  if (is_bound_)
    return;
  system_with_module = nullptr;
  report_clash();
}

void compat::module_base::bind(caf::actor_system_config& cfg, const std::string& actor_name) {
  is_bound_ = true;
  start_batching_clock(system_);
  system_with_module = nullptr;
  for (const auto& name : {std::string{gossiper_factory_name}, actor_name})
    cfg.add_actor_factory(name, [](caf::actor_system& sys, caf::actor_config&, caf::message& args) {
      return find_gossiper(sys, args);
    });
}

void compat::module_base::on_started() {
  if (!is_deterministic(system_)) // There nobody would run the actor that the export waits for.
    cluster_module::of(system_)->add(spawn_metrics_export(system_));
}

} // namespace caf_gossip
