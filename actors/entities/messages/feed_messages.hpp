/// An operator's requests about the event feed.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/feed_event.hpp"

namespace caf_gossip {

/// The values travel. CAF 1.x finds the `inspect` for enumerations only in this namespace.
/// `move` refuses to repeat events, and `move_and_repeat` does not.
enum class feed_operation : std::uint8_t { report, tail, read, move, drop, move_and_repeat };

} // namespace caf_gossip

namespace caf_gossip::detail {

struct follower_report {
  std::string name;
  /// Both are empty for a consumer outside the cluster.
  std::string source_type{};
  std::string target_type{};
  std::int64_t position = 0;
  /// The age of its first unread event, or of the oldest waiting message in its inbox.
  std::int64_t lag_seconds = 0;
  /// Among the first messages in the target's inbox.
  std::uint64_t waiting = 0;
  std::uint64_t parked = 0;
};

struct feed_report {
  /// `doctor` reports an unread or unnumbered event of this age.
  static constexpr std::int64_t late_seconds = 60;

  /// The store's identity; empty if it has no feed.
  std::string database{};
  /// The entity type whose host has made the report.
  std::string type{};
  /// The positions of the last expired event and of the last event.
  std::int64_t start = 0;
  std::int64_t head = 0;
  /// The age of the oldest committed event without a position.
  std::int64_t unnumbered_seconds = 0;
  /// The longest lag is first.
  std::vector<follower_report> followers{};
  std::uint64_t omitted_followers = 0;
};

/// Asks for a `feed_response`.
struct feed_request {
  feed_operation operation = feed_operation::report;
  /// The hosted type whose store is used.
  std::string store_of{};
  /// As in `event_query`. An empty id selects all entities.
  std::string after{};
  std::string type{};
  std::string id{};
  std::uint32_t limit = 50;
  /// As in `follower_table::move`.
  std::string follower{};
  std::int64_t position = 0;
  /// A later start could undo the progress that a follower has made since a repeated command.
  std::chrono::milliseconds timeout{8000};
};

struct feed_response {
  /// Of a change: from before it.
  feed_report report{};
  event_page page{};
};

CAF_GOSSIP_FIELDS(follower_report, name, source_type, target_type, position, lag_seconds, waiting,
                  parked)
CAF_GOSSIP_FIELDS(feed_report, database, type, start, head, unnumbered_seconds, followers,
                  omitted_followers)
CAF_GOSSIP_FIELDS(feed_request, operation, store_of, after, type, id, limit, follower, position,
                  timeout)
CAF_GOSSIP_FIELDS(feed_response, report, page)

} // namespace caf_gossip::detail
