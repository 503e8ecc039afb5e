/// The rows of one table in memory, by key and by dot. It knows no merge rule.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "caf_gossip/tables/dot_index.hpp"
#include "caf_gossip/tables/row.hpp"

namespace caf_gossip::data {

/// The head of a row's only allocation. The key and the value follow it.
struct stored_row {
  stored_row* next_in_bucket;
  dot id;
  std::uint64_t stamp;
  std::uint64_t tag;
  std::uint32_t value_bytes;
  std::uint16_t key_bytes;
  row_form form;
  /// A sweep has passed this tombstone or expired row.
  mutable bool is_marked;

  [[nodiscard]] std::string_view key() const {
    return {reinterpret_cast<const char*>(this + 1), key_bytes};
  }
  [[nodiscard]] std::string_view value() const {
    return {reinterpret_cast<const char*>(this + 1) + key_bytes, value_bytes};
  }
  [[nodiscard]] row view() const { return {id, form, stamp, tag, key(), value()}; }
};

/// A position in the order of the keys' hashes. It stays valid while the table changes.
using scan_cursor = std::uint64_t;

inline constexpr scan_cursor scan_end = scan_cursor{1} << 32U;

/// A chained hash table in which a key may have several rows. A row keeps its address until it is
/// erased. Standard containers would take three allocations and twice the memory for each row.
///
/// Invariants: each row is in one bucket and in `dots()`. The number of buckets is a power of two,
/// and at least the number of rows.
class row_store {
public:
  /// `seed` keeps the choice of buckets unpredictable.
  explicit row_store(std::uint64_t seed);
  row_store(const row_store&) = delete;
  row_store& operator=(const row_store&) = delete;
  ~row_store();

  /// Requires `dots().can_append(item.id)`.
  void insert(const row& item);
  void erase(const stored_row& target);
  void reserve(std::size_t rows);

  /// Prepares the cache for a loop over `rows` that looks up each key, and has reached `index`.
  void prefetch(const row_list& rows, std::size_t index) const;
  /// Returns the first row of a key, or null.
  [[nodiscard]] const stored_row* find(std::string_view key) const;
  /// Returns the next row with the same key, or null.
  [[nodiscard]] static const stored_row* find_next(const stored_row& previous);
  /// Visits the rows of one bucket, and returns the next position. A scan from 0 to `scan_end`
  /// visits each key that exists throughout exactly once. `visit` must not insert or erase.
  [[nodiscard]] scan_cursor scan(scan_cursor from, const dot_index::visitor& visit) const;

  [[nodiscard]] const dot_index& dots() const { return dots_; }
  [[nodiscard]] std::size_t size() const { return size_; }
  /// Returns the sum of the footprints.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

private:
  [[nodiscard]] std::size_t bucket_of(std::string_view key) const;
  void link(stored_row* target);

  std::uint64_t seed_;
  /// A bucket spans 2^shift_ positions of a scan.
  unsigned shift_;
  std::vector<stored_row*> buckets_;
  dot_index dots_;
  std::size_t size_ = 0;
  std::size_t bytes_ = 0;
};

} // namespace caf_gossip::data
