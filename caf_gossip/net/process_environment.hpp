/// Lists the environment of this process, which the standard library cannot.
#pragma once

#include <string>
#include <vector>

namespace caf_gossip::net {

/// Returns each variable as NAME=VALUE.
[[nodiscard]] std::vector<std::string> process_environment();

} // namespace caf_gossip::net
