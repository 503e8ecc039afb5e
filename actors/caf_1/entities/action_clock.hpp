/// The base of the library's clocks for CAF 1.x.
#pragma once

#include <caf/actor_clock.hpp>

#include "actors/cluster/common/timers/observed_clock.hpp"

namespace caf_gossip {

class action_clock : public caf::actor_clock, public observed_clock {
public:
  [[nodiscard]] bool sees_messages(caf::actor_control_block& self) const override;

protected:
  /// Call it first in `schedule`. If an entity sends itself a message, this replaces the action.
  /// If that timer continues a pending timer, it also gets the pending timer's deadline.
  static void observe(time_point& due, caf::action& action);
};

} // namespace caf_gossip
