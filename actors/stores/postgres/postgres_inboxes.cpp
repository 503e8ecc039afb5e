// The calls that read and mark inboxes. An entity may get a message that the standby lacks, because
// the commit that consumes it waits for the standby. A service's reads need a confirmation.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/stores/page_filler.hpp"
#include "actors/stores/postgres/calls.hpp"
#include "actors/stores/postgres/group_tables.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements/inbox_statements.hpp"
#include "actors/stores/sql/inbox_paging.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace caf_gossip {

namespace postgres {

namespace {

/// The result of a statement with the `inbox_column`s.
struct floored_rows {
  row_set rows;
  inbox_floors::view known;

  [[nodiscard]] std::int64_t integer(std::size_t row, int column) const {
    return static_cast<std::int64_t>(rows.number(row, column));
  }

  /// Returns the first row of the next query.
  [[nodiscard]] std::size_t end_of_query(std::size_t row) const {
    const auto query = rows.number(row, inbox_column::query);
    while (row < rows.size() && rows.number(row, inbox_column::query) == query)
      ++row;
    return row;
  }

  [[nodiscard]] inbox_floors::observation observe() const {
    inbox_floors::observation seen{rows.number(0, inbox_column::origin)};
    if (!rows.is_null(0, inbox_column::sequence))
      seen.sequence = integer(0, inbox_column::sequence);
    for (std::size_t row = 0; row < rows.size(); ++row)
      seen.highest = std::max(seen.highest, integer(row, inbox_column::highest));
    return seen;
  }
};

result<void> settle_positions(pool& connections, access mode,
                              deadline_clock::time_point& deadline) {
  auto& floors = connections.floors();
  const auto before = floors.begin(deadline_clock::now());
  if (!floors.claim_settling(deadline_clock::now()))
    return {};
  const auto listed = connections.execute(inbox_writers_statement(), mode, deadline);
  if (!listed && listed.error().kind == failure_kind::denied) { // Reads work without pg_locks.
    floors.pause_settling(deadline_clock::now() + inbox_floors::history_age_max);
    return {};
  }
  return listed.map([&](const row_set& rows) {
    std::set<std::string> writers;
    for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 1); ++row)
      writers.emplace(rows.bytes(row, 1));
    floors.settle(before, std::move(writers));
  });
}

/// Repeats a read that has relied on a history which has ended.
expected<floored_rows>
run_floored_read(pool& connections, access mode,
                 const std::function<statement(const inbox_floors::view&)>& build) {
  auto deadline = deadline_clock::now() + connections.timeout();
  if (const auto settled = settle_positions(connections, mode, deadline); !settled)
    return tl::unexpected<error>{connections.to_group_error(settled.error())};
  for (;;) {
    const auto known = connections.floors().begin(deadline_clock::now());
    auto rows = connections.execute(build(known), mode, deadline);
    if (!rows)
      return tl::unexpected<error>{connections.to_group_error(rows.error())};
    floored_rows found{std::move(*rows), known};
    const auto seen = found.observe();
    if (connections.floors().confirm(known, seen))
      return found;
    // The sequence has fallen behind the rows, as after a logical cutover.
    if (seen.sequence && *seen.sequence < seen.highest)
      std::ignore =
          connections.execute(repair_sequence_statement({}, seen.highest), access::claim, deadline);
    if (known.settled == 0)
      return found;
  }
}

expected<floored_rows> confirm_messages(pool& connections, floored_rows found) {
  const auto barrier = [&](std::size_t) { return general_barrier_statement(connections.limits()); };
  auto deadline = deadline_clock::now() + connections.timeout();
  if (const auto confirmed =
          confirm_rows(connections, found.rows, page_column::writer, barrier, deadline);
      !confirmed)
    return tl::unexpected<error>{connections.to_error(confirmed.error())};
  return found;
}

std::int64_t position_before(const inbox_query& query, const inbox_floors::view& known) {
  return query.from_position ? *query.from_position - 1 : known.position_of(query.after);
}

/// Whether the rows of a single query are few and small, and reach the end of their inbox.
bool is_short(const row_set& rows) {
  if (const auto last = rows.size() - 1;
      !rows.is_null(last, page_column::is_end) && rows.number(last, page_column::is_end) == 0)
    return false;
  for (std::size_t row = 0; row < rows.size(); ++row)
    if (rows.number(row, page_column::bytes) > short_inbox_payload_bytes)
      return false;
  return rows.size() < short_inbox_rows;
}

/// Tries the plain statement first, if one inbox is read to its end.
expected<floored_rows> read_pages(pool& connections, std::span<const inbox_query> queries,
                                  inbox_limits limits) {
  const auto& first = queries.front();
  const bool may_be_short =
      queries.size() == 1 && first.skipped_senders.empty() && first.rows_max >= short_inbox_rows;
  auto& expects_long_inbox = connections.hints().expects_long_inbox;
  bool is_plain = may_be_short && !expects_long_inbox;
  const auto build = [&](const inbox_floors::view& known) {
    range_lists ranges(queries.size());
    std::ranges::transform(queries, ranges.begin(), [&](const inbox_query& query) {
      return connections.floors().ranges(known, query.receiver, position_before(query, known));
    });
    const sql_features features{.details = connections.has_inbox_details()};
    is_plain &= ranges.front().size() == 1;
    return is_plain ? short_inbox_statement(first, ranges.front().front().after, features)
                    : inboxes_statement(queries, limits, ranges, known.settled, features);
  };
  auto found = run_floored_read(connections, access::read, build);
  if (!found || !may_be_short)
    return found;
  const bool is_long = !is_short(found->rows);
  expects_long_inbox = is_long;
  if (std::exchange(is_plain, false) && is_long)
    return run_floored_read(connections, access::read, build);
  return found;
}

inbox_message to_inbox_message(const floored_rows& found, std::size_t row) {
  const auto& rows = found.rows;
  const auto text = [&](int column) { return std::string{rows.bytes(row, column)}; };
  return {{found.integer(row, inbox_column::position), rows.number(row, page_column::sender_tag)},
          {text(page_column::sender_type), text(page_column::sender_key)},
          text(page_column::payload),
          static_cast<message_mark>(rows.number(row, page_column::mark)),
          found.integer(row, page_column::sent_at),
          static_cast<std::uint32_t>(rows.number(row, page_column::attempts)),
          text(page_column::last_error),
          found.integer(row, page_column::evidence),
          text(page_column::context)};
}

/// Converts the rows of the query that begin at `row`, and notes the gaps between them.
inbox_page to_inbox_page(const floored_rows& found, std::size_t row, const inbox_query& query,
                         inbox_limits limits, inbox_floors& floors) {
  const auto& [rows, known] = found;
  const auto after = position_before(query, known);
  inbox_page page;
  page_filler filler{query, limits, page};
  auto examined = after;
  bool is_end = rows.is_null(row, inbox_column::position);
  const bool has_all_rows = rows.is_null(row, page_column::is_end);
  floors.add_gap(known, query.receiver, {after, found.integer(row, page_column::first) - 1});
  for (const auto end = found.end_of_query(row); row < end && !is_end; ++row) {
    const auto position = found.integer(row, inbox_column::position);
    if (has_all_rows)
      floors.add_gap(known, query.receiver, {examined, position - 1});
    else if (!rows.is_null(row, page_column::previous))
      floors.add_gap(known, query.receiver,
                     {found.integer(row, page_column::previous), position - 1});
    examined = position - 1;
    if (!rows.is_null(row, page_column::bytes)) {
      if (!filler.reserve(rows.number(row, page_column::bytes)))
        break;
      page.messages.push_back(to_inbox_message(found, row));
    }
    examined = position;
    is_end = has_all_rows ? row + 1 == end : rows.number(row, page_column::is_end) != 0;
  }
  page.has_more = !is_end;
  page.next = {std::min(examined, known.settled), known.history};
  if (is_end)
    floors.add_gap(known, query.receiver, {examined});
  else if (examined > known.settled && !query.from_position)
    floors.request_settling();
  // A sequence that is behind can put a message below the cursor once the later messages are gone.
  if (is_end && !known.is_sequence_ahead)
    page.next.position = 0;
  return page;
}

inbox_count to_inbox_count(const floored_rows& found, std::size_t row, const count_query& query,
                           inbox_floors& floors) {
  const auto& [rows, known] = found;
  inbox_count count{{rows.number(row, count_column::waiting),
                     rows.number(row, count_column::parked),
                     rows.number(row, count_column::reports)},
                    found.integer(row, count_column::oldest_sent_at)};
  const auto last = std::max(query.after, found.integer(row, inbox_column::highest));
  floors.add_gap(known, query.receiver,
                 {query.after, found.integer(row, inbox_column::position) - 1});
  if (count.size.waiting + count.size.parked >= query.rows_max)
    count.resume_after = last;
  else
    floors.add_gap(known, query.receiver, {last});
  return count;
}

receiver_page to_receiver_page(const floored_rows& found, std::size_t first,
                               const receiver_query& query) {
  const auto& [rows, known] = found;
  receiver_page page{.floor = {known.is_sequence_ahead ? known.settled : 0, known.history}};
  const auto end = found.end_of_query(first);
  for (auto row = first; row < end && !rows.is_null(row, inbox_column::position); ++row) {
    const auto key = rows.bytes(row, receiver_column::key);
    page.floor.position =
        std::min(page.floor.position, found.integer(row, inbox_column::position) - 1);
    if (query.shards[rows.number(row, receiver_column::shard) % query.shards.size()])
      page.receivers.push_back(
          {std::string{key}, rows.number(row, receiver_column::is_parked) != 0});
    if (row + 1 - first == query.limit)
      page.resume_after = key;
  }
  return page;
}

} // namespace

} // namespace postgres

expected<std::vector<inbox_page>> postgres_store::read_inboxes(std::span<const inbox_query> queries,
                                                               inbox_limits limits) {
  if (queries.empty())
    return {};
  return prepare_groups()
      .and_then([&] { return postgres::read_pages(*pool_, queries, limits); })
      .and_then([&](postgres::floored_rows&& found) {
        return postgres::confirm_messages(*pool_, std::move(found));
      })
      .map([&](const postgres::floored_rows& found) {
        std::vector<inbox_page> pages;
        for (std::size_t row = 0; row < found.rows.size(); row = found.end_of_query(row)) {
          pages.push_back(
              to_inbox_page(found, row, queries[pages.size()], limits, pool_->floors()));
          pages.back().has_details = pool_->has_inbox_details();
        }
        return pages;
      });
}

expected<std::vector<inbox_count>>
postgres_store::count_inboxes(std::span<const count_query> queries) {
  if (queries.empty())
    return {};
  const auto build = [&](const postgres::inbox_floors::view& known) {
    postgres::range_lists ranges(queries.size());
    std::ranges::transform(queries, ranges.begin(), [&](const count_query& query) {
      return pool_->floors().ranges(known, query.receiver, query.after);
    });
    return counts_statement(queries, ranges, {.details = pool_->has_inbox_details()});
  };
  return prepare_groups()
      .and_then([&] { return postgres::run_floored_read(*pool_, postgres::access::read, build); })
      .map([&](const postgres::floored_rows& found) {
        std::vector<inbox_count> counts(queries.size());
        for (std::size_t row = 0; row < counts.size(); ++row)
          counts[row] = to_inbox_count(found, row, queries[row], pool_->floors());
        return counts;
      });
}

expected<std::vector<receiver_page>>
postgres_store::scan_receivers(std::span<const receiver_query> queries) {
  if (queries.empty())
    return {};
  if (const auto found = poll_group_tables(*pool_); !found.value_or(false))
    return found.map([&](bool) { return std::vector<receiver_page>(queries.size()); });
  const auto build = [&](const auto& known) { return receivers_statement(queries, known); };
  return postgres::run_floored_read(*pool_, postgres::access::poll, build)
      .map([&](const postgres::floored_rows& found) {
        std::vector<receiver_page> pages;
        for (std::size_t row = 0; row < found.rows.size(); row = found.end_of_query(row))
          pages.push_back(to_receiver_page(found, row, queries[pages.size()]));
        return pages;
      });
}

expected<void> postgres_store::mark_messages(std::span<const mark_change> changes) {
  return detail::mark_in_pages(*this, changes, [&](std::span<const detail::ranged_mark> marks) {
    return prepare_groups()
        .and_then([&] {
          return run_statement(
              *pool_, postgres::mark_statement(marks, {.details = pool_->has_inbox_details()}),
              postgres::access::write, &postgres::pool::to_group_error);
        })
        .map([](const postgres::row_set&) {});
  });
}

expected<std::vector<std::vector<inbox_message>>>
postgres_store::load_inboxes(std::span<const inbox_query> queries, inbox_limits limits) {
  return detail::load_inboxes_of(*this, queries, limits);
}

expected<std::vector<inbox_size>>
postgres_store::count_messages(std::span<const row_id> receivers) {
  return detail::count_messages_of(*this, receivers);
}

expected<std::vector<std::vector<std::string>>>
postgres_store::list_receivers(std::span<const receiver_query> queries) {
  return detail::list_receivers_of(*this, queries);
}

} // namespace caf_gossip
