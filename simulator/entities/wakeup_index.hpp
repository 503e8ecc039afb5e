/// The index of wake times of a table in memory, for the stores of simulations and tests.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::test {

/// Like a database, it knows only the shard and the wake time that a write has named.
class wakeup_index {
public:
  void apply(const store_write& write) {
    if (write.wake_at == no_wake)
      rows_.erase(write.key);
    else
      rows_[write.key] = {write.shard, write.wake_at};
  }

  [[nodiscard]] std::vector<wakeup> select(const wakeup_query& query) const {
    std::vector<wakeup> page;
    for (const auto& [key, row] : rows_)
      if (row.wake_at >= query.from && row.wake_at <= query.until && query.shards[row.shard]
          && (row.wake_at > query.from || !query.after_key || key > *query.after_key))
        page.push_back({row.wake_at, key});
    std::ranges::stable_sort(page, {}, &wakeup::wake_at);
    page.resize(std::min(page.size(), query.limit));
    return page;
  }

private:
  struct indexed_row {
    std::size_t shard = 0;
    wake_time wake_at = no_wake;
  };

  std::map<std::string, indexed_row> rows_;
};

} // namespace caf_gossip::test
