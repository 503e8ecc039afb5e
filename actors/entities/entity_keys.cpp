// What entity_options.hpp declares about the keys of entities.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <type_traits>

#include <caf/deserializer.hpp>
#include <caf/serializer.hpp>

#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/for_each_value.hpp"

namespace caf_gossip {

namespace {

/// The name of one of CAF's primitive types.
template <class T>
std::string primitive_name() {
  if constexpr (std::is_integral_v<T>)
    return (std::is_signed_v<T> ? "int" : "uint") + std::to_string(8 * sizeof(T));
  else if constexpr (std::is_floating_point_v<T>)
    return "float" + std::to_string(8 * sizeof(T));
  else if constexpr (std::is_same_v<T, std::string>)
    return "string";
  else
    return "u" + std::to_string(8 * sizeof(typename T::value_type)) + "string";
}

/// Notes the names of the types that it is given. As a deserializer it gives the first few lists
/// one element each, and zero for every value, because `inspect` may branch on what it has read.
template <class Inspector>
class type_tracer final : public for_each_value<Inspector, type_tracer<Inspector>> {
public:
  using for_each_value<Inspector, type_tracer>::for_each_value;

  caf::error begin_object(std::uint16_t&, std::string&) override { return add("object"); }
  caf::error end_object() override { return {}; }
  caf::error begin_sequence(std::size_t& size) override {
    constexpr std::size_t filled_max = 16; // A type may be recursive.
    if constexpr (Inspector::writes_state)
      size = lists < filled_max ? 1 : 0;
    ++lists;
    return add("list");
  }
  caf::error end_sequence() override { return {}; }
  caf::error apply_raw(std::size_t size, void* bytes) override {
    if constexpr (Inspector::writes_state)
      std::fill_n(static_cast<char*>(bytes), size, '\0');
    return add("bytes");
  }

  template <class T>
  caf::error pass_on([[maybe_unused]] T& value) {
    if constexpr (Inspector::writes_state)
      value = T{};
    return add(primitive_name<T>());
  }

  std::string names;
  std::size_t lists = 0;

private:
  caf::error add(const std::string& name) {
    constexpr std::size_t names_bytes_max = 512; // They are gossiped.
    if (names.size() < names_bytes_max)
      names.append(names.empty() ? "" : "+").append(name);
    return {};
  }
};

} // namespace

std::string describe_key_type(const std::function<caf::error(caf::serializer&)>& write,
                              const std::function<caf::error(caf::deserializer&)>& read) {
  type_tracer<caf::serializer> writer;
  (void)thrown_by([&] { (void)write(writer); }); // Every host gets equally far.
  if (writer.lists == 0)
    return writer.names.empty() ? "empty" : writer.names;
  type_tracer<caf::deserializer> reader; // An empty list does not show the type of its elements.
  (void)thrown_by([&] { (void)read(reader); });
  return writer.names + " (" + reader.names + ")";
}

bool is_key_affected(const entity_states_lost& event, const byte_buffer& key) {
  const auto shard = shard_of({reinterpret_cast<const char*>(key.data()), key.size()}, shard_count);
  return std::ranges::find(event.slots, shard) != event.slots.end();
}

} // namespace caf_gossip
