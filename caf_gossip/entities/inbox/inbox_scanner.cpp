#include "caf_gossip/entities/inbox/inbox_scanner.hpp"

#include <algorithm>
#include <cassert>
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

void inbox_scanner::job::record(const std::optional<error>& cause, time_point sent_at,
                                time_point now) {
  failure = cause ? cause->text : "";
  if (cause) {
    // The other jobs get at least half of the time.
    paused_until = now + std::clamp<duration>(now - sent_at, interval_min, interval_max);
  } else {
    busy += now - sent_at;
    ++queries;
  }
}

void inbox_scanner::job::begin(time_point now) {
  is_active = true;
  rests_until = now;
}

// A job takes a twentieth of the time. The cap is for calls that were slow for other reasons.
void inbox_scanner::job::complete() {
  const auto rest_max = std::max<duration>(interval_max / 2, queries * 2 * page_budget::target);
  *this = {.rests_until = rests_until + busy + std::min<duration>(19 * busy, rest_max)};
}

void inbox_scanner::adopt(shard_id shard, time_point now) {
  running_.set(shard);
  unscanned_.set(shard);
  refresh(now);
}

void inbox_scanner::release(shard_id shard) {
  running_.reset(shard);
  unscanned_.reset(shard);
  scan_.shards.reset(shard);
  measuring_.rests_until = {};
}

void inbox_scanner::expect_messages(time_point now) {
  just_scanned_.reset();
  interval_ = is_small_share(running_, config_.shards) ? small_share_interval : interval_min;
  next_tick_ = std::min(next_tick_, next_multiple(interval_, now));
}

void inbox_scanner::refresh(time_point now) {
  interval_ = interval_min;
  scanning_.rests_until = measuring_.rests_until = {};
  next_tick_ = std::min<time_point>(next_tick_, now + adoption_gathering);
}

time_point inbox_scanner::next_deadline() const {
  return std::min(
      {next_begin(), is_held_ ? never : scanning_.due(), measuring_.due(), expiring_.due()});
}

time_point inbox_scanner::next_begin() const {
  return std::max(next_tick_, scanning_.is_active
                                  ? time_point{}
                                  : std::max(scanning_.rests_until, scanning_.paused_until));
}

void inbox_scanner::plan_tick(time_point now) {
  if (is_small_share(running_, config_.shards))
    interval_ = std::max<duration>(interval_, small_share_interval);
  next_tick_ = next_multiple(interval_, now);
  interval_ = std::min<duration>(2 * interval_, interval_max);
}

void inbox_scanner::begin_jobs(time_point now) {
  expiring_.is_active |=
      !is_small_share(running_, config_.shards) || (running_ & cleaning_shards).any();
  if (running_.none()) {
    scanning_ = measuring_ = {};
    meter_ = {};
    next_tick_ = never;
    return;
  }
  if (!scanning_.is_active) {
    scanning_.begin(now);
    scan_ = {running_};
  }
  if (!measuring_.is_active && now >= measuring_.rests_until)
    measuring_.begin(now);
  plan_tick(now);
}

void inbox_scanner::fill(effect_query& query, time_point now) {
  assert(step_ == step::none);
  just_scanned_.reset();
  sent_at_ = now;
  if (now >= next_begin())
    begin_jobs(now);
  // An expiry that has failed goes alone, because the cause may have been the listing.
  if (now >= expiring_.due() && !expiring_.failure.empty())
    step_ = step::none;
  else if (!is_held_ && now >= scanning_.due())
    step_ = step::scan;
  else if (now >= measuring_.due())
    step_ = meter_.needs_page() ? step::list : step::count;
  if (step_ == step::count)
    meter_.fill(query, now);
  else if (step_ != step::none)
    query.receivers = {.type = config_.type,
                       .shards = running_,
                       .after_key = step_ == step::scan ? scan_.after_key : meter_.after_key(),
                       .limit = std::min(list_budget_.rows(), page_budget::rows_initial),
                       .floor = floor_};
  query.deletes_expired_receipts = now >= expiring_.due();
  query.expiry_limit = std::min(expiry_budget_.rows(), effect_query::expired_receipts_max);
  expiry_limit_ = query.deletes_expired_receipts ? query.expiry_limit : 0;
}

std::vector<std::string> inbox_scanner::finish(const expected<effect_rows>& rows, time_point now) {
  std::vector<std::string> found;
  const auto finished = std::exchange(step_, step::none);
  if (finished == step::count) {
    measuring_.record(rows ? rows->count_failure : rows.error(), sent_at_, now);
    found = meter_.finish(rows, now);
    if (!meter_.is_measuring())
      measuring_.complete();
  } else if (finished != step::none) {
    found = finish_listing(finished == step::scan, rows, now);
  }
  if (expiry_limit_ > 0)
    finish_expiry(rows, now);
  meter_.set_failure({});
  for (const auto* failing : {&expiring_, &measuring_, &scanning_})
    if (!failing->failure.empty())
      meter_.set_failure(failing->failure);
  return found;
}

std::vector<std::string>
inbox_scanner::finish_listing(bool is_scan, const expected<effect_rows>& rows, time_point now) {
  // The measurement uses the scan's page if it is at the same place.
  const bool is_measured =
      !is_scan
      || (measuring_.is_active && meter_.needs_page() && meter_.after_key() == scan_.after_key);
  const auto cause = rows ? std::nullopt : std::optional{rows.error()};
  if (is_scan)
    scanning_.record(cause, sent_at_, now);
  if (is_measured)
    measuring_.record(cause, sent_at_, now);
  if (!rows) {
    list_budget_.failed();
    return {};
  }
  list_budget_.succeeded(now - sent_at_, false);
  if (is_measured) {
    meter_.add_page(config_.type, rows->receivers);
    if (!meter_.is_measuring())
      measuring_.complete();
  }
  return is_scan ? finish_scan_page(rows->receivers, now) : std::vector<std::string>{};
}

std::vector<std::string> inbox_scanner::finish_scan_page(const receiver_page& page,
                                                         time_point now) {
  std::vector<std::string> found;
  // Behind a parked message, later measurements find what a lost hint has left.
  for (const auto& receiver : page.receivers)
    if (!receiver.is_first_parked || unscanned_[shard_of(receiver.key, config_.shards)])
      found.push_back(receiver.key);
  if (!found.empty())
    next_tick_ = std::min(next_tick_, next_multiple(interval_ = interval_min, now));
  if (!scan_.after_key)
    scan_.floor = page.floor;
  scan_.floor.position = page.floor.history == scan_.floor.history
                             ? std::min(scan_.floor.position, page.floor.position)
                             : 0;
  scan_.is_empty &= page.receivers.empty();
  scan_.after_key = page.resume_after;
  if (!scan_.after_key)
    complete_scan(now);
  return found;
}

void inbox_scanner::complete_scan(time_point now) {
  floor_ = scan_.floor;
  just_scanned_ = unscanned_ & scan_.shards;
  unscanned_ &= ~scan_.shards;
  // Even during a rebalance, short scans take only a fifth of the time.
  const auto pause = std::min<duration>(4 * scanning_.busy, interval_min);
  scanning_.complete();
  scanning_.paused_until = now + pause;
  if (unscanned_.any())
    refresh(now);
  if (scan_.is_empty) {
    meter_ = {};
    measuring_ = {};
  }
}

void inbox_scanner::finish_expiry(const expected<effect_rows>& rows, time_point now) {
  const auto cause = rows ? rows->expiry_failure : rows.error();
  expiring_.record(cause, sent_at_, now);
  if (cause)
    return expiry_budget_.failed();
  expiring_ = {.is_active = rows->deleted_receipts >= expiry_limit_};
  expiry_budget_.succeeded(now - sent_at_, expiring_.is_active);
}

} // namespace caf_gossip::detail
