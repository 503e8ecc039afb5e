/// A bounded pool of connections to one PostgreSQL database.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "actors/stores/postgres/connection.hpp"
#include "actors/stores/postgres/connection_string.hpp"
#include "actors/stores/postgres/connector.hpp"
#include "actors/stores/postgres/replication_horizon.hpp"
#include "caf_gossip/base/errc.hpp"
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
  result<connection> connect(deadline_clock::time_point& deadline);
  result<void> configure(connection& database, deadline_clock::time_point& deadline) const;

  const postgres_options options_;
  connector connector_;
  std::string identity_;
  replication_horizon horizon_;

  std::mutex mutex_;
  std::condition_variable released_;
  std::vector<connection> idle_;
  std::size_t busy_ = 0;
  std::size_t busy_with_entities_ = 0;
};

} // namespace caf_gossip::postgres
