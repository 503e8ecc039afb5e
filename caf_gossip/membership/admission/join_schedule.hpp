/// Which seed to ask next, and when, until one of them lets this node in.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// Asks all seeds one after the other, `retry_min` apart and at once when one fails, then pauses.
/// The pause doubles from round to round up to `retry_max` and varies by a quarter, so that nodes
/// that were started together do not keep asking together.
class join_schedule {
public:
  join_schedule(duration retry_min, duration retry_max)
      : retry_min_(retry_min), retry_max_(retry_max) {}

  /// Begins with the first seed. No seeds: nothing to do.
  void start(std::vector<authority> seeds, time_point now);
  /// No pause is longer until the next start.
  void pause_at_most(duration time) { pause_max_ = std::clamp(time, retry_min_, retry_max_); }
  void stop();

  /// Asks these too, beginning at once, and never gives them up.
  void extend(const std::vector<authority>& seeds, time_point now);

  /// Asks `seed`, too. Of such there are few: without effect when there are 16 already. When nobody
  /// else is being asked, it gives up after eight rounds. Returns whether `seed` is asked.
  bool add(const authority& seed, time_point now);

  /// Returns the seed to ask now, if it is time. `correlation` is the number of that request.
  std::optional<authority> next_attempt(std::uint64_t correlation, random_source& random,
                                        time_point now);

  /// A request that is not one of a round was sent to `seed`.
  void opened(std::uint64_t correlation, const authority& seed);

  /// A request was answered or has failed: the next seed of the round need not wait. Returns who
  /// was asked, if the request was open.
  std::optional<authority> ended(std::uint64_t correlation, time_point now);

  /// Does not ask this seed any more.
  void remove(const authority& seed);

  /// A seed wants no further request for this time. It is asked again after `retry_max` at the
  /// latest, because an operator may have changed its mind.
  void postpone(duration time, time_point now);
  /// Somebody wants this node to join now.
  void hurry(time_point now);

  /// Tells whether `correlation` is one of our requests that is still open.
  [[nodiscard]] bool is_open(std::uint64_t correlation) const {
    return open_.contains(correlation);
  }

  [[nodiscard]] bool has_open() const { return !open_.empty(); }

  [[nodiscard]] bool active() const { return next_ != never; }
  [[nodiscard]] time_point next_deadline() const { return next_; }
  [[nodiscard]] const std::vector<authority>& seeds() const { return seeds_; }

private:
  duration retry_min_;
  duration retry_max_;
  std::vector<authority> seeds_;
  std::size_t position_ = 0;
  /// Those that `add` has added.
  std::set<authority> added_;
  duration pause_{};
  duration pause_max_ = retry_max_;
  /// Before it gives up; nothing = never.
  std::optional<int> rounds_left_;
  time_point next_ = never;
  /// Who was asked.
  std::map<std::uint64_t, authority> open_;
};

} // namespace caf_gossip
