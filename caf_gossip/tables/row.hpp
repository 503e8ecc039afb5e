/// The rows of replicated tables, and the dots that identify writes. The protocol is described in
/// internals/protocol/tables.md.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caf_gossip::data {

/// Stored and sent as a number: append only.
enum class table_kind : std::uint8_t { map, expiring_set, counters };

[[nodiscard]] std::string_view to_string(table_kind kind);

/// A random number that a replica draws each time it starts.
using writer_id = std::uint64_t;

/// The fingerprint of a map's value. The core only carries it; the shell compares it when it
/// decodes.
using type_tag = std::uint64_t;

/// Identifies one write (Preguiça et al. 2010: dotted version vectors). A writer counts from 1.
struct dot {
  writer_id writer = 0;
  std::uint64_t number = 0;

  friend auto operator<=>(const dot&, const dot&) = default;
};

/// The dots of one writer with numbers in (after, through].
struct dot_range {
  writer_id writer = 0;
  std::uint64_t after = 0;
  std::uint64_t through = 0;

  friend auto operator<=>(const dot_range&, const dot_range&) = default;
};

/// Gives the fields of a row their meaning. Stored and sent as a number: append only.
enum class row_form : std::uint8_t {
  /// In a map. `stamp` is the version, and `tag` the type of the value.
  value,
  /// In a map. `stamp` is the version.
  tombstone,
  /// In a set. `stamp` is the expiry, in milliseconds since 1970. `tag` counts the insertions.
  element,
  /// The count that the writer `tag` has added in one period, with the expiry `stamp`.
  cell,
  /// The sum of a key's cells with the expiry `stamp`, up to a period.
  base,
};

/// A view of a row. It does not own `key` and `value`.
struct row {
  dot id;
  row_form form = row_form::value;
  std::uint64_t stamp = 0;
  std::uint64_t tag = 0;
  std::string_view key;
  /// In counters: the period, and then the count without trailing zeros, both little-endian.
  std::string_view value;

  friend bool operator==(const row&, const row&) = default;
};

// The limits of the formats. No setting changes them.
inline constexpr std::size_t table_name_bytes_max = 128;
inline constexpr std::size_t row_key_bytes_max = 1024;
inline constexpr std::size_t row_value_bytes_max = std::size_t{64} << 10U;
/// Bounds numbers and stamps, so that arithmetic on them cannot overflow.
inline constexpr std::uint64_t row_number_max = std::uint64_t{1} << 62U;
inline constexpr std::size_t period_bytes = 4;

/// About what the allocation and the indexes add to a key and a value.
inline constexpr std::size_t row_overhead_bytes = 80;

/// About the memory of an entry of a version vector.
inline constexpr std::size_t writer_bytes = 64;

/// Returns the bytes that a row counts against each limit.
[[nodiscard]] inline std::size_t footprint(const row& item) {
  return row_overhead_bytes + item.key.size() + item.value.size();
}

/// Tells whether the row is within the limits of the formats, and fits a table of this kind.
[[nodiscard]] bool is_valid(const row& item, table_kind kind);

/// A name has 1 to `table_name_bytes_max` letters, digits, '-' and '_', so it can name a file.
[[nodiscard]] bool is_valid_table_name(std::string_view name);

/// Owns a sequence of rows in two allocations.
class row_list {
public:
  /// Enough of an iterator for a range-based loop.
  struct cursor {
    const row_list* list;
    std::size_t index;

    row operator*() const { return (*list)[index]; }
    void operator++() { ++index; }
    friend bool operator==(const cursor&, const cursor&) = default;
  };

  /// Copies the row, and invalidates all views of this list.
  void add(const row& item);
  void reserve(std::size_t rows, std::size_t content_bytes) {
    heads_.reserve(rows);
    contents_.reserve(content_bytes);
  }

  [[nodiscard]] row operator[](std::size_t index) const;
  [[nodiscard]] cursor begin() const { return {this, 0}; }
  [[nodiscard]] cursor end() const { return {this, size()}; }
  [[nodiscard]] std::size_t size() const { return heads_.size(); }
  [[nodiscard]] bool empty() const { return heads_.empty(); }
  /// Returns the sum of the footprints.
  [[nodiscard]] std::size_t bytes() const { return contents_.size() + size() * row_overhead_bytes; }
  /// Returns the key and then the value of each row.
  [[nodiscard]] std::string_view contents() const { return contents_; }

  friend bool operator==(const row_list&, const row_list&) = default;

private:
  struct head {
    dot id;
    std::uint64_t stamp;
    std::uint64_t tag;
    std::size_t offset;
    std::uint32_t value_bytes;
    std::uint16_t key_bytes;
    row_form form;

    friend bool operator==(const head&, const head&) = default;
  };

  std::vector<head> heads_;
  std::string contents_;
};

} // namespace caf_gossip::data
