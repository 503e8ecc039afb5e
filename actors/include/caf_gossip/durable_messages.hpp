/// Messages between entities that are committed with the sender's state. Docs:
/// guide/durable-messages.md.
#pragma once

#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/detail/implicit_conversions.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>
#include <caf/response_type.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/type_ids.hpp"
#include "caf_gossip/entity_options.hpp"

namespace caf_gossip {

/// Starts a durable message that has come back.
using returned = returned_message;

namespace detail {

struct durable_send {
  caf::strong_actor_ptr receivers;
  /// Starts with the receiver's id.
  caf::message content;
  /// An event has no receiver and no id.
  bool is_event = false;
};

expected<void> send_from_entity(caf::scheduled_actor* self, const durable_send& message);

template <class Handle, class... Values>
[[nodiscard]] durable_send make_durable_send(const Handle& receivers, const Values&... values) {
  constexpr bool is_accepted = requires {
    requires sizeof...(Values) >= 2;
    typename caf::response_type<typename Handle::signatures,
                                caf::detail::strip_and_convert_t<const Values&>...>::type;
  };
  static_assert(is_accepted, "send_durable takes the handle of an entity type, the receiver's id, "
                             "and a message that this handle accepts");
  if constexpr (is_accepted)
    return {caf::actor_cast<caf::strong_actor_ptr>(receivers), caf::make_message(values...)};
  else
    return {};
}

} // namespace detail

/// Sends a message that changes its receiver's state exactly once, if the present turn commits. The
/// first value is the receiver's id. If the receiver's handler returns an error, the sender gets
/// `returned`, followed by all these values. A typed sender must list that handler in its
/// interface.
///
/// An error also rolls the turn back: invalid_argument, invalid_state, or limit_reached for a full
/// inbox.
template <class Handle, class... Values>
expected<void> send_durable(caf::scheduled_actor* self, const Handle& receivers,
                            const Values&... id_and_values) {
  return detail::send_from_entity(self, detail::make_durable_send(receivers, id_and_values...));
}

} // namespace caf_gossip
