/// Marks the report of a change that an operator has made to stored data.
#pragma once

namespace caf_gossip::detail {

/// The `what` of such a `gossip_input_refused`. A new event type would break the programs that
/// visit `cluster_event`.
inline constexpr const char* operator_action = "operator action";

} // namespace caf_gossip::detail
