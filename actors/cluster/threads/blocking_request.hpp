/// How a call of the facade waits for an actor.
#pragma once

#include <chrono>
#include <utility>

#include <caf/scoped_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

inline constexpr std::chrono::seconds command_limit{10};

/// Asks an actor and waits for its answer, which `take` gets.
template <class Handle, class Message, class Take>
expected<void> ask_and_wait(caf::actor_system& sys, const Handle& whom,
                            std::chrono::milliseconds limit, Message what, Take take) {
  limit = clamp_limit(limit);
  caf::scoped_actor self{sys, true};
  expected<void> result;
  auto response = compat::request(self, whom, limit, std::move(what));
  run_until_response(self, limit);
  std::move(response).receive(
      take, [&](const caf::error& why) { result = tl::unexpected<error>{from_caf(why)}; });
  return result;
}

} // namespace caf_gossip::detail
