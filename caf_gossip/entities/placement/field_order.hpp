/// Detects that two programs list the fields of one state version in different orders. Their bytes
/// have no names, so each program would read one field as another. Docs:
/// internals/serialization.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace caf_gossip {

/// By `state_version`, in the form "balance,address(city,street)". Hosts gossip these strings, and
/// stores keep them.
using versioned_field_names = std::map<std::uint32_t, std::string>;

inline constexpr std::size_t field_names_bytes_max = 2048;

struct nested_name {
  /// 0 for a field of the state itself.
  std::size_t depth = 0;
  std::string name;
};

/// `names` are in preorder. Omits the deepest levels while the result is too long. Returns an empty
/// string if no struct has two names.
[[nodiscard]] std::string join_field_names(std::span<const nested_name> names);

/// Returns a name that has another position in the same struct, if any. If that struct has gained
/// or lost fields, by `added_in` or by grouping, only the order of the common names counts.
[[nodiscard]] std::optional<std::string> moved_field(std::string_view left, std::string_view right);

/// Returns why a host with `own` must not use the states that `source` has with `known`, if so.
[[nodiscard]] std::optional<std::string> field_order_conflict(const versioned_field_names& own,
                                                              const versioned_field_names& known,
                                                              const std::string& source);

} // namespace caf_gossip
