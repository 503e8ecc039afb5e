/// Any value as text, for failed tests and for traces.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <ostream>
#include <sstream>
#include <string>
#include <type_traits>

namespace caf_gossip {

template <class T>
concept streamable = requires(std::ostream& out, const T& value) {
  out << value;
};

template <class T>
concept named = requires(const T& value) {
  std::string{to_string(value)};
};

template <class T>
concept container = requires(const T& value) {
  value.begin();
  value.end();
};

template <class T>
concept nullable = requires(const T& value) {
  value.has_value();
  *value;
};

/// Returns what a value is called or holds. A type with an overload of its own (printing.hpp) is
/// described by that one, also as an element of others.
template <class T>
std::string describe(const T& value) {
  if constexpr (std::is_convertible_v<const T&, std::string>) {
    return value;
  } else if constexpr (named<T>) {
    return std::string{to_string(value)};
  } else if constexpr (std::is_enum_v<T>) {
    return std::to_string(static_cast<std::underlying_type_t<T>>(value));
  } else if constexpr (std::is_same_v<T, std::uint8_t>) {
    return std::to_string(unsigned{value}); // no character
  } else if constexpr (nullable<T>) {
    if (!value.has_value()) {
      if constexpr (requires { value.error(); })
        return "error " + describe(value.error());
      return "nothing";
    }
    if constexpr (!std::is_void_v<decltype(*value)>)
      return describe(*value);
    return "success";
  } else if constexpr (requires { value.time_since_epoch(); }) {
    return describe(value.time_since_epoch());
  } else if constexpr (requires { typename T::period; }) {
    return describe(std::chrono::duration<double, std::milli>{value}.count()) + "ms";
  } else if constexpr (container<T>) {
    std::string result = "[";
    for (const auto& item : value)
      result.append(result.size() > 1 ? ", " : "").append(describe(item));
    return result + "]";
  } else if constexpr (requires { value.first, value.second; }) {
    return describe(value.first) + ": " + describe(value.second);
  } else if constexpr (streamable<T>) {
    std::ostringstream out;
    out << value;
    return out.str();
  } else {
    return "a value";
  }
}

} // namespace caf_gossip
