/// Handlers of an entity after which its state is not serialized. Docs: large-states.md.
#pragma once

#include <functional>
#include <type_traits>
#include <utility>

#include <caf/scheduled_actor.hpp>

#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

namespace detail {

void note_read_only(caf::scheduled_actor* self);

template <class Self, class Result, class State, class... Values>
requires std::is_same_v<State&, decltype(compat::state_of(std::declval<Self*>()))>
auto bind_state(Self* self, std::function<Result(const State&, Values...)> handler) {
  return [self, handler = std::move(handler)](Values... values) -> Result {
    // Another handler may have changed the state, and then called this one.
    if (auto* element = self->current_mailbox_element();
        element != nullptr && !element->mid.is_response()
        && element->content().template match_elements<std::decay_t<Values>...>())
      note_read_only(self);
    return handler(compat::state_of(self), std::forward<Values>(values)...);
  };
}

} // namespace detail

/// Returns a message handler from a function that takes `const State&`, and then the values of the
/// message. The function must not change the state by any other way.
template <class Self, class Handler>
[[nodiscard]] auto read_only(Self* self, Handler handler) {
  constexpr bool takes_state = requires {
    detail::bind_state(self, std::function{handler});
  };
  static_assert(takes_state, "a read-only handler takes `const State&` as its first parameter, and "
                             "no parameter may be `auto`");
  if constexpr (takes_state)
    return detail::bind_state(self, std::function{std::move(handler)});
  else
    return [](int) {};
}

} // namespace caf_gossip
