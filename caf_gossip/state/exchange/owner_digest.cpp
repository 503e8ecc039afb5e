#include "caf_gossip/state/exchange/owner_digest.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip::detail {

bool is_worth_a_digest(const gossip_state& delta) {
  // Their entries take about twice the bytes of the additional request and response.
  constexpr std::ptrdiff_t members_min = 8;
  const auto has_values = [](const auto& member) {
    return std::ranges::any_of(member.second.entries, [](const auto& entry) {
      return entry.first != heartbeat_key && !entry.second.removed;
    });
  };
  return std::ranges::count_if(delta.members, has_values) >= members_min;
}

std::vector<hash_range> owner_digest(const state_store& store, const gossip_state& delta) {
  std::vector<hash_range> digest;
  for (const auto& [id, state] : delta.members)
    if (digest.size() < state_question::ranges_max)
      digest.push_back(store.range_of(id));
  std::ranges::sort(digest, {}, &hash_range::first);
  digest.erase(std::unique(digest.begin(), digest.end()), digest.end()); // Members may share one.
  return digest;
}

void remove_confirmed(gossip_state& delta, const state_store& store,
                      const std::vector<hash_range>& digest, const state_findings& findings) {
  const auto& different = findings.different;
  // A message with entries always has some of its sender.
  const auto own = delta.members.find(store.self());
  auto sender = own == delta.members.end() ? gossip_state::member{} : own->second;
  if (sender.entries.contains(std::string{heartbeat_key}))
    std::erase_if(sender.entries, [](const auto& entry) { return entry.first != heartbeat_key; });
  for (auto& [id, state] : delta.members)
    if (const auto range = store.range_of(id);
        std::ranges::find(digest, range) != digest.end()
        && std::ranges::find(different, range.first, &hash_range::first) == different.end())
      std::erase_if(state.entries, [](const auto& entry) { return !entry.second.removed; });
  std::erase_if(delta.members, [](const auto& member) { return member.second.entries.empty(); });
  if (!delta.members.empty() && !sender.entries.empty())
    delta.members.try_emplace(store.self(), std::move(sender));
}

} // namespace caf_gossip::detail
