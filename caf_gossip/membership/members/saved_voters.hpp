/// A voter set, and what a member has to remember of the voting across a restart.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip::detail {

/// The numbers are in the state directory.
enum class seat_state : std::uint8_t {
  voting = 0,
  crashed = 1,
  /// Does not count until its witness is back.
  released = 2,
  /// A vacant seat that an operator has removed. It never votes.
  written_off = 3,
};

/// What one member has learned of a seat since the set was agreed.
struct seat_marks {
  seat_state state = seat_state::voting;
  /// The seat counts, but the next set omits it.
  bool is_dismissed = false;
  /// Its member may have run without this node, so releasing the seat makes no witness majority.
  bool is_doubted = false;
  /// An operator says that its disk is gone for good.
  bool is_disk_lost = false;

  friend bool operator==(const seat_marks&, const seat_marks&) = default;
};

struct voter_seat {
  node_id id;
  /// `seat_claim::memory` of its member; 0 = unknown, and each occupant is a witness.
  std::uint64_t memory = 0;
  std::uint64_t incarnation = 0;
  bool has_disk = false;
  seat_marks marks{};

  friend bool operator==(const voter_seat&, const voter_seat&) = default;
};

/// A disk or a process that has a copy of some data.
struct holder {
  node_id id;
  authority address;
  /// `seat_claim::memory` of a durable holder, and otherwise `seat_claim::process`.
  std::uint64_t token = 0;
  bool is_durable = false;
  /// The process has ended, or an operator has written the disk off.
  bool is_gone = false;

  friend auto operator<=>(const holder&, const holder&) = default;
};

/// The holders of one table or entity type. Both lists are sorted.
struct holding {
  /// The generation after that of the set from which this entry was derived.
  std::uint64_t version = 0;
  /// The version at which the data has started, or started over.
  std::uint64_t founded = 0;
  std::vector<holder> holders{};
  /// Of a table: the previous holders, during a change. Of an entity type: hosts whose states may
  /// be outdated.
  std::vector<holder> former{};

  friend bool operator==(const holding&, const holding&) = default;
};

struct holdings {
  std::map<std::string, holding> tables{};
  std::map<std::string, holding> types{};

  friend bool operator==(const holdings&, const holdings&) = default;
};

struct voter_configuration {
  /// 0 = there is no voter set yet.
  std::uint64_t generation = 0;
  /// Of the addresses of the members that have agreed to it.
  std::uint64_t digest = 0;
  /// The voters. A set without `content` may also have vacant seats.
  std::uint64_t seats = 0;
  std::map<authority, voter_seat> voters{};
  /// False = copied from the votes of others, so it names only the voters that this node has met.
  bool is_complete = true;
  /// A voter that runs 0.8.0 has agreed to it.
  bool is_legacy = false;
  /// `content_digest` of the complete set. 0 = the set only lists addresses, as the first set and
  /// those of 0.8.0 do, and the remaining fields are empty.
  std::uint64_t content = 0;
  /// Identifies the cluster.
  std::uint64_t origin = 0;
  /// The generation of the set from which this set was derived.
  std::uint64_t base = 0;
  /// Never null. The copies of a set share it.
  std::shared_ptr<const holdings> held = std::make_shared<const holdings>();

  [[nodiscard]] const holdings& data() const { return *held; }
};

/// `content` stands for the fields behind it.
[[nodiscard]] bool operator==(const voter_configuration& lhs, const voter_configuration& rhs);

/// Covers the seats without their marks, the holdings and the origin.
[[nodiscard]] std::uint64_t body_digest(const voter_configuration& set);
/// Also covers `digest` and `base`, but not the generation. Never 0.
[[nodiscard]] std::uint64_t content_digest(const voter_configuration& set);

struct saved_voters {
  voter_configuration committed;
  /// The open proposals, oldest first.
  std::vector<voter_configuration> proposals{};
  /// The node has announced its leave since it committed this set, and the others went on without
  /// its seat.
  bool has_left = false;
  /// As in `seat_claim`; 0 = none was saved.
  std::uint64_t memory = 0;

  friend bool operator==(const saved_voters&, const saved_voters&) = default;
};

} // namespace caf_gossip::detail
