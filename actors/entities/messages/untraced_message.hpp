/// Removes the trace context from a message to a region or a coordinator.
#pragma once

#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>

namespace caf_gossip {

/// Returns an empty message unless `message` has such a context.
[[nodiscard]] caf::message without_trace_context(const caf::mailbox_element& message);

} // namespace caf_gossip
