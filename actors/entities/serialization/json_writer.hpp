/// Writes a value as JSON through its `inspect`. Each version of CAF has its own definitions.
#pragma once

#include <cstddef>
#include <string>

#include <caf/fwd.hpp>

#include "actors/cluster/serialization/value_search.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

/// False if an `inspect` passes no field names, so that the JSON is positional.
[[nodiscard]] bool json_has_names();

/// CAF 0.17 flattens a list whose elements differ in their number of values. With
/// `marks_flat_lists`, such a list ends with `flat_list_mark`.
/// Throws what `write` throws. Errors: invalid_argument.
[[nodiscard]] expected<std::string> write_json(const value_writer& write,
                                               bool marks_flat_lists = false);

/// For people. With CAF 0.17, it also has the names that `compat::fields` was given. Stored JSON
/// must not use it, because queries rely on the positions.
[[nodiscard]] expected<std::string> write_named_json(const value_writer& write);

/// Like `write_json`, for one value of a message. A number, a `bool` or a string is a JSON scalar
/// with both versions of CAF, and an atom of CAF 0.17 is its name.
[[nodiscard]] expected<std::string> write_json_at(const caf::message& values, std::size_t index);

} // namespace caf_gossip::detail
