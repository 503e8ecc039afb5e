/// When a node acquires, renews and releases the lease of a singleton, and when the actor may run.
///
/// A lease is counted from before its request, on the monotonic clock, so it ends here no later
/// than in the database. Invariants: at most one store call is in flight. The actor starts only
/// under a valid lease. The lease is released only while no actor runs. The actor never starts with
/// a lower token than before. Not thread-safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

class lease_rule {
public:
  /// The shortest lease leaves 150 ms between the kill and the expiry.
  static constexpr std::chrono::seconds duration_min{1};
  static constexpr std::chrono::hours duration_max{24};

  enum class store_call : std::uint8_t { none, acquire, release };
  enum class actor_order : std::uint8_t { none, start, stop, kill };

  explicit lease_rule(duration length) : length_(length) {}

  /// Returns what to do with the actor. `is_wanted`: the membership proposes this node.
  /// An actor that still runs one lease duration after the first `stop` is killed.
  [[nodiscard]] actor_order order(bool is_wanted, time_point now);
  /// Returns the call to make now. Report its result with `acquired`, `released` or `failed`.
  store_call next_call(bool is_wanted, time_point now);

  /// `token` is empty if another holder has the lease.
  void acquired(std::optional<std::uint64_t> token, time_point now);
  void released();
  /// The outcome of the call is unknown. A lease that is held stays valid until its end.
  void failed(time_point now);

  /// The actor has started with `token()`.
  void started() { running_with_ = token_; }
  void terminated() {
    running_with_.reset();
    stop_ordered_at_.reset();
  }

  /// 0 = this node does not hold the lease.
  [[nodiscard]] std::uint64_t token() const { return token_; }
  /// The store has granted a lower token than before, so it has lost commits. The lease is
  /// released and acquired again until the token is high enough.
  [[nodiscard]] bool has_outdated_token() const { return has_outdated_token_; }
  /// Increases with each release. Make it part of the holder's name, so that a release which
  /// reaches the database late cannot end a later lease.
  [[nodiscard]] std::uint64_t tenure() const { return tenure_; }
  /// No actor runs, no call is in flight, and there is nothing to release.
  [[nodiscard]] bool is_idle() const {
    return !running_with_ && in_flight_ == store_call::none && !may_hold_;
  }

private:
  const duration length_;
  std::uint64_t token_ = 0;
  std::uint64_t highest_token_ = 0;
  bool has_outdated_token_ = false;
  std::uint64_t tenure_ = 0;
  std::optional<std::uint64_t> running_with_;
  std::optional<time_point> stop_ordered_at_;
  /// The database may name this node as the holder.
  bool may_hold_ = false;
  store_call in_flight_ = store_call::none;
  time_point requested_at_{};
  /// When the last successful acquisition was requested.
  time_point valid_from_{};
  time_point next_acquire_{};
};

} // namespace caf_gossip
