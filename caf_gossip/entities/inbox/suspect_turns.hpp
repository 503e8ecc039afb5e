/// Queues the turns of suspected messages for the lock that the types of a process share.
#pragma once

#include <cassert>
#include <chrono>
#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/wakeup_lock.hpp"

namespace caf_gossip::detail {

class suspect_turns {
public:
  using mode = wakeup_lock::mode;
  /// After a crash, each of these has to run alone.
  static constexpr std::size_t holders_max = 64;
  /// Other types cannot notify this one.
  static constexpr std::chrono::milliseconds lock_poll{20};

  struct turn {
    std::string key;
    mode lock = mode::none;
  };

  explicit suspect_turns(std::shared_ptr<wakeup_lock> lock) : lock_(std::move(lock)) {}
  ~suspect_turns() {
    if (is_first_locked_)
      lock_->unlock(queue_.front().lock);
    while (holders_ > 0)
      release(held_);
  }
  suspect_turns(const suspect_turns&) = delete;
  suspect_turns& operator=(const suspect_turns&) = delete;

  void request(turn wanted) { queue_.push_back(std::move(wanted)); }

  /// Call `release` for each result.
  [[nodiscard]] std::optional<turn> next_grant(time_point now) {
    next_poll_ = never;
    if (queue_.empty() || holders_ >= holders_max || (holders_ > 0 && held_ == mode::exclusive))
      return std::nullopt;
    const auto wanted = queue_.front().lock;
    is_first_locked_ = is_first_locked_ || lock_->try_lock(wanted);
    if (!is_first_locked_ || (wanted == mode::exclusive && lock_->has_sharers())) {
      next_poll_ = now + lock_poll;
      return std::nullopt;
    }
    is_first_locked_ = false;
    held_ = wanted;
    ++holders_;
    auto granted = std::move(queue_.front());
    queue_.pop_front();
    return granted;
  }

  void release(mode held) {
    if (held == mode::none)
      return;
    assert(holders_ > 0 && held == held_);
    --holders_;
    lock_->unlock(held);
  }

  [[nodiscard]] time_point next_poll() const { return next_poll_; }

private:
  const std::shared_ptr<wakeup_lock> lock_;
  std::deque<turn> queue_;
  /// The first turn has the exclusive lock, and waits for the sharers.
  bool is_first_locked_ = false;
  std::size_t holders_ = 0;
  mode held_ = mode::none;
  time_point next_poll_ = never;
};

} // namespace caf_gossip::detail
