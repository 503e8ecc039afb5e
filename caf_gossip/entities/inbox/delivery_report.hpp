/// What one host has done with the durable messages of one type, and which of them are delayed.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <utility>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/delay_reason.hpp"

namespace caf_gossip::detail {

struct delay_example {
  /// Of the receiver.
  std::string key{};
  std::string sender_type{};
  std::uint32_t attempts = 0;
  std::string last_error{};
};

struct delayed_messages {
  static constexpr std::size_t examples_max = 16;

  /// Each is the first message of its sender.
  std::size_t count = 0;
  /// Since then `count` has not been 0.
  time_point since = never;
  /// The oldest of the counted messages. An example leaves when its delay ends, and the next
  /// failure takes its place.
  std::map<inbox_id, delay_example> examples{};

  void add_example(const inbox_id& id, delay_example example) {
    examples[id] = std::move(example);
    if (examples.size() > examples_max)
      examples.erase(std::prev(examples.end()));
  }
  void remove(const inbox_id& id) {
    --count;
    examples.erase(id);
  }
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
  /// Events without a handler. Only the shell knows them.
  std::uint64_t skipped = 0;
};

} // namespace caf_gossip::detail
