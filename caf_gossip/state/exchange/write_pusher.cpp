#include "caf_gossip/state/exchange/write_pusher.hpp"

#include <algorithm>
#include <cassert>

#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip {

bool write_pusher::take(std::string_view stored_key) {
  if (!is_user_entry(stored_key))
    return false;
  ++user_writes_;
  const duration step = quiet_rounds * node_.cfg.gossip_interval;
  const auto filled = std::max(writes_drained_, node_.now) + step;
  const auto full = node_.now + broadcast_writes * step;
  writes_drained_ = std::min(filled, full);
  if (filled <= full || !exchange_.can_push())
    return false;
  exchange_.expect_push();
  schedule();
  return true;
}

void write_pusher::start_over() {
  if (user_writes_ > broadcast_writes)
    schedule();
}

void write_pusher::schedule() {
  attempts_left_ = attempts_max;
  const time_point earliest = std::max<time_point>(last_push_ + node_.cfg.dissemination_batch,
                                                   pushes_drained_ - (prompt_pushes - 1) * pause);
  due_ = std::min(due_, std::max(node_.now, earliest));
}

void write_pusher::tick() {
  if (node_.now < due_)
    return;
  assert(attempts_left_ > 0);
  const bool has_pushed = (exchange_.has_unpushed() || exchange_.can_push()) && exchange_.push();
  if (has_pushed) {
    last_push_ = node_.now;
    pushes_drained_ = std::max(pushes_drained_, node_.now) + pause;
  }
  due_ = --attempts_left_ > 0 && has_pushed ? node_.now + pause : never;
}

void write_pusher::clear() {
  writes_drained_ = pushes_drained_ = last_push_ = {};
  due_ = never;
  user_writes_ = 0;
}

} // namespace caf_gossip
