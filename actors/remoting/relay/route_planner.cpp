#include "actors/remoting/relay/route_planner.hpp"

#include <algorithm>
#include <cassert>

namespace caf_gossip {

bool allows_relaying(const config& cfg) {
  return !is_client(cfg);
}

route_planner::actions route_planner::tick(const status& now) {
  const auto count = [](unsigned& ticks, bool holds) { return ticks = holds ? ticks + 1 : 0; };
  const bool is_quiet = is_silent(now.silent_ticks);
  const bool is_slow = count(connecting_ticks_, now.is_connecting) >= connect_ticks;
  const bool needs_relay = is_quiet || is_slow || now.needs_replacement;
  actions result;
  result.send_heartbeat = ticks_++ % heartbeat_ticks == 0;
  result.dial_direct =
      count(relayed_ticks_, now.has_relayed && !now.has_direct) % redial_ticks == redial_ticks - 1;
  result.fail_over = count(bypassed_ticks_, is_quiet && now.has_alternative) >= grace_ticks;
  result.search = needs_relay && !now.has_alternative;
  result.cancel_search = !needs_relay;
  if (result.fail_over)
    bypassed_ticks_ = 0;
  if (!needs_relay) {
    rounds_ = 0;
    dialed_ = 0;
  }
  return result;
}

route_planner::round route_planner::next_round(std::size_t connected, std::size_t unconnected) {
  round result;
  for (std::size_t i = 0; i < std::min(connected, asked_per_round); ++i)
    result.ask.push_back((ask_cursor_ + i) % connected);
  // Each candidate is asked twice: the first request makes it connect to the target.
  if (++rounds_ % 2 == 0)
    ask_cursor_ += asked_per_round;
  if (rounds_ % rounds_per_search == 0)
    dialed_ = 0;
  // Existing connections get the first round, so that most searches open no new ones.
  if (connected == 0 || rounds_ > 1)
    for (; result.dial.size() < std::min(unconnected, dialed_per_round)
           && dialed_ < dialed_per_search;
         ++dialed_)
      result.dial.push_back(dial_cursor_++ % unconnected);
  assert(dialed_ <= dialed_per_search);
  result.is_exhausted = connected + unconnected == 0 || rounds_ >= replacement_rounds;
  return result;
}

} // namespace caf_gossip
