#include "actors/caf_0_17/remoting/links/type_summary.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>

#include <caf/actor_system.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>
#include <caf/type_nr.hpp>
#include <caf/uniform_type_info_map.hpp>

namespace caf_gossip {

namespace {

constexpr std::size_t cached_values_max = 6;
constexpr unsigned summary_slot_bits = 4;

/// For each value, CAF's number of its type or else the address of its `type_info`.
using summary_key = std::array<std::uintptr_t, cached_values_max>;

struct cached_summary {
  std::uint64_t table_id = 0;
  summary_key key{};
  std::array<char, 126> names{};
  std::uint8_t names_size = 0;
  bool may_have_vector = false;
};

caf::error name_types(const caf::uniform_type_info_map& types, const caf::type_erased_tuple& values,
                      std::string* names, bool& may_have_vector) {
  for (std::size_t at = 0; at < values.size(); ++at) {
    const auto type = values.type(at);
    const auto* const cpp_name = type.second != nullptr ? type.second->name() : "";
    const auto& name = types.portable_name(type);
    if (name == types.default_type_name())
      return caf::make_error(caf::sec::unknown_type, cpp_name);
    if (type.first == caf::type_nr<caf::message>::value)
      if (auto failed =
              name_types(types, values.get_as<caf::message>(at), nullptr, may_have_vector))
        return failed;
    may_have_vector |= std::strstr(cpp_name, "vector") != nullptr;
    if (names != nullptr)
      names->append(1, '+').append(name);
  }
  return {};
}

/// Sets `key`. Returns nullptr for a message with too many values or with a nested message.
cached_summary* summary_slot(const caf::type_erased_tuple& values, summary_key& key) {
  thread_local std::array<cached_summary, std::size_t{1} << summary_slot_bits> cache;
  const auto size = values.size();
  if (size > key.size())
    return nullptr;
  std::uint64_t hash = 0;
  for (std::size_t at = 0; at < size; ++at) {
    const auto [number, info] = values.type(at);
    if (number == caf::type_nr<caf::message>::value)
      return nullptr;
    key[at] = number != 0 ? number : reinterpret_cast<std::uintptr_t>(info);
    hash = (hash + key[at]) * 0x9e3779b97f4a7c15U;
  }
  return &cache[hash >> (64U - summary_slot_bits)];
}

} // namespace

caf::error summarize_types(const caf::actor_system& sys, std::uint64_t table_id,
                           const caf::type_erased_tuple& values, std::string& storage,
                           type_summary& summary) {
  summary_key key{};
  auto* const slot = table_id != 0 ? summary_slot(values, key) : nullptr;
  if (slot != nullptr && slot->table_id == table_id && slot->key == key) {
    summary = {{slot->names.data(), slot->names_size}, slot->may_have_vector};
    return {};
  }
  storage = "@<>";
  if (auto failed = name_types(sys.types(), values, &storage, summary.may_have_vector))
    return failed;
  summary.names = storage;
  if (slot != nullptr && storage.size() <= slot->names.size()) {
    *slot = {table_id, key, {}, static_cast<std::uint8_t>(storage.size()), summary.may_have_vector};
    std::ranges::copy(storage, slot->names.begin());
  }
  return {};
}

} // namespace caf_gossip
