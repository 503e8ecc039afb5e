/// Makes lost messages visible when the log's writer cannot.
#pragma once

#include <string>

#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip::detail {

/// Writes a line to the node's log, or else to standard error. It does not wait for a full pipe.
void write_loss(const config& cfg, const std::string& text);

} // namespace caf_gossip::detail
