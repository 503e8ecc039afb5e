/// The SQL statement that commits a batch of groups. It is idempotent.
#pragma once

#include <cstddef>
#include <span>

#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/statements/statements.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::postgres {

/// `groups` must be valid and not empty. Returns one string with '1' for each group that is done
/// and '0' for each conflict. Without `has_inbox_details` it drops the trace contexts.
[[nodiscard]] statement commit_statement(std::span<const commit_group* const> groups,
                                         const session_limits& limits,
                                         std::span<const detail::json_row> json,
                                         bool has_inbox_details = true);

/// The statement was rolled back, because a row has changed between its check and its write.
[[nodiscard]] bool is_lost_race(const failure& cause);
/// For a lost race: the row was a consumed message whose mark has changed.
[[nodiscard]] bool is_lost_to_mark(const failure& cause);
/// A new message got a position that is not behind all earlier messages of its inbox.
[[nodiscard]] bool is_sequence_behind(const failure& cause);
/// Includes each taken primary key, because partitions have other names.
[[nodiscard]] bool may_be_sequence_behind(const failure& cause);

/// The group's share of the statement's parameters.
[[nodiscard]] std::size_t statement_bytes(const commit_group& group);

} // namespace caf_gossip::postgres
