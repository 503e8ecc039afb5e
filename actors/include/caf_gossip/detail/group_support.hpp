/// What the library's implementations of `transactional_store` share. It is no interface for
/// programs.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::detail {

/// The format of the tables for groups. It is separate from the store's format, because nodes of
/// 0.4.0 refuse a store whose format they do not know.
inline constexpr std::int64_t group_format = 1;

[[nodiscard]] inline std::string group_format_error(std::int64_t found) {
  return "the tables for groups have format " + std::to_string(found) + ", expected "
         + std::to_string(group_format) + "; upgrade caf_gossip on this node";
}

/// The SHA-256 of `key`, which stands for the id in rows that outlive their entity.
[[nodiscard]] std::string key_hash(std::string_view key);

[[nodiscard]] inline std::string erasure_disabled_error(const std::string& type) {
  return "call enable_erasure for '" + type + "' before a purge";
}

[[nodiscard]] inline bool clears_items(const entity_change& change) {
  return change.clears_items || change.row.state.empty();
}

/// Returns why the change is malformed, or null.
[[nodiscard]] inline const char* find_defect(const entity_change& change) {
  if (change.row.tag == no_row || change.row.tag == change.row.expected_tag)
    return "each write of a group needs a new tag";
  if (change.row.shard >= shard_count
      || std::ranges::any_of(
          change.sent, [](const outbox_message& message) { return message.shard >= shard_count; }))
    return "a shard must be below 4096";
  for (const auto& [id, value] : change.updated_receipts)
    if (change.added_receipts.contains(id))
      return "a write must either add or update a receipt";
  for (const auto& [name, value] : change.items)
    if (value && change.row.state.empty())
      return "a write that deletes its entity must not set an item";
  return nullptr;
}

/// Returns `refused` for each malformed group, and `unknown` for the others.
[[nodiscard]] inline std::vector<write_result>
validate_groups(std::span<const commit_group> groups) {
  std::vector<write_result> results(groups.size());
  std::set<std::pair<std::string_view, std::string_view>> entities;
  for (std::size_t index = 0; index < groups.size(); ++index) {
    const char* defect = groups[index].empty() ? "a group needs at least one write" : nullptr;
    for (const auto& change : groups[index])
      if (!entities.emplace(change.type, change.row.key).second)
        defect = "an entity must occur only once in a call of commit";
      else if (defect == nullptr)
        defect = find_defect(change);
    if (defect != nullptr)
      results[index] = {write_status::refused, defect};
  }
  return results;
}

} // namespace caf_gossip::detail
