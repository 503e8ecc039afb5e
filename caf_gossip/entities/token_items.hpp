/// Keeps the reply tokens of an entity in items once it has many, because each commit rewrites the
/// whole record, but only the items that have changed.
///
/// Invariants, after each commit:
/// * An open token is either in `open_calls::tokens` or in one item. `open_calls::in_items` has the
///   totals of those items.
/// * A token whose number is in the state is in the record, because transactions load no items.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "caf_gossip/entities/open_calls.hpp"
#include "caf_gossip/entities/turn_effects.hpp"

namespace caf_gossip::detail {

/// Tokens leave the record above either limit, and return at half of both. Up to here a record
/// costs about as much as any commit.
inline constexpr std::size_t record_tokens_max = 100;
inline constexpr std::size_t record_token_bytes_max = std::size_t{64} << 10U;

/// By name. No value erases the item.
using item_changes = std::map<std::string, std::optional<std::string>>;

/// Returns nothing unless the token is open.
[[nodiscard]] std::optional<waiting_caller> find_token(const open_calls& calls,
                                                       const item_map& items, call_number token);
[[nodiscard]] token_map all_tokens(const open_calls& calls, const item_map& items);
/// Are the items those that the record counts?
[[nodiscard]] bool has_all_tokens(const open_calls& calls, const item_map& items);
/// False if `place_tokens` would change nothing, whatever the state is.
[[nodiscard]] bool may_move_tokens(const open_calls& calls);

// These change `calls`, and return the changes of `items` that have to commit with it.

/// Moves the token into the record, if an item has it.
[[nodiscard]] item_changes recall_token(open_calls& calls, const item_map& items,
                                        call_number token);
/// Moves tokens to where the next commit stores them.
[[nodiscard]] item_changes place_tokens(open_calls& calls, const item_map& items,
                                        std::string_view state);

} // namespace caf_gossip::detail
