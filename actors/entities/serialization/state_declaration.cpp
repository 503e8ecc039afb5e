#include "caf_gossip/state_declaration.hpp"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "actors/entities/serialization/state_schema.hpp"
#include "actors/entities/serialization/state_survey.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/placement/field_order.hpp"

namespace caf_gossip {

namespace {

/// Hosts gossip the names of this many versions, the latest.
constexpr std::size_t named_versions_max = 8;

/// A version with two upgrades has had two types, which only fingerprints tell apart.
versioned_field_names names_by_version(const state_class& state, const entity_options& options) {
  versioned_field_names names{{options.state_version, field_names_of(state)}};
  for (const auto& upgrade : options.upgrades)
    if (std::ranges::count(options.upgrades, upgrade.from, &state_conversion::from) == 1)
      names.emplace(upgrade.from, field_names_of(*upgrade.source));
  std::erase_if(names, [](const auto& version) { return version.second.empty(); });
  while (names.size() > named_versions_max)
    names.erase(names.begin());
  return names;
}

} // namespace

expected<entity_kind_type> declare_state(entity_kind_type type, const std::string& name,
                                         const entity_options& options, state_support support,
                                         const state_class* state) {
  const auto invalid = [&](const std::string& text) {
    return fail(errc::invalid_argument, "entity type " + in_quotes(name) + ": " + text);
  };
  if (state != nullptr) {
    auto schema =
        check_members(*state).and_then([&] { return state_schema::make(*state, options); });
    if (!schema)
      return invalid(schema.error().text);
    type.schema = std::make_shared<const state_schema>(std::move(*schema));
    type.field_names = names_by_version(*state, options);
  }
  if (!type.schema && (options.state_version > 0 || !options.upgrades.empty() || options.downgrade))
    return invalid(
        "`state_version`, `upgrades` and `downgrade` need a state that has an `inspect`");
  type.is_portable = type.schema != nullptr;
  type.state_version = options.state_version;
  type.may_use_last_message = type.is_portable && support == state_support::plain
                              && options.state_version == 0 && options.copies == 0U
                              && !options.store;
  return type;
}

} // namespace caf_gossip
