#include "caf_gossip/state/repair/refusal_retry.hpp"

#include "caf_gossip/base/back_off.hpp"

namespace caf_gossip {

void refusal_retry::changed(const peer_change& change) {
  if (change.how == peer_change::removed)
    attempts_.erase(change.who.id);
}

void refusal_retry::clear() {
  attempts_.clear();
  due_ = never;
}

void refusal_retry::round_sent() {
  if (!node_.store.refusals().empty() && due_ == never)
    due_ = node_.now + duration{node_.cfg.gossip_interval} / 2;
}

void refusal_retry::tick() {
  if (node_.now < due_)
    return;
  due_ = never;
  const std::pair store_state{node_.store.hash(), node_.store.bytes()};
  for (const auto& [id, refusal] : node_.store.refusals()) {
    auto& last = attempts_[id];
    if (node_.now < last.earliest || last.tried_with == store_state || !exchange_.find_ready(id))
      continue;
    const auto pause = back_off{node_.cfg.gossip_interval, pause_max}.after(last.pause);
    last = {node_.now + pause, pause, store_state, refusal.count, {}};
    exchange_.send_fetch(id, {{}, {}, true}, {}, delta_exchange::question::retry);
  }
}

void refusal_retry::answered(const node_id& id, const gossip_response& response) {
  auto& running = attempts_.at(id);
  if (!response.page || node_.store.refusals().at(id).count != running.refused)
    return;
  if (const auto& next = response.page->next; !next) {
    node_.store.end_refusal(id);
    attempts_.erase(id);
    exchange_.send_summary(id);
  } else if (next->key > running.last_key) {
    running.last_key = next->key;
    exchange_.send_fetch(id, *next, {}, delta_exchange::question::retry);
  }
}

void refusal_retry::failed(const node_id& id) {
  attempts_.at(id).tried_with.reset();
}

} // namespace caf_gossip
