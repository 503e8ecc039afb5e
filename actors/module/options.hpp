/// The option group "gossip" of CAF's configuration, and how a `config` is read from it.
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

/// Reads the group "gossip" and validates it. CAF drops file values of the wrong type in silence;
/// here they are errors, and so are unknown names. Errors: invalid_config naming the option, the
/// value and what is allowed.
[[nodiscard]] expected<config> read_config(const caf::actor_system_config& cfg);

/// Has the group "gossip" a setting of this name, or had it one?
[[nodiscard]] bool is_setting(std::string_view name);

/// Has the program declared an option of this group?
[[nodiscard]] bool is_declared_group(const caf::actor_system_config& cfg, std::string_view group);

/// Returns an option that the program has declared, nullptr when there is none.
[[nodiscard]] const caf::config_option* find_option(const caf::actor_system_config& cfg,
                                                    std::string_view group, std::string_view name);

/// Returns the value of a setting of the group "gossip" as it stands in a file. Errors:
/// invalid_config naming the option, the value and what is allowed.
[[nodiscard]] expected<caf::config_value> own_value(std::string_view name, const file_value& value);

/// Returns the configuration with another value of one setting, which is written as on the command
/// line. Errors: invalid_config for an unknown name or a value of another type.
[[nodiscard]] expected<config> with_setting(config cfg, std::string_view name,
                                            std::string_view value);

// -- names that somebody got wrong ----------------------------------------------------------------

/// Returns how many characters must be inserted, removed, replaced or exchanged with their
/// neighbour to make `to` of `from` (optimal string alignment distance).
[[nodiscard]] std::size_t typing_errors(std::string_view from, std::string_view to);

/// Says what is wrong with the name of a setting that does not exist, given without its group:
/// which one was probably meant, or which there are.
[[nodiscard]] std::string unknown_setting(std::string_view name);

/// Returns a warning for each setting that is given under an earlier name.
[[nodiscard]] std::vector<std::string> earlier_names(const caf::actor_system_config& cfg);

} // namespace caf_gossip
