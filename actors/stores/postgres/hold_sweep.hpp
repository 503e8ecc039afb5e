/// Checks the due `receipt_hold`s in bounded steps.
///
/// No index finds a message by its position, because each delivery would pay for it. So a *pass*
/// collects due holds, searches all inboxes for their messages, and then updates the receipts.
///
/// Invariant: a message that the search misses is gone. It was committed before its hold was
/// collected, and keeps its primary key. A rename, a restore or a failover discards the pass.
#pragma once

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>
#include <unordered_set>
#include <vector>

#include "actors/stores/postgres/expiry_floor.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::postgres {

class pool;

/// Thread-safe. Its lock precedes those of the pool, and no thread waits for it.
class hold_sweep {
public:
  /// The rows of one statement.
  static constexpr std::size_t page_rows = 1024;
  /// About 10 MiB. Further holds stay in the database for the next pass.
  static constexpr std::size_t holds_max = 256 * page_rows;
  /// Beyond this many messages for each hold, a search advances only with the periodic calls.
  static constexpr std::size_t eager_rows_per_hold = 16;

  /// From where to look for the first hold.
  [[nodiscard]] std::int64_t floor();

  /// Runs at most one statement of each phase, and resumes after an error. `now` is the database's
  /// time. Returns the number of updated receipts, or `limit` to be called again at once.
  expected<std::size_t> step(pool& connections, std::size_t limit, std::int64_t first_hold,
                             std::int64_t now);

private:
  enum class phase : std::uint8_t { idle, collecting, searching, updating };

  struct pass {
    phase current = phase::idle;
    /// The range of `expires_at` that is left to collect.
    std::int64_t next_hold = 0;
    std::int64_t due_end = 0;
    std::uint64_t origin = 0;
    /// The distinct `expires_at`, ascending.
    std::vector<std::int64_t> holds{};
    std::unordered_set<std::int64_t> unseen_positions{};
    /// The primary key after which the search resumes.
    std::string type{};
    std::string key_hash{};
    std::int64_t position = 0;
    /// The last position of that inbox when the search entered it.
    std::int64_t inbox_end = 0;
    std::size_t searched_rows = 0;
    std::size_t updated_holds = 0;
  };

  expected<void> collect(pool& connections);
  expected<void> search(pool& connections);
  expected<std::size_t> update(pool& connections, std::size_t limit, std::int64_t now);
  /// Discards the pass otherwise.
  bool confirm_origin(std::uint64_t origin);

  expiry_floor floor_;
  std::mutex mutex_;
  pass pass_;
};

} // namespace caf_gossip::postgres
