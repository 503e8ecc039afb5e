/// What the library does differently in an actor system with a manual clock and scheduler.
#pragma once

#include <chrono>
#include <functional>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// The time of day, since 1970, at which a virtual clock shows 0.
inline constexpr std::chrono::years virtual_epoch{50};

[[nodiscard]] inline duration virtual_time_of_day(time_point now) {
  return now.time_since_epoch() + virtual_epoch;
}

/// The configuration of the test kit's nodes, whose actors run only on the thread of the test.
struct driven_config : caf::actor_system_config {
  std::function<void(const std::function<bool()>& condition, duration limit)> run_until;
};

/// Since 1970. Only the database of the test kit follows a virtual clock.
[[nodiscard]] inline duration store_time_of_day(caf::actor_system& sys) {
  return dynamic_cast<const driven_config*>(&sys.config()) != nullptr
             ? virtual_time_of_day(sys.clock().now())
             : std::chrono::system_clock::now().time_since_epoch();
}

/// Call it before `self` blocks for a response. It does nothing outside the test kit.
inline void run_until_response(caf::scoped_actor& self, std::chrono::milliseconds limit) {
  if (const auto* cfg = dynamic_cast<const driven_config*>(&self->home_system().config()))
    cfg->run_until([&] { return !self->mailbox().empty(); }, clamp_limit(limit));
}

} // namespace caf_gossip::detail
