/// The reads of one inbox, by the rows that they have to pass. See `sender_rotation`.
#pragma once

#include <cstddef>
#include <cstdint>

namespace caf_gossip::detail {

enum class read_kind : std::uint8_t {
  /// Leaves out all lagging senders.
  front,
  /// For all busy senders, or for retries.
  lap,
  /// Leaves out the busy senders that have had their turn.
  rest_of_lap,
};

inline constexpr std::size_t read_kinds = 3;

} // namespace caf_gossip::detail
