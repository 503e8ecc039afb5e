/// Finds the durable messages whose hints were lost, has the backlog of the running shards
/// measured, and deletes expired receipts.
///
/// A *scan* lists all receivers, page by page. Each shard is scanned when it has started to run.
/// The interval doubles while nothing happens, so programs without durable messages pay little.
///
/// Invariants:
/// * The scan goes before the measurement, and never waits for a count to succeed.
/// * A failure keeps the place of its job, and pauses only that job.
/// * No message of the type is at or below `floor_`.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/inbox/backlog_meter.hpp"
#include "caf_gossip/entities/inbox/page_budget.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

class inbox_scanner {
public:
  static constexpr std::chrono::seconds interval_min{1};
  static constexpr std::chrono::seconds interval_max{8};

  /// `config` must outlive this object.
  explicit inbox_scanner(const entity_config& config) : config_(config) {}

  void adopt(shard_id shard, time_point now);
  void release(shard_id shard);
  /// Messages flow, or a member may have crashed between a commit and its hints.
  void expect_messages(time_point now);
  /// An operator has changed messages. Scans and measures soon, however long that took last time.
  void refresh(time_point now);
  /// Backpressure: a held scan keeps its place. Measuring and expiry continue.
  void hold(bool is_held) { is_held_ = is_held; }
  /// Its messages may have crashed its previous owner. It stays true until the `fill` or
  /// `expect_messages` after its scan, so it covers the keys that `finish` returns.
  [[nodiscard]] bool is_unscanned(shard_id shard) const {
    return unscanned_[shard] || just_scanned_[shard];
  }

  [[nodiscard]] time_point next_deadline() const;
  void fill(effect_query& query, time_point now);
  /// Returns the entities that may have a message to run.
  [[nodiscard]] std::vector<std::string> finish(const expected<effect_rows>& rows, time_point now);

  [[nodiscard]] const inbox_backlog& backlog() const { return meter_.backlog(); }
  void forget_parked(const std::string& key) { meter_.forget_parked(key); }

private:
  enum class step : std::uint8_t { none, scan, list, count };

  /// The timing of scans, measurements or expiry.
  struct job {
    /// It has a query to make, once `paused_until` has passed.
    bool is_active = false;
    time_point paused_until{};
    /// It does not begin again before. While it is active, this is when it began.
    time_point rests_until{};
    /// The time and number of its successful queries since it began.
    duration busy{};
    unsigned queries = 0;
    std::string failure{};

    [[nodiscard]] time_point due() const { return is_active ? paused_until : never; }
    void record(const std::optional<error>& cause, time_point sent_at, time_point now);
    void begin(time_point now);
    void complete();
  };

  struct scan_state {
    /// These have been running since it began.
    shard_set shards{};
    std::optional<std::string> after_key{};
    /// The lowest floor of its pages.
    inbox_cursor floor{};
    bool is_empty = true;
  };

  [[nodiscard]] time_point next_begin() const;
  void begin_jobs(time_point now);
  void plan_tick(time_point now);
  std::vector<std::string> finish_listing(bool is_scan, const expected<effect_rows>& rows,
                                          time_point now);
  std::vector<std::string> finish_scan_page(const receiver_page& page, time_point now);
  void complete_scan(time_point now);
  void finish_expiry(const expected<effect_rows>& rows, time_point now);

  const entity_config& config_;
  shard_set running_;
  shard_set unscanned_;
  shard_set just_scanned_;
  /// When the jobs that have rested begin.
  time_point next_tick_ = never;
  duration interval_ = interval_min;
  job scanning_;
  job measuring_;
  job expiring_;
  scan_state scan_;
  inbox_cursor floor_;
  bool is_held_ = false;
  backlog_meter meter_;
  page_budget list_budget_;
  page_budget expiry_budget_;
  // The query in flight.
  step step_ = step::none;
  std::size_t expiry_limit_ = 0;
  time_point sent_at_{};
};

} // namespace caf_gossip::detail
