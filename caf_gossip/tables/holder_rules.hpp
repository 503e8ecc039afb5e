/// The quorums among the holders of a table, and the holders that a table should have next.
///
/// A confirmed write is on a majority of the holders. So any half of the holders has all confirmed
/// writes. Docs: internals/protocol/tables.md.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/base/seat_view.hpp"

namespace caf_gossip::data {

using holder_list = std::vector<detail::holder_view>;
using holder_filter = std::function<bool(const detail::holder_view&)>;

/// Do the holders that `count` make a majority, or include all that still have a copy? A lost disk
/// may have had confirmed writes, so it is missed until an operator gives it up.
[[nodiscard]] bool is_write_quorum(const holder_list& holders, const holder_filter& counts);

/// The same for half of the holders. Two halves need not overlap, so a half can miss that the
/// holders have changed. Without `is_entry_fresh` it takes a majority.
[[nodiscard]] bool is_read_quorum(const holder_list& holders, const holder_filter& counts,
                                  bool is_entry_fresh);

/// Returns the holders of which each half has all confirmed writes.
[[nodiscard]] inline const holder_list& sources_of(const detail::holding_view& entry) {
  return entry.former.empty() ? entry.holders : entry.former;
}

/// Is this process among the holders or the former holders?
[[nodiscard]] bool is_listed(const detail::holding_view& entry, const member_ref& member);

/// Returns "'a' at host:port, ..." for the first few holders that may return; empty without any.
[[nodiscard]] std::string absent_holders_text(const detail::holding_view& entry);

/// What a replica knows of the replicas on its side, including itself.
struct replica_census {
  /// They have caught up, have the durability of this replica, and stay.
  std::vector<member_ref> candidates{};
  std::set<node_id> departing{};
  /// They have the rows that the former holders had at this version of the entry.
  std::set<node_id> synced{};
  bool is_durable = false;
};

/// Returns the next step towards the holders that the table should have, or nothing.
///
/// An absent holder stays while it has a seat, unless the others would lack a majority.
[[nodiscard]] std::optional<detail::table_wish> next_holders(const detail::holding_view& entry,
                                                             const replica_census& census);

} // namespace caf_gossip::data
