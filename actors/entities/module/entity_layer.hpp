/// Attaches entities to remoting.
#pragma once

#include <memory>

#include "actors/entities/types/type_registry.hpp"
#include "actors/remoting/extension/upper_layer.hpp"

namespace caf_gossip {

/// Every node with remoting needs it: hosts ask each member that has a gate to grant their claims.
[[nodiscard]] std::shared_ptr<upper_layer> make_entity_layer(std::shared_ptr<type_registry> types);

} // namespace caf_gossip
