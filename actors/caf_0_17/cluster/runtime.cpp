#include "seam/runtime.hpp"

#include <caf/actor_config.hpp>
#include <caf/logger.hpp>
#include <caf/runtime_settings_map.hpp>

namespace caf_gossip::compat {

namespace {

constexpr caf::atom_value module_key = caf::atom("gossip");

} // namespace

void thread_started(caf::actor_system& sys) {
  caf::logger::set_current_actor_system(&sys);
  sys.thread_started();
}

std::optional<caf::actor_factory_result> spawn_by_name(caf::actor_system& sys,
                                                       const std::string& name,
                                                       caf::message& arguments,
                                                       detail::execution_unit* ctx) {
  const auto& factories = sys.config().actor_factories;
  const auto factory = factories.find(name);
  if (factory == factories.end())
    return std::nullopt;
  caf::actor_config cfg{ctx};
  return factory->second(cfg, arguments);
}

void* module_address(caf::actor_system& sys) {
  const auto entry = sys.runtime_settings().get(module_key);
  const auto* address = caf::get_if<void*>(&entry);
  return address == nullptr ? nullptr : *address;
}

void set_module_address(caf::actor_system& sys, void* address) {
  if (address == nullptr)
    sys.runtime_settings().erase(module_key);
  else
    sys.runtime_settings().set(module_key, address);
}

} // namespace caf_gossip::compat
