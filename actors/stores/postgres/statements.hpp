/// The SQL statements of `postgres_store`, with their parameters. All are idempotent.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "actors/stores/postgres/connection.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::postgres {

/// A preamble that sets the lock timeout before the server parses a statement and locks its table.
[[nodiscard]] statement lock_timeout_preamble(std::chrono::milliseconds lock_timeout);

/// The ids of advisory locks, of which each write holds one until its commit. A session outlives a
/// client that has timed out, so they limit the sessions that wait for a disk or the standby.
struct writer_locks {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
};

[[nodiscard]] writer_locks make_writer_locks(std::size_t count);

/// Returns one string with '1' for each write whose row another transaction has locked.
[[nodiscard]] statement locked_rows_statement(const std::string& type,
                                              std::span<const store_write> writes);

/// Returns `pg_is_in_recovery()`, the tag, the state and `xmin` for each key, in order. With states
/// and a synchronous standby, the last column is the snapshot's `xmax`; otherwise it is NULL.
[[nodiscard]] statement load_statement(const std::string& type, std::span<const std::string> keys,
                                       bool with_states);

/// Changes nothing, and waits for the standby. Returns its snapshot's `xmin`, or no row if the key
/// has none.
[[nodiscard]] statement barrier_statement(const std::string& type, const std::string& key,
                                          std::chrono::milliseconds lock_timeout);

/// `writes` must not be empty. Returns one string with '1' for each write that is done and '0' for
/// each conflict, or no row if all conflict.
[[nodiscard]] statement write_statement(const std::string& type,
                                        std::span<const store_write> writes,
                                        std::chrono::milliseconds lock_timeout, writer_locks locks);

/// Returns `pg_is_in_recovery()`, the wake time and the key. An empty page is one row with NULLs.
[[nodiscard]] statement wakeups_statement(const std::string& type, const wakeup_query& query);

/// Returns `pg_is_in_recovery()` and the key. An empty page is one row with NULL.
[[nodiscard]] statement keys_statement(const std::string& type,
                                       const std::optional<std::string>& after, std::size_t limit);

/// Returns `pg_is_in_recovery()`, and the key type or NULL.
[[nodiscard]] statement load_key_type_statement(const std::string& type);

/// Returns the recorded key type.
[[nodiscard]] statement record_key_type_statement(const std::string& type,
                                                  const std::string& key_type,
                                                  std::chrono::milliseconds lock_timeout);

/// Returns the token, or no row.
[[nodiscard]] statement acquire_statement(const std::string& name, const std::string& holder,
                                          std::chrono::milliseconds term,
                                          std::chrono::milliseconds lock_timeout);

[[nodiscard]] statement release_statement(const std::string& name, const std::string& holder,
                                          std::chrono::milliseconds lock_timeout);

} // namespace caf_gossip::postgres
