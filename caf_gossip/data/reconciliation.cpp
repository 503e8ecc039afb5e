#include "caf_gossip/data/reconciliation.hpp"

#include <algorithm>
#include <cassert>
#include <map>
#include <set>
#include <string>

#include "caf_gossip/data/row_rules.hpp"

namespace caf_gossip::data {

namespace {

/// An audit sends about 14 bytes for each range, and a differing range at most 3 for each row.
constexpr std::size_t audit_range_rows = 1024;

using row_lists = std::vector<const row_list*>;
using rows_by_dot = std::map<dot, const stored_row*>;

std::vector<range_digest> audit_of(const table_state& state) {
  if (state.kind() != table_kind::map)
    return {};
  return state.rows().dots().partition(audit_range_rows);
}

/// Returns the live rows of a map that the sender of the pages covers and does not have.
rows_by_dot deleted_rows(const table_state& state, const version_vector& requested,
                         const std::vector<delta>& pages) {
  rows_by_dot result;
  if (state.kind() != table_kind::map)
    return result;
  const dot_index::visitor add = [&](const stored_row& item) {
    if (item.form != row_form::tombstone)
      result.emplace(item.id, &item);
  };
  // The audit has missed the rows that were pushed after the request. The pages list all that the
  // sender has among those dots.
  for (const auto& [writer, number] : pages.back().vector)
    state.rows().dots().for_each({writer, requested.at(writer), number}, add);
  for (const auto& part : pages)
    for (std::size_t index = 0; index < part.rows.size() && !result.empty(); ++index)
      result.erase(part.rows[index].id);
  for (const auto& part : pages)
    for (const auto& range : part.removed)
      state.rows().dots().for_each(range, add);
  return result;
}

expected<void> check_room(const table_state& state, const row_lists& lists,
                          const rows_by_dot& deleted, const std::vector<dot>& vector) {
  const auto rows_max = with_headroom(state.limits().rows_max);
  const auto bytes_max = with_headroom(state.limits().bytes_max);
  const auto writers_max = with_headroom(state.limits().writers_max);
  const auto too_many = [](std::size_t count, std::size_t limit, const std::string& unit) {
    return fail(errc::limit_reached, "the table would have " + std::to_string(count) + " " + unit
                                         + "; expected at most " + std::to_string(limit));
  };
  auto writers = state.vector().size();
  for (const auto& id : vector)
    writers += state.vector().at(id.writer) == 0 ? 1U : 0U;
  if (writers > std::max(writers_max, state.vector().size()))
    return too_many(writers, writers_max, "writers");
  auto rows = state.rows().size();
  auto bytes = state.rows().bytes();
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
      if (state.vector().covers(item.id))
        subtract(item);
      else if (const auto* rival = rival_of(state, item))
        freed.insert(rival);
    }
  }
  for (const auto* item : freed)
    subtract(item->view());
  if (rows > std::max(rows_max, state.rows().size()))
    return too_many(rows, rows_max, "rows");
  if (bytes > std::max(bytes_max, state.rows().bytes()))
    return too_many(bytes, bytes_max, "bytes");
  return {};
}

/// Returns the number of rows that were already covered.
std::size_t merge_rows(table_state& state, const row_list& rows) {
  std::size_t duplicates = 0;
  for (const auto item : rows) {
    if (state.vector().covers(item.id))
      ++duplicates;
    else
      merge_row(state, item);
  }
  return duplicates;
}

} // namespace

pull_request make_pull_request(const table_state& state, std::uint64_t pull) {
  return {pull, state.vector().entries(), audit_of(state)};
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
  for (const auto& [writer, number] : ahead)
    dots.for_each({writer, theirs.at(writer), number},
                  [&](const stored_row& item) { open_page().rows.add(item.view()); });
  pages.back().vector = std::move(ahead);
  pages.back().highest_version = state.highest_version();
  pages.back().expired_through = state.expired_through();
  return pages;
}

bool covers_its_rows(const std::vector<delta>& pages) {
  const version_vector vector{pages.back().vector};
  for (const auto& part : pages)
    for (const auto item : part.rows)
      if (!vector.covers(item.id))
        return false;
  return true;
}

expected<std::size_t> apply_pages(table_state& state, const version_vector& requested,
                                  const std::vector<delta>& pages) {
  assert(!pages.empty());
  row_lists lists;
  for (const auto& part : pages)
    lists.push_back(&part.rows);
  const auto deleted = deleted_rows(state, requested, pages);
  if (auto room = check_room(state, lists, deleted, pages.back().vector); !room)
    return tl::unexpected{std::move(room.error())};
  // Removing first keeps a deleted row from defeating a row that the sender still has.
  for (const auto& [id, item] : deleted)
    state.remove(*item);
  std::size_t duplicates = 0;
  for (const auto* list : lists)
    duplicates += merge_rows(state, *list);
  state.advance(pages.back());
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
  const auto duplicates = merge_rows(state, batch.rows);
  state.advance(last);
  return duplicates;
}

} // namespace caf_gossip::data
