#include "actors/stores/feed/feed_slice.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "actors/stores/sql/feed_tables.hpp"

namespace caf_gossip::detail {

namespace {

feed_slice to_feed_slice(feed_result rows, const feed_range& range) {
  using column = slice_column;
  feed_slice slice{.exists = !rows.empty()};
  std::ranges::sort(rows, {}, [](const feed_values& row) { return row[column::position].integer; });
  for (auto& row : rows) {
    slice.start = {row[column::start_position].integer, row[column::start_stamp].integer};
    slice.head = {row[column::head_position].integer, row[column::head_stamp].integer};
    slice.now_ms = row[column::now_ms].integer;
    if (!row[column::origin_stamp].is_null)
      slice.origin = {range.after, row[column::origin_stamp].integer};
    if (row[column::position].is_null)
      break;
    slice.events.push_back({{row[column::position].integer, row[column::stamp].integer},
                            row[column::time_ms].integer,
                            {row.take_bytes(column::type), row.take_bytes(column::key)},
                            row.take_bytes(column::payload),
                            row[column::bytes].integer == 0});
    slice.batch_end = row[column::batch_end].integer;
    slice.bytes += static_cast<std::size_t>(row[column::bytes].integer);
  }
  if (range.after == slice.start.position)
    slice.origin = slice.start;
  slice.is_complete = slice.events.size() < range.limit && slice.bytes < feed_store::bytes_max;
  return slice;
}

feed_query slice_query_for(const feed_filter& filter, bool is_from_end) {
  if (filter.key)
    return is_from_end ? feed_query::tail_of_entity : feed_query::slice_of_entity;
  if (!filter.type.empty())
    return is_from_end ? feed_query::tail_of_type : feed_query::slice_of_type;
  return is_from_end ? feed_query::tail : feed_query::slice;
}

} // namespace

expected<feed_cursor> feed_slice::cursor_at(std::int64_t position) const {
  if (position == feed_store::at_start || position == feed_store::at_head)
    return position == feed_store::at_start ? start : head;
  if (origin)
    return *origin;
  const bool has_expired = position >= 0 && position < start.position;
  return fail(errc::invalid_argument, "the feed has no position " + std::to_string(position)
                                          + (has_expired ? ", because it has expired" : "")
                                          + "; expected " + std::to_string(start.position) + " to "
                                          + std::to_string(head.position));
}

expected<void> feed_slice::check(feed_cursor cursor) const {
  if (origin == cursor)
    return {};
  const auto subject = "the cursor at position " + std::to_string(cursor.position);
  if (cursor.position >= 0 && cursor.position < start.position)
    return fail(errc::state_not_found, subject + " has expired; the oldest event has position "
                                           + std::to_string(start.position + 1));
  return fail(errc::state_not_found,
              subject
                  + " is of another history of the feed, as after a restored backup; rebuild "
                    "what was derived from its events");
}

expected<feed_slice> read_feed_slice(feed_tables& tables, feed_range range,
                                     const feed_filter& filter) {
  if (filter.key && filter.type.empty())
    return fail(errc::invalid_argument, "selecting the events of an entity needs its type");
  range.limit = std::min(range.limit, feed_store::rows_max);
  feed_statement request{slice_query_for(filter, range.is_from_end),
                         {range.after, range.last, static_cast<std::int64_t>(range.limit),
                          std::int64_t{feed_store::bytes_max}, std::int64_t{range.has_payloads}}};
  if (!filter.type.empty())
    request.arguments.emplace_back(filter.type);
  if (filter.key)
    request.arguments.emplace_back(*filter.key);
  return tables.execute(request).map(
      [&](feed_result rows) { return to_feed_slice(std::move(rows), range); });
}

} // namespace caf_gossip::detail
