/// What hosts store with a durable message to tell poison from bad luck.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/delay_reason.hpp"

namespace caf_gossip::detail {

/// How closely a message was involved in crashes. The values are stored. A host writes the next
/// level before it takes the risk, and takes it back afterwards.
enum class suspicion : std::uint8_t {
  none = 0,
  /// A host crashed while the message was under way.
  under_way = 1,
  /// Then another host crashed during one of its turns.
  in_turn = 2,
  /// Then a third host crashed during a turn that no other suspect ran beside.
  alone = 3,
};

/// Stores the values of `delay_reason`, so that enum may only grow.
struct message_history {
  static constexpr std::chrono::seconds retry_min{1};
  static constexpr std::chrono::seconds retry_max{30};
  /// So many crashes in a row do not delay a message. Then the delay doubles.
  static constexpr std::uint8_t free_recoveries = 3;
  static constexpr std::chrono::seconds recovery_delay_max{600};
  /// The evidence of a parked `work_report`, which is read without its payload.
  static constexpr std::int64_t report_evidence = std::int64_t{1} << 56U;

  /// Attempts that have ended with `delay_reason::handler_failed`.
  std::uint32_t failures = 0;
  /// Valid while the message has a mark.
  suspicion level = suspicion::none;
  /// Attempts after a crash, since the last attempt that its host has survived.
  std::uint8_t recoveries = 0;
  /// Of the last failed attempt.
  delay_reason reason = delay_reason::handler_failed;

  [[nodiscard]] static message_history of(const inbox_message& message) {
    const auto bits = static_cast<std::uint64_t>(message.evidence);
    return {static_cast<std::uint32_t>(bits), static_cast<suspicion>(bits >> 32U & 3U),
            static_cast<std::uint8_t>(bits >> 40U),
            static_cast<delay_reason>((bits >> 48U & 0xffU) % delay_reason_count)};
  }
  /// The value of `inbox_message::evidence`.
  [[nodiscard]] std::int64_t packed() const {
    return static_cast<std::int64_t>(failures | static_cast<std::uint64_t>(level) << 32U
                                     | std::uint64_t{recoveries} << 40U
                                     | static_cast<std::uint64_t>(reason) << 48U);
  }

  /// Slows down the crashes that a message causes outside its turns, in an actor that it asks.
  [[nodiscard]] duration recovery_delay() const {
    return recoveries < free_recoveries
               ? duration{}
               : doubled(unsigned{recoveries} - free_recoveries, recovery_delay_max);
  }
  [[nodiscard]] static duration doubled(std::uint32_t times, duration limit) {
    return std::min<duration>(retry_min * (1U << std::min(times, 16U)), limit);
  }
};

/// A store without details has only two marks, so it skips a level. A host of 0.5.0 writes its
/// second mark after one crash, and no level.
[[nodiscard]] inline suspicion suspicion_of(const inbox_message& message, bool has_details) {
  const auto level = has_details ? message_history::of(message).level : suspicion::alone;
  if (message.mark == message_mark::suspected)
    return std::clamp(level, suspicion::under_way, suspicion::in_turn);
  return message.mark == message_mark::isolated ? std::max(level, suspicion::in_turn)
                                                : suspicion::none;
}

} // namespace caf_gossip::detail
