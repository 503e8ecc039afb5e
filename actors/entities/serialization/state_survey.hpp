/// Examines the `inspect` of a state type by saving samples. Docs: internals/serialization.md.
#pragma once

#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/state_class.hpp"

namespace caf_gossip {

/// Errors: invalid_argument, if `inspect` omits a member that `not_stored` does not
/// mark. A type passes if its sample cannot be built or saved.
[[nodiscard]] expected<void> check_members(const state_class& type);

/// Returns the names that `inspect` gives its fields, in the format of `versioned_field_names`.
[[nodiscard]] std::string field_names_of(const state_class& type);

} // namespace caf_gossip
