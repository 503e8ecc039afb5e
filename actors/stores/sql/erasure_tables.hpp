/// What one purge of one entity type needs of a built-in store.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/erasure/erasure_search.hpp"

namespace caf_gossip::detail {

enum class group_access : std::uint8_t { no_tables, denied, granted };

struct record_page {
  /// A page ends with the record that reaches this size.
  static constexpr std::size_t bytes_max = std::size_t{4} << 20U;

  std::vector<searched_row> records{};
  /// The last row that was examined, in the store's own terms. The default precedes all rows.
  row_id cursor{};
  bool is_last = false;
};

struct tombstone_sweep {
  std::size_t seen = 0;
  std::size_t removed = 0;
  /// Of the due tombstones.
  std::size_t receipts = 0;
  bool is_done = false;
};

/// It has advanced the epoch. A tombstone is *due* if it was stamped two epochs before that, so it
/// has been a tombstone throughout this purge. Each call is one short transaction.
/// Not thread-safe, and must not outlive its store.
class erasure_tables {
public:
  using hash_filter = std::function<bool(const std::string& key_hash)>;

  virtual ~erasure_tables() = default;

  [[nodiscard]] virtual group_access access_to_groups() const = 0;
  virtual expected<std::vector<row_status>> look_up(std::span<const std::string> keys) = 0;
  /// Reads the records of all types, as `erasure_source::scan` needs them.
  virtual expected<record_page> read_records(const row_id& cursor) = 0;
  /// Stamps new tombstones, and erases the items and responses of the due ones. If a due tombstone
  /// passes the filter, it deletes the receipts that are `kept_until_purge`, and then the tombstone
  /// unless other receipts remain.
  virtual expected<void> sweep_page(const hash_filter& may_remove, tombstone_sweep& progress) = 0;
};

} // namespace caf_gossip::detail
