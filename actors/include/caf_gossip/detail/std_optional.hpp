/// Gives `std::optional` one format with both versions of CAF: that of `caf::optional` in CAF 0.17.
/// Docs: guide/serialization.md.
#pragma once

#include "caf_gossip/caf_version.hpp"

#if CAF_GOSSIP_CAF_1

#  include <optional>

#  include <caf/inspector_access.hpp>
#  include <caf/type_id.hpp>

namespace caf {

/// CAF 1.x would write one flag for both levels, and dereference an empty inner optional.
template <class T>
struct inspector_access<std::optional<std::optional<T>>>
    : inspector_access_base<std::optional<std::optional<T>>> {
  template <class Inspector>
  static bool apply(Inspector& f, std::optional<std::optional<T>>& value) {
    bool is_set = value.has_value();
    if (!f.begin_object(caf::invalid_type_id, "optional") || !f.begin_field("value", is_set))
      return false;
    if constexpr (Inspector::is_loading) {
      value.reset();
      if (is_set)
        value.emplace();
    }
    return (!value.has_value() || f.apply(*value)) && f.end_field() && f.end_object();
  }
};

} // namespace caf

#else

#  include <concepts>
#  include <cstdint>
#  include <optional>
#  include <string>

#  include <caf/error.hpp>
#  include <caf/serializer.hpp>

#  include "caf_gossip/detail/serializable.hpp"

namespace caf_gossip {

/// Only a program's own `inspect` for `std::optional` takes this inspector.
struct own_inspect_probe : caf::serializer {};

namespace detail {

[[nodiscard]] bool writes_json(const caf::serializer& sink);

/// In positional JSON an optional takes one position, so that later fields do not move.
template <class Optional>
caf::error write_json_optional(caf::serializer& sink, Optional& value) {
  std::uint16_t number = 0;
  std::string name;
  if (auto failure = sink.begin_object(number, name))
    return failure;
  if (auto failure = value.has_value() ? sink(*value) : caf::error{})
    return failure;
  return sink.end_object();
}

} // namespace detail

} // namespace caf_gossip

namespace caf {

/// The parameter is not spelled `std::optional<T>&`, so that a program's own overload is preferred.
template <class Inspector, class Optional>
requires std::same_as<typename Inspector::result_type,
                      error> && caf_gossip::is_instance_of<Optional, std::optional> && caf_gossip::
    serializable_element<typename Optional::value_type> &&(
        !std::same_as<Inspector, caf_gossip::own_inspect_probe>)error
    inspect(Inspector& f, Optional& value) {
  if constexpr (std::same_as<Inspector, serializer>)
    if (caf_gossip::detail::writes_json(f))
      return caf_gossip::detail::write_json_optional(f, value);
  bool is_set = value.has_value();
  if (auto failure = f(is_set))
    return failure;
  if constexpr (Inspector::writes_state) {
    value.reset();
    if (is_set)
      value.emplace();
  }
  return value.has_value() ? f(*value) : error{};
}

} // namespace caf

#endif
