/// The operations on a state type, without its static type. For the templates of this library.
///
/// A state's `inspect` sees only the state's own values, and only `caf::serializer` and
/// `caf::deserializer` unless `needs_bit_vector_reader` holds. So it may be defined in a source
/// file.
#pragma once

#include <memory>
#include <type_traits>
#include <typeinfo>

#include <caf/deserializer.hpp>
#include <caf/error.hpp>
#include <caf/sec.hpp>
#include <caf/serializer.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/bit_vector_reader.hpp"
#include "caf_gossip/detail/number_lists.hpp"
#include "caf_gossip/detail/serializable.hpp"
#include "caf_gossip/detail/state_sample.hpp"
#include "caf_gossip/detail/std_optional.hpp"

namespace caf_gossip {

struct state_class {
  const std::type_info* type = nullptr;
  /// Returns null for a state that can only be constructed from its actor.
  std::shared_ptr<void> (*construct)() = nullptr;
  caf::error (*write)(caf::serializer&, void* state) = nullptr;
  caf::error (*read)(caf::deserializer&, void* state) = nullptr;
  /// Its default constructor is a constant expression, or the type declares it constant.
  bool is_constant = false;
  /// Returns null as `construct` does.
  std::shared_ptr<void> (*sample)(detail::sample_builder&) = nullptr;
};

namespace detail {

/// On the heap, because g++ 12 accepts no temporary with a container here.
template <class State>
constexpr bool construct_and_destroy() {
  std::allocator<State> heap;
  auto* const state = std::construct_at(heap.allocate(1));
  std::destroy_at(state);
  heap.deallocate(state, 1);
  return true;
}

template <class State>
constexpr bool has_constant_default() {
  if constexpr (requires { State::has_constant_default; })
    return State::has_constant_default;
  else if constexpr (std::is_default_constructible_v<State> && !std::is_array_v<State>)
    return requires {
      typename std::bool_constant<construct_and_destroy<State>()>;
    };
  else
    return false;
}

} // namespace detail

#if CAF_GOSSIP_CAF_1

template <class State, class Inspector>
caf::error inspect_state(Inspector& f, void* address) {
  auto& state = *static_cast<State*>(address);
  return detail::write_whole_list(f, state) ? caf::error{} : detail::apply(f, state);
}

#else

/// As in `caf::stateful_actor`, the state's own `inspect` comes first.
template <class State, class Inspector>
caf::error inspect_state(Inspector& f, void* address) {
  auto& state = *static_cast<State*>(address);
  if constexpr (!has_inspect<State>)
    return detail::write_whole_list(f, state) ? caf::error{} : f.apply(state);
  else if constexpr (requires { inspect(f, state); })
    return inspect(f, state);
  else
    return caf::make_error(caf::sec::invalid_argument, "its `inspect` takes no deserializer");
}

#endif

template <class State>
std::shared_ptr<void> construct_state() {
  if constexpr (std::is_default_constructible_v<State>)
    return std::make_shared<State>();
  else
    return nullptr;
}

template <class State>
caf::error read_state(caf::deserializer& source, void* address) {
#if CAF_GOSSIP_CAF_1
  return inspect_state<State>(source, address);
#else
  if constexpr (needs_bit_vector_reader<State>) {
    bit_vector_reader reader{source};
    return inspect_state<State>(reader, address);
  } else {
    return inspect_state<State>(source, address);
  }
#endif
}

template <class State>
inline constexpr state_class class_of_state{&typeid(State),
                                            construct_state<State>,
                                            inspect_state<State, caf::serializer>,
                                            read_state<State>,
                                            detail::has_constant_default<State>(),
                                            detail::sample_state<State>};

} // namespace caf_gossip
