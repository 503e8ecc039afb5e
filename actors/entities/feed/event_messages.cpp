#include "actors/entities/feed/event_messages.hpp"

#include <utility>

#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/json_writer.hpp"
#include "actors/entities/serialization/state_schema.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"
#include "seam/messages.hpp"

namespace caf_gossip::detail {

namespace {

expected<std::string> event_name(const caf::actor_system& sys, const caf::message& values,
                                 std::size_t index) {
  const auto name = compat::wire_name_at(sys, values, index);
  if (!name)
    return fail(errc::invalid_argument,
                "the event type " + in_quotes(name.error().text) + " is not registered; call "
                    + std::string{compat::registration_name} + " for it on every host");
  if (*name != "@atom") // The type of all atoms of CAF 0.17
    return escape_invalid_utf8(*name);
  return write_json_at(values, index).map([](const std::string& quoted) {
    return quoted.substr(1, quoted.size() - 2);
  });
}

expected<outbox_message> render_event(const shard_region& sources, const std::string& key,
                                      const caf::message& values) {
  auto& sys = sources.system();
  const auto stored = encode_durable(sys, compat::concat(sources.type().key_message(key), values));
  if (!stored)
    return tl::unexpected<error>{stored.error()};
  const auto name = event_name(sys, values, 0).value_or("");
  std::string json;
  for (std::size_t index = 0; index < values.size(); ++index) {
    const auto value = write_json_at(values, index);
    if (!value)
      return tl::unexpected<error>{value.error()};
    json.append(index == 0 ? "[" : ",").append(*value);
  }
  auto event = encode_event({values.match_elements<entity_deleted>(), name,
                             format_entity_id(sources.type().key_type, key), json + ']',
                             std::string_view{*stored}.substr(1)});
  event.context = encode_context(trace_scope::current());
  return event;
}

/// An entity of such a type has no record that could show its existence.
bool has_empty_state(const state_schema& schema) {
  const auto state = schema.format().construct().value_or(nullptr);
  return state && schema.save(state.get()).value_or(typed_bytes{}).bytes.empty();
}

} // namespace

expected<outbox_message> make_event_message(const shard_region& sources, const std::string& key,
                                            const caf::message& values) {
  if (!sources.config().has_events)
    return fail(errc::invalid_argument,
                "set entity_options::events for the entity type " + in_quotes(sources.name()));
  if (values.empty())
    return fail(errc::invalid_argument, "it needs at least one value");
  if (values.match_element<entity_deleted>(0))
    return fail(errc::invalid_argument, "only a deletion adds entity_deleted; call quit()");
  return render_event(sources, key, values);
}

expected<std::set<std::string, std::less<>>> names_of_events(const caf::actor_system& sys,
                                                             const caf::message& first_values) {
  std::set<std::string, std::less<>> names;
  for (std::size_t index = 0; index < first_values.size(); ++index) {
    auto name = event_name(sys, first_values, index);
    if (!name)
      return tl::unexpected<error>{name.error()};
    if (name->empty())
      return fail(errc::invalid_argument, "event_types must name each atom by its own type");
    names.insert(std::move(*name));
  }
  return names;
}

void add_deletion_event(const shard_region& sources, const std::string& key, entity_turn& turn) {
  const auto& type = sources.type();
  const auto thrown = thrown_by([&] {
    const bool exists = turn.recorded_type() || turn.has_events() || has_empty_state(*type.schema);
    if (!exists || !type.is_key(key))
      return;
    if (auto event = render_event(sources, key, caf::make_message(entity_deleted{})))
      turn.effects().send(std::move(*event));
    else
      turn.fail(event.error());
  });
  if (thrown)
    turn.fail({errc::entity_failed, "cannot add its deletion event: " + *thrown});
}

} // namespace caf_gossip::detail
