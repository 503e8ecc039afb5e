#include "caf_gossip/entities/control/control_outbox.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace caf_gossip::detail {

namespace {

/// A shard has a short history besides itself.
static_assert(8 * control_outbox::weight_max <= control_bundle::items_max);

struct bundle_weight {
  static std::size_t of(const entity_states& states) {
    std::size_t bytes = 0;
    for (const auto& [key, state] : states)
      bytes += key.size() + sizeof state + state.bytes.size();
    return 1 + bytes / 16;
  }
  static std::size_t of(const std::vector<shard_content>& contents) {
    std::size_t weight = 0;
    for (const auto& content : contents)
      weight += of(content.states);
    return weight;
  }

  std::size_t operator()(const shard_claim& x) const { return x.shards.size() + x.members.size(); }
  std::size_t operator()(const shard_grant& x) const {
    auto weight = x.shards.size() + of(x.contents);
    for (const auto& [shard, states] : x.orphans)
      weight += of(states);
    return weight;
  }
  std::size_t operator()(const shard_snapshots& x) const { return of(x.shards); }
  std::size_t operator()(const shard_change& x) const { return x.state ? x.state->size() / 16 : 0; }
  std::size_t operator()(const replica_ack& x) const { return x.shards.size(); }
  std::size_t operator()(const shard_echo&) const { return 0; }
};

} // namespace

bool control_outbox::is_urgent(const shard_message& message) {
  const auto* ack = std::get_if<replica_ack>(&message);
  return ack != nullptr ? ack->number == 0 : std::holds_alternative<shard_change>(message);
}

std::vector<control_outbox::outgoing> control_outbox::add(const std::string& type,
                                                          entity_action::send_control action) {
  std::vector<outgoing> due;
  const auto weight = 1 + type.size() / 16 + std::visit(bundle_weight{}, action.message);
  auto& held = held_[action.to];
  // A large message travels alone, because it may be refused.
  if (held.weight > 0 && (held.weight + weight > weight_max || held.bundle.from != action.from))
    due.push_back({action.to, std::exchange(held, {}).bundle});
  held.weight += weight;
  held.bundle.from = std::move(action.from);
  held.bundle.entries.push_back({type, std::move(action.message)});
  if (held.weight >= weight_max || is_urgent(held.bundle.entries.back().message)) {
    due.push_back({action.to, std::move(held.bundle)});
    held_.erase(action.to);
  }
  return due;
}

std::vector<control_outbox::outgoing> control_outbox::flush() {
  std::vector<outgoing> due;
  due.reserve(held_.size());
  for (auto& [member, held] : std::exchange(held_, {}))
    due.push_back({member, std::move(held.bundle)});
  // Each member starts behind itself, so that two members seldom dial each other at once.
  const auto follows_sender = [](const outgoing& entry) { return entry.to > entry.bundle.from; };
  std::rotate(due.begin(), std::ranges::find_if(due, follows_sender), due.end());
  return due;
}

} // namespace caf_gossip::detail
