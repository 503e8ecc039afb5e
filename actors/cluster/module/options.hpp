/// The option group "gossip" of CAF's configuration, and how a `config` is read from it. `parse` of
/// cluster.hpp fills it from the configuration file and the command line.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/config/settings_file.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// Declares all options of the group "gossip", for configuration file, command line and `set`. Must
/// run before `cfg.parse`. Harmless when repeated.
void add_options(caf::actor_system_config& cfg);

/// Returns the help text of the everyday settings, or of all that have an effect, by section.
[[nodiscard]] std::string settings_help(bool is_long, const config& defaults = {});

/// Returns the program name and the arguments of this process.
[[nodiscard]] std::vector<std::string> process_command_line();

/// CAF keeps only the last value of a repeated option. If a list setting has that value, this
/// replaces it by the union of all its values on `command_line`. An empty list starts over.
void merge_repeated_lists(caf::actor_system_config& cfg,
                          const std::vector<std::string>& command_line);

struct ignored_option {
  std::string name;
  std::string reason;
};

/// Returns our options that follow a positional argument or "--", where CAF stops parsing.
[[nodiscard]] std::vector<ignored_option> ignored_options(const caf::actor_system_config& cfg);

/// Reads the group "gossip" and validates it. CAF drops file values of the wrong type in silence;
/// here they are errors, and so are unknown names. Errors: invalid_config naming the option, the
/// value and what is allowed.
[[nodiscard]] expected<config> read_config(const caf::actor_system_config& cfg);

/// Returns the configuration with another value of one setting, which is written as on the command
/// line. Errors: invalid_config for an unknown name or a value of another type.
[[nodiscard]] expected<config> with_setting(config cfg, std::string_view name,
                                            std::string_view value);

/// The same for a change at run time; `name` may include the group. Errors: also invalid_state for
/// a setting that has its own command.
[[nodiscard]] expected<config> with_live_setting(config cfg, std::string_view name,
                                                 std::string_view value);

/// Validates a file's value of the setting `name`, given without its group. Errors: invalid_config.
[[nodiscard]] expected<caf::config_value> gossip_value(std::string_view name,
                                                       const file_value& value);

/// Returns the full name of a setting that no option belongs to, so nobody reads it; empty = there
/// is none.
[[nodiscard]] std::string unread_setting(const caf::actor_system_config& cfg);

} // namespace caf_gossip
