// The bounded reads, for stores that do not implement them.
#include "caf_gossip/transactional_store.hpp"

#include <algorithm>
#include <utility>

#include "actors/stores/monitored_call.hpp"
#include "actors/stores/page_filler.hpp"

namespace caf_gossip {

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
      .map([&](std::vector<std::vector<inbox_message>> inboxes) {
        std::vector<inbox_page> pages(queries.size());
        for (std::size_t index = 0, counted = 0; index < pages.size(); ++index) {
          if (queries[index].with_parked && (*sizes)[counted++].parked > 0)
            continue;
          page_filler filler{queries[index], limits, pages[index]};
          for (auto& message : inboxes[index])
            if (filler.reserve(message.payload.size()))
              pages[index].messages.push_back(std::move(message));
          pages[index].has_more = !inboxes[index].empty(); // The limit on bytes can end any page.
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
