#include "actors/entities/module/actor_extensions.hpp"

#include <memory>
#include <utility>

#include "actors/entities/admin/entity_admin.hpp"
#include "actors/entities/module/entity_layer.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/remoting/module/remoting_extension.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip {

void load(caf::actor_system_config& cfg) {
  load_module(cfg, {make_asio_transport, actor_extensions()});
}

extension_factory actor_extensions(letters_factory make_network) {
  return
      [make_network = std::move(make_network)](cluster_module& owner, extension_list& extensions) {
        const auto types = std::make_shared<type_registry>();
        auto remoting =
            std::make_unique<remoting_extension>(owner, make_network, make_entity_layer(types));
        auto entities = std::make_unique<entity_services>(owner, *remoting, types);
        extensions.push_back(std::move(remoting));
        extensions.push_back(std::move(entities));
        extensions.push_back(std::make_unique<entity_admin>(owner, types));
      };
}

} // namespace caf_gossip
