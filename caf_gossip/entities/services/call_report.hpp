/// The open calls of one service or transaction on one host.
#pragma once

#include <cstdint>
#include <string>

namespace caf_gossip::detail {

struct call_report {
  /// Of the queue.
  std::string key;
  /// Without the parked calls.
  std::uint64_t open = 0;
  /// Calls that have had an attempt without a response.
  std::uint64_t failing = 0;
  /// Taken slots, and those of them whose function has not returned since its timeout.
  std::uint64_t running = 0;
  std::uint64_t overdue = 0;
  /// Of the first open call, as in `inbox_message`.
  std::int64_t oldest_position = 0;
  std::int64_t oldest_sent_at = 0;
  std::string oldest_error{};

  // Since the start of the process.

  std::uint64_t completed = 0;
  std::uint64_t failed_attempts = 0;
  /// How often `calls_max` has left calls in the store.
  std::uint64_t overflows = 0;
};

} // namespace caf_gossip::detail
