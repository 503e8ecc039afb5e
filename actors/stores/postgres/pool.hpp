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

#include "actors/stores/postgres/connection.hpp"
#include "actors/stores/postgres/connection_string.hpp"
#include "actors/stores/postgres/connector.hpp"
#include "actors/stores/postgres/replication_horizon.hpp"
#include "actors/stores/postgres/statements.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/entities/storage/outage_backoff.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace caf_gossip::postgres {

enum class access : std::uint8_t {
  /// Returns at least one row, whose first column is `pg_is_in_recovery()`. A proxy can route an
  /// open connection to a standby, and a read would succeed there.
  read,
  write,
  /// A write that confirms an earlier read. It is not sent again, because the next server may lack
  /// what was read.
  barrier,
  /// A write that may use the reserved connection.
  lease,
};

/// Thread-safe after `initialize`. `mutex_` is a leaf lock and is never held during I/O.
///
/// Invariants:
/// - `busy_ + idle_.size() <= connections_max`, and calls for entities leave one for leases.
/// - Each connection has shown `identity_`, and no idle connection is inside a transaction.
class pool {
public:
  pool(connection_string target, const postgres_options& options);

  /// Connects, creates or migrates the tables, and learns the identity.
  result<void> initialize();

  /// `request` must be idempotent: it is sent again if a pooled connection turns out to be broken.
  result<row_set> execute(const statement& request, access mode,
                          deadline_clock::time_point& deadline);

  [[nodiscard]] std::chrono::milliseconds timeout() const { return options_.timeout; }
  /// The server gives up before the client, which then has time to write the unlocked rows.
  [[nodiscard]] std::chrono::milliseconds lock_timeout() const;
  [[nodiscard]] writer_locks locks() const { return locks_; }
  /// For a while after a write has met a lock, writes first ask for the locked rows.
  void note_locked_rows();
  [[nodiscard]] bool expects_locked_rows() const {
    return deadline_clock::now() < locks_expected_until_.load();
  }
  [[nodiscard]] const std::string& identity() const { return identity_; }
  [[nodiscard]] std::string description() const { return connector_.target().description(); }
  [[nodiscard]] replication_horizon& horizon() { return horizon_; }

  /// Names the database and removes passwords.
  [[nodiscard]] error to_error(const failure& cause) const;

private:
  /// The right to use one connection. Its destructor returns the connection to the pool.
  class permit;

  result<row_set> attempt(std::optional<connection>& database, const statement& request,
                          access mode, deadline_clock::time_point& deadline);
  /// Repeats the last error during the backoff. A lease cannot wait for that.
  result<connection> reconnect(access mode, deadline_clock::time_point& deadline);
  result<connection> connect(deadline_clock::time_point& deadline);
  result<void> configure(connection& database, deadline_clock::time_point& deadline) const;

  const postgres_options options_;
  const statement lock_preamble_;
  const writer_locks locks_;
  connector connector_;
  std::string identity_;
  replication_horizon horizon_;
  std::atomic<deadline_clock::time_point> locks_expected_until_{};

  std::mutex mutex_;
  std::condition_variable released_;
  std::vector<connection> idle_;
  std::size_t busy_ = 0;
  std::size_t busy_with_entities_ = 0;
  detail::outage_backoff connect_backoff_;
  std::string connect_error_;
  random_source random_{std::random_device{}()};
};

} // namespace caf_gossip::postgres
