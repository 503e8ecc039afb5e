/// Makes the network for the connections between actors of different nodes.
#pragma once

#include <functional>
#include <memory>

#include <caf/fwd.hpp>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/net/keys/node_keys.hpp"
#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip {

/// What streams to the actors of other nodes are made of.
struct letters_context {
  caf::actor_system& system;
  const config& cfg;
  std::shared_ptr<net::transport> network;
  /// This node, as others know it now.
  std::function<member_ref()> self;
  /// Nothing when the nodes do not sign.
  std::shared_ptr<const net::node_keys> keys;
};
using letters_factory = std::function<std::shared_ptr<net::letter_network>(const letters_context&)>;

[[nodiscard]] std::shared_ptr<net::letter_network> make_letters(const letters_context& with);

/// Sets `reader_threads`, `runs_work_inline` and `wrap_thread` of `connections`.
void configure_threads(caf::actor_system& sys, const config& cfg, net::letter_config& connections);

} // namespace caf_gossip
