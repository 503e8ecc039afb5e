#include "seam/messages.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include <caf/deserializer.hpp>
#include <caf/detail/meta_object.hpp>
#include <caf/sec.hpp>
#include <caf/serializer.hpp>

#include "actors/caf_1/cluster/serialization/message_layout.hpp"

namespace caf_gossip::compat {

namespace {

const message_layout& joined_layout(caf::type_id_list first,
                                    std::span<const caf::type_id_t> second) {
  if (first.empty())
    return message_layout::of(second);
  thread_local std::vector<caf::type_id_t> types;
  types.assign(first.begin(), first.end());
  types.insert(types.end(), second.begin(), second.end());
  return message_layout::of(types);
}

void append_values(message_builder& result, caf::message& values, std::size_t begin) {
  if (values.empty())
    return;
  const bool may_move = values.unique();
  auto* value = const_cast<std::byte*>(values.cdata().storage());
  for (std::size_t index = 0; index < values.size(); ++index) {
    const auto& meta = caf::detail::global_meta_object(values.type_at(index));
    if (index >= begin && may_move)
      result.add(meta, [&](void* memory) { meta.move_construct(memory, value); });
    else if (index >= begin)
      result.add(meta, [&](void* memory) { meta.copy_construct(memory, value); });
    value += meta.padded_size;
  }
}

template <class Inspector>
caf::error outcome_of(bool has_succeeded, Inspector& inspector) {
  if (has_succeeded)
    return {};
  return inspector.get_error() ? inspector.get_error() : caf::error{caf::sec::invalid_argument};
}

} // namespace

caf::message splice(caf::message first, caf::message second, std::size_t begin) {
  const auto types = second.types();
  const std::span rest{types.begin() + std::min(begin, types.size()), types.end()};
  if (first.empty() && rest.empty())
    return {};
  message_builder result{joined_layout(first.types(), rest)};
  append_values(result, first, 0);
  append_values(result, second, begin);
  return result.finish();
}

std::vector<std::string_view> registered_names(const caf::actor_system&) {
  std::vector<std::string_view> names;
  for (const auto& meta : caf::detail::global_meta_objects())
    if (!meta.type_name.empty())
      names.push_back(meta.type_name);
  return names;
}

expected<std::string> wire_name_at(const caf::actor_system&, const caf::message& values,
                                   std::size_t index) {
  return std::string{wire_name_of(caf::query_type_name(values.type_at(index)))};
}

caf::message default_value_named(const caf::actor_system&, const std::string& name) {
  const auto layout = message_layout::named("@<>+" + name);
  if (!layout || (*layout)->ids().size() != 1 || (*layout)->has_atom())
    return {};
  const auto& meta = caf::detail::global_meta_object((*layout)->ids().front());
  message_builder result{**layout};
  result.add(meta, meta.default_construct);
  return result.finish();
}

caf::error save_at(const caf::message& values, std::size_t index, caf::serializer& sink) {
  const auto& meta = caf::detail::global_meta_object(values.type_at(index));
  return outcome_of(meta.save(sink, values.cdata().at(index)), sink);
}

caf::error load_at(caf::message& values, std::size_t index, caf::deserializer& source) {
  const auto& meta = caf::detail::global_meta_object(values.type_at(index));
  return outcome_of(meta.load(source, values.data().at(index)), source);
}

} // namespace caf_gossip::compat
