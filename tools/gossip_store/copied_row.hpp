/// A row on its way from SQLite to PostgreSQL.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace caf_gossip::tools {

/// Each comment lists the `strings`, and then the `numbers`.
enum class row_kind : std::uint8_t {
  /// type, key type
  key_type,
  /// name; fencing token
  lease,
  /// type; epoch, time of the last purge in ms
  epoch,
  /// type, key, record; shard, tag, wake time. An empty record is a tombstone.
  state,
  /// type, hash of the key; tag, stamp
  erased_key,
  /// type, key, name, value
  item,
  /// type, hash of the key, id, value; expiry
  receipt,
  /// type, key, sender's type, sender's key, payload, last error; position, shard, sender's tag,
  /// mark, send time, attempts, evidence
  message,
  /// Only numbers: position and stamp of the last expired event
  feed,
  /// type, key, trace context, payload; position, stamp, end of the batch, time, inbox position,
  /// whether it is a deletion. An erased event has no payload.
  event,
  /// name, source type, target type, target key; position, stamp, whether it is dropped
  follower,
};

inline constexpr std::array row_kind_names{
    "key types",   "leases",      "erasure epochs", "states and tombstones",
    "erased ids",  "map entries", "receipts",       "durable messages",
    "event feeds", "events",      "followers"};
static_assert(row_kind_names.size() == static_cast<std::size_t>(row_kind::follower) + 1);

struct copied_row {
  row_kind kind = row_kind::state;
  std::vector<std::string> strings{};
  std::vector<std::int64_t> numbers{};
};

/// Identifies the contents of a source.
struct source_summary {
  std::uint64_t digest = 0;
  std::uint64_t rows = 0;
  std::array<std::uint64_t, row_kind_names.size()> rows_by_kind{};

  [[nodiscard]] std::uint64_t count(row_kind kind) const {
    return rows_by_kind[static_cast<std::size_t>(kind)];
  }
};

} // namespace caf_gossip::tools
