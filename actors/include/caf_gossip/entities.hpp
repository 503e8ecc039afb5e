/// For programs whose nodes run actors that exist once in the cluster for each identity. Docs:
/// guide/entities.md.
#pragma once

#include <type_traits>

#include <caf/actor_cast.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/infer_handle.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/entity_actor.hpp"
#include "caf_gossip/detail/entity_factory.hpp"
#include "caf_gossip/detail/pointer_view.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/entity_ref.hpp"
#include "caf_gossip/state_declaration.hpp"
#include "caf_gossip/state_versions.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace detail {

template <class Self>
[[nodiscard]] auto request_flush(Self* self, const caf::strong_actor_ptr& barrier) {
  const auto receiver =
      caf::actor_cast<caf::typed_actor<compat::signature<caf::flush_atom>>>(barrier);
  // The actor behind a `pointer_view` has neither `mail` nor `request`.
  constexpr bool is_view = std::is_same_v<Self, caf::scheduled_actor>;
#if CAF_GOSSIP_CAF_1
  if constexpr (is_view)
    return caf::event_based_mail(caf::dynamically_typed{}, self, caf::flush_atom_v)
        .request(receiver, caf::infinite);
  else
    return self->mail(caf::flush_atom_v).request(receiver, caf::infinite);
#else
  if constexpr (is_view) {
    const auto id = self->new_request_id(caf::message_priority::normal);
    if (receiver)
      receiver->eq_impl(id, self->ctrl(), self->context(), caf::flush_atom::value);
    else
      self->eq_impl(id.response_id(), self->ctrl(), self->context(),
                    caf::make_error(caf::sec::invalid_argument));
    using response = caf::response_type_t<typename decltype(receiver)::signatures, caf::flush_atom>;
    return caf::response_handle<Self, response, false>{id.response_id(), self};
  } else {
    return self->request(receiver, caf::infinite, caf::flush_atom::value);
  }
#endif
}

template <class Key, class Handle, class Self>
[[nodiscard]] auto type_handle_of(Self* self) {
  constexpr bool knows_key = !std::is_void_v<Key> || std::is_same_v<Handle, caf::actor>;
  static_assert(knows_key, "a typed entity names its id type: entities_handle_of<Key>(self)");
  auto* body = dynamic_cast<entity_body*>(self);
  return caf::actor_cast<entities_handle<Key, std::conditional_t<knows_key, Handle, caf::actor>>>(
      body != nullptr ? body->home()->type_handle() : nullptr);
}

} // namespace detail

// -- for entities ---------------------------------------------------------------------------------

/// Returns the handle of all entities of this entity's type, as `entities` has returned it. A typed
/// entity names the id type: `entities_handle_of<std::string>(self)`. The handle is empty if `self`
/// is no entity, or its node has terminated.
template <class Key = void, class Self>
[[nodiscard]] auto entities_handle_of(Self* self) {
  return detail::type_handle_of<Key, caf::infer_handle_from_class_t<Self>>(self);
}

template <class Key = void, detail::pointer_view View>
[[nodiscard]] auto entities_handle_of(const View& self) {
  return detail::type_handle_of<Key, typename detail::self_traits<View>::handle>(
      self.internal_ptr());
}

/// Ends the activation and keeps its state, whereas `quit()` deletes the entity. That happens after
/// the present handler, or once the responses to the entity's own requests have arrived. Unread
/// messages go to the next activation. Errors: invalid_state, if `self` is no entity.
expected<void> passivate(caf::scheduled_actor* self);

/// Lets an entity continue once its changes are durable, including those that the present handler
/// makes later: `when_durable(self).then(on_success, on_error)`, or `.await(...)` to handle no
/// other message meanwhile. Durable means committed to the store, also with write-behind; without a
/// store, confirmed by the replicas; without either, the end of the handler.
///
/// After an error the changes may or may not be durable. If `self` is no entity, it fails at once.
template <class Self>
[[nodiscard]] auto when_durable(Self* self) {
  auto* body = dynamic_cast<entity_body*>(self);
  return detail::request_flush(self, body != nullptr ? body->durability_barrier() : nullptr);
}

template <detail::pointer_view View>
[[nodiscard]] auto when_durable(const View& self) {
  return when_durable(self.internal_ptr());
}

} // namespace caf_gossip
