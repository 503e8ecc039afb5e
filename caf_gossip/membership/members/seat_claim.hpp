/// What a member publishes beside its vote: which memory it has, and which records it holds.
/// Docs: internals/protocol/voting.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "caf_gossip/membership/members/record.hpp"

namespace caf_gossip::detail {

/// A member that has a vote and lacks this attribute runs 0.8.0.
inline constexpr const char* seat_attribute = "seat";

/// The value of `tables_attribute`. It is empty in 0.8.0.
inline constexpr const char* tables_follow_seats = "2";

struct seat_claim {
  /// A random number that lasts as long as the member remembers its voter sets.
  std::uint64_t memory = 0;
  /// A random number that lasts as long as the member's process.
  std::uint64_t process = 0;
  /// `voter_configuration::content` of the committed set, and of the proposal in the vote.
  std::uint64_t content = 0;
  std::uint64_t proposal_content = 0;
  /// A digest of the member's `type_wish`es; 0 = none. One proposal lists all members with the
  /// same digest.
  std::uint64_t wishes = 0;
  bool has_disk = false;
  /// As in `saved_voters`. Such a member is no witness.
  bool has_left = false;
  /// The member has begun to stop. With a disk, its seat outlasts its leave.
  bool is_departing = false;
  /// The member can send the committed set.
  bool has_content = false;
  /// It has stored that set, and has agreed to no proposal that derives from an older set.
  bool is_settled = false;

  friend bool operator==(const seat_claim&, const seat_claim&) = default;
};

/// Returns the five numbers and then the flags, in hexadecimal and separated by spaces.
[[nodiscard]] std::string seat_text(const seat_claim& claim);

/// Returns nothing if the record has no claim or a malformed one. Further fields are ignored.
[[nodiscard]] std::optional<seat_claim> seat_claim_of(const record& member);

} // namespace caf_gossip::detail
