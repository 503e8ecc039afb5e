/// A voter set, and what a member has to remember of the voting across a restart.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip::detail {

/// The numbers are in the state directory.
enum class seat_state : std::uint8_t {
  voting = 0,
  crashed = 1,
  /// Does not count until a member has the address again.
  released = 2,
  /// A vacant seat that an operator has removed. It never votes.
  written_off = 3,
};

struct voter_seat {
  node_id id;
  seat_state state = seat_state::voting;

  friend bool operator==(const voter_seat&, const voter_seat&) = default;
};

struct voter_configuration {
  /// 0 = there is no voter set yet.
  std::uint64_t generation = 0;
  std::uint64_t digest = 0;
  /// The voters, plus vacant seats of members that were unreachable when the set was proposed.
  std::uint64_t seats = 0;
  std::map<authority, voter_seat> voters{};
  /// False = copied from the votes of others, so it names only the voters that this node has met.
  bool is_complete = true;

  friend bool operator==(const voter_configuration&, const voter_configuration&) = default;
};

struct saved_voters {
  voter_configuration committed;
  /// The open proposals, oldest first.
  std::vector<voter_configuration> proposals{};
  /// The node has announced its leave since it committed this set, so the others went on without
  /// its seat.
  bool has_left = false;

  friend bool operator==(const saved_voters&, const saved_voters&) = default;
};

} // namespace caf_gossip::detail
