#include "caf_gossip/membership/key_owners.hpp"

#include <algorithm>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/gossip/rendezvous.hpp"

namespace caf_gossip::detail {

key_owners::key_owners(const member_roster& roster) {
  for (const auto& [id, member] : roster.present()) {
    if (!may_take_work(member.rec))
      continue;
    const candidate added{hash_of_id(id), members_.size()};
    auto labels = labels_of(member.rec);
    all_.push_back(added);
    for (const auto& label : labels)
      by_label_[label].push_back(added);
    members_.push_back({ref_of(member.rec), std::move(labels)});
  }
}

const member_ref* key_owners::owner_of(std::string_view key, const label_map& labels) const {
  const auto* candidates = &all_;
  for (const auto& label : labels) {
    const auto found = by_label_.find(label);
    if (found == by_label_.end())
      return nullptr;
    if (found->second.size() < candidates->size())
      candidates = &found->second;
  }
  const auto best = rendezvous(
      hash_bytes(key.data(), key.size()), *candidates,
      [](const candidate& member) { return member.id_hash; },
      [&](const candidate& member) {
        return std::ranges::includes(members_[member.position].labels, labels);
      });
  return best == candidates->size() ? nullptr : &members_[(*candidates)[best].position].ref;
}

} // namespace caf_gossip::detail
