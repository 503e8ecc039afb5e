/// Which types CAF can write and read. For the templates of this library.
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>

#include <caf/deserializer.hpp>
#include <caf/detail/type_traits.hpp>
#include <caf/error.hpp>
#include <caf/fwd.hpp>
#include <caf/serializer.hpp>

namespace caf_gossip {

template <class T, template <class...> class Template>
inline constexpr bool is_instance_of = false;

template <template <class...> class Template, class... Arguments>
inline constexpr bool is_instance_of<Template<Arguments...>, Template> = true;

template <class T>
concept has_inspect = requires(caf::serializer& sink, T& value) {
  { inspect(sink, value) } -> std::convertible_to<caf::error>;
};

/// CAF's `inspect` for its optional and its variant claims to take any element.
template <class T>
concept has_own_inspect =
    !is_instance_of<T, caf::optional> && !is_instance_of<T, caf::variant> && has_inspect<T>;

/// CAF loads it by clearing it and inserting the elements.
template <class T>
concept loadable_container = requires(T& container, typename T::value_type element) {
  container.size();
  container.clear();
  container.insert(container.end(), std::move(element));
};

/// CAF's own trait also accepts views, which it cannot load, and a struct that derives from a
/// container, whose other members it would drop.
template <class T>
struct serializable_trait
    : std::bool_constant<std::is_arithmetic_v<T> || std::is_enum_v<T> || std::is_empty_v<T>> {};

template <class T>
concept serializable = serializable_trait<std::remove_const_t<T>>::value || has_own_inspect<
    std::remove_const_t<T>> || caf::detail::has_serialize<std::remove_const_t<T>>::value;

/// CAF constructs an element before it loads it.
template <class T>
concept serializable_element = std::is_default_constructible_v<T> && serializable<T>;

template <template <class...> class Container, class... Arguments>
requires loadable_container<Container<Arguments...>>
struct serializable_trait<Container<Arguments...>>
    : std::bool_constant<serializable_element<typename Container<Arguments...>::value_type>> {
};

template <class T>
struct serializable_trait<std::optional<T>> : std::bool_constant<serializable_element<T>> {};

template <class T>
struct serializable_trait<caf::optional<T>> : std::bool_constant<serializable_element<T>> {};

template <class... Alternatives>
struct serializable_trait<caf::variant<Alternatives...>>
    : std::bool_constant<(serializable_element<Alternatives> && ...)> {};

template <class T, std::size_t Size>
struct serializable_trait<std::array<T, Size>> : std::bool_constant<serializable<T>> {};

template <class First, class Second>
struct serializable_trait<std::pair<First, Second>>
    : std::bool_constant<serializable<First> && serializable<Second>> {};

template <class... Elements>
struct serializable_trait<std::tuple<Elements...>>
    : std::bool_constant<(serializable<Elements> && ...)> {};

template <class Rep, class Period>
struct serializable_trait<std::chrono::duration<Rep, Period>> : std::true_type {};

template <class Clock, class Duration>
struct serializable_trait<std::chrono::time_point<Clock, Duration>> : std::true_type {};

} // namespace caf_gossip
