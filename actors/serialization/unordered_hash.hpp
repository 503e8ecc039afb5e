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

/// Both texts come from `write_json`. Where two elements of a list consist of the same values, it
/// ignores more of the order. Returns nothing if the texts differ in more than order.
[[nodiscard]] std::optional<std::uint64_t> hash_without_table_order(std::string_view json,
                                                                    std::string_view reloaded);

/// The last resort.
[[nodiscard]] std::uint64_t hash_without_byte_order(std::string_view bytes);

} // namespace caf_gossip::detail
