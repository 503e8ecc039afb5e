#include "caf_gossip/membership/self_check/receive_health.hpp"

#include <algorithm>

namespace caf_gossip {

bool receive_health::begin(const node_id& who) {
  if (open_.contains(who))
    return true;
  if (open_.size() >= checks_max) {
    ++refused_;
    return false;
  }
  open_.emplace(who, 0);
  return true;
}

void receive_health::heard(const node_id& who) {
  if (open_.erase(who) > 0)
    add_result(who, false);
}

void receive_health::missed(const node_id& who) {
  if (!begin(who) || ++open_.at(who) < misses_max)
    return;
  open_.erase(who);
  add_result(who, true);
}

void receive_health::add_result(const node_id& who, bool is_unheard) {
  std::erase_if(results_, [&](const auto& item) { return item.first == who; });
  results_.emplace_back(who, is_unheard);
  if (results_.size() > results_max)
    results_.pop_front();
}

void receive_health::forget(const node_id& who) {
  open_.erase(who);
  std::erase_if(results_, [&](const auto& item) { return item.first == who; });
}

void receive_health::clear() {
  open_.clear();
  results_.clear();
}

std::size_t receive_health::unheard() const {
  return static_cast<std::size_t>(std::count_if(results_.begin(), results_.end(),
                                                [](const auto& item) { return item.second; }));
}

bool receive_health::cannot_receive() const {
  const auto out = unheard();
  return out >= limit && static_cast<double>(out) >= share * static_cast<double>(results_.size());
}

bool receive_health::is_in_doubt() const {
  const bool somebody_is_missed =
      std::any_of(open_.begin(), open_.end(), [](const auto& item) { return item.second > 0; });
  const auto out = unheard();
  return somebody_is_missed || out > 1 || (out == 1 && results_.size() < results_without_doubt);
}

std::vector<node_id> receive_health::open() const {
  std::vector<node_id> result;
  result.reserve(open_.size());
  for (const auto& [who, misses] : open_)
    result.push_back(who);
  return result;
}

} // namespace caf_gossip
