/// Compares the parsed configuration with its sources, because CAF's parser, which `CAF_MAIN` uses,
/// drops and misreads input without an error.
#pragma once

#include <string>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

struct audited_settings {
  /// Errors: invalid_config for an invalid value, a file that was not read to its end, or a lost
  /// `security-*` setting.
  expected<config> settings;
  /// All other input that has no effect.
  std::vector<std::string> warnings;
};

/// Returns the settings that the node starts with, after correcting misread numbers and repeated
/// list options in `cfg`. `command_line` starts with the name of the program. Without the full
/// library, `actors-enabled` is false, and a setting that asks for remote actors is an error.
[[nodiscard]] audited_settings audit_settings(caf::actor_system_config& cfg,
                                              const std::vector<std::string>& command_line,
                                              bool has_full_library);

} // namespace caf_gossip
