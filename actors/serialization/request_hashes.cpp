#include "actors/serialization/request_hashes.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/serialization/added_fields.hpp"
#include "actors/serialization/json_writer.hpp"
#include "actors/serialization/message_schemas.hpp"
#include "actors/serialization/reminder_codec.hpp"
#include "actors/serialization/unordered_hash.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities/byte_codec.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

/// Four bits for all types of the program, and four for those of the request. Only 0 becomes 0.
std::uint8_t pack_generations(std::uint64_t program, std::uint64_t request) {
  const auto fold = [](std::uint64_t sum) { return sum == 0 ? 0 : 1 + sum % 15; };
  return static_cast<std::uint8_t>(fold(program) << 4U | fold(request));
}

detail::keyed_call with_other_layouts(caf::actor_system& sys, detail::keyed_call call,
                                      std::string_view message) {
  const auto& schemas = message_schemas::instance();
  call.generation = pack_generations(schemas.generation(), 0);
  // Only one process uses a generated key, and it repeats the same bytes.
  if (!call.needs_lookup || (!schemas.has_declarations() && highest_field_version() == 0))
    return call;
  std::vector<value_encodings> values;
  std::uint64_t generation = 0;
  std::size_t combinations = 1;
  const auto thrown = thrown_by([&] {
    for (const auto& stored : split_stored_values(message).value_or(std::vector<stored_value>{})) {
      const auto& encodings = values.emplace_back(encodings_of(sys, stored));
      generation += encodings.generation;
      combinations = std::min(combinations * encodings.known.size(), request_encodings_max);
    }
  });
  call.generation = pack_generations(schemas.generation(), generation);
  call.has_upgrades = generation > 0;
  if (thrown || combinations == 1)
    return call;
  for (std::size_t number = 0; number < combinations; ++number) {
    std::vector<stored_value> chosen;
    auto digits = number;
    for (const auto& value : values) {
      chosen.push_back(value.known[digits % value.known.size()]);
      digits /= value.known.size();
    }
    const auto bytes = join_stored_values(std::move(chosen)).value_or("");
    call.equivalent_hashes.push_back(hash_bytes(bytes.data(), bytes.size()));
  }
  std::swap(call.request_hash, call.equivalent_hashes.front());
  return call;
}

struct reloaded_value {
  caf::message value;
  stored_value saved;
};

/// Returns nothing unless reloading changes the bytes.
std::optional<reloaded_value> changed_by_reload(caf::actor_system& sys,
                                                const stored_value& stored) {
  const auto& [label, fingerprint, bytes] = stored;
  // CAF's own types have no fingerprint and no hash table.
  if (fingerprint == 0 || bytes.empty())
    return std::nullopt;
  auto value = load_message_value(sys, stored);
  auto saved =
      value.and_then([&](const auto& loaded) { return save_message_value(sys, loaded, 0); });
  if (!saved || *saved == stored)
    return std::nullopt;
  return reloaded_value{std::move(*value), std::move(*saved)};
}

std::optional<std::uint64_t> hash_by_structure(const caf::message& value,
                                               const caf::message& reloaded) {
  const auto to_json = [](const caf::message& source) {
    return detail::write_json(
        [&](caf::serializer& sink) { return compat::save_at(source, 0, sink); });
  };
  const auto first = to_json(value);
  const auto second = to_json(reloaded);
  return first && second ? detail::hash_without_table_order(*first, *second) : std::nullopt;
}

void ignore_table_order(caf::actor_system& sys, detail::keyed_call& call,
                        std::string_view message) {
  std::string content;
  bool has_table = false;
  for (const auto& stored : split_stored_values(message).value_or(std::vector<stored_value>{})) {
    // The first reload may only have upgraded the value.
    const auto first = changed_by_reload(sys, stored);
    const auto second = first ? changed_by_reload(sys, first->saved) : std::nullopt;
    const auto& [label, fingerprint, bytes] = first ? first->saved : stored;
    const auto hash = second ? hash_by_structure(first->value, second->value)
                             : hash_bytes(bytes.data(), bytes.size());
    detail::append_text(content, label);
    detail::append_number(content, hash ? *hash : detail::hash_without_byte_order(bytes));
    has_table |= second.has_value();
  }
  if (!has_table)
    return;
  // The JSON depends on the version of CAF and on the program's types.
  const auto dialect = (message_schemas::instance().generation() + highest_field_version()) << 1U
                       | (detail::json_has_names() ? 1U : 0U);
  call.has_hash_table = true;
  call.equivalent_hashes.push_back(call.request_hash);
  call.request_hash = detail::unordered_request_hash(hash_bytes(content.data(), content.size()),
                                                     static_cast<std::uint8_t>(dialect));
}

} // namespace

detail::keyed_call with_equivalent_hashes(caf::actor_system& sys, detail::keyed_call call,
                                          std::string_view message) {
  call = with_other_layouts(sys, std::move(call), message);
  // After an exception the handler cannot read the request either.
  if (!call.id.starts_with(detail::generated_key_prefix))
    (void)thrown_by([&] { ignore_table_order(sys, call, message); });
  return call;
}

} // namespace caf_gossip
