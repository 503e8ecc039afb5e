/// Converts the values of a replicated map to text and back, for operators.
#pragma once

#include <array>
#include <charconv>
#include <string>
#include <string_view>
#include <type_traits>
#include <typeinfo>

#include <caf/deep_to_string.hpp>

#include "caf_gossip/table_messages.hpp"

namespace caf_gossip::detail {

/// Empty for a table that is no map.
struct value_format {
  const std::type_info* type = nullptr;
  /// Errors: invalid_argument for a value of another type.
  expected<std::string> (*print)(const table_value&) = nullptr;
  /// Errors: invalid_argument, which says what is expected.
  expected<table_value> (*parse)(std::string_view) = nullptr;
};

template <class T>
concept plain_number = std::is_arithmetic_v<T> && requires(char* text, T number) {
  std::from_chars(text, text, number);
};

template <class T>
[[nodiscard]] expected<std::string> print_value(const table_value& encoded) {
  return encoded.as<T>().map([](const T& value) -> std::string {
    if constexpr (std::is_same_v<T, std::string>) {
      return value;
    } else if constexpr (plain_number<T>) {
      std::array<char, 64> text{};
      return {text.data(), std::to_chars(text.data(), text.data() + text.size(), value).ptr};
    } else {
      return caf::deep_to_string(value);
    }
  });
}

template <class T>
[[nodiscard]] expected<table_value> parse_value(std::string_view text) {
  const auto word = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
  if constexpr (std::is_same_v<T, std::string>) {
    return table_value::of(std::string{text});
  } else if constexpr (std::is_same_v<T, bool>) {
    if (word != "true" && word != "false")
      return fail(errc::invalid_argument, "expected true or false");
    return table_value::of(word == "true");
  } else if constexpr (plain_number<T>) {
    T number{};
    const auto [end, failure] = std::from_chars(word.data(), word.data() + word.size(), number);
    if (failure != std::errc{} || end != word.data() + word.size())
      return fail(errc::invalid_argument, "expected a number that fits the table's type");
    return table_value::of(number);
  } else {
    return fail(errc::invalid_argument,
                "only the program can write this table's type; text is accepted for a map of "
                "strings, numbers or booleans");
  }
}

template <class T>
[[nodiscard]] value_format format_of() {
  return {&typeid(T), print_value<T>, parse_value<T>};
}

} // namespace caf_gossip::detail
