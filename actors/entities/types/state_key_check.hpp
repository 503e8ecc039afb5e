/// Refuses a registration whose state keys would not fit into `gossip.state-keys-max`.
///
/// Keys are published after the call has returned, or when the node has joined, so the checks also
/// count those that entity types, singletons, actor names and subscriptions have yet to publish.
/// Writes of the shared state do not respect these claims.
#pragma once

#include <cstddef>
#include <string>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

class cluster;
class entity_services;
struct entity_options;

/// Errors of both: limit_reached.
[[nodiscard]] expected<void> check_keys_for_host(entity_services& owner, const cluster& node,
                                                 const std::string& type,
                                                 const entity_options& options,
                                                 bool has_field_names);
[[nodiscard]] expected<void> check_free_keys(entity_services& owner, const cluster& node,
                                             const std::string& subject, std::size_t needed);

/// See `local_registry::key_claims`.
[[nodiscard]] bool are_free_keys_claimed(caf::actor_system& sys, std::size_t free_keys);

} // namespace caf_gossip
