#include "simulator/connections.hpp"

#include <algorithm>
#include <chrono>

namespace caf_gossip::test {

void connections::later(host number, duration after, action call) {
  world_.at(world_.now() + after, [=, this, run = world_.node(number).run, call = std::move(call)] {
    const auto& node = world_.node(number);
    if (!node.is_alive() || node.run != run)
      return;
    if (node.process == process_state::paused)
      return later(number, node.paused_until - world_.now() + std::chrono::microseconds{1}, call);
    call();
    on_called(number);
  });
}

void connections::transmit(host from, host to, action call) {
  if (!reaches(from, to))
    return end(from, to);
  on_the_way_[{from, to}].push_back(std::move(call));
  const auto latency = world_.network.latency(from, to, world_.random());
  const auto backoff = world_.network.retransmission(from, to, 1, world_.random());
  last_retransmission_ = std::max(last_retransmission_, world_.now() + backoff);
  later(to, latency + backoff, [=, this] {
    auto& all = on_the_way_[{from, to}];
    if (all.empty())
      return;
    const auto next = std::move(all.front());
    all.pop_front();
    next();
  });
}

void connections::send(host from, host to, action call) {
  if (from == to)
    later(to, {}, std::move(call));
  else
    transmit(from, to, std::move(call));
}

void connections::end(host one, host other) {
  if (one == other)
    return;
  on_the_way_.erase({one, other});
  on_the_way_.erase({other, one});
  on_end(one, other);
}

bool connections::reaches(host from, host to) const {
  return world_.node(to).is_alive() && !world_.network.is_cut(from, to, world_.now())
         && !world_.network.is_cut(to, from, world_.now());
}

} // namespace caf_gossip::test
