#include "caf_gossip/entities/activation/wakeup_poller.hpp"

#include <algorithm>
#include <cassert>
#include <memory>
#include <utility>

#include "caf_gossip/entities/small_share.hpp"

namespace caf_gossip {

namespace {

/// Shards start to run in many small groups during a rebalance.
constexpr std::chrono::milliseconds scan_gap{20};

} // namespace

void wakeup_poller::adopt(shard_id shard) {
  if (config_.store != store_kind::conditional)
    return;
  running_.set(shard);
  unscanned_.set(shard);
  has_running_ = has_unscanned_ = true;
}

void wakeup_poller::release(shard_id shard) {
  running_.reset(shard);
  unscanned_.reset(shard);
  has_running_ = running_.any();
  has_unscanned_ = unscanned_.any();
}

int wakeup_poller::factor_for_share() const {
  return detail::is_small_share(running_, config_.shards) ? small_share_factor : 1;
}

void wakeup_poller::dispatch(time_point now, wake_time wall) {
  if (now < next_deadline())
    return;
  if (!scan_) {
    is_regular_ = now >= next_scan_;
    if (is_regular_)
      factor_ = factor_for_share();
    const bool is_rescan = is_regular_ && now >= next_rescan_;
    scan_ = {is_regular_ ? running_ : unscanned_,
             is_regular_ && !is_rescan ? first_reminder_time : wake_on_adoption, horizon(wall),
             std::nullopt, page_rows};
    if (is_regular_)
      scan_->until = std::max(scan_->until, std::exchange(extended_until_, 0));
    if (is_rescan)
      next_rescan_ = now + rescan_interval;
    if (scan_->from == wake_on_adoption) {
      unscanned_.reset();
      has_unscanned_ = false;
    }
  }
  if (!problem_.empty()) // The scan may have waited for long.
    scan_->until = std::max(scan_->until, horizon(wall));
  is_in_flight_ = true;
  actions_.emplace_back(entity_action::poll{std::make_shared<const wakeup_query>(*scan_)});
}

void wakeup_poller::polled(const expected<std::vector<wakeup>>& rows, time_point now) {
  assert(is_in_flight_ && scan_);
  is_in_flight_ = false;
  if (!rows) {
    const auto previous = std::exchange(problem_, config_.store_failure(rows.error().text));
    if (previous.empty())
      actions_.emplace_back(entity_action::warn{"reminders wait, because " + problem_});
    paused_until_ = now + interval;
    return;
  }
  problem_.clear();
  if (rows->size() >= page_rows) {
    scan_->from = rows->back().wake_at;
    scan_->after_key = rows->back().key;
    return;
  }
  scan_.reset();
  paused_until_ = now + scan_gap;
  static_assert(2 * interval < lookahead);
  const auto period = std::min(factor_, factor_for_share()) * interval;
  const time_point next{(now.time_since_epoch() / period + 1) * period};
  next_scan_ = is_regular_ ? next : std::min(next_scan_, next);
}

time_point wakeup_poller::next_deadline() const {
  if (is_in_flight_ || !has_running_)
    return never;
  return scan_ || has_unscanned_ ? paused_until_ : std::max(paused_until_, next_scan_);
}

} // namespace caf_gossip
