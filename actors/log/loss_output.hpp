/// Makes lost messages visible when the log's writer cannot.
#pragma once

#include <string>

#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip::detail {

/// Writes a line to standard error. It does not wait for a full pipe.
void print_loss(const std::string& node_id, const std::string& text);

/// For a node whose actors have terminated. Writes to its log, or else to standard error.
void write_final_loss(const config& cfg, const std::string& text);

} // namespace caf_gossip::detail
