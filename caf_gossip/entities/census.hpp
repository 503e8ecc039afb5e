/// How many entities one member has.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {

struct entity_census {
  std::string kind;
  node_id member;
  /// Entities that are actors now.
  std::uint64_t running = 0;
  /// States that it keeps in its memory, also of entities that have ended. Copies do not count.
  std::uint64_t states = 0;
  /// Slots that it runs.
  std::uint64_t slots = 0;
  /// Slots that move to it, and away from it.
  std::vector<std::uint16_t> coming;
  std::vector<std::uint16_t> going;
  /// Messages and answers that wait there.
  std::uint64_t waiting = 0;
  /// Messages that it has given up: beyond a bound, or after their time.
  std::uint64_t refused = 0;
  /// Why it runs none; empty if all is well.
  std::string problem;
  /// It has run slots since a partition has last stopped it. A newcomer has not.
  bool has_run = false;
  /// Changed states that the store does not have yet.
  std::uint64_t unsaved = 0;
  /// Entities whose state this host has failed to read.
  std::uint64_t unreadable = 0;
  /// Entities with a reminder that is more than 5 s late.
  std::uint64_t overdue_reminders = 0;
  /// Migrating shards, if none has finished for longer than `wait`.
  std::uint64_t stalled_shards = 0;
  /// Messages that reached an activation too late, and responses that it could not wait for.
  std::uint64_t dropped = 0;
  /// Since the start of the process.
  std::uint64_t store_conflicts = 0;
  std::uint64_t store_failures = 0;
  /// About the latest slow call of the store in the last 10 s; 0 below one second.
  std::uint64_t store_delay_ms = 0;
  /// 1 while this host's probe of the store fails, and otherwise 0.
  std::uint64_t store_failing = 0;
  /// Durable messages for its entities at the last scan: those that wait, and the parked ones.
  std::uint64_t inbox_messages = 0;
  std::uint64_t parked_messages = 0;
  /// Of the oldest waiting message.
  std::uint64_t inbox_age_seconds = 0;
  /// Messages that wait for a retry, and messages that run again after a crash.
  std::uint64_t delayed_messages = 0;
  std::uint64_t suspected_messages = 0;
  /// Durable messages, measured over the last 10 to 20 s.
  std::uint64_t delivered_per_minute = 0;
  /// 1 while this host's scan for durable messages fails, and otherwise 0.
  std::uint64_t scan_failing = 0;
  /// Shards that it refuses to run, because no member has their states.
  std::uint64_t lost_shards = 0;
  /// `problem` reports a failed call of the store.
  bool is_store_problem = false;

  friend bool operator==(const entity_census&, const entity_census&) = default;
};

/// An entity whose wakeups are suspended, because they have crashed its host.
struct parked_entity {
  /// The serialized id.
  std::string key;
  std::string reason;

  friend bool operator==(const parked_entity&, const parked_entity&) = default;
};

} // namespace caf_gossip
