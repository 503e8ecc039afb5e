#include "caf_gossip/entities/effects/inbox_scanner.hpp"

#include <algorithm>
#include <utility>

#include "caf_gossip/entities/small_share.hpp"

namespace caf_gossip::detail {

namespace {

/// Shards start to run in many small groups during a rebalance.
constexpr std::chrono::milliseconds adoption_gathering{20};
/// Each change of the members makes all hosts scan, so many hosts start from a longer interval.
constexpr std::chrono::seconds small_share_interval{4};
/// Among many hosts, only the owners of these shards delete the expired receipts of all.
constexpr shard_set cleaning_shards{0xff};

/// So the types of a host share one call.
time_point next_multiple(duration interval, time_point now) {
  return time_point{(now.time_since_epoch() / interval + 1) * interval};
}

} // namespace

void inbox_scanner::adopt(shard_id shard, time_point now) {
  running_.set(shard);
  unscanned_.set(shard);
  interval_ = interval_min;
  next_scan_ = std::min<time_point>(next_scan_, now + adoption_gathering);
}

void inbox_scanner::release(shard_id shard) {
  running_.reset(shard);
  if (scan_)
    scan_->shards.reset(shard);
}

void inbox_scanner::expect_messages(time_point now) {
  interval_ = is_small_share(running_, config_.shards) ? small_share_interval : interval_min;
  next_scan_ = std::min(next_scan_, next_multiple(interval_, now));
}

time_point inbox_scanner::next_deadline() const {
  return scan_ || has_expired_receipts_ ? time_point{} : std::max(next_scan_, paused_until_);
}

void inbox_scanner::fill(effect_query& query, time_point now) {
  if (!scan_ && now >= std::max(next_scan_, paused_until_)) {
    next_scan_ = never;
    scan_started_ = now;
    counting_ = {};
    has_expired_receipts_ =
        !is_small_share(running_, config_.shards) || (running_ & cleaning_shards).any();
    if (running_.any())
      scan_ = {config_.type, running_};
    else
      backlog_ = {};
  }
  query.receivers = scan_;
  query.deletes_expired_receipts = has_expired_receipts_;
}

void inbox_scanner::finish(const expected<effect_rows>& rows, time_point now) {
  has_expired_receipts_ = rows && rows->deleted_receipts >= effect_query::expired_receipts_max;
  if (!scan_)
    return;
  if (rows) {
    for (const auto& [key, size] : rows->receivers) {
      counting_.total.waiting += size.waiting;
      counting_.total.parked += size.parked;
      if (size.waiting > counting_.longest) {
        counting_.longest = size.waiting;
        counting_.longest_key = key;
      }
      if (size.parked > 0 && counting_.parked.size() < inbox_backlog::listed_max)
        counting_.parked.emplace(key, size.parked);
      scan_->after_key = key;
    }
    if (rows->receivers.size() >= scan_->limit)
      return;
    unscanned_ &= ~scan_->shards;
    backlog_ = std::exchange(counting_, {});
  }
  scan_.reset();
  if (!rows || backlog_.total.waiting > 0)
    interval_ = interval_min;
  if (backlog_.total.waiting == 0 && is_small_share(running_, config_.shards))
    interval_ = std::max<duration>(interval_, small_share_interval);
  paused_until_ =
      now + (rows ? std::min<duration>(4 * (now - scan_started_), interval_max) : interval_min);
  next_scan_ = std::min(next_scan_, next_multiple(interval_, now));
  interval_ = std::min<duration>(2 * interval_, interval_max);
}

} // namespace caf_gossip::detail
