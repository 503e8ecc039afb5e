/// The `GOSSIP_*` variables of this process.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <caf/fwd.hpp>

namespace caf_gossip {

/// Returns the value that the environment gives to the option with this full name.
[[nodiscard]] std::optional<std::string> environment_value(const caf::actor_system_config& cfg,
                                                           std::string_view name);

/// Returns a warning for each `GOSSIP_*` variable that has no effect, except for the service links
/// of Kubernetes. The warnings omit the values, which may be secrets.
[[nodiscard]] std::vector<std::string> environment_warnings(const caf::actor_system_config& cfg);

} // namespace caf_gossip
