#include "actors/cluster/events/state_subscriptions.hpp"

#include <algorithm>
#include <functional>

#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip {

expected<void> check_subscription(const std::string& key, bool is_prefix, start_with first) {
  if (first == start_with::replay)
    return fail(
        errc::invalid_argument,
        "state updates cannot be replayed; expected start_with::live or start_with::snapshot");
  if ((is_prefix && key.empty()) || is_reserved_key(key) || key == actors_key)
    return {};
  return check_key(key);
}

bool state_subscriptions::add(const caf::actor_addr& who, const std::string& key, bool is_prefix,
                              std::uint64_t since, update_decoder decode) {
  auto& others = is_prefix ? by_prefix_ : by_key_;
  const auto [first, last] = others.equal_range(key);
  const receiver whom{who, decode};
  if (std::any_of(first, last, [&](const auto& known) { return known.second.whom == whom; }))
    return false;
  others.emplace(key, subscription{whom, since});
  return true;
}

bool state_subscriptions::remove(const caf::actor_addr& who) {
  const auto is_his = [&](const auto& entry) { return entry.second.whom.who == who; };
  return std::erase_if(by_key_, is_his) + std::erase_if(by_prefix_, is_his) > 0;
}

void state_subscriptions::remove(const caf::actor_addr& subscriber, const std::string& key,
                                 bool is_prefix) {
  std::erase_if(is_prefix ? by_prefix_ : by_key_, [&](const auto& entry) {
    return entry.first == key && entry.second.whom.who == subscriber;
  });
}

bool state_subscriptions::contains(const caf::actor_addr& who) const {
  const auto is_his = [&](const auto& entry) { return entry.second.whom.who == who; };
  return std::any_of(by_key_.begin(), by_key_.end(), is_his)
         || std::any_of(by_prefix_.begin(), by_prefix_.end(), is_his);
}

std::vector<state_subscriptions::receiver>
state_subscriptions::concerned(const gossip_update& what, bool at_any_revision) const {
  std::vector<receiver> result;
  const auto note = [&](const subscription& whose) {
    if (at_any_revision || what.revision > whose.since)
      result.push_back(whose.whom);
  };
  const auto [first, last] = by_key_.equal_range(what.key);
  for (auto i = first; i != last; ++i)
    note(i->second);
  for (const auto& [prefix, whose] : by_prefix_)
    if (what.key.starts_with(prefix))
      note(whose);
  std::sort(result.begin(), result.end(), [](const auto& a, const auto& b) {
    return a.who == b.who ? std::less<>{}(a.decode, b.decode) : a.who < b.who;
  });
  result.erase(std::unique(result.begin(), result.end()), result.end());
  return result;
}

} // namespace caf_gossip
