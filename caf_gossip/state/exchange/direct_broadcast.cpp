#include "caf_gossip/state/exchange/direct_broadcast.hpp"

#include <algorithm>

#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip::detail {

bool direct_broadcast::covers(std::string_view stored_key) const {
  return exchange_.omits_host_entries() && is_host_entry(stored_key);
}

void direct_broadcast::add(const std::string& stored_key) {
  keys_.insert(stored_key);
  due_ = std::min<time_point>(due_, node_.now + gathering);
}

gossip_member_state direct_broadcast::take_datagram() {
  gossip_member_state entries;
  for (std::size_t bytes = 0; !keys_.empty(); keys_.erase(keys_.begin())) {
    const auto& key = *keys_.begin();
    const auto* entry = node_.store.find(node_.self.id, key);
    if (entry == nullptr)
      continue;
    bytes += entry_bytes(key, entry->value);
    if (bytes > broadcast_limits(node_.cfg).bytes && !entries.empty())
      break;
    entries.emplace(key, *entry);
  }
  return entries;
}

void direct_broadcast::tick() {
  if (node_.now < due_)
    return;
  for (std::size_t sent = 0; sent < datagrams_max; ++sent) {
    gossip_state state;
    const auto& own = state.members[node_.self.id] = {node_.self.incarnation, take_datagram()};
    if (own.entries.empty())
      break;
    for (const auto& id : exchange_.peers())
      exchange_.send_broadcast(exchange_.source_of(id).peer, state);
  }
  due_ = keys_.empty() ? never : node_.now + gathering;
}

void direct_broadcast::clear() {
  keys_.clear();
  due_ = never;
}

} // namespace caf_gossip::detail
