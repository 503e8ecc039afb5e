/// Limits the wakeups that wait for a worker, because each delays the requests that come after it.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/host_wakeups.hpp"

namespace caf_gossip::detail {

/// The limit follows the time that wakeups wait: additive increase, multiplicative decrease.
/// Only a limit in use grows, and a limit out of use starts again (RFC 2861), because quick
/// handlers at other times say nothing about the next storm.
///
/// The windows of a host share its workers. The load of a window is the filled part of its limit.
/// All loads together fill one window, in equal shares. An empty window always has room, and
/// `has_room` changes only with this window's own inputs, so no type has to notify another.
class wakeup_window {
public:
  static constexpr std::size_t limit_min = 4;
  static constexpr std::size_t limit_max = 256;
  static constexpr std::chrono::milliseconds delay_target{50};
  /// A wakeup that has not started by then no longer counts.
  static constexpr std::chrono::seconds expiry{5};
  /// The limit starts again after so long without a wakeup that has needed it.
  static constexpr std::chrono::seconds validity{1};

  explicit wakeup_window(std::shared_ptr<host_wakeups> host) : host_(std::move(host)) {}
  wakeup_window(const wakeup_window&) = delete;
  wakeup_window& operator=(const wakeup_window&) = delete;
  ~wakeup_window() {
    waiting_.clear();
    share_load();
  }

  [[nodiscard]] bool has_room() const {
    return waiting_.empty() || (waiting_.size() * busy_windows_ < limit_ && host_load_ < full_load);
  }

  void sent(activation_index index, time_point now) {
    if (now > last_used_ + validity)
      limit_ = std::min(limit_, limit_initial);
    waiting_.emplace_back(index, now);
    share_load();
    if (is_used())
      last_used_ = now;
  }

  void started(activation_index index, time_point now) {
    const auto found = std::ranges::find(waiting_, index, &entry::first);
    if (found == waiting_.end())
      return;
    if (now - found->second > delay_target)
      limit_ = std::max(limit_ - 1 - limit_ / 8, limit_min);
    else if (is_used())
      limit_ = std::min(limit_ + 1, limit_max);
    forget(index);
  }

  void forget(activation_index index) {
    if (std::erase_if(waiting_, [index](const entry& sent) { return sent.first == index; }) > 0)
      share_load();
  }

  void expire(time_point now) {
    while (now >= next_deadline())
      waiting_.erase(waiting_.begin());
    share_load();
  }

  [[nodiscard]] time_point next_deadline() const {
    return waiting_.empty() ? never : time_point{waiting_.front().second + expiry};
  }

private:
  using entry = std::pair<activation_index, time_point>;

  static constexpr std::size_t limit_initial = 2 * limit_min;
  static constexpr std::size_t full_load = limit_max * limit_max;

  [[nodiscard]] bool is_used() const { return 2 * waiting_.size() * busy_windows_ >= limit_; }

  /// The differences may wrap around; the sums do not.
  void share_load() {
    const auto previous = std::exchange(load_, waiting_.size() * full_load / limit_);
    host_load_ = host_->window_load += load_ - previous;
    busy_windows_ = host_->busy_windows += std::size_t{load_ > 0} - std::size_t{previous > 0};
  }

  const std::shared_ptr<host_wakeups> host_;
  /// As of the last `share_load`.
  std::size_t load_ = 0;
  std::size_t host_load_ = 0;
  std::size_t busy_windows_ = 0;
  /// The oldest first.
  std::vector<entry> waiting_;
  std::size_t limit_ = limit_initial;
  time_point last_used_{};
};

} // namespace caf_gossip::detail
