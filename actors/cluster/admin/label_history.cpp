#include "actors/cluster/admin/label_history.hpp"

#include <cassert>
#include <mutex>
#include <utility>

namespace caf_gossip {

void label_history::remember(const node_id& member, member_labels labels) {
  const std::lock_guard guard{mutex_};
  if (labels_.insert_or_assign(member, std::move(labels)).second)
    order_.push_back(member);
  if (order_.size() > members_max) {
    labels_.erase(order_.front());
    order_.pop_front();
  }
  assert(order_.size() == labels_.size());
}

member_labels label_history::of(const node_id& member) const {
  const std::lock_guard guard{mutex_};
  const auto found = labels_.find(member);
  return found == labels_.end() ? member_labels{} : found->second;
}

} // namespace caf_gossip
