#include "actors/stores/feed/feed_store.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "actors/stores/feed/feed_slice.hpp"
#include "actors/stores/feed/follower_table.hpp"
#include "actors/stores/sql/feed_tables.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"

namespace caf_gossip::detail {

namespace {

constexpr auto feed_rows_max = static_cast<std::int64_t>(feed_store::rows_max);

} // namespace

feed_store::feed_store(transactional_store& store, std::shared_ptr<feed_tables> tables)
    : store_(&store), tables_(std::move(tables)) {}

expected<feed_store> feed_store::of(entity_store* store) {
  auto* transactional = dynamic_cast<transactional_store*>(store);
  auto* batching = dynamic_cast<batching_store*>(store);
  if (auto tables = batching != nullptr ? batching->feed() : nullptr;
      tables && transactional != nullptr)
    return feed_store{*transactional, std::move(tables)};
  return fail(errc::invalid_argument, "the event feed needs a postgres_store or an sqlite_store");
}

expected<void> feed_store::prepare() const {
  return tables_->prepare_feed();
}

expected<feed_progress> feed_store::number() const {
  constexpr std::size_t counted_max = 1U << 17U; // More would not lengthen the first deadline.
  const count_query query{feed_receiver(), 0, counted_max};
  return store_->count_inboxes({&query, 1}).and_then([&](const std::vector<inbox_count>& counts) {
    const auto pending = counts.front().size.waiting + counts.front().size.parked;
    return pending == 0 ? feed_progress{} : tables_->number_events(pending);
  });
}

expected<feed_page> feed_store::read(std::optional<feed_cursor> after, const feed_filter& filter,
                                     std::size_t limit) const {
  if (limit == 0)
    return fail(errc::invalid_argument, "the limit of a page of events must be 1 or more");
  feed_page page;
  std::size_t bytes = 0;
  for (feed_range range{after.value_or(feed_cursor{}).position, INT64_MAX, limit};;) {
    auto slice = read_feed_slice(*tables_, range, filter);
    if (!slice)
      return tl::unexpected<error>{slice.error()};
    if (const auto valid = after ? slice->check(*after) : expected<void>{}; !valid)
      return tl::unexpected<error>{valid.error()};
    std::ranges::move(slice->events, std::back_inserter(page.events));
    bytes += slice->bytes;
    const bool is_full = page.events.size() >= limit || bytes >= bytes_max;
    if (!slice->is_complete) {
      page.next = page.events.back().cursor;
      range.last = is_full ? slice->batch_end : range.last;
    } else if (range.last == INT64_MAX) {
      page.next = slice->head;
    } else {
      page.next.position = range.last; // The events of a batch have one stamp.
    }
    page.has_more = page.next != slice->head;
    if (!page.has_more || page.next.position == range.last || bytes >= page_bytes_max)
      return page;
    after = page.next;
    range = {page.next.position, range.last, is_full ? rows_max : limit - page.events.size()};
  }
}

expected<feed_page> feed_store::tail(const feed_filter& filter, std::size_t limit) const {
  return read_feed_slice(*tables_, {.limit = limit, .is_from_end = true}, filter)
      .map([](feed_slice slice) {
        return feed_page{std::move(slice.events), slice.head};
      });
}

expected<feed_cursor> feed_store::cursor_at(std::int64_t position) const {
  return read_feed_slice(*tables_, {position}).and_then([&](const feed_slice& slice) {
    return slice.cursor_at(position);
  });
}

expected<feed_status> feed_store::status() const {
  auto followers = follower_table{*this}.list_active();
  const auto stored = followers.and_then([this](const auto&) { return load_timeline(); });
  // The head is read last, so that no follower is ahead of it.
  const auto slice = stored.and_then([this](const auto&) { return read_feed_slice(*tables_, {}); });
  if (!slice)
    return tl::unexpected<error>{slice.error()};
  // An event from a clock that was ahead does not hide the lag.
  for (auto& follower : *followers)
    if (*stored && follower.lag_ms)
      follower.lag_ms =
          std::max(*follower.lag_ms, (*stored)->timeline.age_of(follower.read_up_to + 1).count());
  std::ranges::sort(*followers, {}, &feed_follower::name);
  return feed_status{slice->exists, slice->start, slice->head, std::move(*followers)};
}

expected<std::optional<stored_timeline>> feed_store::load_timeline() const {
  return tables_->execute({feed_query::read_note, {timeline_note}})
      .map([](const feed_result& notes) -> std::optional<stored_timeline> {
        if (notes.empty())
          return std::nullopt;
        const auto& note = notes.front();
        const std::chrono::milliseconds now{note[note_column::position].integer};
        return stored_timeline{{now, note[note_column::text].bytes},
                               note[note_column::stamp].integer};
      });
}

expected<void> feed_store::save_timeline(const feed_timeline& timeline,
                                         std::chrono::milliseconds replaced) const {
  return tables_
      ->execute({feed_query::write_timeline,
                 {timeline_note, timeline.now().count(), timeline.encode(), replaced.count()}})
      .map([](const feed_result&) {});
}

expected<feed_progress> feed_store::expire(std::int64_t last) const {
  const auto rows = tables_->execute({feed_query::expiry_bounds});
  if (!rows || rows->empty())
    return rows.map([](const feed_result&) { return feed_progress{}; });
  const auto& bounds = rows->front();
  const auto start = bounds[expiry_column::start_position].integer;
  last = std::min({last, start + feed_rows_max, bounds[expiry_column::before_head].integer});
  if (const auto& needed = bounds[expiry_column::before_unread]; !needed.is_null)
    last = std::min(last, needed.integer);
  if (last <= start)
    return feed_progress{};
  return tables_
      ->execute({feed_query::expire_events, {bounds[expiry_column::version].integer, start, last}})
      .map([](const feed_result& deleted) {
        return feed_progress{deleted.size(), deleted.size() == rows_max};
      });
}

expected<void> feed_store::erase(const std::string& type, std::chrono::milliseconds grace,
                                 const std::atomic<bool>& is_cancelled,
                                 purge_result& outcome) const {
  if (const auto slice = read_feed_slice(*tables_, {}); !slice || !slice->exists)
    return slice.map([](const feed_slice&) {});
  if (const auto numbered = number(); !numbered)
    return tl::unexpected<error>{numbered.error()};
  for (std::int64_t after = 0; !is_cancelled;) {
    const auto rows =
        tables_->execute({feed_query::erasure_bound, {type, grace.count(), after, feed_rows_max}});
    if (!rows)
      return tl::unexpected<error>{rows.error()};
    if (rows->empty() || rows->front()[erasure_column::last_deletion].is_null)
      break;
    const auto version = rows->front()[erasure_column::version].integer;
    const auto last = rows->front()[erasure_column::last_deletion].integer;
    // The deletions go last, so that the next purge can complete an interrupted erasure.
    for (const std::int64_t is_deletion : {0, 1}) {
      const feed_statement request{feed_query::erase_events,
                                   {type, after, last, feed_rows_max, version, is_deletion}};
      const auto erased = repeat_feed_write(*tables_, request, is_cancelled);
      if (!erased)
        return tl::unexpected<error>{erased.error()};
      outcome.erased_events += *erased;
    }
    after = last;
  }
  return tables_->execute({feed_query::unread_deletions, {type, grace.count(), "fd"}})
      .map([&](const feed_result& counts) {
        for (const auto& count : counts) // A deletion can be in the feed and in several inboxes.
          outcome.unread_deletions =
              std::max(outcome.unread_deletions, static_cast<std::size_t>(count.value().integer));
      });
}

expected<std::vector<searched_row>> feed_store::list_sources(const std::string& type,
                                                             std::int64_t after) const {
  return tables_->execute({feed_query::event_sources, {type, after, feed_rows_max}})
      .map([&](const feed_result& rows) {
        std::vector<searched_row> events;
        for (const auto& row : rows) {
          const auto& key = row[source_column::key];
          events.push_back({.owner = key.is_null ? row_id{} : row_id{type, key.bytes},
                            .position = row[source_column::position].integer});
        }
        std::ranges::sort(events, {}, &searched_row::position);
        return events;
      });
}

expected<std::vector<searched_row>>
feed_store::list_follower_entities(const std::string& type) const {
  return tables_->execute({feed_query::follower_entities, {type}})
      .map([&](const feed_result& rows) {
        std::vector<searched_row> followers;
        for (const auto& row : rows)
          followers.push_back({{type, row.value().bytes}});
        return followers;
      });
}

} // namespace caf_gossip::detail
