#include "actors/entities/admin/delivery_summary.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

namespace caf_gossip::detail {

entity_stats total_backlog(const std::vector<entity_stats>& hosts, const std::string& type) {
  entity_stats sum;
  for (const auto& host : hosts) {
    if (host.kind != type)
      continue;
    for (const auto field : {&entity_stats::inbox_messages, &entity_stats::parked_messages,
                             &entity_stats::delayed_messages, &entity_stats::suspected_messages,
                             &entity_stats::delivered_per_minute, &entity_stats::scan_failing})
      sum.*field += host.*field;
    sum.inbox_age_seconds = std::max(sum.inbox_age_seconds, host.inbox_age_seconds);
  }
  return sum;
}

std::string backlog_figures(const entity_stats& backlog) {
  const auto tenths_per_second = (backlog.delivered_per_minute + 3) / 6;
  return " [whole type: " + std::to_string(backlog.inbox_messages) + " waiting, "
         + (backlog.inbox_messages > 0
                ? "oldest " + std::to_string(backlog.inbox_age_seconds) + " s, "
                : "")
         + std::to_string(backlog.parked_messages) + " parked, "
         + std::to_string(tenths_per_second / 10) + "." + std::to_string(tenths_per_second % 10)
         + " delivered/s]";
}

std::vector<finding> summarize_deliveries(const std::vector<finding>& published,
                                          const std::vector<entity_stats>& hosts) {
  struct merged_cause {
    std::size_t index = 0;
    std::size_t other_hosts = 0;
  };
  std::map<std::pair<std::string, std::string>, merged_cause> causes;
  std::vector<finding> result;
  for (const auto& found : published) {
    if (found.delivery_cause.empty()) {
      result.push_back(found);
      // Each paused host needs its own command, so these findings are not merged.
      if (found.advice == paused_wakeups_advice)
        if (const auto backlog = total_backlog(hosts, found.type); backlog.inbox_messages > 0)
          result.back().what += "; durable messages wait too" + backlog_figures(backlog);
      continue;
    }
    const auto [cause, is_new] =
        causes.try_emplace({found.type, found.delivery_cause}, merged_cause{result.size()});
    if (is_new)
      result.push_back(found);
    else
      ++cause->second.other_hosts;
    // A shorter text may lack the example.
    if (auto& kept = result[cause->second.index]; found.what.size() > kept.what.size())
      kept = found;
  }
  for (const auto& [key, cause] : causes) {
    auto& kept = result[cause.index];
    if (cause.other_hosts > 0)
      kept.what += "; also on " + std::to_string(cause.other_hosts)
                   + (cause.other_hosts == 1 ? " other host" : " other hosts");
    kept.what += backlog_figures(total_backlog(hosts, kept.type));
  }
  return result;
}

} // namespace caf_gossip::detail
