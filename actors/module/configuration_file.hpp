/// The configuration file of a program. `parse` of cluster.hpp reads it.
#pragma once

#include <string>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// CAF drops the last group of a file without a word when its last value is not finished: a node
/// would start without its keys. Errors: invalid_config when settings were lost in this way.
[[nodiscard]] expected<void> check_nothing_lost(const caf::actor_system_config& cfg);

/// Returns the full name of a setting that no option belongs to, so nobody reads it; empty = there
/// is none.
[[nodiscard]] std::string unread_setting(const caf::actor_system_config& cfg);

/// For refusals that come after the file was read: puts file and line in front of an
/// invalid_config. The line is that of the first setting which the text names and whose value is
/// the one of the file.
[[nodiscard]] error with_line(const caf::actor_system_config& cfg, error why);

} // namespace caf_gossip
