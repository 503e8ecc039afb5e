/// Asks the store for the entities of this member's running shards that need a wakeup soon, so that
/// later ones take no memory.
///
/// A *scan* reads all pages of one query. One page is in flight at a time. Invariants:
/// * Each running shard is scanned from the first wake time after it has started to run.
/// * A scan that starts at time t covers all reminders up to `horizon(t)`, and the next one
///   starts at the next multiple of the period. So the types of a host share one call.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

class wakeup_poller {
public:
  static constexpr std::chrono::milliseconds interval{1000};
  static constexpr std::chrono::milliseconds lookahead{3000};
  /// Both times are so much longer on one of many hosts.
  static constexpr int small_share_factor = 4;
  /// Remembered and subscribed entities are scanned this often, because the other owner in a split
  /// brain may have written them.
  static constexpr std::chrono::minutes rescan_interval{1};
  static constexpr std::size_t page_rows = 1024;

  /// The references must outlive this object. Without a conditional store it does nothing.
  wakeup_poller(const entity_config& config, entity_actions& actions)
      : config_(config), actions_(actions) {}

  void adopt(shard_id shard);
  void release(shard_id shard);
  /// The next scan includes remembered and subscribed entities.
  void rescan() { next_rescan_ = {}; }
  /// The next scan of all shards includes the reminders up to this time.
  void extend_scan(wake_time until) { extended_until_ = std::max(extended_until_, until); }

  /// Requests the next page if one is due. `wall` is the time of day.
  void dispatch(time_point now, wake_time wall);
  /// Finishes the page in flight.
  void polled(const expected<std::vector<wakeup>>& rows, time_point now);

  /// A later reminder needs no memory, because a scan will find it in time.
  [[nodiscard]] wake_time horizon(wake_time wall) const {
    return wall + factor_ * lookahead.count();
  }
  [[nodiscard]] time_point next_deadline() const;
  /// The last error of the store; empty after a success.
  [[nodiscard]] std::string problem() const { return has_running_ ? problem_ : std::string{}; }

private:
  [[nodiscard]] int factor_for_share() const;

  const entity_config& config_;
  entity_actions& actions_;
  shard_set running_;
  shard_set unscanned_;
  /// The next page of the present scan.
  std::optional<wakeup_query> scan_;
  /// The present scan covers all running shards.
  bool is_regular_ = false;
  bool is_in_flight_ = false;
  /// Caches `running_.any()` and `unscanned_.any()`, which each input needs.
  bool has_running_ = false;
  bool has_unscanned_ = false;
  /// Of `interval` and `lookahead`. It changes only when a regular scan starts.
  int factor_ = 1;
  time_point paused_until_{};
  time_point next_scan_{};
  time_point next_rescan_{};
  wake_time extended_until_ = 0;
  std::string problem_;
};

} // namespace caf_gossip
