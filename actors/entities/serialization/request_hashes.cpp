#include "actors/entities/serialization/request_hashes.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/entities/serialization/added_fields.hpp"
#include "actors/entities/serialization/json_writer.hpp"
#include "actors/entities/serialization/message_schemas.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "actors/entities/serialization/unordered_hash.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/text/thrown.hpp"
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
  /// Empty if the value can have no hash table, or is unreadable.
  caf::message value;
  stored_value saved;
};

reloaded_value reload_value(caf::actor_system& sys, const stored_value& stored) {
  // CAF's own types have no fingerprint and no hash table.
  if (std::get<1>(stored) != 0)
    if (auto value = load_message_value(sys, stored))
      if (auto saved = save_message_value(sys, *value, 0))
        return {std::move(*value), std::move(*saved)};
  return {{}, stored};
}

/// Uses the earliest layout that loses no added field, which all releases have in common.
std::uint64_t hash_content(const reloaded_value& first, const reloaded_value& second) {
  if (first.value.empty() || second.value.empty())
    return detail::hash_with_reloaded(std::get<2>(first.saved), std::get<2>(second.saved));
  detail::field_pass pass;
  const auto writer_of = [&pass](const reloaded_value& source) {
    return [&pass, &source](caf::serializer& sink) {
      const field_pass_scope scope{&sink, &pass};
      return compat::save_at(source.value, 0, sink);
    };
  };
  const auto bytes_of = [&](const reloaded_value& source) {
    auto saved = save_state(writer_of(source));
    return saved ? std::move(saved->bytes) : std::string{std::get<2>(source.saved)};
  };
  std::string bytes;
  do {
    pass = {pass.highest_changed};
    bytes = bytes_of(first);
  } while (pass.highest_changed > 0);
  std::optional<std::uint64_t> hash;
  if (first.saved != second.saved)
    if (const auto json = detail::write_json(writer_of(first), true))
      if (const auto reloaded = detail::write_json(writer_of(second), true))
        hash = detail::hash_without_table_order(*json, *reloaded);
  return (hash ? *hash : detail::hash_with_reloaded(bytes, bytes_of(second))) + pass.version;
}

void add_encoding(caf::actor_system& sys, detail::keyed_call& call,
                  const std::vector<reloaded_value>& values) {
  std::vector<stored_value> saved(values.size());
  std::ranges::transform(values, saved.begin(), &reloaded_value::saved);
  const auto bytes = join_stored_values(std::move(saved)).value_or("");
  const auto other = with_other_layouts(
      sys, {{}, hash_bytes(bytes.data(), bytes.size()), 0, call.needs_lookup}, bytes);
  auto& hashes = call.equivalent_hashes;
  hashes.push_back(other.request_hash);
  hashes.insert(hashes.end(), other.equivalent_hashes.begin(), other.equivalent_hashes.end());
}

void ignore_table_order(caf::actor_system& sys, detail::keyed_call& call,
                        std::string_view message) {
  std::vector<reloaded_value> first;
  std::vector<reloaded_value> second;
  for (const auto& stored : split_stored_values(message).value_or(std::vector<stored_value>{})) {
    // The first reload may only have upgraded the value.
    const auto& reloaded = first.emplace_back(reload_value(sys, stored));
    second.push_back(reloaded.saved == stored ? reloaded : reload_value(sys, reloaded.saved));
  }
  if (std::ranges::equal(first, second, {}, &reloaded_value::saved, &reloaded_value::saved))
    return;
  content_hash content;
  for (std::size_t index = 0; index < first.size(); ++index) {
    const std::string_view label = std::get<0>(first[index].saved);
    content.add(label.substr(0, label.rfind("+version=")))
        .add(hash_content(first[index], second[index]));
  }
  // Reloading reverses a small table, so this finds the order from before the caller's own reload.
  add_encoding(sys, call, first);
  add_encoding(sys, call, second);
  call.has_hash_table = true;
  call.equivalent_hashes.push_back(call.request_hash);
  call.request_hash = content.finish() << 32U | (call.request_hash & UINT32_MAX);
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
