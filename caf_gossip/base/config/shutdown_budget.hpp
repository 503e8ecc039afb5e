/// How long each wait of a graceful shutdown may take. Docs: internals/shutdown.md.
#pragma once

#include <algorithm>
#include <cassert>
#include <chrono>

#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip {

/// The waits in the order in which they happen. Each ends early when its work is done.
///
/// Invariants: `stall` does not exceed `drain`. With `shutdown-timeout` the two are equal,
/// `total()` does not exceed the setting, and `drain` has at least 60 % of it.
struct shutdown_budget {
  /// Entities migrate or are saved, and in-flight requests complete.
  std::chrono::milliseconds drain;
  /// The drain ends early when it has made no progress for this long.
  std::chrono::milliseconds stall;
  /// Singletons get this long to terminate, even if `drain` is used up.
  std::chrono::milliseconds singletons;
  /// Peers acknowledge this node's last key/value updates.
  std::chrono::milliseconds announce;
  /// Peers acknowledge that this node leaves.
  std::chrono::milliseconds leave;
  /// The transport writes what is still queued.
  std::chrono::milliseconds flush;

  [[nodiscard]] std::chrono::milliseconds total() const {
    return drain + singletons + announce + leave + flush;
  }
};

/// Without `shutdown-timeout`. It is 5 s below the default grace period of Kubernetes.
inline constexpr std::chrono::milliseconds default_shutdown_limit{25'000};

[[nodiscard]] inline shutdown_budget shutdown_budget_of(const config& cfg) {
  using std::chrono::milliseconds;
  // An unanswered request ends by its own timeout, so `announce` waits slightly longer.
  shutdown_budget budget{.drain = milliseconds::zero(),
                         .stall = cfg.leave_timeout,
                         .singletons = milliseconds{500},
                         .announce = cfg.gossip_request_timeout + milliseconds{100},
                         .leave = cfg.leave_timeout,
                         .flush = milliseconds{200}};
  // Only a short drain can lose data, so the drain gets whatever the other waits leave.
  const auto rest_of = [&budget](milliseconds limit) {
    const auto between_waits = std::min(milliseconds{500}, limit / 20);
    return limit - between_waits - budget.total();
  };
  const auto limit = cfg.shutdown_timeout;
  if (limit == milliseconds::zero()) {
    budget.drain = std::max(budget.stall, rest_of(default_shutdown_limit));
    return budget;
  }
  for (auto* wait : {&budget.singletons, &budget.announce, &budget.leave})
    *wait = std::min(*wait, limit / 10);
  budget.flush = std::min(budget.flush, limit / 20);
  budget.stall = budget.drain = rest_of(limit);
  assert(budget.total() <= limit && 10 * budget.drain >= 6 * limit);
  return budget;
}

} // namespace caf_gossip
