/// The node ids of CAF 1.x. The header for 0.17 has the comments.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

#include <caf/detail/actor_system_access.hpp>
#include <caf/node_id.hpp>

namespace caf_gossip::compat {

struct node_parts {
  std::uint32_t process = 0;
  std::array<std::uint8_t, 20> host{};
};

[[nodiscard]] inline std::optional<node_parts> parts_of(const caf::node_id& node) {
  const auto* data = node ? std::get_if<caf::hashed_node_id>(&node->content) : nullptr;
  if (data == nullptr)
    return std::nullopt;
  return node_parts{data->process_id, data->host};
}

inline void replace_node_id(caf::actor_system& sys, caf::node_id node) {
  caf::detail::actor_system_access{sys}.node(std::move(node));
}

} // namespace caf_gossip::compat
