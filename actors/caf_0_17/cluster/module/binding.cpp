#include "seam/module/binding.hpp"

#include <cstdint>
#include <string>

#include <caf/actor_system_config.hpp>
#include <caf/atom.hpp>
#include <caf/group.hpp>

#include "actors/caf_0_17/cluster/module/batching_clock.hpp"
#include "actors/caf_0_17/cluster/module/spawn_counting.hpp"
#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/cluster/module/options.hpp"
#include "actors/cluster/module/syntax_hint.hpp"
#include "caf_gossip/member_access.hpp"

namespace caf_gossip {

namespace {

std::string render_own_error(std::uint8_t code, caf::atom_value, const caf::message& context) {
  return "gossip: " + to_string(error{static_cast<errc>(code), text_of_context(context)});
}

} // namespace

void load_module(caf::actor_system_config& cfg, const module_factory& factory) {
  add_options(cfg);
  print_syntax_hint_at_exit();
  // CAF would replace the first module by a second one without a word.
  for (auto& known : cfg.module_factories)
    if (auto* ours = known.target<module_factory>())
      return ours->merge(factory);
  cfg.module_factories.emplace(cfg.module_factories.begin(), make_scheduler_with_batching_clock);
  cfg.module_factories.emplace_back(factory);
}

caf::group member_access::events() const {
  return owner() == nullptr ? caf::group{} : owner()->events().group();
}

void compat::module_base::bind(caf::actor_system_config& cfg, const std::string& actor_name) {
  cfg.add_message_types<public_cluster_types>();
  cfg.add_message_types<caf::id_block::caf_gossip_internal>();
  cfg.add_error_category(caf::atom("gossip"), render_own_error);
  const std::set<std::string> names{gossiper_factory_name, actor_name};
  for (const auto& name : names)
    cfg.add_actor_factory(name, [](caf::actor_config& host, caf::message& args) {
      return find_gossiper(host.host->system(), args);
    });
  count_spawns_by_name(cfg, names);
}

} // namespace caf_gossip
