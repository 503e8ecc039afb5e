#include "actors/serialization/request_hashes.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "actors/serialization/added_fields.hpp"
#include "actors/serialization/message_schemas.hpp"
#include "actors/serialization/reminder_codec.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

namespace {

/// Four bits for all types of the program, and four for those of the request. Only 0 becomes 0.
std::uint8_t pack_generations(std::uint64_t program, std::uint64_t request) {
  const auto fold = [](std::uint64_t sum) { return sum == 0 ? 0 : 1 + sum % 15; };
  return static_cast<std::uint8_t>(fold(program) << 4U | fold(request));
}

} // namespace

detail::keyed_call with_equivalent_hashes(caf::actor_system& sys, detail::keyed_call call,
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

} // namespace caf_gossip
