/// Tests the types of a message's values. CAF 0.17 makes up to seven calls for each test, which is
/// too slow for the tests that every request passes.
#pragma once

#include <cstddef>
#include <typeinfo>

#include <caf/type_erased_tuple.hpp>
#include <caf/type_nr.hpp>

namespace caf_gossip::compat {

/// Like `match_element` with any of the `Types`, which are not built into CAF.
template <class... Types>
[[nodiscard]] bool holds_at(const caf::type_erased_tuple& values, std::size_t index) {
  static_assert(((caf::type_nr<Types>::value == 0) && ...));
  const auto [number, type] = values.type(index);
  return number == 0 && type != nullptr && ((*type == typeid(Types)) || ...);
}

/// Like `match_elements` with one type.
template <class T>
[[nodiscard]] bool holds_only(const caf::type_erased_tuple& values) {
  constexpr auto token = caf::make_type_token<T>();
  return values.type_token() == token && values.match_elements<T>();
}

} // namespace caf_gossip::compat
