/// The state of an entity as JSON. Any thread may call these functions, and they do not throw. All
/// errors are invalid_argument. Docs: guide/readable-state.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <caf/fwd.hpp>

#include "caf_gossip/added_field.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entity_options.hpp"

namespace caf_gossip::detail {

/// They differ only with CAF 0.17; see `write_named_json`.
enum class json_reader : std::uint8_t { store, person };

/// `pass` learns the versions of the fields that `added_in` declares.
[[nodiscard]] expected<std::string> state_to_json(const entity_kind_type& type, void* state,
                                                  json_reader reader, field_pass* pass = nullptr);

/// Loads the record into a temporary state, with any upgrades. The entity's factory does not run.
[[nodiscard]] expected<std::string> record_to_json(caf::actor_system& sys,
                                                   const entity_kind_type& type,
                                                   const std::string& key, std::string_view record,
                                                   json_reader reader, field_pass* pass = nullptr);

} // namespace caf_gossip::detail
