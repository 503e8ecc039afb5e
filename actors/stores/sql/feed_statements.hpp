/// The SQL of the event feed, for both databases. tests/postgres/golden/ has each statement whole.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace caf_gossip::detail {

enum class feed_query : std::uint8_t {
  // A slice of all events, of a type's, or of an entity's.
  slice,
  slice_of_type,
  slice_of_entity,
  tail,
  tail_of_type,
  tail_of_entity,
  last_older_event,
  any_row_of_type,

  active_followers,
  matching_followers,
  followers_of_entity,
  follower_entities,
  add_follower,
  place_follower,
  rename_follower,
  drop_follower,
  remove_row,
  discard_copies,
  mark_followers,
  count_copies,
  copy_events,

  read_note,
  write_timeline,
  expiry_bounds,
  expire_events,

  erasure_bound,
  erase_events,
  event_sources,
  unread_deletions,
};

inline constexpr std::size_t feed_query_count =
    static_cast<std::size_t>(feed_query::unread_deletions) + 1;

enum class feed_dialect : std::uint8_t { postgres, sqlite };
enum class feed_access : std::uint8_t { read, write, long_write };

/// One transaction. `?1` and so on are the arguments, and each must occur. A store replaces:
///
/// | `{now}` | the database's time in milliseconds |
/// | `{name}` | the column `name` in UTF-8 |
/// | `{key}`, `{hash}(key)` | the indexed column for a key, and its value |
/// | `{by_type}`, `{by_entity}` | the position of an event, in the form that selects this index |
/// | `{guarded}` | whether the guard has changed a row |
struct feed_sql {
  std::string_view name;
  /// One character for each argument: `i` for an integer, `b` for bytes, `t` for UTF-8 text.
  std::string_view parameters;
  /// A write ends with RETURNING.
  std::string main;
  feed_access mode = feed_access::read;
  /// An UPDATE that precedes a write.
  std::string guard{};
  /// Further writes behind the guard. No statement may depend on the changes of another.
  std::vector<std::string> side_writes{};
};

/// The result stays valid.
[[nodiscard]] const feed_sql& sql_of(feed_query query, feed_dialect dialect);
[[nodiscard]] inline feed_access access_of(feed_query query) {
  return sql_of(query, feed_dialect::sqlite).mode;
}

/// Replaces `{active}` and the other names of `follower_state` by their numbers in `is_dropped`.
[[nodiscard]] std::string fill_follower_states(std::string sql);

[[nodiscard]] std::string
replace_in_sql(std::string sql,
               std::initializer_list<std::pair<std::string_view, std::string_view>> replacements);

// -- the columns of the results that have several -------------------------------------------------

enum class slice_column : std::uint8_t {
  start_position,
  start_stamp,
  head_position,
  head_stamp,
  now_ms,
  origin_stamp,
  position,
  stamp,
  batch_end,
  time_ms,
  type,
  key,
  bytes,
  payload,
};

enum class follower_column : std::uint8_t {
  name,
  source_type,
  target_type,
  target_key,
  position,
  stamp,
  state,
  is_valid,
  now_ms,
  first_unread_ms,
  read_up_to,
};

enum class copies_column : std::uint8_t { source_key, count };
enum class note_column : std::uint8_t { position, stamp, text };
enum class expiry_column : std::uint8_t { version, start_position, before_head, before_unread };
enum class erasure_column : std::uint8_t { version, last_deletion };
enum class source_column : std::uint8_t { position, key };

} // namespace caf_gossip::detail
