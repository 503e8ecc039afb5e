/// The rows in the table of key types that hold no key type: what `gossip_store rename` leaves, and
/// the field names of states.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace caf_gossip::detail {

/// This and the new name are the key type of the old name, which hosts of all releases refuse.
inline constexpr std::string_view renamed_prefix = "renamed to ";

/// Names the row that has the first name of a renamed type. No entity type contains a tab.
[[nodiscard]] inline std::string original_name_row(const std::string& type) {
  return "caf.original\t" + type;
}

/// Names the row of one list of field names. With the type's first name, a rename need not move it.
[[nodiscard]] inline std::string field_names_row(const std::string& original_name,
                                                 std::uint32_t version, std::size_t index) {
  return "caf.fields\t" + original_name + '\t' + std::to_string(version) + '\t'
         + std::to_string(index);
}

/// Is this row of the table about an entity type with its present name?
[[nodiscard]] inline bool names_entity_type(std::string_view type, std::string_view key_type) {
  return type.find('\t') == std::string_view::npos && !key_type.starts_with(renamed_prefix);
}

} // namespace caf_gossip::detail
