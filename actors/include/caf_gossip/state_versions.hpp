/// Conversions between the versions of an entity's state. Docs: guide/serialization.md.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

#include "caf_gossip/added_field.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/serializable.hpp"
#include "caf_gossip/detail/state_class.hpp"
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
    constexpr bool are_states =
        serializable<
            source> && serializable<target> && std::is_default_constructible_v<std::conditional_t<IsUpgrade, source, target>>;
    static_assert(is_callable, "an upgrade or downgrade function takes its state by value or by "
                               "const reference, and is not `mutable`");
    static_assert(are_states, "both types of an upgrade or downgrade function need an `inspect`, "
                              "and the earlier type a default constructor");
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

namespace detail {

/// The `convert` of an upgrade that fills an existing state.
struct in_place_upgrade {
  std::function<expected<void>(void* earlier, void* state)> fill;
  /// Null for a state without a default constructor.
  std::shared_ptr<void> (*construct)() = nullptr;

  expected<std::shared_ptr<void>> operator()(void* earlier) const {
    if (construct == nullptr)
      return fail(errc::invalid_argument, "the state has no default constructor");
    auto state = construct();
    return fill(earlier, state.get()).map([&] { return state; });
  }
};

template <class Result, class Earlier, class State>
state_conversion make_in_place_upgrade(std::uint32_t from, std::uint32_t to,
                                       std::function<Result(Earlier, State)> function) {
  using source = std::remove_cvref_t<Earlier>;
  using target = std::remove_cvref_t<State>;
  constexpr bool fills_state =
      std::is_same_v<State,
                     target&> && (std::is_void_v<Result> || std::is_same_v<Result, expected<void>>);
  constexpr bool are_states = serializable_element<source> && serializable<target>;
  static_assert(fills_state, "an upgrade with two parameters takes the new state by reference, and "
                             "returns void or expected<void>");
  static_assert(
      are_states,
      "both types of an upgrade need an `inspect`, and the earlier type a default constructor");
  if constexpr (fills_state && are_states) {
    const auto fill = [function = std::move(function)](void* earlier,
                                                       void* state) -> expected<void> {
      const auto call = [&] {
        return function(static_cast<Earlier&&>(*static_cast<source*>(earlier)),
                        *static_cast<target*>(state));
      };
      if constexpr (std::is_void_v<Result>)
        return expected<void>{}.map(call);
      else
        return call();
    };
    return {from, to, &class_of_state<source>, &class_of_state<target>,
            in_place_upgrade{fill, std::is_default_constructible_v<target>
                                       ? class_of_state<target>.construct
                                       : nullptr}};
  }
  return {};
}

} // namespace detail

// -- for programs ---------------------------------------------------------------------------------

/// For `entity_options::upgrades`. `function` takes a state of version `from`, and returns one of
/// the later version `to`, or an `expected` of it. It runs when an entity is activated, on any
/// thread. If it fails or throws, the stored state is kept and the entity's requests fail.
///
/// A `function(Earlier, State&)` fills the entity's newly constructed state instead, and returns
/// void or `expected<void>`. `State` then needs no default, copy or move constructor.
template <class Function>
[[nodiscard]] state_conversion upgrade(std::uint32_t from, std::uint32_t to, Function function) {
  if constexpr (requires { detail::make_in_place_upgrade(from, to, std::function{function}); })
    return detail::make_in_place_upgrade(from, to, std::function{std::move(function)});
  else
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
