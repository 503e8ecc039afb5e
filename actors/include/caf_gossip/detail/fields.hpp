/// How CAF serializes and prints the structs of this library: one line per struct.
#pragma once

#include <algorithm>
#include <concepts>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include <caf/deep_to_string.hpp>
#include <caf/error.hpp>

#include "caf_gossip/caf_version.hpp"

#if CAF_GOSSIP_CAF_1
#  include <caf/inspector_access.hpp>

#  include "caf_gossip/detail/type_ids.hpp"
#else
#  include <caf/meta/load_callback.hpp>
#endif

/// Lets CAF serialize and print a struct. Name all its fields in their order: the compiler refuses
/// a wrong number of them. The namespace must be `caf_gossip`.
#define CAF_GOSSIP_FIELDS(type, ...)                                                               \
  template <class Inspector>                                                                       \
  ::caf_gossip::detail::inspect_result<Inspector> inspect(Inspector& f,                            \
                                                          [[maybe_unused]] type& whole) {          \
    __VA_OPT__(auto& [__VA_ARGS__] = whole;)                                                       \
    return inspect_fields(f, #type, #__VA_ARGS__ __VA_OPT__(, ) __VA_ARGS__);                      \
  }

namespace caf_gossip {

#if !CAF_GOSSIP_CAF_1

/// CAF 0.17 knows nothing of std::optional: it travels as a flag and a value.
template <class T>
struct optional_field {
  std::optional<T>& value;
};

template <class Inspector, class T>
typename Inspector::result_type inspect(Inspector& f, optional_field<T>& x) {
  bool is_set = x.value.has_value();
  T value = x.value.value_or(T{});
  const auto load = [&]() -> caf::error {
    x.value = is_set ? std::optional<T>{std::move(value)} : std::nullopt;
    return {};
  };
  return f(is_set, value, caf::meta::load_callback(load));
}

template <class T>
T& field_of(T& field) {
  return field;
}

template <class T>
optional_field<T> field_of(std::optional<T>& field) {
  return {field};
}

#endif

/// A text that CAF prints without quotes.
struct plain_text {
  std::string text;
};

inline std::string to_string(const plain_text& what) {
  return what.text;
}

template <class T>
std::string print_field(const T& field) {
  return caf::deep_to_string(field);
}

template <class T>
std::string print_field(const std::optional<T>& field) {
  return field ? print_field(*field) : "none";
}

/// Takes the first of names that are separated by commas.
inline std::string_view take_field_name(std::string_view& names) {
  const auto end = std::min(names.find(','), names.size());
  const auto result = names.substr(0, end);
  names.remove_prefix(std::min(end + 2, names.size())); // ", "
  return result;
}

/// Returns "type(name = value, ...)"; `names` are separated by commas.
[[nodiscard]] inline std::string print_fields(std::string_view type, std::string_view names,
                                              std::initializer_list<std::string> values) {
  auto result = std::string{type} + '(';
  for (const auto& value : values) {
    result.append(take_field_name(names)).append(" = ").append(value);
    result.append(names.empty() ? "" : ", ");
  }
  return result + ')';
}

/// An enumeration of this library: it has a name for each value.
template <class T>
concept named_enum = std::is_enum_v<T> && requires(T value) {
  { to_string(value) } -> std::same_as<std::string_view>;
};

#if CAF_GOSSIP_CAF_1

template <class Inspector, class T>
bool inspect_field(Inspector& f, std::string_view name, T& field) {
  return f.field(name, field)(f);
}

/// The bytes are those of CAF 0.17: a flag, and a value also if there is none.
template <class Inspector, class T>
bool inspect_field(Inspector& f, std::string_view name, std::optional<T>& field) {
  if (f.has_human_readable_format())
    return f.field(name, field)(f);
  bool is_set = field.has_value();
  T value = field.value_or(T{});
  if (!f.begin_field(name) || !f.apply(is_set) || !f.apply(value))
    return false;
  if constexpr (Inspector::is_loading)
    field = is_set ? std::optional<T>{std::move(value)} : std::nullopt;
  return f.end_field();
}

template <class Inspector, class... Fields>
bool inspect_fields(Inspector& f, [[maybe_unused]] std::string_view type,
                    [[maybe_unused]] std::string_view names, Fields&... fields) {
  if constexpr (requires { f.read(names, fields...); })
    return f.read(names, fields...), true; // an inspector of ours that wants the names too
  else if constexpr (std::is_same_v<Inspector, caf::detail::stringification_inspector>)
    return f.apply(plain_text{print_fields(type, names, {print_field(fields)...})});
  else
    return f.begin_object(caf::invalid_type_id, type)
           && (inspect_field(f, take_field_name(names), fields) && ...) && f.end_object();
}

/// CAF 1.x serializes no enumeration without an `inspect`. This writes the number.
template <class Inspector, class Enum>
requires std::is_enum_v<Enum>
bool inspect(Inspector& f, Enum& value) {
  if constexpr (named_enum<
                    Enum> && std::is_same_v<Inspector, caf::detail::stringification_inspector>) {
    return f.apply(plain_text{std::string{to_string(value)}});
  } else {
    using number = std::underlying_type_t<Enum>;
    return f.apply([&value] { return static_cast<number>(value); },
                   [&value](number loaded) { value = static_cast<Enum>(loaded); });
  }
}

#else

template <class Inspector, class... Fields>
typename Inspector::result_type inspect_fields(Inspector& f, [[maybe_unused]] std::string_view type,
                                               [[maybe_unused]] std::string_view names,
                                               Fields&... fields) {
  if constexpr (requires { f.read(names, fields...); })
    return f.read(names, fields...); // an inspector of ours that wants the names too
  else if constexpr (std::is_same_v<Inspector, caf::detail::stringification_inspector>)
    return f(plain_text{print_fields(type, names, {print_field(fields)...})});
  else
    return f(field_of(fields)...);
}

/// Lets CAF print the name; without it, CAF prints "<unprintable>".
template <named_enum Enum>
void inspect(caf::detail::stringification_inspector& f, Enum& what) {
  f(plain_text{std::string{to_string(what)}});
}

#endif

} // namespace caf_gossip
