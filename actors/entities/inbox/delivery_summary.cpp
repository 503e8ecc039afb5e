#include "actors/entities/inbox/delivery_summary.hpp"

#include <algorithm>

namespace caf_gossip::detail {

entity_census total_backlog(const std::vector<entity_census>& hosts, const std::string& type) {
  entity_census sum;
  for (const auto& host : hosts) {
    if (host.kind != type)
      continue;
    for (const auto field : {&entity_census::inbox_messages, &entity_census::parked_messages,
                             &entity_census::delayed_messages, &entity_census::suspected_messages,
                             &entity_census::delivered_per_minute, &entity_census::scan_failing})
      sum.*field += host.*field;
    sum.inbox_age_seconds = std::max(sum.inbox_age_seconds, host.inbox_age_seconds);
  }
  return sum;
}

std::string backlog_figures(const entity_census& backlog) {
  const auto tenths_per_second = (backlog.delivered_per_minute + 3) / 6;
  return std::to_string(backlog.inbox_messages) + " waiting, "
         + (backlog.inbox_messages > 0
                ? "oldest " + std::to_string(backlog.inbox_age_seconds) + " s, "
                : "")
         + std::to_string(backlog.parked_messages) + " parked, "
         + std::to_string(tenths_per_second / 10) + "." + std::to_string(tenths_per_second % 10)
         + " delivered/s";
}

} // namespace caf_gossip::detail
