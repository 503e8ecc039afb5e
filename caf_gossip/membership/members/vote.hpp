/// What a member publishes in its record about the majority. Docs: internals/protocol/voting.md.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "caf_gossip/membership/members/record.hpp"

namespace caf_gossip {

/// The attribute of a record that holds the vote.
inline constexpr const char* vote_attribute = "vote";

namespace detail {

/// These limits keep the text of a vote below `attribute_bytes_max`.
inline constexpr std::uint64_t vote_generation_max = std::uint64_t{1} << 48U;
inline constexpr std::uint64_t vote_seats_max = std::uint64_t{1} << 24U;

} // namespace detail

/// The result of counting the reachable voters. The numbers are on the wire.
enum class vote_count : std::uint8_t {
  minority = 0,
  majority = 1,
  /// A proposal, which may have been committed elsewhere, has no majority on this side.
  blocked = 2,
};

struct vote {
  /// The newest committed voter set that the member knows: its number, the hash of its addresses
  /// and its number of seats.
  std::uint64_t generation = 0;
  std::uint64_t digest = 0;
  std::uint64_t seats = 0;
  /// The member has agreed to that set, so the member has a seat in it.
  bool is_voter = false;
  vote_count count = vote_count::minority;
  /// The member's last open proposal; 0 = none. The digest is 0 unless the proposal consists of
  /// exactly the members for which `count` was computed.
  std::uint64_t proposal = 0;
  std::uint64_t proposal_digest = 0;
  std::uint64_t proposal_seats = 0;
  /// The number of members that were counted, if at most half of the seats are theirs; otherwise 0.
  /// It shows whether a narrow majority was counted for the present members.
  std::uint64_t narrow_count = 0;

  friend bool operator==(const vote&, const vote&) = default;
};

/// Returns the fields as decimal numbers, separated by spaces.
[[nodiscard]] std::string to_string(const vote& value);

/// Returns nothing if the record has no vote or a malformed one. Further fields are ignored.
[[nodiscard]] std::optional<vote> vote_of(const record& member);

/// Takes the votes of all members of one side. The side has the majority if a member of the newest
/// generation has counted one, and no member is blocked by a proposal beyond that generation.
[[nodiscard]] bool has_majority(std::span<const vote> votes);

/// Does the majority of these votes also hold for the present number of members? Votes follow the
/// loss of a member only after a moment.
[[nodiscard]] bool is_majority_current(std::span<const vote> votes, std::uint64_t members);

namespace detail {

/// Returns the value of `vote_attribute`. Its last field tells whether the member publishes actors.
[[nodiscard]] std::string vote_text(const vote& cast, bool has_actors);
/// Returns that field; nothing if the member has no vote.
[[nodiscard]] std::optional<bool> announced_actors(const record& member);

/// May these members hold no more than half of the seats of `set`? A member counts only if its vote
/// shows agreement to that set, because it may be new, or have returned after its seat was filled.
[[nodiscard]] bool is_narrow(const vote& set, std::span<const vote> votes, std::uint64_t members);

} // namespace detail

} // namespace caf_gossip
