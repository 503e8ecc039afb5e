/// Recognizes the handles that `transaction` returns.
#pragma once

#include <optional>
#include <string>

#include <caf/actor_control_block.hpp>

namespace caf_gossip {

/// Returns nothing for any other handle, and for a handle with a chosen key.
[[nodiscard]] std::optional<std::string> transaction_behind(const caf::strong_actor_ptr& handle);

} // namespace caf_gossip
