#include "actors/cluster/messages/messages.hpp"

namespace caf_gossip {

namespace {

template <class Event>
std::vector<cluster_event> widen_events(std::vector<Event> events) {
  std::vector<cluster_event> result;
  result.reserve(events.size());
  for (auto& event : events)
    std::visit([&](auto& alternative) { result.emplace_back(std::move(alternative)); }, event);
  return result;
}

} // namespace

std::vector<cluster_event> to_cluster_events(std::vector<membership_event> events) {
  return widen_events(std::move(events));
}

std::vector<cluster_event> to_cluster_events(std::vector<state_event> events) {
  return widen_events(std::move(events));
}

} // namespace caf_gossip
