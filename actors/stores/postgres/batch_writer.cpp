#include "actors/stores/postgres/batch_writer.hpp"

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/statements/commit_statement.hpp"
#include "actors/stores/postgres/statements/inbox_statements.hpp"
#include "actors/stores/postgres/statements/single_commit.hpp"
#include "caf_gossip/detail/json_store.hpp"

namespace caf_gossip::postgres {

namespace {

/// A batch is split above this size, which bounds the memory of one statement.
constexpr std::size_t statement_bytes_max = std::size_t{16} << 20U;

/// A batch is split above this length, so that its response fits the server's buffer of 8 KiB.
constexpr std::size_t statement_units_max = 4096;

/// The server closes the connection when a message exceeds 1 GiB, and copies a row several times.
constexpr std::size_t unit_bytes_max = std::size_t{256} << 20U;

tl::unexpected<failure> data_failure(std::string message) {
  return tl::unexpected<failure>{failure{failure_kind::data, std::move(message)}};
}

bool is_flagged(const row_set& rows, std::size_t index) {
  const auto flags = rows.size() == 0 ? std::string_view{} : rows.bytes(0, 0);
  return index < flags.size() && flags[index] == '1';
}

std::size_t unit_bytes(const typed_write& write) {
  return write.row->key.size() + write.row->state.size();
}

std::size_t unit_bytes(const commit_group* group) {
  return statement_bytes(*group);
}

void append_rows(const typed_write& write, std::vector<typed_write>& rows) {
  rows.push_back(write);
}

void append_rows(const commit_group* group, std::vector<typed_write>& rows) {
  for (const auto& change : *group)
    rows.push_back({change.type, &change.row});
}

result<row_set> execute_units(pool& connections, std::span<const typed_write> writes,
                              std::span<const detail::json_row> json,
                              deadline_clock::time_point& deadline) {
  return connections.execute(write_statement(writes, connections.limits(), json), access::write,
                             deadline);
}

/// Logical replication copies the messages, but not their sequence.
result<row_set> repair_sequence(pool& connections, std::span<const commit_group* const> groups,
                                deadline_clock::time_point& deadline) {
  std::vector<row_id> receivers;
  for (const auto* group : groups)
    for (const auto& change : *group)
      for (const auto& message : change.sent)
        receivers.push_back(message.receiver);
  return connections.execute(repair_sequence_statement(receivers), access::write, deadline);
}

/// The next attempt sees the winner of a race, so a group loses at most one to a writer, and rarely
/// one to a purge. Three lost races halve a batch. For a single group they mean that the server
/// does not write its rows. Races with `mark_messages` do not count, because a mark changes no tag.
result<row_set> execute_general(pool& connections, std::span<const commit_group* const> groups,
                                std::span<const detail::json_row> json,
                                deadline_clock::time_point& deadline) {
  const auto request =
      commit_statement(groups, connections.limits(), json, connections.has_inbox_details());
  for (int races = 0; races < 3;) {
    auto rows = connections.execute(request, access::write, deadline);
    if (!rows && may_be_sequence_behind(rows.error()))
      rows = repair_sequence(connections, groups, deadline).and_then([&](const row_set&) {
        return connections.execute(request, access::write, deadline);
      });
    if (rows || !is_lost_race(rows.error()))
      return rows;
    if (!is_lost_to_mark(rows.error()))
      ++races;
    else if (deadline_clock::now() >= deadline)
      return connection_failure("timed out while other calls kept marking a consumed message");
  }
  return data_failure("a trigger or policy ignored the write");
}

std::optional<statement> plain_statement(pool& connections,
                                         std::span<const commit_group* const> groups,
                                         std::span<const detail::json_row> json) {
  if (groups.size() == 1 && fits_single_commit(*groups.front()))
    return single_commit_statement(groups.front()->front(), connections.limits(), json,
                                   connections.has_inbox_details());
  const auto fits = [](const commit_group* group) { return fits_plain_batch(*group); };
  if (connections.hints().expects_conflict || !std::ranges::all_of(groups, fits))
    return std::nullopt;
  return plain_batch_statement(groups, connections.limits(), json, connections.has_inbox_details());
}

/// A plain statement can only report success. The general statement gives all other verdicts.
result<row_set> execute_units(pool& connections, std::span<const commit_group* const> groups,
                              std::span<const detail::json_row> json,
                              deadline_clock::time_point& deadline) {
  const auto plain = plain_statement(connections, groups, json);
  if (plain) {
    auto rows = connections.execute(*plain, access::write, deadline);
    if (rows ? is_flagged(*rows, 0) : rows.error().kind != failure_kind::data)
      return rows;
    // The position that it has drawn could hide from the next attempt that the sequence is behind.
    if (!rows && may_be_sequence_behind(rows.error()))
      if (auto repaired = repair_sequence(connections, groups, deadline); !repaired)
        return repaired;
  }
  auto rows = execute_general(connections, groups, json, deadline);
  if (rows)
    connections.hints().expects_conflict = rows->bytes(0, 0).find('0') != std::string_view::npos;
  // A plain statement needs fewer privileges, and may have landed before its connection broke.
  if (plain && !rows && rows.error().kind == failure_kind::denied)
    return connection_failure(rows.error().message);
  return rows;
}

/// Sends one batch of units, which are writes or groups. It halves a batch that is too large or
/// that the server rejects for its data, until each refused unit is alone, and leaves out the units
/// with locked rows. After any other failure it sends nothing more.
template <class Unit>
class batch_writer {
public:
  explicit batch_writer(pool& connections)
      : pool_(connections), deadline_(deadline_clock::now() + connections.timeout()) {}

  std::vector<write_result> write(std::span<const Unit> units) {
    std::vector<write_result> results;
    // The size of each remaining part; the last is next.
    std::vector<std::size_t> parts{units.size()};
    while (results.size() < units.size()) {
      const auto part = units.subspan(results.size(), parts.back());
      parts.pop_back();
      const auto rows = send(part);
      if (rows)
        results.insert(results.end(), rows->begin(), rows->end());
      else if (rows.error().kind == failure_kind::denied && !std::is_same_v<Unit, typed_write>)
        results.resize(units.size(),
                       {write_status::refused, pool_.to_group_error(rows.error()).text});
      else if (rows.error().kind != failure_kind::data)
        results.resize(units.size(), {write_status::unknown, pool_.to_error(rows.error()).text});
      else if (part.size() == 1) // A refusal for the sequence would park a healthy message.
        results.push_back(
            {is_sequence_behind(rows.error()) ? write_status::unknown : write_status::refused,
             pool_.to_error(rows.error()).text});
      else
        parts.insert(parts.end(), {part.size() - part.size() / 2, part.size() / 2});
    }
    return results;
  }

private:
  using outcome = result<std::vector<write_result>>;

  outcome send(std::span<const Unit> part) {
    std::size_t bytes = 0;
    for (const auto& unit : part)
      bytes += unit_bytes(unit);
    if (part.size() > 1 && (part.size() > statement_units_max || bytes > statement_bytes_max))
      return data_failure("the batch is too large");
    if (bytes > unit_bytes_max)
      return data_failure(
          (std::is_same_v<Unit, typed_write> ? "key and state have " : "the group has ")
          + std::to_string(bytes) + " bytes; the limit is " + std::to_string(unit_bytes_max));
    if (deadline_clock::now() >= deadline_)
      return connection_failure("timed out before the whole batch was sent");
    if (pool_.expects_locked_rows())
      return send_unlocked(part);
    auto results = send_whole(part);
    if (results || results.error().kind != failure_kind::locked)
      return results;
    pool_.note_locked_rows();
    if (part.size() > 1)
      return send_unlocked(part);
    return std::vector<write_result>{{write_status::unknown, pool_.to_error(results.error()).text}};
  }

  /// Returns the argument of `append_json`. The backfill completes a group with too much JSON.
  result<std::vector<detail::json_row>> render(std::span<const Unit> part) {
    std::vector<typed_write> rows;
    for (const auto& unit : part)
      append_rows(unit, rows);
    if constexpr (!std::is_same_v<Unit, typed_write>)
      std::ranges::sort(rows, {}, lock_order);
    std::vector<detail::json_row> json;
    for (std::size_t i = 0, bytes = 0; i < rows.size() && bytes < unit_bytes_max; ++i)
      if (auto row = pool_.renderers().render(rows[i].type, *rows[i].row)) {
        if (bytes += row->id.size() + row->state.size();
            part.size() > 1 && bytes > statement_bytes_max)
          return data_failure("the batch is too large");
        json.resize(rows.size());
        json[i] = std::move(*row);
      }
    return json;
  }

  result<row_set> execute(std::span<const Unit> part) {
    const auto begun = deadline_clock::now();
    const auto json = render(part);
    deadline_ += deadline_clock::now() - begun; // The deadline is for the database.
    if (!json)
      return tl::unexpected<failure>{json.error()};
    auto rows = execute_units(pool_, part, *json, deadline_);
    // A restore can remove the columns, until the backfill adds them again.
    if (!rows && !json->empty() && rows.error().kind == failure_kind::outdated_schema)
      return execute_units(pool_, part, {}, deadline_);
    return rows;
  }

  outcome send_whole(std::span<const Unit> part) {
    return execute(part).map([&](const row_set& done) {
      std::vector<write_result> results(part.size());
      for (std::size_t i = 0; i < part.size(); ++i)
        results[i].status = is_flagged(done, i) ? write_status::done : write_status::conflict;
      return results;
    });
  }

  result<std::vector<bool>> find_locked(std::span<const Unit> part) {
    std::vector<typed_write> rows;
    std::vector<std::size_t> unit_of_row;
    for (std::size_t i = 0; i < part.size(); ++i) {
      append_rows(part[i], rows);
      unit_of_row.resize(rows.size(), i);
    }
    std::vector<bool> is_locked(part.size());
    for (std::size_t first = 0; first < rows.size(); first += statement_units_max) {
      const auto page =
          std::span{rows}.subspan(first, std::min(statement_units_max, rows.size() - first));
      const auto flags = pool_.execute(locked_rows_statement(page), access::write, deadline_);
      if (!flags)
        return connection_failure(flags.error().message);
      for (std::size_t i = 0; i < page.size(); ++i)
        if (is_flagged(*flags, i))
          is_locked[unit_of_row[first + i]] = true;
    }
    return is_locked;
  }

  outcome send_unlocked(std::span<const Unit> part) {
    const auto is_locked = find_locked(part);
    if (!is_locked)
      return tl::unexpected<failure>{is_locked.error()};
    std::vector<Unit> unlocked;
    for (std::size_t i = 0; i < part.size(); ++i)
      if (!(*is_locked)[i])
        unlocked.push_back(part[i]);
    if (unlocked.size() < part.size())
      pool_.note_locked_rows();
    return (unlocked.empty() ? outcome{} : send_whole(unlocked))
        .map([&](const std::vector<write_result>& written) {
          const auto reason =
              pool_.description() + ": lock timeout: another transaction has locked the row";
          std::vector<write_result> results(part.size(), {write_status::unknown, reason});
          for (std::size_t i = 0, next = 0; i < part.size(); ++i)
            if (!(*is_locked)[i])
              results[i] = written[next++];
          return results;
        });
  }

  pool& pool_;
  deadline_clock::time_point deadline_;
};

} // namespace

std::vector<write_result> send_writes(pool& connections, std::span<const typed_write> writes) {
  // The server would take longer to sort, because it copies the states.
  std::vector<std::size_t> order(writes.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::sort(order, {}, [&](std::size_t index) { return lock_order(writes[index]); });
  std::vector<typed_write> sorted(writes.size());
  std::ranges::transform(order, sorted.begin(), [&](std::size_t index) { return writes[index]; });
  std::vector<write_result> results(writes.size());
  for (std::size_t next = 0; auto& outcome : batch_writer<typed_write>{connections}.write(sorted))
    results[order[next++]] = std::move(outcome);
  return results;
}

std::vector<write_result> send_groups(pool& connections,
                                      std::span<const commit_group* const> groups) {
  return batch_writer<const commit_group*>{connections}.write(groups);
}

} // namespace caf_gossip::postgres
