/// Writes a value as JSON through its `inspect`. Each version of CAF has its own definitions.
#pragma once

#include <string>

#include "actors/value_search.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

/// False if an `inspect` passes no field names, so that the JSON is positional.
[[nodiscard]] bool json_has_names();

/// CAF 0.17 flattens a list whose elements differ in their number of values. With
/// `marks_flat_lists`, such a list ends with `flat_list_mark`.
/// Throws what `write` throws. Errors: invalid_argument.
[[nodiscard]] expected<std::string> write_json(const value_writer& write,
                                               bool marks_flat_lists = false);

} // namespace caf_gossip::detail
