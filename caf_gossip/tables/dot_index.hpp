/// Finds the rows of a range of dots, and their digest, without a scan of the table.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "caf_gossip/tables/message.hpp"
#include "caf_gossip/tables/row.hpp"

namespace caf_gossip::data {

struct stored_row;

/// Cache misses take most of the time of a large table, so loops fetch so many rows ahead.
inline constexpr std::size_t prefetch_distance = 8;

/// Fetches the head and a short key. `target` may be null.
inline void prefetch_row(const stored_row* target) {
  constexpr std::size_t cache_line_bytes = 64;
  if (target != nullptr) {
    __builtin_prefetch(target);
    __builtin_prefetch(reinterpret_cast<const char*>(target) + cache_line_bytes);
  }
}

/// The rows of each writer in the order of their numbers, in chunks. A row is *live* unless it is
/// a tombstone. Digests count only live rows, because replicas prune at different times.
///
/// Invariants: no chunk is empty, its key is at most its first dot, and it has one writer.
class dot_index {
public:
  using visitor = std::function<void(const stored_row&)>;

  /// Tells whether `id` is above all indexed dots of its writer.
  [[nodiscard]] bool can_append(dot id) const;
  /// Requires `can_append(id)`.
  void append(dot id, bool is_live, const stored_row* target);
  /// Requires that `id` is indexed.
  void erase(dot id);

  /// `visit` must not change the index.
  void for_each(const dot_range& range, const visitor& visit) const;
  [[nodiscard]] std::uint64_t digest() const { return digest_; }
  [[nodiscard]] std::uint64_t digest(const dot_range& range) const;
  [[nodiscard]] std::size_t count(writer_id writer) const;
  /// Divides all rows into ranges of about `rows` rows.
  [[nodiscard]] std::vector<range_digest> partition(std::size_t rows) const;
  /// Returns the parts of `range` that have no live row.
  [[nodiscard]] std::vector<dot_range> gaps(const dot_range& range) const;

private:
  struct slot {
    /// Twice the number, plus 1 for a live row. So a digest reads no row.
    std::uint64_t code;
    const stored_row* target;

    [[nodiscard]] std::uint64_t number() const { return code >> 1U; }
    [[nodiscard]] bool is_live() const { return (code & 1U) != 0; }
    [[nodiscard]] bool is_in(const dot_range& range) const {
      return number() > range.after && number() <= range.through;
    }
    [[nodiscard]] std::uint64_t hash(writer_id writer) const;
  };
  struct chunk {
    std::vector<slot> slots;
    std::uint64_t digest = 0;
  };
  using chunk_map = std::map<dot, chunk>;

  template <class Visit>
  void for_chunks(const dot_range& range, const Visit& visit) const;
  void maybe_merge_with_next(chunk_map::iterator first);

  chunk_map chunks_;
  std::uint64_t digest_ = 0;
};

} // namespace caf_gossip::data
