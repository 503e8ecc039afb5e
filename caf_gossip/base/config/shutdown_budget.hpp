/// How long each wait of a graceful shutdown may take. Docs: internals/shutdown.md.
#pragma once

#include <algorithm>
#include <cassert>
#include <chrono>

#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip {

/// The waits in the order in which they happen. Each ends early when its work is done.
///
/// Invariant: with `shutdown-timeout`, `total()` does not exceed it, and `drain` has at least 60 %.
struct shutdown_budget {
  /// Entities migrate or are saved, and in-flight requests complete.
  std::chrono::milliseconds drain;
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

[[nodiscard]] inline shutdown_budget shutdown_budget_of(const config& cfg) {
  using std::chrono::milliseconds;
  // An unanswered request ends by its own timeout, so `announce` waits slightly longer.
  shutdown_budget budget{cfg.leave_timeout, milliseconds{500},
                         cfg.gossip_request_timeout + milliseconds{100}, cfg.leave_timeout,
                         milliseconds{200}};
  const auto limit = cfg.shutdown_timeout;
  if (limit == milliseconds::zero())
    return budget;
  // Only a short drain can lose data, so the drain gets whatever the other waits leave.
  for (auto* wait : {&budget.singletons, &budget.announce, &budget.leave})
    *wait = std::min(*wait, limit / 10);
  budget.flush = std::min(budget.flush, limit / 20);
  const auto between_waits = std::min(milliseconds{500}, limit / 20);
  budget.drain = milliseconds::zero();
  budget.drain = limit - between_waits - budget.total();
  assert(budget.total() <= limit && 10 * budget.drain >= 6 * limit);
  return budget;
}

} // namespace caf_gossip
