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
  if (!has_failed_)
    due_ = std::min(due_, now);
  return false;
}

entity_step::save unsaved_states::take_due(time_point now) {
  entity_step::save result;
  if (now < next_deadline())
    return result;
  auto next = changed_.lower_bound(next_slot_);
  for (auto left = changed_.size(); left > 0; --left) {
    if (next == changed_.end())
      next = changed_.begin();
    const auto slot = next_slot_ = next->first;
    if (result.states.size() >= batch_states)
      return result;
    const auto one = next++;
    if (places_.is_forfeit(slot))
      continue;
    for (const auto& key : one->second)
      result.states.emplace(key, places_.content(slot).states.at(key).bytes);
    saving_.insert(changed_.extract(one));
  }
  due_ = never;
  if (result.states.empty()) // Others save what has failed.
    has_failed_ = false;
  return result;
}

unsaved_states::keys unsaved_states::saved(bool is_done, time_point now) {
  constexpr std::chrono::seconds retry_after{1};
  auto batch = std::exchange(saving_, {});
  has_failed_ = !is_done;
  if (is_done)
    return batch;
  for (auto& [slot, all] : batch)
    changed_[slot].merge(all);
  due_ = now + retry_after;
  return {};
}

} // namespace caf_gossip
