/// Reads a configuration file into CAF's configuration, and finds the line of a setting.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/base/config/settings_file.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// Could the group be a misnamed `gossip`? The program may read other groups without declaring
/// them.
[[nodiscard]] bool is_meant_for_us(const caf::actor_system_config& cfg, std::string_view group);

/// Returns the values of all `--config-file` options.
[[nodiscard]] std::vector<std::string> config_files_in(const std::vector<std::string>& arguments);

/// Tells whether the environment or an argument sets the option with this full name.
[[nodiscard]] bool is_overridden(const caf::actor_system_config& cfg, const std::string& name,
                                 const std::vector<std::string>& arguments);

/// Errors: invalid_config with the file, the line and the cause.
[[nodiscard]] expected<void> read_config_file(caf::actor_system_config& cfg,
                                              const std::string& path,
                                              const std::vector<std::string>& arguments);

/// Returns "" unless the file is readable and regular, because a pipe cannot be read twice.
[[nodiscard]] std::string reread_config_file(const std::string& path);

/// Returns the settings in the text of a file, including repeated ones.
[[nodiscard]] file_settings settings_in(const caf::actor_system_config& cfg, std::string_view text);

/// Return "the configuration file 'NAME'", and the same with ", line N: REASON".
[[nodiscard]] std::string describe_config_file(const std::string& file);
[[nodiscard]] std::string at_config_line(const std::string& file, const file_setting& entry,
                                         const std::string& reason);

/// For refusals that come after the file was read: puts file and line in front of an
/// invalid_config. The line is that of the first setting which the text names and whose value is
/// the one of the file.
[[nodiscard]] error with_line(const caf::actor_system_config& cfg, error why);

} // namespace caf_gossip
