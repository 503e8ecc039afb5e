/// What `gossip_store rename` leaves in the table of key types.
#pragma once

#include <string>
#include <string_view>

namespace caf_gossip::detail {

/// This and the new name are the key type of the old name, which hosts of all releases refuse.
inline constexpr std::string_view renamed_prefix = "renamed to ";

/// Names the row that has the first name of a renamed type. No entity type contains a tab.
[[nodiscard]] inline std::string original_name_row(const std::string& type) {
  return "caf.original\t" + type;
}

/// Is this row of the table about an entity type with its present name?
[[nodiscard]] inline bool names_entity_type(std::string_view type, std::string_view key_type) {
  return type.find('\t') == std::string_view::npos && !key_type.starts_with(renamed_prefix);
}

} // namespace caf_gossip::detail
