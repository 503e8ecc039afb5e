/// The commands `hosts`, `weight` and `drain`. An empty `host` means the node itself.
#pragma once

#include <chrono>
#include <string>

#include "tools/gossipctl/client.hpp"

namespace caf_gossip::tools {

void list_hosts(const node& at);
void set_host_weight(const node& at, const std::string& host, const std::string& weight);
/// Prints the progress until the host is drained. Throws after `limit`; 0 = does not wait.
void drain_host(const node& at, const std::string& host, std::chrono::seconds limit);
void undrain_host(const node& at, const std::string& host);

} // namespace caf_gossip::tools
