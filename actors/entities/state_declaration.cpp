#include "caf_gossip/state_declaration.hpp"

#include <atomic>
#include <memory>
#include <string>
#include <utility>

#include <caf/actor_system.hpp>

#include "actors/cluster/common/messages.hpp"
#include "actors/entities/entity_services.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/serialization/state_schema.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/state/event.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// At the declaration the node may not have started, and so have no log yet.
void warn_at_first_activation(entity_kind_type& type, const std::string& name) {
  const gossip_input_refused warning{
      {},
      {},
      name,
      "the state of these entities is lost at each passivation and migration, because it has no "
      "`inspect`; add one, or derive the state from caf_gossip::transient_state"};
  type.make = [make = std::move(type.make), has_warned = std::make_shared<std::atomic<bool>>(),
               warning](caf::actor_system& sys, std::shared_ptr<entity_home> home) {
    if (!has_warned->exchange(true))
      if (const auto* module = entity_services::of(sys))
        compat::tell(module->event_stream(), publish_events{{warning}});
    return make(sys, std::move(home));
  };
}

} // namespace

expected<entity_kind_type> declare_state(entity_kind_type type, const std::string& name,
                                         const entity_options& options, state_support support,
                                         const state_class* state) {
  const auto invalid = [&](const std::string& text) {
    return fail(errc::invalid_argument, "entity type " + in_quotes(name) + ": " + text);
  };
  if (state != nullptr) {
    auto schema = state_schema::make(*state, options);
    if (!schema)
      return invalid(schema.error().text);
    type.schema = std::make_shared<const state_schema>(std::move(*schema));
  } else if (support == state_support::missing) {
    warn_at_first_activation(type, name);
  }
  if (!type.schema && (options.state_version > 0 || !options.upgrades.empty() || options.downgrade))
    return invalid(
        "`state_version`, `upgrades` and `downgrade` need a state that has an `inspect`");
  type.is_portable = type.schema != nullptr;
  type.state_version = options.state_version;
  type.may_use_last_message = type.is_portable && support == state_support::plain
                              && options.state_version == 0 && options.copies == 0
                              && !options.store;
  return type;
}

} // namespace caf_gossip
