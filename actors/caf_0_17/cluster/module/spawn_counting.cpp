#include "actors/caf_0_17/cluster/module/spawn_counting.hpp"

#include <caf/actor_config.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/execution_unit.hpp>

#include "actors/cluster/module/module.hpp"

namespace caf_gossip {

namespace {

/// A factory that tells the counter of the system it spawns in.
struct counting_factory {
  std::string kind;
  caf::actor_factory make;

  caf::actor_factory_result operator()(caf::actor_config& cfg, caf::message& args) const {
    auto& sys = cfg.host->system();
    auto result = make(cfg, args);
    // Not a member: a configuration may serve one system after the other.
    if (const auto* owner = cluster_module::of(sys))
      owner->counter()->count(kind, result.first);
    return result;
  }
};

} // namespace

void count_spawns_by_name(caf::actor_system_config& cfg, const std::set<std::string>& except) {
  for (auto& [name, make] : cfg.actor_factories)
    if (!except.contains(name) && make.target<counting_factory>() == nullptr)
      make = counting_factory{name, make};
}

} // namespace caf_gossip
