/// Finds the options of a configuration by name, and suggests a setting for a misspelt name.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include <caf/fwd.hpp>

namespace caf_gossip {

[[nodiscard]] const caf::config_option_set& options_of(const caf::actor_system_config& cfg);
[[nodiscard]] caf::config_option_set& options_of(caf::actor_system_config& cfg);

/// The two parts of a full name. The group of a name without a dot is "global".
[[nodiscard]] std::string_view option_group(std::string_view full);
[[nodiscard]] std::string_view option_leaf(std::string_view full);

/// Returns nullptr if no such option is declared.
[[nodiscard]] const caf::config_option* find_option(const caf::actor_system_config& cfg,
                                                    std::string_view full);
[[nodiscard]] bool is_declared_group(const caf::actor_system_config& cfg, std::string_view group);
[[nodiscard]] bool has_options_below(const caf::actor_system_config& cfg, const std::string& group);

/// Describes the option's type, as in "true or false".
[[nodiscard]] std::string expected_value(const caf::config_option& option);

/// Prepends "gossip.", and tests for it.
[[nodiscard]] std::string full_setting_name(std::string_view name);
[[nodiscard]] bool is_gossip_setting(std::string_view full);

/// Returns the optimal string alignment distance: insertions, deletions, substitutions and swaps.
[[nodiscard]] std::size_t typing_errors(std::string_view from, std::string_view to);

/// Turns NODE_ID into node-id.
[[nodiscard]] std::string normalized_setting_name(std::string name);

/// Returns the setting that `name` resembles, or "". Both are without the group.
[[nodiscard]] std::string_view similar_setting(std::string_view name);

/// Returns the error message for an unknown name, with the similar setting or else all settings.
[[nodiscard]] std::string unknown_setting(std::string_view name);

} // namespace caf_gossip
