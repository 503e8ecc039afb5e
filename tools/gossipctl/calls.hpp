/// The commands of gossipctl for open calls, which are messages in the inbox of their queue.
#pragma once

#include <string>

#include "tools/gossipctl/client.hpp"
#include "tools/gossipctl/messages.hpp"

namespace caf_gossip::tools {

struct call_arguments {
  /// Of a service or a transaction.
  std::string name;
  /// The entity type that calls the transaction; empty if the name is unambiguous.
  std::string from;
};

/// Both throw what `node::ask` throws, and `usage_error`.
void show_calls(const node& at);
/// Returns the arguments of the equivalent command for messages.
[[nodiscard]] message_arguments select_calls(const node& at, const call_arguments& target,
                                             message_arguments filters, bool is_change);

} // namespace caf_gossip::tools
