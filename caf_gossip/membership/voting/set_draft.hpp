/// Derives the next voter set from the committed set, the present members and one member's wishes.
///
/// Members with the same knowledge derive the same set, so most proposals need no transfer.
///
/// Invariants: the members make a majority of the result. A holder of a table leaves its entry
/// only through a wish, and an entity type loses its last holder only when that has ended, or when
/// the side lacks witnesses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "caf_gossip/base/seat_view.hpp"
#include "caf_gossip/membership/voting/holder_census.hpp"

namespace caf_gossip::detail {

/// A set has at most so many tables, and as many entity types. Further wishes are ignored.
inline constexpr std::size_t holdings_max = 4096;

struct seat_wishes {
  std::map<std::string, table_wish> tables;
  std::map<std::string, type_wish> types;

  /// For `seat_claim::wishes`.
  [[nodiscard]] std::uint64_t digest_of_types() const;
};

struct set_draft {
  /// Without its generation and digests.
  voter_configuration set;
  /// Members have come, or a member with a disk departs. More may follow in a moment.
  bool may_wait = false;
};

/// Preconditions: `committed` is complete, the members have a majority of it, and each has a claim.
[[nodiscard]] set_draft draft_next_set(const voter_configuration& committed,
                                       const attendance& present, const voting_view& members,
                                       const holder_census& census, const seat_wishes& wishes);

} // namespace caf_gossip::detail
