/// Executes an operator's requests about the open calls of this node. Thread-safe.
#pragma once

#include "actors/entities/messages/inbox_messages.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

class entity_types;

[[nodiscard]] expected<attempts_response> execute_on_host(const entity_types& types,
                                                          const attempts_request& request,
                                                          detail::execution_unit* ctx);
[[nodiscard]] expected<calls_response> execute_on_host(const entity_types& types,
                                                       const calls_request& request,
                                                       detail::execution_unit* ctx);

} // namespace caf_gossip
