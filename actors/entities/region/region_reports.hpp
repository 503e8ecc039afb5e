/// What the activations of one entity type have reported, for statistics and the log.
///
/// Thread-safe. `mutex_` is the last of all locks.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

class region_reports {
public:
  /// Further entities are logged, but not counted.
  static constexpr std::size_t unreadable_max = 1000;
  /// Between two log lines about missed messages.
  static constexpr std::chrono::seconds log_interval{1};

  void set_unreadable(const std::string& key, const std::string& reason);
  void clear_unreadable(const std::string& key);
  /// Returns nothing unless the last attempt to read the entity has failed.
  [[nodiscard]] std::string unreadable_reason(const std::string& key) const;
  void release(shard_id shard);

  /// Returns the total if a log line is due.
  [[nodiscard]] std::optional<std::uint64_t> add_missed(std::size_t count, time_point now);
  /// Returns true once.
  [[nodiscard]] bool is_first_costly_state() { return !has_costly_state_.exchange(true); }

  void add_to(entity_stats& stats) const;

private:
  mutable std::mutex mutex_;
  /// The reasons, by entity id.
  std::map<std::string, std::string> unreadable_;
  std::uint64_t missed_ = 0;
  time_point next_log_{};
  /// Lets activations skip the lock.
  std::atomic<bool> has_unreadable_ = false;
  std::atomic<bool> has_costly_state_ = false;
};

} // namespace caf_gossip
