/// The values that a replica exchanges with its shell.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/tables/limits.hpp"
#include "caf_gossip/tables/message.hpp"

namespace caf_gossip::data {

/// Both clocks, read together. `now` never goes back. `wall` may jump in both directions.
struct moment {
  time_point now{};
  unix_time wall{};
};

struct table_options {
  std::string name;
  table_kind kind = table_kind::map;
  bool is_durable = true;
  table_limits limits;
};

struct outgoing {
  std::vector<member_ref> receivers;
  message content;
};

struct numbered_record {
  /// Counts from 1.
  std::uint64_t sequence = 0;
  journal_record record;
};

using wait_id = std::uint64_t;

struct completion {
  wait_id id = 0;
  expected<void> result;
};

/// The effects of a replica's inputs. The shell keeps the order of the messages and of the records.
struct outcome {
  std::vector<outgoing> messages;
  std::vector<numbered_record> records;
  std::vector<completion> completions;
};

enum class problem : std::uint8_t {
  /// Reads and writes fail.
  not_loaded,
  /// The replica lacks confirmed writes, because its node was cut off.
  catching_up,
  /// Too few holders are here to confirm a write.
  no_quorum,
  /// This replica has refused rows, so its reads are stale.
  no_room,
  /// Writes that add rows fail.
  at_limit,
  /// The journal has failed or lags. Writes fail.
  storage,
  /// No majority of the members agrees with this node's clock.
  own_clock,
  /// Some members disagree with this node's clock.
  peer_clock,
  /// This replica or a peer has dropped rows before their expiry.
  early_expiry,
  /// A member has a table of the same name and another kind.
  other_kind,
  /// The journal was damaged when the table was opened.
  damaged,
  /// This replica has returned after the others went on without it, and has lost old writes.
  dropped_writes,
};

struct finding {
  problem cause = problem::not_loaded;
  std::string text;
  /// The seats whose return or removal would end the problem.
  std::vector<member_ref> absent{};

  friend bool operator==(const finding&, const finding&) = default;
};

struct table_statistics {
  // Gauges.
  std::size_t rows = 0;
  std::size_t bytes = 0;
  std::size_t writers = 0;
  std::size_t replicas = 0;
  /// Writes that this replica knows of, and has not applied.
  std::uint64_t lag = 0;
  std::size_t waiters = 0;
  std::size_t subscriptions = 0;

  // Counters since construction.
  std::uint64_t writes = 0;
  std::uint64_t writes_refused = 0;
  std::uint64_t rows_received = 0;
  /// Received rows that were already covered.
  std::uint64_t duplicates = 0;
  std::uint64_t pushes_dropped = 0;
  std::uint64_t pulls_completed = 0;
  std::uint64_t pulls_failed = 0;
  /// Pulls of other members that this replica was too busy to serve.
  std::uint64_t pulls_refused = 0;
  /// Messages from a node that is no member, or for another table or kind.
  std::uint64_t messages_ignored = 0;
  std::uint64_t snapshots = 0;
  /// See `problem::dropped_writes`.
  std::uint64_t rows_dropped = 0;
  std::uint64_t subscriptions_restarted = 0;
};

} // namespace caf_gossip::data
