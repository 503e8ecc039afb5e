/// How entity types and services are named for people. A service is stored as an entity type.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace caf_gossip::detail {

/// It is stored, and is part of JSON values and metric labels.
inline constexpr std::string_view service_type_prefix = "service:";

/// Returns nothing for a type of entities.
[[nodiscard]] inline std::optional<std::string> service_name(std::string_view type) {
  if (!type.starts_with(service_type_prefix))
    return std::nullopt;
  return std::string{type.substr(service_type_prefix.size())};
}

/// Returns "order" or "service card".
[[nodiscard]] inline std::string type_text(std::string_view type) {
  const auto service = service_name(type);
  return service ? "service " + *service : std::string{type};
}

/// Returns "entity type order" or "service card".
[[nodiscard]] inline std::string type_label(std::string_view type) {
  return (service_name(type) ? "" : "entity type ") + type_text(type);
}

} // namespace caf_gossip::detail
