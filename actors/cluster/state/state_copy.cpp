#include "actors/cluster/state/state_copy.hpp"

#include <chrono>
#include <thread>
#include <utility>

namespace caf_gossip {

namespace {

/// The lock is not fair, so a thread that waits for it needs this long to wake up and take it.
constexpr std::chrono::microseconds pause_between_pages{100};

/// A stop empties the store, and so may have cut the copy short.
template <class Copy>
expected<Copy> if_still_running(const shared_gossiper& state, Copy copy) {
  return state.read([](const gossiper& core) { return core.require_running(); }).map([&] {
    return std::move(copy);
  });
}

} // namespace

std::optional<entry_name>
visit_pages(const shared_gossiper& state, const entry_query& query, entry_name after,
            const std::function<bool(std::vector<gossip_update>&)>& visit) {
  for (;; std::this_thread::sleep_for(pause_between_pages)) {
    auto page =
        state.read([&](const gossiper& core) { return core.store().read_page(query, after); });
    if (!visit(page.entries) || !page.end)
      return std::move(page.end);
    after = std::move(*page.end);
  }
}

void visit_entries(const shared_gossiper& state, const entry_query& query,
                   const std::function<void(gossip_update&)>& visit) {
  visit_pages(state, query, {}, [&](std::vector<gossip_update>& entries) {
    for (auto& entry : entries)
      visit(entry);
    return true;
  });
}

std::vector<gossip_update> copy_entries(const shared_gossiper& state, const entry_query& query) {
  std::vector<gossip_update> entries;
  visit_entries(state, query, [&](gossip_update& entry) { entries.push_back(std::move(entry)); });
  return entries;
}

expected<std::vector<std::string>> copy_map_keys(const shared_gossiper& state,
                                                 std::string_view key) {
  std::vector<std::string> map_keys;
  visit_entries(state, {.key = key, .is_own_only = true}, [&](gossip_update& entry) {
    if (entry.map_key)
      map_keys.push_back(std::move(*entry.map_key));
  });
  return if_still_running(state, std::move(map_keys));
}

expected<merged_map> copy_merged_map(const shared_gossiper& state, std::string_view key) {
  merged_map merged;
  visit_entries(state, {key}, [&](gossip_update& entry) {
    if (entry.map_key)
      merged[std::move(*entry.map_key)].emplace(std::move(entry.member_id), std::move(entry.value));
  });
  return if_still_running(state, std::move(merged));
}

} // namespace caf_gossip
