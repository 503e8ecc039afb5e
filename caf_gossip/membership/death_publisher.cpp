#include "caf_gossip/membership/death_publisher.hpp"

#include <algorithm>
#include <set>

namespace caf_gossip {

death_publisher::changes death_publisher::plan(const death_list& list,
                                               const published_deaths& published, unix_time now) {
  const auto has_published = [&](const node_id& owner, const death_record& entry) {
    const auto entries = published.find(owner);
    if (entries == published.end())
      return false;
    const auto found = entries->second.find(entry.member.id);
    return found != entries->second.end() && !supersedes(entry, found->second);
  };
  const auto oldest = list.oldest_members(publishers);
  const bool is_publisher = std::ranges::count(oldest, self_) > 0;
  const auto is_covered = [&](const death_record& entry) {
    return std::ranges::any_of(oldest,
                               [&](const node_id& owner) { return has_published(owner, entry); });
  };
  const auto lacked_before = std::exchange(lacking_since_, {});
  changes result;
  std::set<node_id> wanted;
  for (const auto& [id, entry] : list.all()) {
    if (!list.is_member() || (!is_publisher && is_covered(entry)))
      continue;
    if (!is_publisher) {
      const auto before = lacked_before.find(id);
      const auto since = lacking_since_[id] = before == lacked_before.end() ? now : before->second;
      if (const auto due = since + fallback_delay; now < due) {
        result.next_call = std::min(result.next_call.value_or(due), due);
        continue;
      }
    }
    wanted.insert(id);
    if (!has_published(self_, entry))
      result.to_set.push_back(entry);
  }
  if (const auto own = published.find(self_); own != published.end())
    for (const auto& [id, entry] : own->second)
      if (!wanted.contains(id))
        result.to_remove.push_back(id);
  return result;
}

} // namespace caf_gossip
