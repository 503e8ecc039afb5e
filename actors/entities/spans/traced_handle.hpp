/// Looks inside the handles that `traced` returns. Handles nest in one order, however the program
/// has combined them: `entity_ref`, `traced`, `once`, and the handle of the type.
#pragma once

#include <caf/actor_control_block.hpp>

#include "caf_gossip/tracing.hpp"

namespace caf_gossip {

struct trace_binding {
  caf::strong_actor_ptr target;
  trace_context context;
};

/// Returns null for any other handle. The result is valid as long as `handle`.
[[nodiscard]] const trace_binding* trace_binding_of(const caf::strong_actor_ptr& handle);
[[nodiscard]] caf::strong_actor_ptr without_trace(const caf::strong_actor_ptr& handle);
/// The context of a message that this thread sends to `handle`.
[[nodiscard]] trace_context context_for(const caf::strong_actor_ptr& handle);

} // namespace caf_gossip
