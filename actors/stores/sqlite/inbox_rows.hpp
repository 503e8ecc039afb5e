/// Reads and marks the inboxes in an SQLite file. Internal to `sqlite_store`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>

#include "actors/stores/page_filler.hpp"
#include "actors/stores/sql/inbox_paging.hpp"
#include "actors/stores/sqlite/connection.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::sqlite_impl {

static_assert(static_cast<int>(message_mark::parked) == 3, "the statements contain this number");
static_assert(detail::payload_prefix::report == 0x75 && detail::work_report::bytes_max == 2048);

/// Serves one transaction. In all statements ?1 is the type and ?2 the key. Results must be empty
/// at the start. Writers take turns and positions only grow, so every visible position is a cursor.
class inbox_rows {
public:
  explicit inbox_rows(connection& database) : database_(database) {}

  result<void> read(const inbox_query& query, inbox_limits limits, inbox_page& page) {
    auto done = read_history().and_then([&] { return read_headers(query, limits, page); });
    for (auto& message : page.messages)
      if (done)
        done = read_body(query, message);
    return done;
  }

  result<void> count(const count_query& query, inbox_count& counted) {
    // `sent_at` lies behind the payload, so it is read of one message only.
    constexpr const char* sql = R"(
SELECT total, parked, last, (
  SELECT sent_at FROM caf_gossip_inbox WHERE type = ?1 AND key = ?2 AND position > ?3
    AND position <= last AND mark != 3 AND sent_at != 0 ORDER BY position LIMIT 1), reports
FROM (SELECT count(*) AS total, sum(mark = 3) AS parked, max(position) AS last,
             sum(is_report) AS reports FROM (
  SELECT position, mark,
         iif(mark = 3 AND length(payload) <= 2048, substr(payload, 1, 1) = x'75', 0) AS is_report
  FROM caf_gossip_inbox WHERE type = ?1 AND key = ?2 AND position > ?3
  ORDER BY position LIMIT ?4)))";
    return database_
        .query(sql,
               {query.receiver.type, query.receiver.key, query.after, to_limit(query.rows_max)})
        .map([&](const row& sums) {
          counted = {{static_cast<std::size_t>(sums[0].integer - sums[1].integer),
                      static_cast<std::size_t>(sums[1].integer),
                      static_cast<std::size_t>(sums[4].integer)},
                     sums[3].integer};
          if (sums[0].integer >= to_limit(query.rows_max))
            counted.resume_after = sums[2].integer;
        });
  }

  /// Reads one row of each inbox.
  result<void> scan(const receiver_query& query, receiver_page& page) {
    page.resume_after = query.after_key;
    for (std::size_t visited = 0; visited < query.limit; ++visited) {
      const auto next = database_.query("SELECT key, shard, mark = 3 FROM caf_gossip_inbox WHERE "
                                        "type = ?1 AND key >= ?2 ORDER BY key, position LIMIT 1",
                                        {query.type, first_key_after(page.resume_after)});
      if (!next || next->empty())
        return next.map([&](const row&) { page.resume_after.reset(); });
      page.resume_after = (*next)[0].bytes;
      if (query.shards[static_cast<std::size_t>((*next)[1].integer) % query.shards.size()])
        page.receivers.push_back({(*next)[0].bytes, (*next)[2].integer != 0});
    }
    return {};
  }

  result<void> mark(const detail::ranged_mark& range) {
    constexpr const char* sql = R"(
UPDATE caf_gossip_inbox
SET mark = ?7, attempts = iif(?8, ?9, attempts), evidence = iif(?8, ?10, evidence),
    last_error = iif(length(?11) > 0, ?11, last_error)
WHERE type = ?1 AND key = ?2 AND position BETWEEN ?3 AND ?4 AND iif(?5, sender_tag = ?6, mark = 3))";
    const auto& change = *range.change;
    return database_.execute(
        sql, {change.receiver.type, change.receiver.key, range.first, range.last,
              std::int64_t{change.id.has_value()},
              static_cast<std::int64_t>(change.id.value_or(inbox_id{}).sender_tag),
              static_cast<std::int64_t>(change.mark), std::int64_t{range.sets_attempts},
              range.attempts, range.evidence, range.last_error});
  }

private:
  /// The mark of the messages that a read omits, or returns without their payloads; or -1.
  static std::int64_t hidden_mark(const inbox_query& query) {
    return query.with_parked_payloads ? -1 : static_cast<std::int64_t>(message_mark::parked);
  }

  /// A restore into the open file increases the version of its schema.
  result<void> read_history() {
    if (history_ != 0)
      return {};
    return database_.query("PRAGMA schema_version").map([&](const row& version) {
      history_ = static_cast<std::uint64_t>(version[0].integer);
    });
  }

  /// A parked event ("fe", "fd") is always returned, because it holds its source's later events.
  result<void> read_headers(const inbox_query& query, inbox_limits limits, inbox_page& page) {
    const std::set<row_id> skipped{query.skipped_senders.begin(), query.skipped_senders.end()};
    page.has_details = true;
    page.next = {query.after.history == history_ ? query.after.position : 0, history_};
    if (query.from_position)
      page.next.position = *query.from_position - 1;
    page_filler filler{query, limits, page};
    std::size_t examined = 0;
    return database_.scan(
        "SELECT position, sender_tag, sender_type, sender_key, mark, iif(mark = ?4, 0, "
        "length(payload)), iif(mark = ?4, substr(payload, 1, 2) IN (x'6665', x'6664'), 1) FROM "
        "caf_gossip_inbox WHERE type = ?1 AND key = ?2 AND position > ?3 "
        "ORDER BY position",
        {query.receiver.type, query.receiver.key, page.next.position, hidden_mark(query)},
        [&](row&& found) {
          inbox_message message{{found[0].integer, static_cast<write_tag>(found[1].integer)},
                                {std::move(found[2].bytes), std::move(found[3].bytes)},
                                {},
                                static_cast<message_mark>(found[4].integer)};
          if ((query.with_parked || found[6].integer != 0) && !skipped.contains(message.sender)) {
            if (!filler.reserve(static_cast<std::size_t>(found[5].integer)))
              return false;
            page.messages.push_back(std::move(message));
          }
          page.next.position = found[0].integer;
          page.has_more |= ++examined >= query.rows_max;
          return !page.has_more;
        });
  }

  result<void> read_body(const inbox_query& query, inbox_message& message) {
    return database_
        .query("SELECT iif(mark = ?2, x'', payload), sent_at, attempts, last_error, evidence, "
               "iif(mark = ?2, NULL, context) FROM caf_gossip_inbox WHERE position = ?1",
               {message.id.position, hidden_mark(query)})
        .map([&](row&& found) {
          message.payload = std::move(found[0].bytes);
          message.sent_at = found[1].integer;
          message.attempts = static_cast<std::uint32_t>(found[2].integer);
          message.last_error = std::move(found[3].bytes);
          message.evidence = found[4].integer;
          message.context = std::move(found[5].bytes);
        });
  }

  connection& database_;
  std::uint64_t history_ = 0;
};

} // namespace caf_gossip::sqlite_impl
