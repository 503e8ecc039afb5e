#include "actors/entities/serialization/reminder_codec.hpp"

#include <algorithm>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/deserializer.hpp>
#include <caf/serializer.hpp>

#include "actors/entities/serialization/json_builder.hpp"
#include "actors/entities/serialization/json_writer.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/caf_version.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

/// How much the JSON shows of a value that has none, of its label, and of the reason.
constexpr std::size_t unreadable_bytes_shown = 1024;

std::string bounded_json_string(std::string_view text, bool as_hex = false) {
  detail::json_builder json;
  as_hex ? json.add_bytes(text.substr(0, unreadable_bytes_shown))
         : json.add(beginning_of(text, unreadable_bytes_shown));
  return json.finish().value_or("null");
}

std::string stored_value_to_json(caf::actor_system& sys, const stored_value& stored) {
  const auto render = [](const caf::message& value) {
    return detail::write_json(
        [&](caf::serializer& sink) { return compat::save_at(value, 0, sink); });
  };
  expected<std::string> json;
  if (const auto thrown =
          thrown_by([&] { json = load_message_value(sys, stored).and_then(render); }))
    json = fail(errc::invalid_argument, "its `inspect` has thrown: " + *thrown);
  const auto& [label, fingerprint, bytes] = stored;
  return "{\"type\":" + bounded_json_string(label)
         + (json ? ",\"value\":" + *json
                 : ",\"problem\":" + bounded_json_string(json.error().text)
                       + ",\"hex\":" + bounded_json_string(bytes, true))
         + '}';
}

} // namespace

expected<std::string> join_stored_values(std::vector<stored_value> values) {
  return save_state([&](caf::serializer& sink) { return detail::apply(sink, values); })
      .map([](saved_value&& saved) { return std::move(saved.bytes); });
}

expected<std::vector<stored_value>> split_stored_values(std::string_view bytes,
                                                        std::size_t skipped) {
  std::vector<stored_value> values;
  if (!load_state([&](caf::deserializer& source) { return detail::apply(source, values); }, bytes))
    return fail(errc::invalid_argument,
                "its message of " + std::to_string(bytes.size()) + " bytes is corrupt");
  values.erase(values.begin(),
               values.begin() + static_cast<std::ptrdiff_t>(std::min(skipped, values.size())));
  return values;
}

expected<std::string> encode_reminder_message(caf::actor_system& sys, const caf::message& message) {
  std::vector<stored_value> values;
  for (std::size_t index = 0; index < message.size(); ++index) {
    auto saved = save_message_value(sys, message, index);
    if (!saved)
      return tl::unexpected<error>{saved.error()};
    values.push_back(std::move(*saved));
  }
  return join_stored_values(std::move(values));
}

expected<caf::message> load_stored_values(caf::actor_system& sys, std::string_view bytes,
                                          std::size_t skipped, value_place place) {
  const auto values = split_stored_values(bytes, skipped);
  if (!values)
    return tl::unexpected<error>{values.error()};
  caf::message message;
  for (const auto& stored : *values) {
    auto value = load_message_value(sys, stored, place);
    if (!value)
      return value;
    message = message.empty() ? std::move(*value) : compat::concat_copies(message, *value);
  }
  return message;
}

expected<caf::message> decode_reminder_message(caf::actor_system& sys, std::string_view bytes) {
  return load_stored_values(sys, bytes, 0).map_error([](const error& failure) {
    return error{errc::invalid_argument, failure.text};
  });
}

expected<std::vector<std::string>> reminder_type_names(std::string_view bytes,
                                                       std::size_t skipped) {
  return split_stored_values(bytes, skipped).map([](const std::vector<stored_value>& values) {
    std::vector<std::string> labels;
    labels.reserve(values.size());
    for (const auto& stored : values)
      labels.push_back(std::get<0>(stored));
    return labels;
  });
}

expected<std::string> reminder_to_json(caf::actor_system& sys, std::string_view bytes,
                                       std::size_t skipped) {
  return split_stored_values(bytes, skipped).map([&](const std::vector<stored_value>& values) {
    std::string json;
    for (const auto& stored : values)
      json.append(json.empty() ? "" : ",").append(stored_value_to_json(sys, stored));
    return '[' + json + ']';
  });
}

} // namespace caf_gossip
