#include <memory>
#include <string_view>

#include <caf/actor_system_config.hpp>
#include <caf/detail/type_erased_value_impl.hpp>

#include "actors/caf_0_17/remoting/links/received_values.hpp"
#include "actors/cluster/memory/recycled.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"

namespace caf_gossip {

namespace {

/// Each message for an entity has a header. In place, it would double the size of all values.
class header_box final : public caf::detail::type_erased_value_impl<entity_header>,
                         public recycled<header_box> {};

caf::type_erased_value_ptr make_header_box(std::string_view type_name) {
  return type_name == caf::type_name<entity_header>::value ? std::make_unique<header_box>()
                                                           : nullptr;
}

} // namespace

void add_actor_types(caf::actor_system_config& cfg) {
  cfg.add_message_types<public_actor_types>();
  cfg.add_message_types<caf::id_block::caf_gossip_remoting>();
  cfg.add_message_types<caf::id_block::caf_gossip_actors>();
  received_value::set_box_factory(make_header_box);
}

} // namespace caf_gossip
