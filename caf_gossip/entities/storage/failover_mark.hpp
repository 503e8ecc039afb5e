/// Tells callers that a store has standby servers, so that its outage is likely to end by itself.
#pragma once

#include <string_view>

namespace caf_gossip::detail {

/// Ends the description of such a store. Errors quote the description, so the mark also reaches
/// callers without a store, through nodes of every release. It is on the wire.
inline constexpr std::string_view failover_mark = " (with failover)";

[[nodiscard]] constexpr bool has_failover_mark(std::string_view text) {
  return text.find(failover_mark) != std::string_view::npos;
}

} // namespace caf_gossip::detail
