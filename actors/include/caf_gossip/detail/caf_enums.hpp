/// Keeps the meaning of a `caf::exit_reason` or `caf::sec` in a message or a state, although the
/// two versions of CAF number them differently. Docs: start/caf-versions.md.
#pragma once

#include "caf_gossip/caf_version.hpp"

#if CAF_GOSSIP_CAF_1

#  include <caf/exit_reason.hpp>
#  include <caf/inspector_access.hpp>
#  include <caf/sec.hpp>
#  include <caf/type_id.hpp>

namespace caf_gossip {

/// CAF passes only the number to an inspector. This tells the type first, so that the serializers
/// of this library can translate the number. CAF's own formats stay as they are.
template <class Enum>
struct announcing_access : caf::inspector_access_base<Enum> {
  template <class Inspector>
  static bool apply(Inspector& f, Enum& value) {
    if (f.has_human_readable_format())
      return inspect(f, value);
    return f.begin_object(caf::type_id_v<Enum>, caf::type_name_v<Enum>) && inspect(f, value)
           && f.end_object();
  }
};

} // namespace caf_gossip

namespace caf {

template <>
struct inspector_access<exit_reason> : caf_gossip::announcing_access<exit_reason> {};

template <>
struct inspector_access<sec> : caf_gossip::announcing_access<sec> {};

} // namespace caf

#endif
