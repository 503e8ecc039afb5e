/// Decides when a host gossips the statistics of one entity type.
///
/// Every gossiped change reaches all members several times, so the cost grows with the square of
/// the cluster. In a large cluster readers therefore request the statistics from the hosts, and
/// gossip serves only the readers that cannot.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"

namespace caf_gossip::detail {

struct stats_readers {
  /// Up to this size, gossiping every change costs a member at most about 20 kB/s.
  static constexpr std::size_t gossiping_members_max = 6;

  std::size_t members = 0;
  /// A member has no remoting, or is joining or leaving.
  bool has_member_without_actors = false;

  [[nodiscard]] bool get_every_change() const { return members <= gossiping_members_max; }
};

class stats_schedule {
public:
  /// The delays grow with the cluster, which keeps the traffic of each member constant. The second
  /// one is for readers of the shared state that hosts cannot see, such as clients.
  static constexpr std::chrono::milliseconds delay_per_member{500};
  static constexpr std::chrono::seconds background_delay_per_member{10};

  /// The split-brain strategy `oldest` reads `has_run` of the other hosts.
  explicit stats_schedule(bool needs_has_run) : needs_has_run_(needs_has_run) {}

  /// Returns when to replace `gossiped` with `current`: `now`, a later time, or `never`.
  /// `jitter` is in [0, 1), and shortens the delays by up to half, so that hosts that start
  /// together do not gossip together.
  [[nodiscard]] time_point due(const entity_census& current, const entity_census& gossiped,
                               const stats_readers& readers, time_point now, double jitter = 0) {
    // Members that join or leave have no actors for a moment, which must not end the delay.
    without_actors_since_ =
        readers.has_member_without_actors ? std::min(without_actors_since_, now) : never;
    const auto changed_since = std::min(std::exchange(changed_since_, never), now);
    if (current == gossiped)
      return never;
    const bool has_recovered = !gossiped.problem.empty() && current.problem.empty();
    if (readers.get_every_change() || has_recovered
        || urgent_part(current) != urgent_part(gossiped))
      return now;
    const auto delay = [&](duration per_member) {
      return std::chrono::duration_cast<duration>(
          per_member * (static_cast<double>(readers.members) * (1 - jitter / 2)));
    };
    time_point result = changed_since + delay(background_delay_per_member);
    if (readers.has_member_without_actors)
      result = std::min(result,
                        std::max(changed_since, without_actors_since_) + delay(delay_per_member));
    if (result > now)
      changed_since_ = changed_since;
    return std::max(result, now);
  }

private:
  /// Readers learn of an excluded host only from its statistics. A failure of the store is not
  /// urgent, because it often hits all hosts at once, and may come from overload.
  [[nodiscard]] std::pair<bool, bool> urgent_part(const entity_census& stats) const {
    const bool is_excluded = !stats.problem.empty() && stats.store_failing == 0 && stats.slots == 0
                             && stats.coming.empty();
    return {is_excluded, needs_has_run_ && stats.has_run};
  }

  bool needs_has_run_;
  time_point changed_since_ = never;
  time_point without_actors_since_ = never;
};

} // namespace caf_gossip::detail
