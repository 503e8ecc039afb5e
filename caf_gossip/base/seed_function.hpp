/// Seeds that a function of the program finds.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// Returns addresses as "HOST:PORT".
using seed_function = std::function<expected<std::vector<std::string>>()>;

} // namespace caf_gossip
