/// Marks the report of a change that an operator has made to stored data.
#pragma once

namespace caf_gossip::detail {

/// The `what` of such a `gossip_input_refused`.
inline constexpr const char* operator_action = "operator action";

} // namespace caf_gossip::detail
