#include "actors/stores/sql/inbox_paging.hpp"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <utility>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

namespace {

ranged_mark mark_of_one(const mark_change& change) {
  ranged_mark mark{&change, change.id->position, change.id->position};
  if (const auto& failure = change.failure) {
    mark.sets_attempts = true;
    mark.attempts = failure->attempts;
    mark.evidence = failure->evidence;
    mark.last_error = beginning_of(failure->text, message_failure::text_bytes_max);
  }
  return mark;
}

/// Handles one page of the first inboxes, and queues those again that have more.
expected<void> mark_parked_page(transactional_store& store, std::deque<ranged_mark>& pending,
                                const mark_writer& write) {
  constexpr std::size_t rows_max = 2048;
  std::vector<count_query> queries(std::min(pending.size(), rows_max / 8));
  for (std::size_t index = 0; index < queries.size(); ++index)
    queries[index] = {pending[index].change->receiver, pending[index].first - 1,
                      rows_max / queries.size()};
  return store.count_inboxes(queries).and_then([&](const std::vector<inbox_count>& counts) {
    std::vector<ranged_mark> page;
    for (const auto& count : counts) {
      auto mark = pending.front();
      pending.pop_front();
      mark.last = count.resume_after.value_or(INT64_MAX);
      if (count.size.parked > 0)
        page.push_back(mark);
      if (count.resume_after)
        pending.emplace_back(mark).first = mark.last + 1;
    }
    return page.empty() ? expected<void>{} : write(page);
  });
}

} // namespace

expected<std::vector<std::vector<inbox_message>>>
load_inboxes_of(transactional_store& store, std::span<const inbox_query> queries,
                inbox_limits limits) {
  std::vector<inbox_query> unbounded(queries.size());
  std::ranges::transform(queries, unbounded.begin(), [](const inbox_query& query) {
    return inbox_query{
        .receiver = query.receiver, .skipped_senders = query.skipped_senders, .rows_max = SIZE_MAX};
  });
  return store.read_inboxes(unbounded, limits).map([](std::vector<inbox_page> pages) {
    std::vector<std::vector<inbox_message>> inboxes(pages.size());
    for (std::size_t index = 0; index < pages.size(); ++index)
      for (auto& message : pages[index].messages)
        if (message.mark != message_mark::parked) // A page includes the parked events.
          inboxes[index].push_back(std::move(message));
    return inboxes;
  });
}

expected<std::vector<inbox_size>> count_messages_of(transactional_store& store,
                                                    std::span<const row_id> receivers) {
  std::vector<count_query> queries(receivers.size());
  std::ranges::transform(receivers, queries.begin(), [](const row_id& receiver) {
    return count_query{receiver, 0, SIZE_MAX};
  });
  return store.count_inboxes(queries).map([](const std::vector<inbox_count>& counts) {
    std::vector<inbox_size> sizes(counts.size());
    std::ranges::transform(counts, sizes.begin(), &inbox_count::size);
    return sizes;
  });
}

expected<std::vector<std::vector<std::string>>>
list_receivers_of(transactional_store& store, std::span<const receiver_query> queries) {
  std::vector<std::vector<std::string>> lists;
  for (const auto& wanted : queries) {
    auto& keys = lists.emplace_back();
    receiver_query query{wanted.type, wanted.shards, wanted.after_key};
    do {
      auto pages = store.scan_receivers({&query, 1});
      if (!pages)
        return tl::unexpected<error>{pages.error()};
      for (auto& receiver : pages->front().receivers)
        if (keys.size() < wanted.limit)
          keys.push_back(std::move(receiver.key));
      query.after_key = pages->front().resume_after;
    } while (query.after_key && keys.size() < wanted.limit);
  }
  return lists;
}

expected<void> mark_in_pages(transactional_store& store, std::span<const mark_change> changes,
                             const mark_writer& write) {
  std::vector<ranged_mark> single;
  std::deque<ranged_mark> pending;
  for (const auto& change : changes)
    if (change.id)
      single.push_back(mark_of_one(change));
    else
      pending.push_back({.change = &change, .first = 1, .sets_attempts = true});
  while (!pending.empty())
    if (auto done = mark_parked_page(store, pending, write); !done)
      return done;
  return single.empty() ? expected<void>{} : write(single);
}

} // namespace caf_gossip::detail
