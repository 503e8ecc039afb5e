/// The node ids of CAF 0.17.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include <caf/fwd.hpp>
#include <caf/node_id.hpp>

namespace caf_gossip::compat {

struct node_parts {
  std::uint32_t process = 0;
  std::array<std::uint8_t, 20> host{};
};

/// Returns nothing for an empty id, and for one that is a URI.
[[nodiscard]] inline std::optional<node_parts> parts_of(const caf::node_id& node) {
  using default_id = caf::node_id::default_data;
  if (!node || node->implementation_id() != default_id::class_id)
    return std::nullopt;
  const auto& data = static_cast<const default_id&>(*node);
  return node_parts{data.process_id(), data.host_id()};
}

/// Only before any actor is spawned.
void replace_node_id(caf::actor_system& sys, caf::node_id node);

} // namespace caf_gossip::compat
