/// What the voter set says of tables and entity types, and the changes that these ask for.
///
/// The membership derives the view, and the other cores only read it. Docs:
/// internals/protocol/voting.md.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip::detail {

/// A disk or a process that has a copy of some data.
struct holder_view {
  /// The incarnation is 0 unless the holder is an active member.
  member_ref member;
  bool is_durable = false;
  /// Its copy no longer exists.
  bool is_gone = false;
  bool has_seat = false;
  /// An operator has given up its disk, with the writes that only such disks had.
  bool is_written_off = false;

  [[nodiscard]] bool is_present() const { return member.incarnation != 0; }

  friend bool operator==(const holder_view&, const holder_view&) = default;
};

/// The holders of one table or entity type.
struct holding_view {
  /// Rises with each change of the holders.
  std::uint64_t version = 0;
  /// Changes when the data starts over.
  std::uint64_t lineage = 0;
  std::vector<holder_view> holders{};
  /// Of a table: the previous holders, until a majority of the new holders has their rows.
  std::vector<holder_view> former{};
  /// Of an entity type: a host is listed, or is about to be, that may run elsewhere.
  bool has_absent_holder = false;

  friend bool operator==(const holding_view&, const holding_view&) = default;
};

struct seat_view {
  /// Of this node, when it counted.
  std::uint64_t incarnation = 0;
  /// A voter runs 0.8.0, so the set says nothing of tables and entity types.
  bool is_legacy = false;
  /// This side has no majority.
  bool is_stopped = false;
  /// A majority of witnesses has stored this record, and no member was lost since.
  bool is_current = false;
  /// The record names this incarnation, so it is newer than this node's last join.
  bool is_seated = false;
  /// A majority has responded to this node's roll call within `suspicion-timeout`.
  bool has_majority_lease = false;
  /// A member is silent, or was lost by silence and may not have noticed that yet.
  bool may_rival_run = false;
  /// Identifies the cluster. 0 = there is no record yet.
  std::uint64_t origin = 0;
  std::uint64_t seats = 0;
  /// The seats that count and have no member. Their incarnations are 0.
  std::vector<member_ref> absent{};
  /// The active members that have begun to stop.
  std::set<node_id> departing{};
  std::map<std::string, holding_view, std::less<>> tables{};
  std::map<std::string, holding_view, std::less<>> types{};

  friend bool operator==(const seat_view&, const seat_view&) = default;
};

/// Asks to change the holders of a table.
struct table_wish {
  /// Of the entry that the wish applies to; 0 = there is none.
  std::uint64_t version = 0;
  /// An active member by its incarnation, and an absent holder by the incarnation 0.
  std::vector<member_ref> holders{};
  /// Of the members among them.
  bool is_durable = false;
  /// A majority of the new holders has the rows of the former holders.
  bool is_synced = false;
  /// An operator gives up the rows of the previous holders.
  bool is_forced = false;

  friend bool operator==(const table_wish&, const table_wish&) = default;
};

/// Asks to list this process as a holder of an entity type.
struct type_wish {
  /// As in `table_wish`.
  std::uint64_t version = 0;
  /// An operator gives up the states of the previous holders.
  bool is_forced = false;

  friend bool operator==(const type_wish&, const type_wish&) = default;
};

/// What the tables of a node know of its cluster.
struct table_members {
  member_ref self;
  /// The other members that have announced tables, and are not leaving.
  std::vector<member_ref> peers{};
  /// Those of them that run 0.8.0.
  std::set<node_id> old_peers{};
  /// Null until this incarnation has voted.
  std::shared_ptr<const seat_view> seats{};
  /// Why this side has no majority, or its cluster is not founded; otherwise empty.
  std::string why_stopped{};

  friend bool operator==(const table_members&, const table_members&) = default;
};

} // namespace caf_gossip::detail
