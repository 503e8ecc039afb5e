/// What one host has done with the durable messages of one type, and which of them are delayed.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/delay_reason.hpp"

namespace caf_gossip::detail {

struct delayed_messages {
  /// Each is the first message of its sender. The other fields are valid unless this is 0.
  std::size_t count = 0;
  /// The message that was delayed last.
  std::string key{};
  std::string sender_type{};
  std::uint32_t attempts = 0;
  std::string last_error{};
  /// Since then `count` has not been 0.
  time_point since = never;
};

struct delivery_report {
  /// Committed consumptions.
  std::uint64_t delivered = 0;
  /// Attempts that have ended with `handler_failed`, and with any other reason.
  std::uint64_t failed = 0;
  std::uint64_t deferred = 0;
  std::uint64_t parked = 0;
  /// How often a limit on memory has left an inbox or a sender to a later scan.
  std::uint64_t overflows = 0;
  /// Inboxes that are repeating messages which ran during a crash.
  std::size_t suspects = 0;
  /// By `delay_reason`.
  std::array<delayed_messages, delay_reason_count> delayed{};
};

} // namespace caf_gossip::detail
