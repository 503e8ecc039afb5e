/// Decides whether and when a caller repeats a keyed request.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

enum class attempt_failure : std::uint8_t {
  /// Of the transport, the ownership or the store.
  transient,
  /// The connection has closed, perhaps because the request has crashed its host.
  disconnect,
  /// A retry would add to the load, or meet the same wrong configuration. The attempt has not run.
  overload,
  permanent,
  /// The handler has committed a reply token, so later attempts only read the receipt.
  awaits_reply,
};

/// For the error of a host or a coordinator.
[[nodiscard]] inline attempt_failure classify_failure(const error& reason) {
  const auto cause = reason.cause;
  if (cause == failure_cause::deferred)
    return attempt_failure::awaits_reply;
  if (cause == failure_cause::handler || cause == failure_cause::parked
      || cause == failure_cause::unreadable || cause == failure_cause::application
      || reason.code == errc::invalid_argument)
    return attempt_failure::permanent;
  const bool is_shed = reason.code == errc::limit_reached || reason.code == errc::invalid_config;
  return cause == failure_cause::expired || (cause == failure_cause::none && is_shed)
             ? attempt_failure::overload
             : attempt_failure::transient;
}

class retry_schedule {
public:
  /// The pause doubles between these.
  static constexpr std::chrono::milliseconds pause_min{20};
  static constexpr std::chrono::milliseconds pause_max{640};
  /// An attempt without a response is repeated after this time. Its response still counts.
  static constexpr std::chrono::seconds attempt_timeout{12};
  /// So that a request which crashes its host does not visit all hosts.
  static constexpr unsigned disconnects_max = 3;
  /// Three times the slowest measured failover of packaging/patroni.
  static constexpr std::chrono::minutes failover_time_max{5};

  explicit retry_schedule(time_point deadline) : deadline_(deadline) {}

  /// For a call that starts now, and whose caller has not chosen the deadline. Half of the key's
  /// lifetime remains for the clock difference between caller and store.
  void allow_failover(time_point now, std::chrono::milliseconds key_lifetime) {
    failover_deadline_ =
        now + std::min<std::chrono::milliseconds>(failover_time_max, key_lifetime / 2);
  }

  /// For a call that overload could not end, because the library would repeat it anyway.
  void retry_overload() { retries_overload_ = true; }

  /// For the error of any attempt, before `failed`. The later deadline also holds after the
  /// failover, while the hosts catch up.
  void note_error(const error& reason) {
    if (failover_deadline_ && reason.awaits_failover)
      deadline_ = std::max(deadline_, *failover_deadline_);
  }

  /// Returns when the attempt that starts now has failed.
  [[nodiscard]] time_point attempt_deadline(time_point now) const {
    return std::min<time_point>(now + attempt_timeout, deadline_);
  }

  /// Returns the time of the next attempt, or `never`. `jitter` is a random number in [0, 1).
  [[nodiscard]] time_point failed(attempt_failure kind, bool was_delivered, time_point now,
                                  double jitter) {
    if (kind == attempt_failure::permanent)
      return never;
    is_in_doubt_ |= was_delivered;
    awaits_reply_ |= kind == attempt_failure::awaits_reply;
    if (awaits_reply_) // No handler runs any more, so the request cannot crash a host.
      kind = attempt_failure::transient;
    if ((kind == attempt_failure::overload && !is_in_doubt_ && !retries_overload_)
        || (kind == attempt_failure::disconnect && ++disconnects_ >= disconnects_max))
      return never;
    // Hosts that are killed together must not use up the last attempt.
    if (kind == attempt_failure::disconnect && disconnects_ + 1 == disconnects_max)
      pause_ = 2 * pause_max;
    const auto next = now + std::chrono::duration_cast<duration>(pause_ * (1 - jitter / 2));
    pause_ = std::min<duration>(2 * pause_, pause_max);
    return next + pause_min < deadline_ ? next : never;
  }

  /// An attempt may have taken effect, or may still do so.
  [[nodiscard]] bool is_in_doubt() const { return is_in_doubt_; }
  [[nodiscard]] bool has_lost_host() const { return disconnects_ > 0; }
  [[nodiscard]] bool may_crash_hosts() const { return disconnects_ >= disconnects_max; }

private:
  time_point deadline_;
  std::optional<time_point> failover_deadline_;
  duration pause_ = pause_min;
  unsigned disconnects_ = 0;
  bool is_in_doubt_ = false;
  bool awaits_reply_ = false;
  bool retries_overload_ = false;
};

} // namespace caf_gossip::detail
