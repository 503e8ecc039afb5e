/// Which entity states are kept when an activation ends. Docs: guide/serialization.md.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/serializable.hpp"
#include "caf_gossip/detail/state_class.hpp"
#include "caf_gossip/detail/std_optional.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/not_stored.hpp"

namespace caf_gossip {

/// The base of a state that is meant to be dropped at each passivation and migration.
struct transient_state {};

// -- for the templates of this library ------------------------------------------------------------

enum class state_support : std::uint8_t {
  /// It has an `inspect` of its own.
  inspected,
  /// CAF serializes it without one. 7245f65 treated it as transient.
  plain,
  /// It says so, or has no members.
  transient,
  /// `entities` does not compile with it.
  missing,
};

#if CAF_GOSSIP_CAF_1
template <class State>
concept has_inspect_of_program = has_inspect<State>;
#else
template <class State>
concept has_inspect_of_program = has_inspect<State> &&(
    !is_instance_of<State, std::optional> || requires(own_inspect_probe & f, State& state) {
      inspect(f, state);
    });
#endif

template <class State>
constexpr state_support support_of_state() {
  if constexpr (std::derived_from<
                    State, transient_state> || (std::is_empty_v<State> && !has_inspect<State>))
    return state_support::transient;
  else if constexpr (has_inspect_of_program<State>)
    return state_support::inspected;
  else
    return serializable<State> ? state_support::plain : state_support::missing;
}

/// Can CAF write and read the state of an actor?
template <class State>
concept portable_state = support_of_state<State>()
== state_support::inspected || support_of_state<State>() == state_support::plain;

/// Completes `type` with all that concerns its state. `state` is null unless the state is portable.
/// Errors: invalid_argument, for versions in `options` that do not fit the state, and for a member
/// that its `inspect` omits.
[[nodiscard]] expected<entity_kind_type>
declare_state(entity_kind_type type, const std::string& name, const entity_options& options,
              state_support support, const state_class* state);

template <class State>
[[nodiscard]] expected<entity_kind_type>
declare_state(entity_kind_type type, const std::string& name, const entity_options& options) {
  const state_class* state = nullptr;
  if constexpr (portable_state<State>)
    state = &class_of_state<State>;
  return declare_state(std::move(type), name, options, support_of_state<State>(), state);
}

} // namespace caf_gossip
