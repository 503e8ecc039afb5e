/// Errors of this library as errors of CAF, and back: for actors that send the messages of
/// messages.hpp.
#pragma once

#include <caf/error.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/fields.hpp"

#if CAF_GOSSIP_CAF_1
CAF_ERROR_CODE_ENUM(caf_gossip::errc)
#else
CAF_ERROR_CODE_ENUM(caf_gossip::errc, "gossip")
#endif

namespace caf_gossip {

/// Returns a CAF error of the category "gossip" whose context has the text and the other fields.
[[nodiscard]] caf::error to_caf(const error& what);

/// Returns our view of any CAF error: ours as they were, CAF's own timeouts as `timeout`, dead
/// receivers as `not_started`, failed turns of entities as `entity_failed`, CAF's errors of
/// transport and parsing as `network_error`, and everything else as `application_error`.
[[nodiscard]] error from_caf(const caf::error& what);

/// Returns `write_conflict`, `store_unavailable` or `entity_failed` if that is why a request to an
/// entity has failed, and otherwise the error's code.
[[nodiscard]] errc cause_of(const caf::error& failure);
[[nodiscard]] errc cause_of(const error& failure);

/// Did a request to a router or to an actor of another node fail before an actor could see it? Then
/// it can be repeated without being carried out twice. After all other errors that is unknown.
[[nodiscard]] bool not_delivered(const caf::error& what);

/// Another name of `not_delivered`.
[[nodiscard]] bool was_not_sent(const caf::error& what);

} // namespace caf_gossip
