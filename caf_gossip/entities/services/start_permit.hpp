/// Decides when the owner of a service's queue may begin attempts, so that the pace holds among all
/// owners: those before and after it, and those on the other side of a partition. Two leases of the
/// store, which expire by the database's clock, stand for the pace:
///
/// * The *pause lease* lasts as long as a provider's pause. All hosts hold it under one name, so
///   each can prolong or end it. A *probe* tries to acquire it for a moment, under another name.
/// * The *rate lease* has one holder. It outlasts that holder's last attempt by one interval.
///
/// A *claim* probes the first lease, and acquires the second if the service has a limit. It permits
/// any number of attempts for a short window, within which `call_pacer` spaces them.
///
/// A service without a limit needs a claim only if it may have missed a pause. Otherwise it would
/// find the rejected call, with its failure, before any later call.
///
/// Invariants:
/// * A permit is measured from before its claim, so it ends before the rate lease. No two hosts
///   have a permit for a service with a limit at once, whatever their times of day.
/// * A claim never shortens a permit, so a claim with an unknown outcome leaves the permit valid.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/entity_config.hpp"

namespace caf_gossip::detail {

/// The service's type follows. A tab would make `gossip_store` take the lease for a running host.
inline constexpr std::string_view pause_lease_prefix = "caf.pause ";
inline constexpr std::string_view rate_lease_prefix = "caf.rate ";

class start_permit {
public:
  enum class outcome : std::uint8_t { granted, refused, unknown };

  /// The length of a permit from a fast store. So late can an owner learn of another owner's pause.
  static constexpr std::chrono::seconds window_min{1};

  /// Both must outlive this object. A queue that is no service needs no permit.
  start_permit(const entity_config& config, random_source& random);

  /// The queue returns from another owner, which may have begun or ended a pause.
  void forget();
  /// Another owner has had one of the calls.
  void suspect_pause() { may_have_missed_pause_ = true; }
  /// These two change the pause for all owners. The last change in the store wins.
  void store_pause(time_point until);
  void end_pause() { store_pause(no_pause); }
  [[nodiscard]] bool has_unwritten_pause() const { return unwritten_pause_ || writing_pause_; }

  /// May attempts be reserved? The queue has known its first call since `known_since`.
  [[nodiscard]] bool allows(time_point known_since, time_point now) const;
  /// May an attempt that was reserved before the last query begin?
  [[nodiscard]] bool still_allows(time_point now) const;
  /// Nothing is allowed or claimed before this time.
  [[nodiscard]] time_point next_claim() const { return next_claim_; }
  [[nodiscard]] time_point write_due() const { return unwritten_pause_ ? next_claim_ : never; }

  /// Call both for each query. `wants_attempts` claims a permit, unless the present one will do.
  void fill(std::vector<lease_call>& calls, bool wants_attempts, time_point known_since,
            time_point now);
  void finish(outcome result, time_point now);

private:
  static constexpr time_point no_pause{};
  /// The wait after a refusal grows by an eighth, and so delays the first attempt by as much.
  static constexpr std::chrono::milliseconds poll_min{250};
  static constexpr std::chrono::seconds poll_max{10};

  [[nodiscard]] bool is_needed(time_point known_since, time_point now) const;
  [[nodiscard]] std::string lease_name(std::string_view prefix) const;
  void claim(std::vector<lease_call>& calls, time_point now);

  const entity_config& config_;
  random_source& random_;
  /// Between two attempts; 0 without a limit.
  const duration interval_;
  /// Of the rate lease; empty until the first claim.
  std::string holder_;
  time_point valid_until_{};
  time_point next_claim_{};
  duration poll_ = poll_min;
  /// The longest of the recent queries.
  duration query_time_{};
  bool may_have_missed_pause_ = true;
  std::optional<time_point> unwritten_pause_;
  // Of the query in flight.
  time_point sent_at_{};
  std::optional<time_point> writing_pause_;
  std::optional<time_point> claiming_until_;
};

} // namespace caf_gossip::detail
