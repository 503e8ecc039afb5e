#include "caf_gossip/entities/unsaved_states.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace caf_gossip {

void unsaved_states::add(slot_id slot, const std::string& key, time_point now) {
  changed_[slot].insert(key);
  if (due_ == never)
    due_ = now + cfg_.save_after;
}

bool unsaved_states::contains(slot_id slot, const std::string& key) const {
  const auto is_in = [&](const keys& all) {
    const auto found = all.find(slot);
    return found != all.end() && found->second.contains(key);
  };
  return is_in(changed_) || is_in(saving_);
}

/// The next owner must not save before this one. It saves what a failing store has not taken.
bool unsaved_states::let_go(slot_id slot, time_point now) {
  if (saving_.contains(slot))
    return false;
  if (places_.is_forfeit(slot) || (has_failed_ && places_.has_hosts()))
    changed_.erase(slot);
  if (!changed_.contains(slot))
    return true;
  if (!has_failed_) {
    awaited_.insert(slot);
    awaited_since_ = now;
  }
  return false;
}

entity_step::save unsaved_states::take_due(time_point now) {
  entity_step::save result;
  if (now < next_deadline())
    return result;
  begun_ = now;
  if (std::exchange(awaited_since_, never) != never) {
    for (const auto slot : std::exchange(awaited_, {}))
      if (const auto one = changed_.find(slot);
          one != changed_.end() && result.states.size() < batch_states)
        take(one, result);
    return result;
  }
  auto next = changed_.lower_bound(next_slot_);
  for (auto left = changed_.size(); left > 0; --left) {
    if (next == changed_.end())
      next = changed_.begin();
    next_slot_ = next->first;
    if (result.states.size() >= batch_states)
      return result;
    take(next++, result);
  }
  due_ = never;
  if (result.states.empty()) // Others save what has failed.
    has_failed_ = false;
  return result;
}

void unsaved_states::take(keys::iterator which, entity_step::save& to) {
  if (places_.is_forfeit(which->first))
    return;
  for (const auto& key : which->second)
    to.states.emplace(key, places_.content(which->first).states.at(key).bytes);
  saving_.insert(changed_.extract(which));
}

unsaved_states::keys unsaved_states::saved(bool is_done, bool do_loads_wait, time_point now) {
  constexpr std::chrono::seconds retry_after{1};
  auto batch = std::exchange(saving_, {});
  has_failed_ = !is_done;
  rests_until_ = is_done && do_loads_wait ? now + (now - begun_) : now;
  if (is_done)
    return batch;
  for (auto& [slot, all] : batch)
    changed_[slot].merge(all);
  due_ = now + retry_after;
  awaited_.clear();
  awaited_since_ = never;
  return {};
}

} // namespace caf_gossip
