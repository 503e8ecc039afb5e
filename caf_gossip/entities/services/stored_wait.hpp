/// What the row of an open call tells the next owner of its queue to wait for.
#pragma once

#include <chrono>
#include <cstdint>
#include <ratio>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// It is stored in the bits of `inbox_message::evidence` that a call's `message_history` leaves
/// empty. Hosts of 0.6.0 ignore these bits, and clear them with their next mark.
struct stored_wait {
  /// The values are stored.
  enum class kind : std::uint8_t {
    none = 0,
    /// The previous owner still runs an attempt of this call, or commits its response.
    lease = 1,
    /// The provider has paused the whole service. The pause lease does not tell its end.
    pause = 2,
  };

  kind reason = kind::none;
  time_point until{};

  /// `wall_offset` turns a `time_point` into the time of day.
  [[nodiscard]] std::int64_t packed(duration wall_offset) const {
    if (reason == kind::none)
      return 0;
    const auto end = std::chrono::ceil<ticks>(until.time_since_epoch() + wall_offset);
    return static_cast<std::int64_t>(static_cast<std::uint32_t>(end.count())
                                     | static_cast<std::uint64_t>(reason) << reason_shift);
  }
  /// A wait that is over has no reason.
  [[nodiscard]] static stored_wait of(std::int64_t evidence, duration wall_offset, time_point now) {
    const auto bits = static_cast<std::uint64_t>(evidence);
    const auto present = std::chrono::floor<ticks>(now.time_since_epoch() + wall_offset);
    const ticks left{static_cast<std::int32_t>(bits - static_cast<std::uint64_t>(present.count()))};
    if (left <= ticks{})
      return {};
    return {static_cast<kind>(bits >> reason_shift & 3U), time_point{present + left - wall_offset}};
  }

private:
  /// Only the lower 32 bits of the time are stored, which repeat after 13 years.
  using ticks = std::chrono::duration<std::int64_t, std::deci>;
  static constexpr unsigned reason_shift = 34;
};

} // namespace caf_gossip::detail
