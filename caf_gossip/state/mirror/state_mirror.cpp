#include "caf_gossip/state/mirror/state_mirror.hpp"

#include <chrono>
#include <limits>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state/metrics.hpp"

namespace caf_gossip {

namespace {

/// A client with lower limits than its upstream never has the same store. It tries this often.
constexpr std::chrono::minutes mirror_patience_max{5};

} // namespace

mirror_page state_mirror::page_after(std::uint64_t watermark, std::uint64_t hash) const {
  const mirror_position end{node_.store.revision(), node_.store.mirror_hash()};
  if (hash == end.hash)
    return {{}, end};
  const delta_target client{{}, 0, watermark};
  const delta_limits limits{std::numeric_limits<std::size_t>::max(),
                            node_.cfg.state_message_bytes_max, 0};
  node_id no_heartbeats;
  auto delta = node_.store.delta_for(client, limits, no_heartbeats);
  return {std::move(delta.state),
          delta.up_to == end.watermark ? end : mirror_position{delta.up_to, 0}};
}

void state_mirror::set_members(const std::vector<member_ref>& members) {
  std::set<node_id> kept;
  for (const auto& who : members)
    if (node_.store.incarnation_of(who.id) == who.incarnation)
      kept.insert(who.id);
  for (const auto& id : node_.store.members())
    if (!kept.contains(id))
      for (auto& removal : node_.store.forget(id))
        node_.emit(std::move(removal));
  for (const auto& who : members)
    if (!node_.store.has_member(who.id))
      node_.store.admit(who.id, who.incarnation);
  compare();
}

void state_mirror::follow(const node_id& upstream) {
  upstream_ = upstream;
  begun_ = node_.now;
  position_ = {};
  compare_at_ = never;
  patience_ = upstream_lag_max;
}

void state_mirror::take(const mirror_page& page) {
  if (position_.watermark == 0)
    unconfirmed_ = node_.store.keys();
  position_ = page.next;
  std::vector<gossip_update> updates;
  for (const auto& [id, state] : page.state.members) {
    if (node_.store.incarnation_of(id) != state.incarnation)
      continue;
    for (const auto& [key, what] : state.entries)
      unconfirmed_.erase({id, key});
    node_.store.merge(id, state.entries, 0, node_.now, updates);
  }
  for (auto& update : updates)
    node_.emit(std::move(update));
  compare();
  if (position_.hash != 0 && !std::exchange(is_whole_, true))
    node_.emit(state_received{{},
                              upstream_,
                              node_.store.entries(),
                              std::chrono::floor<milliseconds>(node_.now - begun_),
                              node_.self.incarnation});
}

void state_mirror::compare() {
  if (position_.hash == node_.store.mirror_hash()) {
    node_.store.end_refusals();
    unconfirmed_.clear();
    compare_at_ = never;
    patience_ = upstream_lag_max;
  } else if (position_.hash != 0 && compare_at_ == never) {
    compare_at_ = node_.now + (unconfirmed_.empty() ? patience_ : duration{upstream_lag_max});
  }
}

bool state_mirror::tick() {
  if (node_.now < compare_at_)
    return false;
  compare_at_ = never;
  if (unconfirmed_.empty()) {
    ++node_.counted.repairs;
    patience_ = back_off{upstream_lag_max, mirror_patience_max}.after(patience_);
    position_ = {};
    return true;
  }
  for (const auto& [id, key] : std::exchange(unconfirmed_, {}))
    if (auto gone = node_.store.drop(id, key))
      node_.emit(std::move(*gone));
  compare();
  return false;
}

void state_mirror::clear() {
  follow({});
  unconfirmed_.clear();
  is_whole_ = false;
}

} // namespace caf_gossip
