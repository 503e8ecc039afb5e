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

#include "caf_gossip/caf_version.hpp"

#if CAF_GOSSIP_CAF_1
#  include <variant>

#  include <caf/inspector_access.hpp>
#else
#  include <caf/optional.hpp>
#  include <caf/variant.hpp>
#endif

namespace caf_gossip {

template <class T, template <class...> class Template>
inline constexpr bool is_instance_of = false;

template <template <class...> class Template, class... Arguments>
inline constexpr bool is_instance_of<Template<Arguments...>, Template> = true;

#if CAF_GOSSIP_CAF_1

template <class T>
inline constexpr bool is_time = false;
template <class Rep, class Period>
inline constexpr bool is_time<std::chrono::duration<Rep, Period>> = true;
template <class Clock, class Duration>
inline constexpr bool is_time<std::chrono::time_point<Clock, Duration>> = true;

/// A specialization of `caf::inspector_access` counts, unless it is one of CAF for a standard type.
template <class T>
concept has_inspect = requires(caf::serializer& sink, T& value) {
  { inspect(sink, value) } -> std::same_as<bool>;
}
|| (caf::detail::is_complete<caf::inspector_access<
        T>> && !is_instance_of<T, std::optional> && !is_instance_of<T, std::variant> && !is_time<T>);

template <class T>
concept has_own_inspect = has_inspect<T>;

/// CAF serializes these without an `inspect`.
template <class T>
concept is_primitive = std::is_arithmetic_v<T> || std::is_empty_v<T>;

template <class T>
concept is_entity_id = !std::is_same_v<decltype(caf::inspect_access_type<caf::serializer, T>()),
                                       caf::inspector_access_type::none>;

#else

template <class T>
concept has_inspect = requires(caf::serializer& sink, T& value) {
  { inspect(sink, value) } -> std::convertible_to<caf::error>;
};

/// CAF's `inspect` for its optional and its variant claims to take any element.
template <class T>
concept has_own_inspect =
    !is_instance_of<T, caf::optional> && !is_instance_of<T, caf::variant> && has_inspect<T>;

template <class T>
concept is_primitive = std::is_arithmetic_v<T> || std::is_enum_v<T> || std::is_empty_v<
    T> || caf::detail::has_serialize<T>::value;

template <class T>
concept is_entity_id = caf::detail::is_serializable<T>::value;

#endif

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
struct serializable_trait : std::false_type {};

template <class T>
concept serializable = serializable_trait<std::remove_const_t<T>>::value || has_own_inspect<
    std::remove_const_t<T>> || is_primitive<std::remove_const_t<T>>;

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

#if CAF_GOSSIP_CAF_1

template <class... Alternatives>
struct serializable_trait<std::variant<Alternatives...>>
    : std::bool_constant<(
          (serializable_element<Alternatives> && caf::has_type_id_v<Alternatives>)&&...)> {};

#else

template <class T>
struct serializable_trait<caf::optional<T>> : std::bool_constant<serializable_element<T>> {};

template <class... Alternatives>
struct serializable_trait<caf::variant<Alternatives...>>
    : std::bool_constant<(serializable_element<Alternatives> && ...)> {};

#endif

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
struct serializable_trait<std::chrono::time_point<Clock, Duration>>
    : std::bool_constant<!CAF_GOSSIP_CAF_1 || std::is_same_v<Clock, std::chrono::system_clock>> {};

} // namespace caf_gossip
