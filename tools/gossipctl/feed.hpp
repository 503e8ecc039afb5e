/// The commands of gossipctl for the event feed.
#pragma once

#include <string>

#include "tools/gossipctl/messages.hpp"

namespace caf_gossip::tools {

/// These throw what `node::ask` throws, and `usage_error`.
void show_feed(const node& at, const http_parameters& parameters);
void tail_feed(const node& at, http_parameters parameters, bool keeps_following);
/// Moves the follower if there is a parameter `to`, and otherwise drops it.
void change_follower(const node& at, const std::string& name, const http_parameters& parameters);

} // namespace caf_gossip::tools
