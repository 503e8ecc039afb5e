/// Writes the keys with `library_key_prefix`, which the facade refuses.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "caf_gossip/state_access.hpp"

namespace caf_gossip::detail {

/// Each call has the errors of its namesake in `state_access`.
class library_state {
public:
  explicit library_state(const state_access& node) : node_(node) {}

  [[nodiscard]] expected<void> set_state(std::string_view key, byte_buffer value,
                                         std::optional<std::chrono::milliseconds> ttl = {}) const;
  [[nodiscard]] expected<void> set_map_state(std::string_view key, std::string_view map_key,
                                             byte_buffer value) const;
  [[nodiscard]] expected<void> remove_state(std::string_view key) const;
  [[nodiscard]] expected<void> remove_map_state(std::string_view key,
                                                std::string_view map_key) const;

private:
  const state_access& node_;
};

} // namespace caf_gossip::detail
