/// How long the receipt of a keyed call is kept.
///
/// A durable message can wait for any time, and then repeat its calls. So it *holds* their
/// receipts: their `expires_at` is no time, but
///
///     first + (the minute of the next check << position_bits) + the message's position
///
/// No release deletes such a receipt. At that minute a built-in store looks for the message, and
/// either postpones the check or gives the receipt a real expiry.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/keyed_call.hpp"

namespace caf_gossip::detail {

/// Added to the `expires_at` of a receipt that lasts until its entity is purged. The sum is a time
/// that never comes, so every release and store keeps the receipt. A purge respects the original
/// time, because it cannot tell a deleted entity from an entity that has never stored a state.
inline constexpr wake_time kept_until_purge = wake_time{1} << 60U;

struct receipt_hold {
  static constexpr wake_time first = wake_time{1} << 61U;
  /// Messages whose positions share these bits only hold each other's receipts for longer.
  static constexpr unsigned position_bits = 34;
  static constexpr std::int64_t position_mask = (std::int64_t{1} << position_bits) - 1;
  static constexpr wake_time minute_ms = 60'000;
  /// A released receipt stays this long, for the calls that are still under way.
  static constexpr wake_time grace_ms = 10 * minute_ms;
  static constexpr wake_time recheck_ms = 60 * minute_ms;

  /// The holds from `first` to below this value are due at `time`.
  [[nodiscard]] static constexpr wake_time due_at(wake_time time) {
    return first + (time / minute_ms << position_bits);
  }
  /// The receipt stays until `expiry`, and while the inbox has the position.
  [[nodiscard]] static constexpr wake_time by_message(std::int64_t position, wake_time expiry) {
    return due_at(expiry - grace_ms) + (position & position_mask);
  }
  /// Returns the time from which a receipt may be gone if no message holds it.
  [[nodiscard]] static constexpr wake_time earliest_end(wake_time expires_at) {
    return expires_at < first ? expires_at : ((expires_at - first) >> position_bits) * minute_ms;
  }
};

struct key_facts {
  /// For the receipts that a message cannot hold.
  static constexpr std::chrono::days unheld_lifetime{30};

  std::chrono::milliseconds lifetime{};
  bool is_chosen = false;
  /// A repetition of the calling handler makes this key again, and no other caller does.
  bool is_derived = false;
  /// What the calling entity handles, if anything.
  const inbox_message* message = nullptr;
  const keyed_call* outer = nullptr;
  /// The receipt goes into the caller's database, and that is a built-in store.
  bool can_hold = false;
  /// The caller has not set `lifetime`, which is then only the minimum for a chosen key.
  bool has_default_lifetime = false;
};

/// Errors: invalid_state, if the receipt of an earlier attempt may have expired.
[[nodiscard]] expected<wake_time> receipt_expiry(const key_facts& key, wake_time now);

} // namespace caf_gossip::detail
