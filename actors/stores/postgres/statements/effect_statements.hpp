/// The SQL statements that read receipts and items, and that delete expired receipts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "actors/stores/postgres/connection/connection.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::postgres {

/// Has the columns of `load_statement`, with the expiry for the tag and the value for the state.
[[nodiscard]] statement receipts_statement(std::span<const receipt_key> keys);

/// Returns the number of deleted receipts, and the next `floor`.
/// Columns 3 and 4 are the database's time and the first `expires_at` from `hold_floor` on.
[[nodiscard]] statement expire_receipts_statement(std::size_t limit, std::int64_t floor,
                                                  std::int64_t hold_floor);

/// Has the columns of `load_statement`, then the index of the entity and NULL. An item has its
/// value for the state, and its name in the last column. The rows are in no order.
[[nodiscard]] statement entities_statement(std::span<const row_id> entities);

} // namespace caf_gossip::postgres
