#include "caf_gossip/state/exchange/pending_states.hpp"

#include <iterator>
#include <utility>

namespace caf_gossip {

void pending_states::add(const node_id& id, const gossip_state::member& what) {
  const std::pair run{id, what.incarnation};
  auto found = pending_.find(run);
  if (found == pending_.end()) {
    if (pending_.size() >= members_max) {
      ++node_.counted.waiting_dropped;
      return;
    }
    found = pending_.emplace(run, pending{{what.incarnation, {}}, 0, node_.now}).first;
  }
  for (const auto& [key, value] : what.entries)
    add_entry(found->second, key, value);
}

void pending_states::add_entry(pending& to, const std::string& key, const gossip_key_value& what) {
  const auto known = to.state.entries.find(key);
  if (known != to.state.entries.end() && known->second.sequence_number >= what.sequence_number)
    return;
  const auto bytes = entry_bytes(key, what.value);
  const auto replaced = known == to.state.entries.end() ? 0 : entry_bytes(key, known->second.value);
  if (bytes_ - replaced + bytes > node_.cfg.state_bytes_max / share) {
    ++node_.counted.waiting_dropped;
    return;
  }
  to.state.entries[key] = what;
  to.bytes += bytes - replaced;
  bytes_ += bytes - replaced;
}

std::optional<gossip_state::member> pending_states::take(const node_id& id,
                                                         std::uint64_t incarnation) {
  std::optional<gossip_state::member> result;
  const auto end = pending_.upper_bound({id, incarnation});
  for (auto i = pending_.lower_bound({id, 0}); i != end; i = erase(i))
    if (i->first.second == incarnation)
      result = std::move(i->second.state);
  return result;
}

void pending_states::expire() {
  for (auto i = pending_.begin(); i != pending_.end();) {
    const bool is_old = node_.now - i->second.since > time_max;
    node_.counted.waiting_dropped += is_old ? 1 : 0;
    i = is_old ? erase(i) : std::next(i);
  }
}

void pending_states::clear() {
  pending_.clear();
  bytes_ = 0;
}

pending_states::pending_map::iterator pending_states::erase(pending_map::iterator where) {
  bytes_ -= where->second.bytes;
  return pending_.erase(where);
}

} // namespace caf_gossip
