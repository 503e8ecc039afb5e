/// The replicated state of one table, and the only way to change it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/tables/limits.hpp"
#include "caf_gossip/tables/message.hpp"
#include "caf_gossip/tables/row_store.hpp"
#include "caf_gossip/tables/version_vector.hpp"

namespace caf_gossip::data {

/// Holds the rows and the vector, and tracks which changes are not yet pushed or journaled.
///
/// Invariants between two inputs of the replica:
/// - The vector covers each row.
/// - For each covered write, the table has that row or a row that supersedes it, or the write has
///   lost to a pruned tombstone, or it expires no later than `expired_through()`.
class table_state {
public:
  /// Gets the key of each row that is added or removed, except for removed tombstones.
  using key_observer = std::function<void(std::string_view)>;

  table_state(table_kind kind, const table_limits& limits, writer_id writer,
              key_observer observer = {});

  // -- changes ------------------------------------------------------------------------------------

  /// Adds a row of this replica under its next dot, in place of `replaced`, which may be null.
  void write(row item, const stored_row* replaced);
  /// Adds a row of another writer in place of `replaced`. The caller then advances the vector.
  void accept(const row& item, const stored_row* replaced);
  void remove(const stored_row& target);
  /// Removes a tombstone, and raises `pruned_through()`.
  void prune(const stored_row& target);
  /// Removes an expired row, and raises `expired_through()`.
  void expire(const stored_row& target);
  /// Tells the observer of a row whose expiry has passed.
  void report_expiry(const stored_row& target) const;
  void advance(dot to);
  /// Takes over the vector and the clocks of a delta.
  void advance(const delta& content);
  /// Forgets the vector, and writes all rows again as `writer`. Not for a map, whose vector also
  /// records the deletions. Ends the recording.
  void rewrite_as(writer_id writer);
  /// Forgets each other writer that has no row and is not `running`. Merging a row of a set or of
  /// counters twice has no effect, so such an entry saves nothing. Does nothing in a map.
  void prune_writers(const std::set<writer_id>& running);
  void reserve(std::size_t rows) { rows_.reserve(rows); }
  void set_bytes_of_others(std::size_t bytes) { bytes_of_others_ = bytes; }

  // -- pushes -------------------------------------------------------------------------------------

  /// Returns the own writes since the last call.
  [[nodiscard]] std::vector<push> take_pushes();
  [[nodiscard]] bool has_unsent_writes() const { return unsent_bytes() > 0; }
  [[nodiscard]] std::size_t unsent_bytes() const { return open_bytes_ + sealed_bytes_; }

  // -- the journal --------------------------------------------------------------------------------

  /// Returns the whole table, and records the changes from now on.
  [[nodiscard]] delta take_snapshot();
  /// Returns the changes since the last call or snapshot.
  [[nodiscard]] delta take_changes();
  [[nodiscard]] bool has_changes() const { return !recorded_.empty() || !removed_.empty(); }
  void stop_recording();
  /// Repeats a snapshot or the changes after it. Errors: invalid_argument if they do not continue
  /// this state, which must then be discarded.
  [[nodiscard]] expected<void> replay(const delta& content);

  // -- observers ----------------------------------------------------------------------------------

  [[nodiscard]] table_kind kind() const { return kind_; }
  [[nodiscard]] const table_limits& limits() const { return limits_; }
  [[nodiscard]] const row_store& rows() const { return rows_; }
  [[nodiscard]] const version_vector& vector() const { return vector_; }
  /// Returns what counts against `bytes_max`: this table and the node's other tables.
  [[nodiscard]] std::size_t node_bytes() const { return bytes() + bytes_of_others_; }
  [[nodiscard]] std::size_t bytes() const { return rows_.bytes() + vector_.size() * writer_bytes; }
  [[nodiscard]] writer_id writer() const { return writer_; }
  /// The number is 0 before the first write.
  [[nodiscard]] dot last_write() const { return {writer_, vector_.at(writer_)}; }
  [[nodiscard]] std::uint64_t highest_version() const { return highest_version_; }
  [[nodiscard]] std::uint64_t expired_through() const { return expired_through_; }
  [[nodiscard]] std::uint64_t pruned_through() const { return pruned_through_; }
  /// Equal on replicas that have converged.
  [[nodiscard]] std::uint64_t digest() const;

private:
  [[nodiscard]] std::vector<const stored_row*> rows_in(const dot_range& range) const;
  [[nodiscard]] bool is_unsealed(const stored_row& target) const;
  void insert(const row& item);
  void erase(const stored_row& target);
  void keep_for_push(const stored_row& target);
  void seal();
  void copy_rows(const dot_range& range, row_list& target) const;

  table_kind kind_;
  table_limits limits_;
  std::size_t bytes_of_others_ = 0;
  writer_id writer_;
  key_observer observer_;
  row_store rows_;
  version_vector vector_;
  std::uint64_t highest_version_ = 0;
  std::uint64_t expired_through_ = 0;
  std::uint64_t pruned_through_ = 0;

  /// The own writes above this number form the open batch.
  std::uint64_t sealed_through_ = 0;
  std::size_t open_bytes_ = 0;
  bool has_open_tombstone_ = false;
  /// Rows of the open batch that have left the table, though no later own write replaces them.
  row_list displaced_;
  /// The union of the dependencies of all sealed batches.
  version_vector announced_;
  std::vector<push> sealed_;
  std::size_t sealed_bytes_ = 0;

  bool is_recording_ = false;
  /// For each writer that has advanced since the last record, its number in that record.
  std::map<writer_id, std::uint64_t> recorded_;
  std::vector<dot_range> removed_;
};

} // namespace caf_gossip::data
