#include "caf_gossip/state/exchange/member_removal.hpp"

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <limits>
#include <utility>

namespace caf_gossip {

void member_removal::remove(const node_id& id, reason cause) {
  auto& store = node_.store;
  if (!store.has_member(id) || id == store.self())
    return;
  if (running_.contains(id))
    pass_on(id, store.sweep(id, std::numeric_limits<std::size_t>::max()));
  resume_.retain(id);
  store.detach(id);
  running_.emplace(id, cause);
  pass_on(id, store.sweep(id, entries_per_slice));
}

void member_removal::entries_received(const node_id& owner, const gossip_member_state& entries) {
  if (running_.contains(owner))
    pass_on(owner, node_.store.sweep_keys(owner, entries));
}

void member_removal::tick() {
  if (node_.now < due_)
    return;
  assert(!running_.empty());
  due_ = never;
  const auto id = running_.begin()->first;
  node_.store.bump(); // Readers of the store's journal wait for a new revision.
  pass_on(id, node_.store.sweep(id, entries_per_slice));
}

void member_removal::pass_on(const node_id& id, swept_entries swept) {
  if (running_.at(id) == reason::rejoin)
    transfer_.await_again(std::move(swept.removals));
  else
    for (auto& removal : swept.removals)
      node_.emit(std::move(removal));
  resume_.fill(id, std::move(swept.entries), swept.is_last);
  if (swept.is_last)
    running_.erase(id);
  due_ = running_.empty() ? never : std::min(due_, node_.now + slice_pause);
}

void member_removal::clear() {
  running_.clear();
  due_ = never;
}

} // namespace caf_gossip
