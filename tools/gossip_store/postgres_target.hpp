/// Writes the rows of a copy, and its checkpoint, to PostgreSQL.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>

#include "actors/stores/postgres/connection.hpp"
#include "actors/stores/postgres/connector.hpp"
#include "tools/gossip_store/copied_row.hpp"

namespace caf_gossip::tools {

/// The row of `caf_gossip_copy`. It commits with each batch.
struct copy_checkpoint {
  std::uint64_t digest = 0;
  std::uint64_t rows = 0;
  bool is_complete = false;
};

/// Connecting again and continuing from the checkpoint may succeed.
struct transient_failure : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// From `begin` until `complete`, the database has a format that hosts of all releases refuse.
/// Failures throw `transient_failure` or `std::runtime_error`, without the password.
class postgres_target {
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
  /// `batch` has rows of one kind, and at least one. Writes nothing unless the checkpoint is
  /// `previous`, so a repeated or late batch is harmless.
  void append(const copy_checkpoint& previous, std::span<const copied_row> batch);
  /// Fails unless the tables have as many rows as the source.
  void complete(const source_summary& source);

  [[noreturn]] void refuse(const std::string& reason) const;

private:
  [[nodiscard]] bool has_rows(const char* sql);
  postgres::result<postgres::row_set> execute(const postgres::statement& request,
                                              postgres::deadline_clock::duration timeout);
  template <class T>
  T require(postgres::result<T> outcome, const std::string& context = "") const;

  const std::string connection_string_;
  postgres::connector connector_;
  std::optional<postgres::connection> database_;
};

} // namespace caf_gossip::tools
