/// Why a durable message stays in its inbox.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace caf_gossip::detail {

enum class delay_reason : std::uint8_t {
  /// The only reason that counts towards `message_attempts`.
  handler_failed,
  /// A request of its handler has timed out, or has not reached its receiver.
  no_response,
  /// This release cannot decode it, or has no handler for it.
  unknown_message,
  /// Its entity cannot start.
  receiver_unavailable,
  /// Its handler sends to a full inbox.
  inbox_full,
  host_crashed,
  /// It is parked, and its sender's later messages wait.
  behind_poison,
};

inline constexpr std::size_t delay_reason_count =
    static_cast<std::size_t>(delay_reason::behind_poison) + 1;

[[nodiscard]] constexpr std::string_view to_string(delay_reason reason) {
  constexpr std::array names{"handler_failed",       "no_response", "unknown_message",
                             "receiver_unavailable", "inbox_full",  "host_crashed",
                             "behind_poison"};
  static_assert(names.size() == delay_reason_count);
  return names[static_cast<std::size_t>(reason)];
}

} // namespace caf_gossip::detail
