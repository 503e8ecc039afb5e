/// The operations on a state type, without its static type. For the templates of this library.
#pragma once

#include <memory>
#include <type_traits>
#include <typeinfo>

#include <caf/deserializer.hpp>
#include <caf/error.hpp>
#include <caf/sec.hpp>
#include <caf/serializer.hpp>

#include "caf_gossip/bit_vector_reader.hpp"
#include "caf_gossip/fingerprint.hpp"
#include "caf_gossip/serializable.hpp"
#include "caf_gossip/std_optional.hpp"

namespace caf_gossip {

/// Specialize it as true for a state whose `inspect` takes only `caf::serializer` and
/// `caf::deserializer`, or cannot save default-constructed elements. That state has no fingerprint.
template <class State>
inline constexpr bool is_opaque_state = false;

struct state_class {
  const std::type_info* type = nullptr;
  type_structure (*describe)() = nullptr;
  /// Returns null for a state that can only be constructed from its actor.
  std::shared_ptr<void> (*construct)() = nullptr;
  caf::error (*write)(caf::serializer&, void* state) = nullptr;
  caf::error (*read)(caf::deserializer&, void* state) = nullptr;
  /// The same through a `bit_vector_reader`.
  caf::error (*read_bit_vectors)(caf::deserializer&, void* state) = nullptr;
};

/// As in `caf::stateful_actor`, the state's own `inspect` comes first.
template <class State, class Inspector>
caf::error inspect_state(Inspector& f, void* address) {
  auto& state = *static_cast<State*>(address);
  if constexpr (!has_inspect<State>)
    return f.apply(state);
  else if constexpr (requires { inspect(f, state); })
    return inspect(f, state);
  else
    return caf::make_error(caf::sec::invalid_argument, "its `inspect` takes no deserializer");
}

template <class State>
std::shared_ptr<void> construct_state() {
  if constexpr (std::is_default_constructible_v<State>)
    return std::make_shared<State>();
  else
    return nullptr;
}

template <class State>
concept takes_any_inspector =
    !is_opaque_state<State> && !requires(caf::deserializer & source, State& state) {
  inspect({source}, state);
};

template <class State>
type_structure describe_state() {
  if constexpr (is_opaque_state<State>)
    return {};
  else
    return structure_of<State>();
}

template <class State>
caf::error read_bit_vectors(caf::deserializer& source, void* address) {
  if constexpr (!takes_any_inspector<State>) {
    return inspect_state<State>(source, address);
  } else {
    bit_vector_reader reader{source};
    return inspect_state<State>(reader, address);
  }
}

template <class State>
inline constexpr state_class class_of_state{&typeid(State),
                                            describe_state<State>,
                                            construct_state<State>,
                                            inspect_state<State, caf::serializer>,
                                            inspect_state<State, caf::deserializer>,
                                            read_bit_vectors<State>};

} // namespace caf_gossip
