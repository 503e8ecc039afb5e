/// Which positions of the inboxes a read can leave out. While an old snapshot exists, consumed
/// messages stay in the index, and each read from the start would visit them all.
///
/// A position is *settled* when no running transaction can commit a message up to it. That holds
/// for a position that was visible, once all transactions that were then inserting have ended. A
/// *gap* is a range of settled positions that a later snapshot has found empty, so it stays empty.
/// An inbox's first gap ends at its floor; further gaps lie behind parked or delayed messages.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::postgres {

struct position_range {
  std::int64_t after = 0;
  std::int64_t last = INT64_MAX;

  friend bool operator==(const position_range&, const position_range&) = default;
};

/// Thread-safe. It has no clock and does no I/O.
///
/// Invariants:
/// - All knowledge belongs to one `history`, which ends whenever positions may have gone back.
/// - `settled <= highest`. The gaps of an inbox are sorted, disjoint and at most `settled`.
/// - There are gaps only while the sequence is known to be at least `highest`.
class inbox_floors {
public:
  using time_point = std::chrono::steady_clock::time_point;

  /// Skipping fewer positions saves nothing.
  static constexpr std::int64_t gap_width_min = 256;
  /// The narrowest gaps, and the inboxes that were not read for longest, are forgotten.
  static constexpr std::size_t gaps_max = 16;
  static constexpr std::size_t inboxes_max = 16'384;
  /// Bounds how long a message is missed that was inserted by hand at an old position.
  static constexpr std::chrono::minutes history_age_max{10};
  /// For gaps alone, the writers are listed at most this often.
  static constexpr std::chrono::milliseconds settle_interval{100};

  /// What was known before a statement took its snapshot.
  struct view {
    std::uint64_t history = 0;
    std::int64_t highest = 0;
    std::int64_t settled = 0;
    bool is_sequence_ahead = false;
    /// Counts the lists of writers that `settle` has accepted.
    std::uint64_t listings = 0;
    /// Of the last `observation`.
    std::uint64_t origin = 0;

    /// Returns 0 for a cursor of another history.
    [[nodiscard]] std::int64_t position_of(inbox_cursor cursor) const {
      return cursor.history == history ? std::min(cursor.position, settled) : 0;
    }
  };

  /// What that statement has seen.
  struct observation {
    /// Changes with a restart, a failover or a restore.
    std::uint64_t origin = 0;
    /// The last value of the sequence, if the role may read it.
    std::optional<std::int64_t> sequence{};
    std::int64_t highest = 0;
  };

  /// `first_history` should be random, so that the cursors of other instances do not match.
  explicit inbox_floors(std::uint64_t first_history) : known_{first_history} {}

  [[nodiscard]] view begin(time_point now);
  /// Returns false if the history of `before` has ended, so the statement may have missed messages.
  [[nodiscard]] bool confirm(const view& before, const observation& seen);

  /// Returns the ranges behind `after` that can have messages.
  [[nodiscard]] std::vector<position_range> ranges(const view& before, const row_id& receiver,
                                                   std::int64_t after) const;
  /// The statement has found no message in `empty`.
  void add_gap(const view& before, const row_id& receiver, position_range empty);

  /// A cursor has stopped at `settled`.
  void request_settling();
  /// Returns whether the caller should now list the transactions that are inserting messages.
  [[nodiscard]] bool claim_settling(time_point now);
  void settle(const view& before, std::set<std::string> writers);
  void pause_settling(time_point until);

  /// How many inboxes were forgotten because of `inboxes_max`.
  [[nodiscard]] std::uint64_t evictions() const { return evictions_; }

private:
  /// By the hash of the receiver, because keys can be long.
  using gap_map = std::map<std::string, std::vector<position_range>>;

  void end_history();

  mutable std::mutex mutex_;
  view known_;
  time_point history_ends_{};
  /// It is settled when none of `awaited_` is left.
  std::int64_t pending_ = 0;
  std::set<std::string> awaited_;
  bool is_settling_requested_ = false;
  time_point next_settling_{};
  time_point paused_until_{};
  /// `recent_` replaces `older_` when it has half of `inboxes_max`.
  gap_map recent_;
  gap_map older_;
  std::atomic<std::uint64_t> evictions_ = 0;
};

} // namespace caf_gossip::postgres
