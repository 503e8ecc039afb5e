/// Finds the writable server among the hosts of a connection string.
#pragma once

#include <cstddef>
#include <functional>
#include <future>
#include <mutex>
#include <string>
#include <vector>

#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/connection/connection_string.hpp"

namespace caf_gossip::postgres {

/// Non-blocking libpq waits without limit for a silent host and for DNS. So this class resolves
/// names itself, and gives each attempt but the last half of the remaining time. A host or address
/// that fails goes to the end of the order, so later calls do not wait for it.
///
/// Thread-safe. `mutex_` is a leaf lock and is never held while waiting. Each host has at most one
/// lookup in flight, on a detached thread that shares nothing but its result.
class connector {
public:
  /// The last part of an attempt, with that attempt's deadline.
  using server_check = std::function<result<void>(connection&, deadline_clock::time_point)>;

  connector(connection_string target, libpq_api api);

  /// Returns the first primary that passes `check`. Fails as `rejected` if any server does, else as
  /// `unavailable` if any server does.
  result<connection> connect(deadline_clock::time_point deadline, const server_check& check = {});

  [[nodiscard]] const connection_string& target() const { return target_; }

private:
  using address_list = result<std::vector<std::string>>;

  struct host_state {
    std::shared_future<address_list> lookup;
    std::size_t first_address = 0;
  };

  result<connection> connect_to_host(std::size_t index, deadline_clock::time_point deadline,
                                     const server_check& check);
  address_list resolve(std::size_t index, deadline_clock::time_point deadline);

  template <class Attempt>
  result<connection> try_each(std::size_t count, std::size_t& first,
                              deadline_clock::time_point deadline, const Attempt& attempt);

  const connection_string target_;
  const libpq_api api_;
  std::mutex mutex_;
  /// Parallel to `target_.servers`.
  std::vector<host_state> hosts_;
  std::size_t first_host_ = 0;
};

} // namespace caf_gossip::postgres
