#include "seam/messages.hpp"

#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/detail/dynamic_message_data.hpp>
#include <caf/detail/pretty_type_name.hpp>
#include <caf/make_counted.hpp>
#include <caf/make_message.hpp>
#include <caf/timespan.hpp>
#include <caf/uniform_type_info_map.hpp>

namespace caf_gossip::compat {

namespace {

using value_list = caf::detail::dynamic_message_data::elements;

caf::message message_of(value_list values) {
  return caf::message{caf::detail::message_data::cow_ptr{
      caf::make_counted<caf::detail::dynamic_message_data>(std::move(values))}};
}

} // namespace

caf::message concat_copies(const caf::message& first, const caf::message& second) {
  value_list values;
  for (const auto* part : {&first, &second})
    for (std::size_t index = 0; index < part->size(); ++index)
      values.push_back(part->copy(index));
  return message_of(std::move(values));
}

std::vector<std::string_view> registered_names(const caf::actor_system& sys) {
  std::vector<std::string_view> names;
  for (const auto& [name, factory] : sys.config().value_factories_by_name)
    names.emplace_back(name);
  return names;
}

expected<std::string> wire_name_at(const caf::actor_system& sys, const caf::message& values,
                                   std::size_t index) {
  const auto type = values.type(index);
  const auto& name = sys.types().portable_name(type);
  if (name == sys.types().default_type_name())
    return fail(errc::invalid_argument, caf::detail::pretty_type_name(*type.second));
  return name;
}

caf::message default_value_named(const caf::actor_system& sys, const std::string& name) {
  if (name == "@timespan") // See `received_value::emplace`.
    return caf::make_message(caf::timespan{});
  value_list values;
  if (!values.emplace_back(sys.types().make_value(name)))
    return {};
  return message_of(std::move(values));
}

} // namespace caf_gossip::compat
