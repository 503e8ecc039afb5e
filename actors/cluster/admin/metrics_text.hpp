/// The metrics of a node in the text format of Prometheus (version 0.0.4).
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "actors/cluster/extension/extension.hpp"
#include "actors/cluster/time/duration_histogram.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/member_access.hpp"
#include "caf_gossip/membership/event.hpp"

namespace caf_gossip {

/// What is counted beside the node.
struct process_counters {
  std::uint64_t actors_uncounted = 0;
  std::uint64_t subscriptions_refused = 0;
  std::uint64_t admin_refused = 0;
  bool are_workers_stuck = false;
};

[[nodiscard]] std::string metrics_text(const member_access& node, const process_counters& more,
                                       const extension_list& extensions);

/// How long it takes until a cluster notices and knows something, measured by its events.
/// Thread-safe.
class event_durations {
public:
  /// Members whose suspicion is timed at once; further ones are left out.
  static constexpr std::size_t suspects_max = 4096;

  void add(const member_status_changed& what);
  /// All peers know the members as this node does.
  void converged(unix_time now);

  [[nodiscard]] std::string text() const;

private:
  static constexpr std::array<double, 12> bounds{0.01, 0.025, 0.05, 0.1, 0.25, 0.5,
                                                 1,    2.5,   5,    10,  30,   60};

  mutable std::mutex mutex_;
  /// When the suspects were heard last.
  std::map<node_id, unix_time> silent_since_;
  std::optional<unix_time> changed_at_;
  duration_histogram detection_{bounds};
  duration_histogram dissemination_{bounds};
};

} // namespace caf_gossip
