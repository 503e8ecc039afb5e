/// Writes the rows of a copy, and its checkpoint, to PostgreSQL.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "tools/gossip_store/copied_row.hpp"
#include "tools/gossip_store/postgres_session.hpp"

namespace caf_gossip::tools {

/// The row of `caf_gossip_copy`. It commits with each batch.
struct copy_checkpoint {
  std::uint64_t digest = 0;
  std::uint64_t rows = 0;
  bool is_complete = false;
};

/// From `begin` until `complete`, the database has a format that hosts of all releases refuse.
/// Failures throw `transient_failure` or `std::runtime_error`, without the password.
class postgres_target : private postgres_session {
public:
  explicit postgres_target(const std::string& connection_string);

  /// Must precede the other calls, also after a failure. Returns nothing if no copy has begun.
  std::optional<copy_checkpoint> connect();

  /// Tombstones count too.
  [[nodiscard]] bool has_entities();

  /// Creates the tables. Fails if the database has entities or hosts.
  void begin(const source_summary& source);
  /// Deletes the rows of an unfinished copy.
  void restart(const source_summary& source);
  /// Creates or empties the tables of the event feed. Must precede the first batch.
  void prepare_feed(const source_summary& source);
  /// `batch` has rows of one kind, and at least one. Writes nothing unless the checkpoint is
  /// `previous`, so a repeated or late batch is harmless.
  void append(const copy_checkpoint& previous, std::span<const copied_row> batch);
  /// Fails unless the tables have as many rows as the source.
  void complete(const source_summary& source);

  using postgres_session::refuse;

private:
  const std::string connection_string_;
};

} // namespace caf_gossip::tools
