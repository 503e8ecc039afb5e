/// The SQL statements of `postgres_store`, with their parameters. All are idempotent.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/stores/postgres/connection/connection.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/detail/batching_support.hpp"
#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::postgres {

using typed_key = detail::typed_row<std::string>;
using typed_write = detail::typed_row<store_write>;

/// What keeps the sessions of one store from piling up on the server.
///
/// A session that waits for a disk or the standby outlives a client that has timed out. So each
/// commit that can wait holds one of the store's `connections_max` advisory locks, and all other
/// sessions give up after `lock_timeout`.
struct session_limits {
  std::chrono::milliseconds lock_timeout{};
  /// The ids of the locks for entities. The next id is the lock for leases.
  std::uint64_t first_lock = 0;
  std::uint64_t last_lock = 0;
};

[[nodiscard]] session_limits make_session_limits(std::chrono::milliseconds lock_timeout,
                                                 std::size_t entity_calls_max);

/// A preamble that applies the limits and the planner's settings before the server parses a
/// statement and locks its table.
[[nodiscard]] std::string limits_preamble(const session_limits& limits);

/// Applies the limits and the planner's settings to the session, and returns one row, if the
/// session runs in the process that the handshake has named.
[[nodiscard]] statement direct_session_statement(int process_id, const session_limits& limits);

/// Returns one string with '1' for each write whose row another transaction has locked.
[[nodiscard]] statement locked_rows_statement(std::span<const typed_write> writes);

/// Returns `pg_is_in_recovery()`, the tag, the state and `xmin` for each key, in order. With states
/// and a synchronous standby, the last column is the snapshot's `xmax`; otherwise it is NULL.
[[nodiscard]] statement load_statement(std::span<const typed_key> keys, bool with_states);

/// Changes nothing, and waits for the standby. Returns its snapshot's `xmin`, or no row if the key
/// has none.
[[nodiscard]] statement barrier_statement(const typed_key& key, const session_limits& limits);
/// The same with the first state that is not locked.
[[nodiscard]] statement general_barrier_statement(const session_limits& limits);

/// The key by which all writers sort their rows before they lock them.
[[nodiscard]] inline std::pair<std::string_view, std::string_view>
lock_order(const typed_write& write) {
  return {write.type, write.row->key};
}

/// $1 to $10 of a batch: the lock timeout; arrays of the types, keys, shards, tags, expected tags,
/// wake times and states; the first and the last advisory lock.
[[nodiscard]] std::vector<std::string> batch_parameters(std::span<const typed_write> writes,
                                                        const session_limits& limits);

/// The same, and the hashes of the keys as $11. The server's `sha256` would set up an OpenSSL
/// context for each call.
[[nodiscard]] std::vector<std::string> update_parameters(std::span<const typed_write> writes,
                                                         const session_limits& limits);

/// `batch_parameters` for one write, with values in place of the arrays.
[[nodiscard]] std::vector<std::string> row_parameters(const typed_write& write,
                                                      const session_limits& limits);

/// Returns `sql_features::erasure`.
[[nodiscard]] bool depends_on_epoch(std::span<const typed_write> writes);

/// Appends four arrays, unless `rows` is empty. It has one entry for each write, in `lock_order`;
/// an empty entry stores no JSON.
[[nodiscard]] statement append_json(statement request, std::span<const detail::json_row> rows);

/// `writes` must not be empty, and must be in `lock_order`. Returns one string with '1' for each
/// write that is done and '0' for each conflict, or no row if all conflict.
[[nodiscard]] statement write_statement(std::span<const typed_write> writes,
                                        const session_limits& limits,
                                        std::span<const detail::json_row> json = {});

/// Returns `pg_is_in_recovery()`, the index of the query, the wake time and the key. An empty page
/// is one row whose last two columns are NULL.
[[nodiscard]] statement wakeups_statement(std::span<const detail::typed_query> queries);

/// Returns the holder, the rival or NULL, and the holder's expiry for each type, in order.
[[nodiscard]] statement claim_statement(const std::string& cluster,
                                        std::span<const std::string> types,
                                        std::chrono::milliseconds term);

/// Returns `pg_is_in_recovery()` and the key. An empty page is one row with NULL.
[[nodiscard]] statement keys_statement(const std::string& type,
                                       const std::optional<std::string>& after, std::size_t limit);

/// Returns `pg_is_in_recovery()`, and the key type or NULL.
[[nodiscard]] statement load_key_type_statement(const std::string& type);

/// Returns the recorded key type.
[[nodiscard]] statement record_key_type_statement(const std::string& type,
                                                  const std::string& key_type,
                                                  const session_limits& limits);

/// Returns the token, or no row.
[[nodiscard]] statement acquire_statement(const std::string& name, const std::string& holder,
                                          std::chrono::milliseconds term,
                                          const session_limits& limits);

[[nodiscard]] statement release_statement(const std::string& name, const std::string& holder,
                                          const session_limits& limits);

} // namespace caf_gossip::postgres
