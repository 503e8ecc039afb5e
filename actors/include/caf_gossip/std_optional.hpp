/// Lets CAF 0.17 serialize `std::optional`, in the format of `caf::optional`. Docs:
/// serialization.md.
#pragma once

#include "caf_gossip/caf_version.hpp"

// Only CAF 0.17 needs it.
#if !CAF_GOSSIP_CAF_1

#  include <concepts>
#  include <optional>

#  include <caf/error.hpp>
#  include <caf/serializer.hpp>

#  include "caf_gossip/serializable.hpp"

namespace caf_gossip {

/// Only a program's own `inspect` for `std::optional` takes this inspector.
struct own_inspect_probe : caf::serializer {};

} // namespace caf_gossip

namespace caf {

/// The parameter is not spelled `std::optional<T>&`, so that a program's own overload is preferred.
template <class Inspector, class Optional>
requires std::same_as<typename Inspector::result_type,
                      error> && caf_gossip::is_instance_of<Optional, std::optional> && caf_gossip::
    serializable_element<typename Optional::value_type> &&(
        !std::same_as<Inspector, caf_gossip::own_inspect_probe>)error
    inspect(Inspector& f, Optional& value) {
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
