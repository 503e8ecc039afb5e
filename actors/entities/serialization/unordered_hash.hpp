/// Hashes of a value that do not depend on the order of its hash tables.
///
/// CAF writes a hash table like any list. But loading a table of two or more elements always
/// changes its order, because a new element goes before an old one. So comparing a value with its
/// reloaded copy finds the tables. Receipts store these hashes, so they must never change.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace caf_gossip::detail {

inline constexpr std::string_view flat_list_mark = "caf.flat";

/// Both texts come from `write_json`, with marks. Different values get different hashes: where a
/// table cannot be told from a list, the order counts. Returns nothing if the texts differ in more
/// than order.
[[nodiscard]] std::optional<std::uint64_t> hash_without_table_order(std::string_view json,
                                                                    std::string_view reloaded);

/// Ignores only which of the two encodings is the reloaded one.
[[nodiscard]] std::uint64_t hash_with_reloaded(std::string_view bytes, std::string_view reloaded);

} // namespace caf_gossip::detail
