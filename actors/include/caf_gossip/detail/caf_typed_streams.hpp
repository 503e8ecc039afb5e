/// Sends the item type of a `caf::typed_stream` to the other node. CAF 1.x omits it, and its sink
/// silently skips items of another type than it expects. Docs: guide/streams.md.
///
/// The output of every other serializer stays as it is.
#pragma once

#include "caf_gossip/caf_version.hpp"

/// @cond
#if CAF_GOSSIP_CAF_1

#  include <type_traits>

#  include <caf/fwd.hpp>
#  include <caf/inspector_access_base.hpp>
#  include <caf/type_id.hpp>

namespace caf_gossip::detail {

/// These follow the fields of a typed stream. Reading fails if the sender has another item type.
[[nodiscard]] bool inspect_item_type(caf::serializer& sink, caf::type_id_t type);
[[nodiscard]] bool inspect_item_type(caf::deserializer& source, caf::type_id_t type);

} // namespace caf_gossip::detail

template <class T>
struct caf::inspector_access<caf::typed_stream<T>>
    : caf::inspector_access_base<caf::typed_stream<T>> {
  template <class Inspector>
  static bool apply(Inspector& f, caf::typed_stream<T>& handle) {
    using base = std::conditional_t<Inspector::is_loading, caf::deserializer, caf::serializer>;
    if constexpr (std::is_same_v<Inspector, base>)
      return inspect(f, handle)
             && ::caf_gossip::detail::inspect_item_type(f, caf::type_id_or_invalid<T>());
    else
      return inspect(f, handle);
  }
};

#endif
/// @endcond
