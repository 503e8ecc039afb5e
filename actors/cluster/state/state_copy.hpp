/// Long reads of the shared state. They hold its lock for one page at a time, so they delay neither
/// writers nor the failure detection.
///
/// A copy of several pages is no snapshot. It has each entry that has not changed during the call.
/// Any other entry is missing, or has one of the values that it had during the call.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/cluster/state/shared_gossiper.hpp"

namespace caf_gossip {

/// Calls `visit` outside the lock with each page behind `after`, until it returns false. Returns
/// where the next page begins; nothing after the last page.
std::optional<entry_name>
visit_pages(const shared_gossiper& state, const entry_query& query, entry_name after,
            const std::function<bool(std::vector<gossip_update>&)>& visit);

/// Calls `visit` outside the lock, by owner and key.
void visit_entries(const shared_gossiper& state, const entry_query& query,
                   const std::function<void(gossip_update&)>& visit);

[[nodiscard]] std::vector<gossip_update> copy_entries(const shared_gossiper& state,
                                                      const entry_query& query);

// These have the results and errors of `gossiper::get_map_keys` and `gossiper::get_merged_map`.

[[nodiscard]] expected<std::vector<std::string>> copy_map_keys(const shared_gossiper& state,
                                                               std::string_view key);
[[nodiscard]] expected<merged_map> copy_merged_map(const shared_gossiper& state,
                                                   std::string_view key);

} // namespace caf_gossip
