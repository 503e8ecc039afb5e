/// What followers, readers and watchers get from the event feed. Docs: guide/feed.md.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/fields.hpp"

namespace caf_gossip {

/// The event that the library adds when an entity quits, or an operator deletes it.
struct entity_deleted {};

struct feed_event {
  /// Counts all events of the database, without gaps.
  std::int64_t position = 0;
  /// Continues after this event. It is printable ASCII, and safe in a URL.
  std::string cursor{};
  /// When it got its position: milliseconds since the Unix epoch, by the database's clock.
  std::int64_t time_ms = 0;
  /// The entity that has added it. The id is text, as in `listed_entity::text`.
  std::string type{};
  std::string id{};
  /// The registered type name of its first value.
  std::string name{};
  /// A JSON array of all its values.
  std::string json{};
  /// For `event_values`.
  std::string bytes{};
  bool is_deletion = false;
  /// A purge has removed its id, name and values.
  bool is_erased = false;

  friend bool operator==(const feed_event&, const feed_event&) = default;
};

struct event_page {
  /// Ordered by position. A page never splits the events of one turn or transaction.
  std::vector<feed_event> events{};
  /// The cursor for the next page. Also an empty page may advance it.
  std::string next{};
  /// False if the page has reached the end of the feed.
  bool has_more = false;
};

/// The last message of a watch whose query cannot succeed, as after its cursor has expired. With
/// `limit_reached`, the watcher has not responded to a page, and may resume from its last cursor.
struct watch_failed {
  std::string text;
  errc code = errc::invalid_argument;
};

CAF_GOSSIP_FIELDS(entity_deleted)
CAF_GOSSIP_FIELDS(feed_event, position, cursor, time_ms, type, id, name, json, bytes, is_deletion,
                  is_erased)
CAF_GOSSIP_FIELDS(event_page, events, next, has_more)
CAF_GOSSIP_FIELDS(watch_failed, text, code)

} // namespace caf_gossip
