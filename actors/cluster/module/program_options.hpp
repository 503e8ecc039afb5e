/// Lets the options of the program and of CAF take durations and booleans in the same forms as the
/// group "gossip".
#pragma once

#include <optional>
#include <string_view>

#include <caf/config_option_set.hpp>
#include <caf/config_value.hpp>

namespace caf_gossip::detail {

[[nodiscard]] std::optional<caf::config_value> parse_duration_option(std::string_view text);
[[nodiscard]] std::optional<caf::config_value> parse_flag_option(std::string_view text);

/// Returns options that parse with these functions, and store through `options`, which must outlive
/// the result.
[[nodiscard]] caf::config_option_set with_common_forms(caf::config_option_set& options);

} // namespace caf_gossip::detail
