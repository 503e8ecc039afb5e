// The bounded reads, for stores that do not implement them.
#include "caf_gossip/transactional_store.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

#include "actors/stores/monitored_call.hpp"
#include "actors/stores/page_filler.hpp"

namespace caf_gossip {

namespace {

using inbox_list = std::vector<std::vector<inbox_message>>;

/// Replaces the messages of the queries that have a `from_position`. It loads their whole inboxes.
expected<inbox_list> apply_from_positions(transactional_store& store,
                                          std::span<const inbox_query> queries,
                                          inbox_list inboxes) {
  std::map<row_id, expected<inbox_list>> whole;
  for (std::size_t index = 0; index < queries.size(); ++index) {
    const auto& query = queries[index];
    if (!query.from_position)
      continue;
    const auto [loaded, is_new] = whole.try_emplace(query.receiver);
    if (is_new)
      loaded->second = with_count(store.load_inboxes({&query, 1}, {INT32_MAX, INT32_MAX}), 1);
    if (!loaded->second)
      return loaded->second;
    inboxes[index].clear();
    for (const auto& message : loaded->second->front())
      if (message.id.position >= *query.from_position && inboxes[index].size() < query.rows_max)
        inboxes[index].push_back(message);
  }
  return inboxes;
}

} // namespace

expected<std::vector<inbox_page>>
transactional_store::read_inboxes(std::span<const inbox_query> queries, inbox_limits limits) {
  std::vector<row_id> ordered;
  inbox_limits widest{0, 0};
  for (const auto& query : queries) {
    const auto own = query.limits.value_or(limits);
    widest = {std::max(widest.messages, std::min(own.messages, query.rows_max)),
              std::max(widest.bytes, own.bytes)};
    if (query.with_parked)
      ordered.push_back(query.receiver);
  }
  // Counting later would miss a message that is resumed between the two calls.
  const auto sizes = ordered.empty() ? std::vector<inbox_size>{}
                                     : with_count(count_messages(ordered), ordered.size());
  if (!sizes)
    return tl::unexpected<error>{sizes.error()};
  return with_count(load_inboxes(queries, widest), queries.size())
      .and_then([&](inbox_list inboxes) {
        return apply_from_positions(*this, queries, std::move(inboxes));
      })
      .map([&](inbox_list inboxes) {
        std::vector<inbox_page> pages(queries.size());
        for (std::size_t index = 0, counted = 0; index < pages.size(); ++index) {
          if (queries[index].with_parked && (*sizes)[counted++].parked > 0)
            continue;
          page_filler filler{queries[index], limits, pages[index]};
          for (auto& message : inboxes[index])
            if (filler.reserve(message.payload.size()))
              pages[index].messages.push_back(std::move(message));
          if (!queries[index].from_position) // The limit on bytes can end any other page.
            pages[index].has_more = !inboxes[index].empty();
        }
        return pages;
      });
}

expected<std::vector<inbox_count>>
transactional_store::count_inboxes(std::span<const count_query> queries) {
  std::vector<row_id> receivers(queries.size());
  std::ranges::transform(queries, receivers.begin(), &count_query::receiver);
  return count_messages(receivers).map([](const std::vector<inbox_size>& sizes) {
    std::vector<inbox_count> counts(sizes.size());
    for (std::size_t index = 0; index < sizes.size(); ++index)
      counts[index].size = sizes[index];
    return counts;
  });
}

expected<std::vector<receiver_page>>
transactional_store::scan_receivers(std::span<const receiver_query> queries) {
  return with_count(list_receivers(queries), queries.size())
      .map([&](const std::vector<std::vector<std::string>>& keys) {
        std::vector<receiver_page> pages(keys.size());
        for (std::size_t index = 0; index < keys.size(); ++index) {
          for (const auto& key : keys[index])
            pages[index].receivers.push_back({key});
          if (!keys[index].empty() && keys[index].size() >= queries[index].limit)
            pages[index].resume_after = keys[index].back();
        }
        return pages;
      });
}

} // namespace caf_gossip
