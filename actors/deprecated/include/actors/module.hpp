/// Deprecated: `load` is in <caf_gossip/cluster.hpp>. See docs/reference/deprecated.md.
#pragma once

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include "cluster.hpp"

namespace caf_gossip {

/// For `CAF_MAIN(caf_gossip::module)`.
class module : public caf::actor_system::module {
public:
  [[deprecated("call caf_gossip::load before cfg.parse")]] static caf::actor_system::module*
  make(caf::actor_system& sys, caf::detail::type_list<>) {
    caf::actor_system_config with_module;
    load(with_module);
    return with_module.module_factories.back()(sys);
  }
};

} // namespace caf_gossip
