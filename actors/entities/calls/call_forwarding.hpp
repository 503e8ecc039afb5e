/// Forwards a call of a transaction to another coordinator, and relays the response.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/error.hpp>
#include <caf/message.hpp>

#include "actors/cluster/common/error.hpp"
#include "actors/entities/calls/open_request.hpp"
#include "actors/entities/one_time_requester.hpp"
#include "caf_gossip/base/failure_cause.hpp"
#include "seam/mailbox.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

/// Has the call had no effect, for a reason that need not apply to another coordinator?
[[nodiscard]] inline bool may_run_elsewhere(const caf::error& reason) {
  const auto failure = failure_of(reason);
  return failure.effect == detail::call_outcome::not_run
         && (failure.cause == detail::failure_cause::store
             || failure.cause == detail::failure_cause::unreadable);
}

/// The forwarded call is a request of this node, so a lost connection fails it at once. The caller
/// attributes every failure to this node and avoids it afterwards, so `run_here` takes over a call
/// if `coordinator` cannot reach the store or cannot read the call.
inline void forward_call(caf::actor_system& sys, const caf::strong_actor_ptr& coordinator,
                         const caf::message& request, std::shared_ptr<open_request> caller,
                         std::function<void()> run_here) {
  auto relay = [caller = std::move(caller), run_here = std::move(run_here)](caf::message response) {
    if (!response.match_elements<caf::error>())
      caller->respond(std::move(response));
    else if (const auto& reason = response.get_as<caf::error>(0); may_run_elsewhere(reason))
      run_here();
    else
      caller->fail(reason, !not_delivered(reason));
  };
  compat::enqueue(coordinator, one_time_requester::make(sys, std::move(relay)),
                  caf::make_message_id(1), compat::concat_copies(request, caf::make_message(true)),
                  nullptr);
}

} // namespace caf_gossip
