/// The SQL statements that commit a batch of groups. Both are idempotent.
///
/// Invariant: the plain batch has the effects that the general statement would have, or none.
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

/// A larger group gains little from a plain statement, and would be sent twice after a conflict.
inline constexpr std::size_t plain_bytes_max = std::size_t{64} << 10U;

/// Whether the change has neither items nor a condition on marks, which no plain statement writes.
[[nodiscard]] bool is_plain(const entity_change& change);

/// Whether the group only updates entities, adds receipts, and consumes and sends messages.
[[nodiscard]] bool fits_plain_batch(const commit_group& group);

/// For valid groups that fit. It needs half the work of the general statement, and returns the same
/// if all groups are done. A `failure_kind::data` is no verdict: any group may conflict, be
/// refused, or be a repetition.
[[nodiscard]] statement plain_batch_statement(std::span<const commit_group* const> groups,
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
