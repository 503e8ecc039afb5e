/// Messages on their way through routers and proxies, and whether an actor can have seen them.
#pragma once

#include <utility>

#include <caf/actor_control_block.hpp>
#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>
#include <caf/message_id.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/errors/response_origin.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

/// Can an actor see this request, even if it goes no further from here?
[[nodiscard]] inline bool may_be_seen(const caf::mailbox_element& element) {
  if (compat::has_stages(element))
    return true; // An entity may have delegated it.
  // Without a mark it has not come from the wire in this form, so an actor here has delegated it.
  const auto& sender = element.sender;
  return compat::is_marked_as_seen(element,
                                   sender && sender->node() != sender->home_system->node());
}

/// Fails a request that goes no further, as `not_delivered` unless it may be seen.
inline void turn_back(const caf::mailbox_element& element, const caf::error& reason) {
  fail_request(element.sender, element.mid,
               may_be_seen(element) ? reason : as_not_delivered(reason));
}

/// Sends a response where CAF would: to the next stage of the request, or else to its requester.
inline void answer_request(const caf::strong_actor_ptr& requester, caf::message_id request,
                           compat::stage_list stages, caf::strong_actor_ptr from,
                           caf::message content, detail::execution_unit* ctx) {
  const response_origin origin{content, from != nullptr};
  if (!compat::pass_to_stage(requester, request, stages, content, ctx) && requester
      && (request.is_request() || !content.empty()))
    compat::enqueue(requester, std::move(from), request.response_id(), std::move(content), ctx);
}

/// The same for the request whose sender, id and stages `request` has.
inline void answer_request(caf::mailbox_element& request, caf::strong_actor_ptr from,
                           caf::message content, detail::execution_unit* ctx) {
  answer_request(request.sender, request.mid, compat::take_stages(request), std::move(from),
                 std::move(content), ctx);
}

} // namespace caf_gossip
