/// The SQL statements that read receipts, inboxes and items, and that change them outside groups.
#pragma once

#include <cstddef>
#include <span>

#include "actors/stores/postgres/connection.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::postgres {

/// Has the columns of `load_statement`, with the expiry for the tag and the value for the state.
[[nodiscard]] statement receipts_statement(std::span<const receipt_key> keys);

/// Returns the number of deleted receipts.
[[nodiscard]] statement expire_receipts_statement(std::size_t limit);

/// Returns `pg_is_in_recovery()`, the index of the receiver, the position, the sender's tag, type
/// and key, the payload and the mark. An empty inbox is one row whose position is NULL.
[[nodiscard]] statement inboxes_statement(std::span<const inbox_query> queries,
                                          inbox_limits limits);

/// Returns `pg_is_in_recovery()` and the numbers of waiting and parked messages, in order.
[[nodiscard]] statement inbox_sizes_statement(std::span<const row_id> receivers);

[[nodiscard]] statement mark_statement(std::span<const mark_change> changes);

/// Returns `pg_is_in_recovery()`, the index of the query, and the key. An empty page is one row
/// whose key is NULL.
[[nodiscard]] statement receivers_statement(std::span<const receiver_query> queries);

/// Has the columns of `load_statement`, then the index of the entity and NULL. An item has its
/// value for the state, and its name in the last column. The rows are in no order.
[[nodiscard]] statement entities_statement(std::span<const row_id> entities);

} // namespace caf_gossip::postgres
