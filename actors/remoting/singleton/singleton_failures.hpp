/// Shows the singletons that keep failing to `doctor` on every node, through the shared state.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/cluster/extension/finding.hpp"
#include "caf_gossip/state_access.hpp"

namespace caf_gossip::detail {

/// Publishes why the singleton has last failed on this node; nothing withdraws that. Returns false
/// if the shared state has no room.
[[nodiscard]] bool publish_singleton_failure(const state_access& node, const std::string& name,
                                             const std::optional<std::string>& reason);

[[nodiscard]] std::vector<finding> singleton_findings(const state_access& node);

} // namespace caf_gossip::detail
