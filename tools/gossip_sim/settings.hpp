/// Settings of simulated nodes: one by one, and as presets to compare with other systems.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip::tools {

/// Sets what `text` says, for example "suspicion-timeout=2s". Errors: invalid_config naming the
/// setting, the value and what is allowed.
expected<void> apply_setting(std::string_view text, config& to);

/// Does a simulated node read the setting with this name?
[[nodiscard]] bool is_simulated(std::string_view name);

/// Returns the names of the simulated settings with their defaults, one per line.
std::string list_of_settings();

/// Returns the settings of a profile as texts for `apply_setting`, for a cluster of so many nodes.
/// Errors: invalid_argument for an unknown name.
expected<std::vector<std::string>> settings_of_profile(std::string_view name, std::uint32_t nodes);

/// Returns the names of all profiles with their meanings, one per line.
std::string list_of_profiles();

} // namespace caf_gossip::tools
