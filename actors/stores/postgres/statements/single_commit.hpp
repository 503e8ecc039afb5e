/// A plain SQL statement for a batch of one small group. The server sets up the general statement
/// for each execution, which costs several times as much as the writes of such a group.
///
/// Invariant: it has the effects that `commit_statement` would have, or none.
#pragma once

#include <span>

#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/statements/statements.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::postgres {

/// Whether the group is one write with at most one receipt, one consumed and one sent message.
[[nodiscard]] bool fits_single_commit(const commit_group& group);

/// For the change of a valid group that fits. Returns the string "1" if the change is done. No row,
/// or a `failure_kind::data`, is no verdict: the change may conflict, be refused, or be a
/// repetition.
[[nodiscard]] statement single_commit_statement(const entity_change& change,
                                                const session_limits& limits,
                                                std::span<const detail::json_row> json,
                                                bool has_inbox_details = true);

} // namespace caf_gossip::postgres
