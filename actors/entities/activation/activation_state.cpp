#include "actors/entities/activation/activation_state.hpp"

#include <optional>
#include <utility>

#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

expected<void> activation_state::restore(entity_body& body) {
  const auto& type = region_.type();
  const auto stored = turn().recorded_type();
  const auto record = decode_record(turn().committed());
  if (stored) {
    auto loaded = record.and_then([&](const auto& found) { return load(body, found); });
    const detail::trace_scope scope{activation_.trace().cause()}; // For the log.
    region_.reports().report_load(activation_.key(), *stored, loaded);
    if (!loaded) {
      turn().fail(loaded.error());
      activation_.trace().fail_load(loaded.error());
      return loaded;
    }
  }
  std::optional<typed_bytes> reproducible;
  if ((stored || region_.config().has_store()) && type.is_portable && first_message_ == nullptr)
    if (auto state = save_entity_state(body, type);
        state && !(stored && type.state_needs_actor && record->type.version != state->type.version)
        && (stored ? initial_states::is_reproducible(*type.schema, *record, *state)
                   : region_.defaults().is_reproducible(*type.schema, *state)))
      reproducible = std::move(*state);
  turn().start(reproducible);
  return {};
}

expected<void> activation_state::load(entity_body& body, const entity_record& record) {
  auto& self = body.as_actor();
  const auto& type = region_.type();
  // The item with a map's key type stays until the entity is deleted.
  if (record.items_version != 0 && turn().items() != nullptr && turn().items()->all().empty())
    return fail(errc::invalid_argument,
                "the state is kept, but its maps are missing from the store; restore their rows, "
                "or copy it with them; `gossip_store rename` renames a type");
  if (!turn().has_all_tokens())
    return region_.config().require_effects("an entity with open reply tokens").and_then([] {
      return expected<void>{fail(errc::invalid_argument,
                                 "the state is kept, but the rows of its reply tokens do not match "
                                 "it; restore or copy caf_gossip_items together with the states")};
    });
  if ((!type.is_portable || type.may_use_last_message) && record.state.empty())
    return {};
  const bool may_be_message =
      !type.is_portable || (type.may_use_last_message && record.type == state_type{});
  auto message =
      may_be_message ? region_.wire().decode(record.state) : caf::error{caf::sec::unknown_type};
  if (!message && type.is_portable)
    return load_entity_state(body, type, record);
  if (!message)
    return fail(errc::invalid_argument,
                "its last message cannot be read: " + render_error(self.system(), message.error()));
  // No other message has reached this queue yet.
  auto element = compat::make_element(nullptr, caf::make_message_id(), std::move(*message));
  first_message_ = element.get();
  compat::push_first_message(self, std::move(element));
  return {};
}

serialized_state activation_state::serialize(entity_body& body) {
  state_buffer buffer;
  return serialize(body, buffer.bytes()).map([](const std::optional<state_view>& state) {
    return state ? std::optional{state->copy()} : std::nullopt;
  });
}

buffered_state activation_state::serialize(entity_body& body, std::vector<char>& buffer) {
  const auto& type = region_.type();
  if (!type.is_portable || first_message_ != nullptr)
    return std::nullopt;
  const auto state = save_entity_state(body, type, buffer);
  if (!state)
    return type.may_use_last_message ? buffered_state{} : tl::unexpected<error>{state.error()};
  region_.reports().note_serialized(state->bytes.size());
  return *state;
}

} // namespace caf_gossip
