/// Executes an operator's requests on the entity types of this node. Thread-safe, and needs no
/// worker of CAF.
#pragma once

#include "actors/entities/messages/inbox_messages.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

class entity_types;

[[nodiscard]] expected<host_report> execute_on_host(const entity_types& types,
                                                    const report_request& request,
                                                    detail::execution_unit* ctx);
[[nodiscard]] expected<stats_response> execute_on_host(const entity_types& types,
                                                       const stats_request& request,
                                                       detail::execution_unit* ctx);
/// Errors: invalid_argument, for an id that does not fit the key type.
[[nodiscard]] expected<change_count> execute_on_host(const entity_types& types,
                                                     const resume_request& request,
                                                     detail::execution_unit* ctx);
[[nodiscard]] expected<inbox_response>
execute_on_host(const entity_types& types, const inbox_notice& notice, detail::execution_unit* ctx);
/// Counts the shards.
[[nodiscard]] expected<change_count> execute_on_host(const entity_types& types,
                                                     const accept_loss_request& request,
                                                     detail::execution_unit* ctx);
/// Counts the hosted types.
[[nodiscard]] expected<change_count> execute_on_host(const entity_types& types,
                                                     const pause_request& request,
                                                     detail::execution_unit* ctx);
} // namespace caf_gossip
