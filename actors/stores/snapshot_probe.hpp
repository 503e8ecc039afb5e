/// Finds what keeps a database from removing the dead versions of its rows.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

struct oldest_snapshot {
  /// For example "replication slot reports". It may contain any text of the database's users.
  std::string holder;
  /// The transactions that have written since the snapshot.
  std::uint64_t age = 0;
  /// The id that the next transaction gets.
  std::uint64_t next_transaction = 0;
};

/// The `inbox_admin` of a database with MVCC also implements it. Thread-safe.
class snapshot_probe {
public:
  virtual ~snapshot_probe() = default;

  /// Returns nothing if there is no snapshot, or if the role may not see the snapshots.
  virtual expected<std::optional<oldest_snapshot>> find_oldest_snapshot() = 0;
};

} // namespace caf_gossip::detail
