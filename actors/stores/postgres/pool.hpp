/// A bounded pool of connections to one PostgreSQL database.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/connection/connection_string.hpp"
#include "actors/stores/postgres/connection/connector.hpp"
#include "actors/stores/postgres/connection/long_statements.hpp"
#include "actors/stores/postgres/expiry_floor.hpp"
#include "actors/stores/postgres/hold_sweep.hpp"
#include "actors/stores/postgres/replication_horizon.hpp"
#include "actors/stores/postgres/schema_warnings.hpp"
#include "actors/stores/postgres/statements/inbox_floors.hpp"
#include "actors/stores/postgres/statements/statements.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/entities/storage/outage_backoff.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace caf_gossip::postgres {

enum class access : std::uint8_t {
  /// Returns at least one row, whose first column is `pg_is_in_recovery()`. A proxy can route an
  /// open connection to a standby, and a read would succeed there.
  read,
  /// A periodic read. It waits briefly for a busy connection before it opens another, and does not
  /// keep a spare connection open.
  poll,
  write,
  /// A periodic write, which treats connections like `poll`. A read-only server keeps the
  /// connections for loads, until a writable server is found.
  claim,
  /// A write that confirms an earlier read. It is not sent again, because the next server may lack
  /// what was read.
  barrier,
  /// A write that may use the reserved connection.
  lease,
};

/// What the last calls have found, which a plain statement cannot handle. While a hint is set,
/// calls begin with the general statement, so that a steady load does not run both.
struct statement_hints {
  std::atomic<bool> expects_conflict = false;
  std::atomic<bool> expects_long_inbox = false;
};

/// Thread-safe after `initialize`. `mutex_` is a leaf lock and is never held during I/O.
///
/// Invariants:
/// - `busy_ + idle_.size() <= connections_max`, and calls for entities leave one for leases.
/// - `idle_` is in the order of release, and calls take its last connection.
/// - Each connection has shown `identity_`, and no idle connection is inside a transaction.
class pool {
public:
  pool(connection_string target, const postgres_options& options, libpq_api api = available_api);

  /// Connects, creates or migrates the tables, and learns the identity.
  result<void> initialize();

  /// `request` must be idempotent: it is sent again if a pooled connection turns out to be broken.
  result<row_set> execute(const statement& request, access mode,
                          deadline_clock::time_point& deadline);

  [[nodiscard]] std::chrono::milliseconds timeout() const { return options_.timeout; }
  [[nodiscard]] std::size_t entity_calls_max() const { return options_.connections_max - 1; }
  [[nodiscard]] const session_limits& limits() const { return limits_; }
  /// For a while after a write has met a lock, writes first ask for the locked rows.
  void note_locked_rows();
  [[nodiscard]] bool expects_locked_rows() const {
    return deadline_clock::now() < locks_expected_until_.load();
  }
  /// The tables for groups have the expected format. The pool forgets that when it finds a table
  /// or privilege missing, or opens a connection.
  void note_group_tables(bool has_inbox_details) {
    has_inbox_details_ = has_inbox_details;
    has_group_tables_ = true;
  }
  [[nodiscard]] bool has_group_tables() const { return has_group_tables_; }
  /// The same for the tables of the event feed.
  void note_feed_tables(bool exist) { has_feed_tables_ = exist; }
  [[nodiscard]] bool has_feed_tables() const { return has_feed_tables_; }
  /// The inbox has the columns that 0.5.0 lacks.
  [[nodiscard]] bool has_inbox_details() const { return has_inbox_details_; }
  /// Returns whether the caller should try to add them. That is true twice a minute at most.
  [[nodiscard]] bool claim_migration();
  [[nodiscard]] inbox_floors& floors() { return floors_; }
  [[nodiscard]] std::uint64_t deadline_evictions() const { return long_statements_.evictions(); }
  [[nodiscard]] expiry_floor& receipt_floor() { return receipt_floor_; }
  [[nodiscard]] statement_hints& hints() { return hints_; }
  [[nodiscard]] hold_sweep& holds() { return holds_; }
  [[nodiscard]] schema_warnings& warnings() { return warnings_; }
  [[nodiscard]] const std::string& identity() const { return identity_; }
  [[nodiscard]] std::string description() const;
  [[nodiscard]] bool has_failover() const;
  [[nodiscard]] replication_horizon& horizon() { return horizon_; }
  [[nodiscard]] detail::json_renderers& renderers() { return renderers_; }

  /// Names the database and removes passwords.
  [[nodiscard]] error to_error(const failure& cause) const;
  /// The same for the calls of `transactional_store`: a missing privilege is `invalid_argument`.
  [[nodiscard]] error to_group_error(const failure& cause) const;

private:
  /// The right to use one connection. Its destructor returns the connection to the pool.
  class permit;

  struct idle_connection {
    connection database;
    /// When it was opened, or last served a call that is not periodic.
    deadline_clock::time_point needed_at;
  };

  /// Waits for a server that is not ready.
  result<connection> connect_first(const connector::server_check& check);
  /// Creates or migrates the tables, learns the identity, and configures the session.
  result<void> adopt(connection& database, deadline_clock::time_point deadline);
  result<row_set> execute_pooled(const statement& request, access mode,
                                 deadline_clock::time_point& deadline);
  /// Runs a claim on a new connection, which replaces the idle ones if that succeeds.
  result<row_set> claim_anew(const statement& request, deadline_clock::time_point& deadline);
  void close_idle();
  result<row_set> attempt(std::optional<connection>& database, const statement& request,
                          access mode, deadline_clock::time_point& deadline);
  /// Repeats the last error during the backoff. A lease cannot wait for that.
  result<connection> reconnect(access mode, deadline_clock::time_point& deadline);
  result<connection> connect(deadline_clock::time_point deadline);
  result<void> configure(connection& database, deadline_clock::time_point& deadline) const;
  /// Null if the session itself has the settings.
  [[nodiscard]] const char* preamble_for(const connection& database) const;

  const postgres_options options_;
  const session_limits limits_;
  const std::string preamble_;
  const std::string prepared_preamble_;
  connector connector_;
  std::string identity_;
  long_statements long_statements_{options_.timeout};
  replication_horizon horizon_;
  detail::json_renderers renderers_;
  std::atomic<deadline_clock::time_point> locks_expected_until_{};
  std::atomic<bool> has_group_tables_ = false;
  std::atomic<bool> has_feed_tables_ = false;
  std::atomic<bool> has_inbox_details_ = false;
  inbox_floors floors_{limits_.first_lock};
  expiry_floor receipt_floor_;
  statement_hints hints_;
  hold_sweep holds_;
  schema_warnings warnings_;

  std::mutex mutex_;
  std::condition_variable released_;
  std::vector<idle_connection> idle_;
  std::size_t busy_ = 0;
  std::size_t busy_with_entities_ = 0;
  detail::outage_backoff connect_backoff_;
  std::string connect_error_;
  deadline_clock::time_point next_migration_{};
  random_source random_{std::random_device{}()};
};

} // namespace caf_gossip::postgres
