/// Handlers of an entity after which its state is not serialized. Docs: guide/large-states.md.
#pragma once

#include <functional>
#include <stdexcept>
#include <type_traits>
#include <utility>

#include <caf/scheduled_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/pointer_view.hpp"

namespace caf_gossip {

namespace detail {

void note_read_only(caf::scheduled_actor* self);

template <class Self>
concept points_to_state = requires(Self self) {
  compat::state_of(self);
};

/// The `self` of a state class does not name the state's type, so that is checked at run time.
template <class State, class Self>
const State& state_behind(Self self) {
  if constexpr (points_to_state<Self>) {
    return compat::state_of(self);
  } else {
    using actor = caf::stateful_actor<State, typename self_traits<Self>::actor>;
    if (auto* stateful = dynamic_cast<actor*>(static_cast<caf::scheduled_actor*>(self)))
      return compat::state_of(stateful);
    throw std::invalid_argument{"a read-only handler must take the actor's state type, and `self` "
                                "must have the actor's whole interface"};
  }
}

template <class Self, class State>
concept may_have_state =
    !points_to_state<
        Self> || std::is_same_v<State&, decltype(compat::state_of(std::declval<Self>()))>;

template <class Self, class Result, class State, class... Values>
requires may_have_state<Self, State>
auto bind_state(Self self, std::function<Result(const State&, Values...)> handler) {
  return [self, handler = std::move(handler)](Values... values) -> Result {
    // Another handler may have changed the state, and then called this one.
    if (auto* element = static_cast<caf::scheduled_actor*>(self)->current_mailbox_element();
        element != nullptr && !element->mid.is_response()
        && element->content().template match_elements<std::decay_t<Values>...>())
      note_read_only(self);
    return handler(state_behind<State>(self), std::forward<Values>(values)...);
  };
}

template <class Self, class Result, class State, class Parameter, class... Values>
auto bind_state(Self self, std::function<Result(const State&, Parameter, Values...)> handler,
                std::decay_t<Parameter> first, auto... others) {
  std::function<Result(const State&, Values...)> bound =
      [handler = std::move(handler), first = std::move(first)](const State& state,
                                                               Values... values) {
        return handler(state, first, std::forward<Values>(values)...);
      };
  return detail::bind_state(self, std::move(bound), std::move(others)...);
}

} // namespace detail

/// Returns a message handler from a function that takes `const State&`, then the `context`, and
/// then the values of the message. The function captures nothing, so it cannot change the state.
template <class Self, class Handler, class... Context>
[[nodiscard]] auto read_only(Self self, Handler handler, Context... context) {
  constexpr bool takes_state = requires {
    detail::bind_state(self, std::function{handler}, context...);
  };
  static_assert(takes_state, "a read-only handler takes `const State&` as its first parameter, and "
                             "no parameter may be `auto`");
  constexpr bool is_pure = std::is_empty_v<Handler> || std::is_pointer_v<Handler>;
  static_assert(is_pure && (!std::is_pointer_v<Context> && ...),
                "a read-only handler captures nothing and gets no pointer, because a change of the "
                "state would be lost; pass values as further arguments of read_only");
  if constexpr (takes_state)
    return detail::bind_state(self, std::function{std::move(handler)}, std::move(context)...);
  else
    return [](int) {};
}

} // namespace caf_gossip
