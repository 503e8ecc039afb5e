#include "caf_gossip/tables/reconciliation.hpp"

#include <algorithm>
#include <cassert>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "caf_gossip/tables/row_rules.hpp"

namespace caf_gossip::data {

namespace {

/// An audit sends about 14 bytes for each range, and a differing range at most 3 for each row.
constexpr std::size_t audit_range_rows = 1024;

using row_lists = std::vector<const row_list*>;
using rows_by_dot = std::map<dot, const stored_row*>;

std::vector<range_digest> audit_of(const table_state& state, const version_vector& listed) {
  if (state.kind() != table_kind::map)
    return {};
  auto ranges = state.rows().dots().partition(audit_range_rows);
  std::erase_if(ranges, [&](const auto& part) { return listed.at(part.range.writer) == 0; });
  return ranges;
}

/// Returns the entries of the writers with the most rows, because those rows cost most to resend.
version_vector listed_writers(const table_state& state) {
  const auto count = state.limits().listed_writers_max;
  if (state.vector().size() <= count)
    return state.vector();
  std::vector<std::pair<std::size_t, dot>> ranking;
  for (const auto& id : state.vector().entries())
    ranking.emplace_back(state.rows().dots().count(id.writer), id);
  std::ranges::sort(ranking, std::greater{});
  version_vector result;
  for (std::size_t rank = 0; rank < count; ++rank)
    result.advance(ranking[rank].second);
  return result;
}

std::vector<std::uint64_t> unlisted_digests(const table_state& state, const version_vector& listed,
                                            std::size_t groups) {
  std::vector<std::uint64_t> result(groups);
  if (groups == 0)
    return result;
  for (const auto& id : state.vector().entries()) {
    if (listed.at(id.writer) != 0)
      continue;
    const auto rows =
        state.kind() == table_kind::map ? state.rows().dots().digest({id.writer, 0, id.number}) : 0;
    result[id.writer % groups] += hash_of({hash_of(id), rows});
  }
  return result;
}

std::vector<dot> vector_of(const std::vector<delta>& pages) {
  std::vector<dot> result;
  for (const auto& part : pages)
    result.insert(result.end(), part.vector.begin(), part.vector.end());
  return result;
}

/// Returns the live rows of a map that the sender of the pages covers and does not have.
rows_by_dot deleted_rows(const table_state& state, const version_vector& requested,
                         const std::vector<delta>& pages) {
  rows_by_dot result;
  const dot_index::visitor add = [&](const stored_row& item) {
    if (item.form != row_form::tombstone)
      result.emplace(item.id, &item);
  };
  // The audit has missed the unlisted writers, and the rows that were pushed after the request. The
  // pages list all that the sender has among those dots.
  for (const auto& [writer, number] : vector_of(pages))
    state.rows().dots().for_each({writer, requested.at(writer), number}, add);
  for (const auto& part : pages)
    for (std::size_t index = 0; index < part.rows.size() && !result.empty(); ++index)
      result.erase(part.rows[index].id);
  for (const auto& part : pages)
    for (const auto& range : part.removed)
      state.rows().dots().for_each(range, add);
  return result;
}

/// Returns the rows of a set or of counters that have expired by `stamp`.
rows_by_dot expired_rows(const table_state& state, std::uint64_t stamp) {
  rows_by_dot result;
  for (const auto& [writer, number] : state.vector().entries())
    state.rows().dots().for_each({writer, 0, number}, [&](const stored_row& item) {
      if (item.stamp <= stamp)
        result.emplace(item.id, &item);
    });
  return result;
}

void add_tombstones(const table_state& state, rows_by_dot& to) {
  for (const auto& [writer, number] : state.vector().entries())
    state.rows().dots().for_each({writer, 0, number}, [&](const stored_row& item) {
      if (item.form == row_form::tombstone)
        to.emplace(item.id, &item);
    });
}

expected<void> check_room(const table_state& state, const row_lists& lists,
                          const rows_by_dot& deleted, const std::vector<dot>& vector,
                          bool counts_tombstones = true) {
  const auto rows_max = with_headroom(state.limits().rows_max);
  const auto bytes_max = with_headroom(state.limits().bytes_max);
  const auto too_many = [](std::size_t count, std::size_t limit, const std::string& unit) {
    return fail(errc::limit_reached, "the table would have " + std::to_string(count) + " " + unit
                                         + "; expected at most " + std::to_string(limit));
  };
  auto rows = state.rows().size();
  auto bytes = state.node_bytes();
  for (const auto& id : vector)
    bytes += state.vector().at(id.writer) == 0 ? writer_bytes : 0;
  for (const auto* list : lists) {
    rows += list->size();
    bytes += list->bytes();
  }
  if (rows <= rows_max && bytes <= bytes_max)
    return {};
  // Only a table near its limit pays for looking up what the rows replace.
  std::set<const stored_row*> freed;
  const auto subtract = [&](const row& item) {
    --rows;
    bytes -= footprint(item);
  };
  for (const auto& [id, item] : deleted)
    freed.insert(item);
  for (const auto* list : lists) {
    for (const auto item : *list) {
      const bool is_covered = state.vector().covers(item.id);
      if (is_covered || (item.form == row_form::tombstone && !counts_tombstones))
        subtract(item);
      if (!is_covered)
        for (const auto* rival : displaced_by(state, item))
          freed.insert(rival);
    }
  }
  for (const auto* item : freed)
    subtract(item->view());
  if (rows > std::max(rows_max, state.rows().size()))
    return too_many(rows, rows_max, "rows");
  if (bytes > std::max(bytes_max, state.node_bytes()))
    return too_many(bytes, bytes_max, "bytes with the node's other tables");
  return {};
}

/// Returns the number of rows that were already covered, or have a stamp below `stamp_min`.
std::size_t merge_rows(table_state& state, const row_list& rows, std::uint64_t stamp_min) {
  std::size_t duplicates = 0;
  for (std::size_t index = 0; index < rows.size(); ++index) {
    state.rows().prefetch(rows, index);
    const auto item = rows[index];
    if (state.vector().covers(item.id) || item.stamp < stamp_min)
      ++duplicates;
    else
      merge_row(state, item);
  }
  return duplicates;
}

} // namespace

pull_request make_pull_request(const table_state& state, std::uint64_t pull) {
  const auto listed = listed_writers(state);
  const auto groups = std::min(state.vector().size() - listed.size(), listed.size());
  return {pull, listed.entries(), audit_of(state, listed), unlisted_digests(state, listed, groups)};
}

std::vector<delta> make_pages(const table_state& state, const pull_request& request) {
  std::vector<delta> pages(1);
  const auto open_page = [&]() -> delta& {
    return pages.back().bytes() < state.limits().batch_bytes ? pages.back() : pages.emplace_back();
  };
  const auto& dots = state.rows().dots();
  for (auto [range, digest] : request.audit) {
    range.through = std::min(range.through, state.vector().at(range.writer));
    if (range.after < range.through && dots.digest(range) != digest)
      for (const auto& gap : dots.gaps(range))
        open_page().removed.push_back(gap);
  }
  const version_vector theirs{request.vector};
  auto ahead = state.vector().ahead_of(theirs);
  // The requester gets all that the unlisted writers have, unless their group's digests agree.
  const auto digests = unlisted_digests(state, theirs, request.unlisted.size());
  std::erase_if(ahead, [&](dot id) {
    return !digests.empty() && theirs.at(id.writer) == 0
           && digests[id.writer % digests.size()] == request.unlisted[id.writer % digests.size()];
  });
  for (const auto& [writer, number] : ahead)
    dots.for_each({writer, theirs.at(writer), number},
                  [&](const stored_row& item) { open_page().rows.add(item.view()); });
  for (const auto& id : ahead)
    open_page().vector.push_back(id);
  pages.back().highest_version = state.highest_version();
  pages.back().expired_through = state.expired_through();
  pages.back().pruned_through = state.pruned_through();
  for (const auto& [writer, number] : request.vector)
    if (const auto own = state.vector().at(writer); own < number)
      pages.back().behind.push_back({writer, own, number});
  return pages;
}

std::vector<dot_range> unknown_to_responder(const table_state& state,
                                            const version_vector& requested,
                                            const std::vector<delta>& pages) {
  if (requested.size() > 0)
    return pages.back().behind;
  const version_vector theirs{vector_of(pages)};
  std::vector<dot_range> result;
  for (const auto& [writer, number] : state.vector().ahead_of(theirs))
    result.push_back({writer, theirs.at(writer), number});
  return result;
}

std::vector<const stored_row*> possibly_erased(const table_state& state,
                                               const std::vector<dot_range>& unknown,
                                               const std::vector<delta>& pages) {
  std::map<std::string_view, const stored_row*> by_key;
  for (const auto& range : unknown)
    state.rows().dots().for_each(range, [&](const stored_row& item) {
      if (item.form == row_form::value && item.stamp <= pages.back().pruned_through)
        by_key.emplace(item.key(), &item);
    });
  for (const auto& part : pages)
    for (std::size_t index = 0; index < part.rows.size() && !by_key.empty(); ++index)
      by_key.erase(part.rows[index].key);
  std::vector<const stored_row*> result;
  result.reserve(by_key.size());
  for (const auto& [key, item] : by_key)
    result.push_back(item);
  return result;
}

bool covers_its_rows(const std::vector<delta>& pages) {
  const version_vector vector{vector_of(pages)};
  for (const auto& part : pages)
    for (const auto item : part.rows)
      if (!vector.covers(item.id))
        return false;
  return true;
}

expected<std::size_t> apply_pages(table_state& state, const version_vector& requested,
                                  const std::vector<delta>& pages, unix_time responder_wall) {
  assert(!pages.empty());
  row_lists lists;
  for (const auto& part : pages)
    lists.push_back(&part.rows);
  const bool is_map = state.kind() == table_kind::map;
  const auto vector = vector_of(pages);
  auto deleted = is_map ? deleted_rows(state, requested, pages) : rows_by_dot{};
  auto room = check_room(state, lists, deleted, vector);
  if (!room && !is_map) {
    // An old disk may be full of rows that the responder has dropped.
    deleted = expired_rows(state, pages.back().expired_through);
    room = check_room(state, lists, deleted, vector);
  } else if (!room) {
    // No tombstone is pruned before this replica has it. Each writer's limit bounds their number.
    auto uncounted = deleted;
    add_tombstones(state, uncounted);
    room = check_room(state, lists, uncounted, vector, false);
  }
  if (!room)
    return tl::unexpected{std::move(room.error())};
  // Removing first keeps a deleted row from defeating a row that the sender still has.
  for (const auto& [id, item] : deleted)
    state.remove(*item);
  // Replicas that have pruned a writer would otherwise hand its expired rows back and forth.
  const auto stamp_min =
      is_map ? 0 : std::min(state.expired_through(), to_stamp(responder_wall)) + 1;
  std::size_t pulled = 0;
  for (const auto* list : lists)
    pulled += list->size();
  state.reserve(pulled);
  std::size_t duplicates = 0;
  for (const auto* list : lists)
    duplicates += merge_rows(state, *list, stamp_min);
  for (const auto& part : pages)
    state.advance(part);
  return duplicates;
}

bool can_apply(const table_state& state, const push& batch) {
  return state.vector().covers({batch.range.writer, batch.range.after})
         && state.vector().covers(batch.dependencies);
}

expected<std::size_t> apply_push(table_state& state, const push& batch) {
  assert(can_apply(state, batch));
  const dot last{batch.range.writer, batch.range.through};
  if (auto room = check_room(state, {&batch.rows}, {}, {last}); !room)
    return tl::unexpected{std::move(room.error())};
  const auto duplicates = merge_rows(state, batch.rows, 0);
  state.advance(last);
  return duplicates;
}

} // namespace caf_gossip::data
