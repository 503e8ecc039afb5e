/// Decides which records the shell writes, and knows which writes are on disk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/tables/replica_context.hpp"

namespace caf_gossip::data {

/// A table has records only while it is loaded, so a journal proves that it once was. The first
/// record is a snapshot, and so is the first record after a failure.
class journal_queue {
public:
  explicit journal_queue(replica_context& context) : context_(context) {}

  /// Puts the changes of the table into the outcome.
  void flush();
  /// Makes the next record a snapshot.
  void restart();
  void on_stored(std::uint64_t sequence);
  void on_failed(std::string reason);

  /// Returns the number up to which the writer's writes are stored. A table in memory has stored
  /// all that it has.
  [[nodiscard]] std::uint64_t stored_number(writer_id writer) const;
  /// The sequence number of the last record; 0 for a table in memory.
  [[nodiscard]] std::uint64_t last_record() const { return sequence_; }
  /// Is this record synced, and does the journal work? Always true for a table in memory.
  [[nodiscard]] bool has_stored(std::uint64_t sequence) const;
  /// Has a value from a failure until the next snapshot is stored.
  [[nodiscard]] const std::optional<std::string>& failure() const { return failure_; }

private:
  struct pending_record {
    std::uint64_t sequence;
    bool is_snapshot;
    std::vector<dot> vector;
    /// 0 for a snapshot, which may exceed the limit of the queue on its own.
    std::size_t bytes;
  };

  void emit(bool is_snapshot, delta content);

  replica_context& context_;
  std::deque<pending_record> pending_;
  std::size_t pending_bytes_ = 0;
  /// Of the records since the last snapshot.
  std::size_t appended_bytes_ = 0;
  std::uint64_t sequence_ = 0;
  std::uint32_t recorded_replicas_ = 0;
  std::uint64_t recorded_lineage_ = 0;
  bool needs_snapshot_ = true;
  version_vector stored_;
  std::optional<std::string> failure_;
  time_point retry_at_{};
};

} // namespace caf_gossip::data
