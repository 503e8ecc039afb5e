#include "caf_gossip/membership/suspicion/flap_damping.hpp"

#include <algorithm>
#include <cmath>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/base/incarnation.hpp"

namespace caf_gossip {

namespace {

/// RFC 2439 4.2: a route is used again below a limit lower than the one that it is suppressed at.
constexpr double reuse_share = 0.5;

/// A member that can reach the others is in so soon after it may come back.
constexpr std::chrono::milliseconds time_to_come_in{250};

/// What is left of a penalty below this says nothing any more.
constexpr double least_penalty = 0.1;

/// A member that was in for so long after its last removal, and at least as long as it was out, is
/// stable.
constexpr std::chrono::minutes stable_after{1};

/// Two members, and at least one in ten, that are removed within this time are no coincidence.
constexpr std::chrono::seconds failure_window{5};
constexpr std::size_t failure_least = 2;
constexpr std::size_t failure_share = 10;

} // namespace

double flap_damping::decayed(const history& of, time_point now) const {
  const auto half_lives = std::chrono::duration<double>(now - of.penalty_at)
                          / std::chrono::duration<double>(cfg_.flap_half_life);
  return of.penalty * std::exp2(-half_lives);
}

/// Nothing of it would have an effect any more.
bool flap_damping::is_over(const history& of, time_point now) const {
  return decayed(of, now) < least_penalty && now >= of.stable_at;
}

flap_damping::history& flap_damping::of(const node_id& who, time_point now) {
  if (const auto known = histories_.find(who); known != histories_.end())
    return known->second;
  if (histories_.size() >= members_max)
    std::erase_if(histories_, [&](const auto& item) { return is_over(item.second, now); });
  if (histories_.size() >= members_max) {
    ++dropped_;
    const auto last_change = [](const auto& item) {
      return std::max(item.second.penalty_at, item.second.out_until);
    };
    histories_.erase(std::min_element(
        histories_.begin(), histories_.end(),
        [&](const auto& lhs, const auto& rhs) { return last_change(lhs) < last_change(rhs); }));
  }
  return histories_[who];
}

void flap_damping::came_back(const node_id& who, time_point now) {
  if (cfg_.flap_cut_off <= 0)
    return;
  auto& known = of(who, now);
  const bool was_flapping = is_flapping(who, now);
  known.penalty = decayed(known, now) + 1;
  known.penalty_at = now;
  known.above_cut_off = was_flapping || known.penalty >= cfg_.flap_cut_off;
}

bool flap_damping::network_has_failed(const node_id& who, std::size_t members, time_point now) {
  while (!recent_.empty() && recent_.front().first + failure_window < now)
    recent_.pop_front();
  recent_.emplace_back(now, who);
  return recent_.size() >= std::max(failure_least, members / failure_share);
}

time_outside flap_damping::removed(const member_ref& who, bool was_well, std::size_t members,
                                   time_point now) {
  auto& known = of(who.id, now);
  if (now >= known.stable_at)
    known.returns = known.restarts = 0;
  if (was_well && known.was_cut_off)
    known.returns = 0;
  known.removed = who.incarnation;
  const duration first = cfg_.quarantine_ttl;
  const auto longest = std::max(first, duration{cfg_.quarantine_ttl_max});
  const auto second = std::min(longest, second_factor * first);
  time_outside result{first, {}};
  if (network_has_failed(who.id, members, now)) {
    for (const auto& [when, each] : recent_)
      if (const auto found = histories_.find(each); found != histories_.end())
        found->second.removed = 0;
  } else {
    if (known.returns > 0)
      result.rejoin = back_off{second, longest}.doubled(known.returns - 1);
    if (known.restarts >= free_restarts)
      result.restart = back_off{first, second}.doubled(known.restarts - free_restarts);
  }
  known.out_until = now + result.rejoin;
  known.stable_at = known.out_until + std::max<duration>(stable_after, result.rejoin);
  return result;
}

void flap_damping::returned(const member_ref& who, time_point now) {
  const auto found = histories_.find(who.id);
  if (found == histories_.end() || found->second.removed == 0)
    return;
  auto& known = found->second;
  ++(is_other_process(known.removed, who.incarnation) ? known.restarts : known.returns);
  known.removed = 0;
  known.was_cut_off = now > known.out_until + time_to_come_in;
}

bool flap_damping::is_flapping(const node_id& who, time_point now) const {
  const auto known = histories_.find(who);
  return known != histories_.end() && known->second.above_cut_off
         && decayed(known->second, now) >= cfg_.flap_cut_off * reuse_share;
}

double flap_damping::penalty(const node_id& who, time_point now) const {
  const auto known = histories_.find(who);
  return known == histories_.end() ? 0 : decayed(known->second, now);
}

} // namespace caf_gossip
