/// The query for wake times over a table in memory, for the stores of simulations and tests.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::test {

[[nodiscard]] inline std::vector<wakeup>
select_wakeups(const std::map<std::string, stored_state>& rows, const wakeup_query& query,
               std::size_t shards) {
  std::vector<wakeup> found;
  for (const auto& [key, row] : rows) {
    const auto time = wake_times_of(row.state).stored();
    if (time >= query.from && time <= query.until && query.shards[shard_of(key, shards)]
        && (time > query.from || !query.after_key || key > *query.after_key))
      found.push_back({time, key});
  }
  std::ranges::stable_sort(found, {}, &wakeup::wake_at);
  found.resize(std::min(found.size(), query.limit));
  return found;
}

} // namespace caf_gossip::test
