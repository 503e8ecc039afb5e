/// Conversions between the versions of an entity's state. Docs: serialization.md.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/serializable.hpp"
#include "caf_gossip/state_class.hpp"
#include "caf_gossip/state_conversion.hpp"

namespace caf_gossip {

// -- for the templates of this library ------------------------------------------------------------

/// These name the types of a conversion, and are never called.
template <class Result, class Argument>
std::type_identity<std::remove_cvref_t<Argument>>
conversion_source(const std::function<Result(Argument)>&);

template <class Result, class Argument>
std::type_identity<Result> conversion_target(const std::function<Result(Argument)>&);

template <class Result, class Argument>
std::type_identity<Result> conversion_target(const std::function<expected<Result>(Argument)>&);

template <bool IsUpgrade, class Function>
[[nodiscard]] state_conversion make_conversion(std::uint32_t from, std::uint32_t to,
                                               Function function) {
  constexpr bool has_signature = requires {
    conversion_source(std::function{function});
  };
  static_assert(has_signature, "an upgrade or downgrade function takes one state, whose type is "
                               "not `auto`, and returns the converted state");
  if constexpr (has_signature) {
    using source = typename decltype(conversion_source(std::function{function}))::type;
    using target = typename decltype(conversion_target(std::function{function}))::type;
    using argument = std::conditional_t<IsUpgrade, source&&, const source&>;
    constexpr bool is_callable = std::is_invocable_v<const Function&, argument>;
    constexpr bool are_states = serializable_element<source> && serializable_element<target>;
    static_assert(is_callable, "an upgrade or downgrade function takes its state by value or by "
                               "const reference, and is not `mutable`");
    static_assert(are_states, "both types of an upgrade or downgrade function need an `inspect` "
                              "and a default constructor");
    if constexpr (is_callable && are_states) {
      const auto convert = [function = std::move(function)](void* state) {
        return expected<target>{function(static_cast<argument>(*static_cast<source*>(state)))}.map(
            [](target&& result) -> std::shared_ptr<void> {
              return std::make_shared<target>(std::move(result));
            });
      };
      return {from, to, &class_of_state<source>, &class_of_state<target>, convert};
    }
  }
  return {};
}

// -- for programs ---------------------------------------------------------------------------------

/// For `entity_options::upgrades`. `function` takes a state of version `from`, and returns one of
/// the later version `to`, or an `expected` of it. It runs when an entity is activated, on any
/// thread. If it fails or throws, the stored state is kept and the entity's requests fail.
template <class Function>
[[nodiscard]] state_conversion upgrade(std::uint32_t from, std::uint32_t to, Function function) {
  return make_conversion<true>(from, to, std::move(function));
}

/// For `entity_options::downgrade`. `function` takes a state of the present version `from`, and
/// returns one of the earlier version `to`, or an `expected` of it. It runs for each save, on any
/// thread. If it fails, throws or loses data, the state is saved in the present version.
template <class Function>
[[nodiscard]] state_conversion downgrade(std::uint32_t from, std::uint32_t to, Function function) {
  return make_conversion<false>(from, to, std::move(function));
}

} // namespace caf_gossip
