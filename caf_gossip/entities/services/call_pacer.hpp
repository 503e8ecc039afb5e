/// Decides how fast one owner begins the attempts of a queue. Three things slow them down:
///
/// * the configured limit of calls per second;
/// * a *pause*, which a provider asks for with "retry after";
/// * a *learned limit*. A second pause soon after the first shows a quota. The rate that the
///   provider has admitted in the second before is then the limit for a while, as in the adaptive
///   retry mode of AWS's SDKs. Otherwise all slots would run into the quota after each pause.
///
/// It keeps a limit with the generic cell rate algorithm (GCRA). `start_permit` extends the limit
/// and the pause to all owners.
///
/// Invariant: no attempt begins during a pause, and no second has more attempts than the configured
/// limit, rounded up.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

class call_pacer {
public:
  /// An attempt may be early by so much, which makes up for the query that precedes it. The
  /// intervals are 5 % longer in return.
  static constexpr std::chrono::milliseconds tolerance{50};
  /// How long a learned limit lasts at most, and how soon a second pause must follow.
  static constexpr std::chrono::minutes quota_memory{1};
  /// The longest window of a common quota.
  static constexpr std::chrono::hours pause_max{24};
  /// Replaces a delay that is not positive, which would repeat the call in a tight loop.
  static constexpr std::chrono::seconds default_pause{1};

  /// 0 is no limit.
  explicit call_pacer(double calls_per_second) : interval_min_(interval_of(calls_per_second)) {}

  [[nodiscard]] static duration interval_of(double calls_per_second);
  [[nodiscard]] time_point next_start() const;
  /// How many attempts may begin now. It is at least 1 from `next_start` on.
  [[nodiscard]] std::size_t allowance(time_point now) const;
  void started(time_point now);

  /// The provider has rejected an attempt with "retry after".
  void throttled(duration delay, time_point now);
  /// Never shortens a pause.
  void pause(time_point until);
  /// Ends the pause and the learned limit.
  void resume();
  [[nodiscard]] time_point paused_until() const { return paused_until_; }

private:
  [[nodiscard]] duration interval(time_point now) const;
  void forget_old_starts(time_point now);

  const duration interval_min_;
  /// GCRA's theoretical arrival time.
  time_point next_regular_{};
  time_point paused_until_{};
  /// A pause that begins before this time shows a quota.
  time_point suspects_quota_until_{};
  bool has_quota_ = false;
  duration learned_interval_{};
  time_point learned_until_{};
  /// The starts of one second, less one for each rejection.
  std::deque<time_point> admitted_;
};

} // namespace caf_gossip::detail
