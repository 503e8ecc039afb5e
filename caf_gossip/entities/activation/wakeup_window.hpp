/// Limits the wakeups that wait for a worker, because each delays the requests that come after it.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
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
/// All loads together fill one window, in equal shares. An empty window takes a ticket, and gets
/// its turn when the host has room for it and for all earlier tickets. It polls for that turn, and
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
  /// So many types get a turn at any load, because the load may come from stuck entities.
  static constexpr std::size_t busy_windows_min = 2;
  /// Below `delay_target`, so that the workers do not run dry.
  static constexpr std::chrono::milliseconds turn_poll{20};

  explicit wakeup_window(std::shared_ptr<host_wakeups> host) : host_(std::move(host)) {}
  wakeup_window(const wakeup_window&) = delete;
  wakeup_window& operator=(const wakeup_window&) = delete;
  ~wakeup_window() {
    if (ticket_)
      ++host_->tickets_returned;
    waiting_.clear();
    share_load();
  }

  /// Is `try_admit` worth a call before `next_poll` or `next_deadline`?
  [[nodiscard]] bool has_room() const {
    return waiting_.empty() ? !ticket_
                            : waiting_.size() * contenders_ < limit_ && host_load_ < full_load;
  }

  /// Returns whether a due wakeup may be sent now.
  [[nodiscard]] bool try_admit(time_point now) {
    if (waiting_.empty() && !has_turn_ && !ticket_) {
      ticket_ = host_->tickets_taken++;
      poll_turn(now);
    }
    return has_room();
  }

  /// Call it before each series of `try_admit`, and at `next_poll`. It ends an unused turn.
  void poll_turn(time_point now) {
    has_turn_ = ticket_ && is_turn_of(*ticket_);
    if (has_turn_) {
      ticket_.reset();
      ++host_->tickets_returned;
    } else if (ticket_ && host_->is_congested) {
      limit_ = limit_min; // A queued window has no wakeups of its own to learn from.
    }
    next_poll_ = ticket_ ? time_point{now + turn_poll} : never;
  }

  void sent(activation_index index, time_point now) {
    if (now > last_used_ + validity)
      limit_ = std::min(limit_, limit_initial);
    has_turn_ = false;
    waiting_.emplace_back(index, now);
    share_load();
    if (is_used())
      last_used_ = now;
  }

  void started(activation_index index, time_point now) {
    const auto found = std::ranges::find(waiting_, index, &entry::first);
    if (found == waiting_.end())
      return;
    const bool is_late = now - found->second > delay_target;
    host_->is_congested = is_late;
    if (is_late)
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

  [[nodiscard]] time_point next_poll() const { return next_poll_; }
  [[nodiscard]] time_point next_deadline() const {
    return waiting_.empty() ? never : time_point{waiting_.front().second + expiry};
  }

private:
  using entry = std::pair<activation_index, time_point>;

  static constexpr std::size_t limit_initial = 2 * limit_min;
  static constexpr std::size_t full_load = limit_max * limit_max;

  [[nodiscard]] bool is_used() const { return 2 * waiting_.size() * contenders_ >= limit_; }

  [[nodiscard]] std::size_t load_of(std::size_t wakeups) const {
    return wakeups * full_load / limit_;
  }

  [[nodiscard]] bool is_turn_of(std::int64_t ticket) const {
    const auto position = ticket - host_->tickets_returned;
    if (position < 0) // A later ticket has found room for both.
      return true;
    const auto ahead = static_cast<std::size_t>(position);
    return host_->busy_windows + ahead < busy_windows_min
           || host_->window_load + load_of(ahead) < full_load;
  }

  /// The differences may wrap around; the sums do not.
  void share_load() {
    const auto previous = std::exchange(load_, load_of(waiting_.size()));
    const auto returned = host_->tickets_returned.load(); // first, so that it is the smaller one
    const auto queued = static_cast<std::size_t>(host_->tickets_taken - returned);
    host_load_ = (host_->window_load += load_ - previous) + load_of(queued);
    contenders_ =
        (host_->busy_windows += std::size_t{load_ > 0} - std::size_t{previous > 0}) + queued;
  }

  const std::shared_ptr<host_wakeups> host_;
  /// As of the last `share_load`. Each queued window counts with one wakeup.
  std::size_t load_ = 0;
  std::size_t host_load_ = 0;
  std::size_t contenders_ = 0;
  std::optional<std::int64_t> ticket_;
  bool has_turn_ = false;
  time_point next_poll_ = never;
  /// The oldest first.
  std::vector<entry> waiting_;
  std::size_t limit_ = limit_initial;
  time_point last_used_{};
};

} // namespace caf_gossip::detail
