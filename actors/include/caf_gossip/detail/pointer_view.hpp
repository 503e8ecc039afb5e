/// Recognizes `Handle::pointer_view`. For the templates of this library.
#pragma once

#include <caf/fwd.hpp>

namespace caf_gossip::detail {

/// Names the class of the actor behind a `self`, and for a view also its handle.
template <class Self>
struct self_traits {};

template <class Actor>
struct self_traits<Actor*> {
  using actor = Actor;
};

template <class... Signatures>
struct self_traits<caf::typed_actor_pointer<Signatures...>> {
  using actor = caf::typed_event_based_actor<Signatures...>;
  using handle = caf::typed_actor<Signatures...>;
};

template <class Self>
concept pointer_view = requires {
  typename self_traits<Self>::handle;
};

} // namespace caf_gossip::detail
