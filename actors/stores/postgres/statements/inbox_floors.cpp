#include "actors/stores/postgres/statements/inbox_floors.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "caf_gossip/detail/group_support.hpp"

namespace caf_gossip::postgres {

namespace {

std::string gap_key(const row_id& receiver) {
  return detail::key_hash(receiver.key) + receiver.type;
}

std::int64_t range_width(position_range range) {
  return range.last - range.after;
}

} // namespace

void inbox_floors::end_history() {
  known_ = {known_.history + 1, 0, 0, known_.is_sequence_ahead, 0, known_.origin};
  pending_ = 0;
  awaited_.clear();
  recent_.clear();
  older_.clear();
}

inbox_floors::view inbox_floors::begin(time_point now) {
  const std::lock_guard guard{mutex_};
  if (now >= history_ends_) {
    const auto highest = known_.highest;
    end_history();
    known_.highest = highest;
    history_ends_ = now + history_age_max;
  }
  return known_;
}

bool inbox_floors::confirm(const view& before, const observation& seen) {
  const std::lock_guard guard{mutex_};
  if (before.history != known_.history)
    return false;
  if (std::exchange(known_.origin, seen.origin) != seen.origin
      || known_.is_sequence_ahead != (seen.sequence >= std::max(before.highest, seen.highest))) {
    end_history();
    known_.is_sequence_ahead = seen.sequence >= seen.highest;
  }
  known_.highest = std::max(known_.highest, seen.highest);
  return before.history == known_.history;
}

std::vector<position_range> inbox_floors::ranges(const view& before, const row_id& receiver,
                                                 std::int64_t after) const {
  const auto key = gap_key(receiver);
  std::vector<position_range> open;
  const std::lock_guard guard{mutex_};
  const auto& known = recent_.contains(key) ? recent_ : older_;
  if (const auto gaps = known.find(key); gaps != known.end() && before.settled > 0)
    for (const auto gap : gaps->second) {
      if (gap.after > after)
        open.push_back({after, gap.after});
      after = std::max(after, gap.last);
    }
  open.push_back({after});
  return open;
}

void inbox_floors::add_gap(const view& before, const row_id& receiver, position_range empty) {
  empty.last = std::min(empty.last, before.settled);
  if (!before.is_sequence_ahead || range_width(empty) < gap_width_min)
    return;
  const auto key = gap_key(receiver);
  const std::lock_guard guard{mutex_};
  if (before.history != known_.history)
    return;
  recent_.insert(older_.extract(key));
  auto& gaps = recent_[key];
  std::erase_if(gaps, [&](position_range gap) {
    const bool touches = gap.after <= empty.last && empty.after <= gap.last;
    if (touches)
      empty = {std::min(empty.after, gap.after), std::max(empty.last, gap.last)};
    return touches;
  });
  gaps.insert(std::ranges::lower_bound(gaps, empty.after, {}, &position_range::after), empty);
  assert(gaps.back().last <= known_.settled);
  if (gaps.size() > gaps_max)
    gaps.erase(std::ranges::min_element(gaps, {}, range_width));
  if (recent_.size() >= inboxes_max / 2) {
    evictions_ += older_.size();
    older_ = std::exchange(recent_, {});
  }
}

void inbox_floors::request_settling() {
  const std::lock_guard guard{mutex_};
  is_settling_requested_ = true;
}

bool inbox_floors::claim_settling(time_point now) {
  const std::lock_guard guard{mutex_};
  const bool widens_gaps = known_.is_sequence_ahead && now >= next_settling_
                           && known_.highest - known_.settled >= gap_width_min;
  if (now < paused_until_ || !(std::exchange(is_settling_requested_, false) || widens_gaps))
    return false;
  next_settling_ = now + settle_interval;
  return true;
}

void inbox_floors::settle(const view& before, std::set<std::string> writers) {
  const std::lock_guard guard{mutex_};
  // A list that is older than `awaited_` says nothing about the end of those transactions.
  if (before.history != known_.history || before.listings != known_.listings)
    return;
  if (std::ranges::any_of(awaited_, [&](const auto& writer) { return writers.contains(writer); }))
    return;
  known_.settled = writers.empty() ? before.highest : pending_;
  ++known_.listings;
  pending_ = before.highest;
  awaited_ = std::move(writers);
  assert(before.settled <= known_.settled && known_.settled <= known_.highest);
}

void inbox_floors::pause_settling(time_point until) {
  const std::lock_guard guard{mutex_};
  paused_until_ = until;
}

} // namespace caf_gossip::postgres
