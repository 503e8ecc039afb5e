/// The SQL statements that read and mark inboxes, and that watch their sequence.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/statements/inbox_floors.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"
#include "actors/stores/sql/inbox_paging.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::postgres {

/// The first columns of the three reads. Each query has at least one row, in order. `position` is
/// NULL if the query has found nothing.
struct inbox_column {
  enum : std::uint8_t { is_standby, origin, sequence, highest, query, position, end };
};

/// A row is a wanted message, or else the last examined message, which has no `bytes`.
struct page_column {
  enum : std::uint8_t {
    /// The positions of the first examined message, and of that before this row.
    first = inbox_column::end,
    previous,
    /// No message follows in the inbox.
    is_end,
    bytes,
    sender_tag,
    sender_type,
    sender_key,
    mark,
    sent_at,
    attempts,
    last_error,
    evidence,
    payload,
    context,
    /// The `xmin` of a message that `needs_confirmation`.
    writer,
    /// NULL without a synchronous standby.
    snapshot_end,
  };
};

/// `position` is the first counted position, and `highest` the last.
struct count_column {
  enum : std::uint8_t { waiting = inbox_column::end, parked, oldest_sent_at, reports };
};

/// A row is the first message of a receiver, of any shard.
struct receiver_column {
  enum : std::uint8_t { key = inbox_column::end, shard, is_parked };
};

/// The positions to read, for each query.
using range_lists = std::vector<std::vector<position_range>>;

[[nodiscard]] statement inboxes_statement(std::span<const inbox_query> queries, inbox_limits limits,
                                          const range_lists& ranges, std::int64_t settled,
                                          sql_features features);

/// A *short* inbox has fewer messages, and no larger payload. Their product is a default page.
inline constexpr std::size_t short_inbox_rows = 16;
inline constexpr std::size_t short_inbox_payload_bytes = std::size_t{16} << 10U;

/// Returns each message behind `after`, with NULL as `first`, `previous` and `is_end`. It skips no
/// sender, and its result is complete only if the inbox is short.
[[nodiscard]] statement short_inbox_statement(const inbox_query& query, std::int64_t after,
                                              sql_features features);

[[nodiscard]] statement counts_statement(std::span<const count_query> queries,
                                         const range_lists& ranges, sql_features features);

[[nodiscard]] statement receivers_statement(std::span<const receiver_query> queries,
                                            const inbox_floors::view& known);

[[nodiscard]] statement mark_statement(std::span<const detail::ranged_mark> marks,
                                       sql_features features);

/// Returns `pg_is_in_recovery()` and the id of each transaction that has drawn a position, or NULL.
[[nodiscard]] statement inbox_writers_statement();

/// If the role may, moves a sequence that is behind `seen`, or behind a message of these receivers.
[[nodiscard]] statement repair_sequence_statement(std::span<const row_id> receivers,
                                                  std::int64_t seen = 0);

} // namespace caf_gossip::postgres
