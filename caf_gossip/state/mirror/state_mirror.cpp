#include "caf_gossip/state/mirror/state_mirror.hpp"

#include <chrono>
#include <limits>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state/metrics.hpp"

namespace caf_gossip {

namespace {

/// A client with lower limits than its guide never has the same store. It tries this often.
constexpr std::chrono::minutes mirror_patience_max{5};

} // namespace

mirror_page state_mirror::page_after(std::uint64_t watermark, std::uint64_t hash) const {
  const mirror_position end{store_.revision(), store_.wire_hash()};
  if (hash == end.hash)
    return {{}, end};
  const delta_target client{{}, 0, watermark};
  const delta_limits limits{std::numeric_limits<std::size_t>::max(), page_bytes_, 0};
  node_id no_heartbeats;
  auto delta = store_.delta_for(client, limits, no_heartbeats);
  return {std::move(delta.state),
          delta.up_to == end.watermark ? end : mirror_position{delta.up_to, 0}};
}

void state_mirror::set_members(const std::vector<member_ref>& members, time_point now) {
  std::set<node_id> kept;
  for (const auto& who : members)
    if (store_.incarnation_of(who.id) == who.incarnation)
      kept.insert(who.id);
  for (const auto& id : store_.members())
    if (!kept.contains(id))
      for (auto& gone : store_.forget(id))
        sink_.emit(std::move(gone), now);
  for (const auto& who : members)
    if (!store_.has_member(who.id))
      store_.admit(who.id, who.incarnation);
  compare(now);
}

void state_mirror::follow(const node_id& guide, time_point now) {
  guide_ = guide;
  begun_ = now;
  position_ = {};
  compare_at_ = never;
  patience_ = guide_lag_max;
}

void state_mirror::take(const mirror_page& page, time_point now) {
  if (position_.watermark == 0)
    unconfirmed_ = store_.keys();
  position_ = page.next;
  std::vector<gossip_update> updates;
  for (const auto& [id, state] : page.state.members) {
    if (store_.incarnation_of(id) != state.incarnation)
      continue;
    for (const auto& [key, what] : state.entries)
      unconfirmed_.erase({id, key});
    store_.merge(id, state.entries, 0, now, updates);
  }
  for (auto& update : updates)
    sink_.emit(std::move(update), now);
  compare(now);
  if (position_.hash != 0 && !std::exchange(is_whole_, true))
    sink_.emit(state_received{{},
                              guide_,
                              store_.entries(),
                              std::chrono::floor<milliseconds>(now - begun_),
                              sink_.self().incarnation},
               now);
}

void state_mirror::compare(time_point now) {
  if (position_.hash == store_.wire_hash()) {
    unconfirmed_.clear();
    compare_at_ = never;
    patience_ = guide_lag_max;
  } else if (position_.hash != 0 && compare_at_ == never) {
    compare_at_ = now + (unconfirmed_.empty() ? patience_ : duration{guide_lag_max});
  }
}

bool state_mirror::tick(time_point now) {
  if (now < compare_at_)
    return false;
  compare_at_ = never;
  if (unconfirmed_.empty()) {
    sink_.count(&state_metrics::repairs);
    patience_ = back_off{guide_lag_max, mirror_patience_max}.after(patience_);
    position_ = {};
    return true;
  }
  for (const auto& [id, key] : std::exchange(unconfirmed_, {}))
    if (auto gone = store_.drop(id, key))
      sink_.emit(std::move(*gone), now);
  compare(now);
  return false;
}

void state_mirror::clear() {
  follow({}, {});
  unconfirmed_.clear();
  is_whole_ = false;
}

} // namespace caf_gossip
