/// The ancestry of an entity's state: which earlier states it contains, and so may replace.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

/// The tags of consecutive changes by one owner. `first` is random, and each change adds 1.
struct tag_range {
  write_tag first = no_row;
  write_tag last = no_row;

  [[nodiscard]] bool contains(write_tag tag) const { return first <= tag && tag <= last; }

  friend bool operator==(const tag_range&, const tag_range&) = default;
};

/// A state gets its tag when it changes, not when it is written. So a replica or a successor can
/// recognize every write that an earlier owner may still have in flight.
struct state_lineage {
  /// Forgetting an older range is safe: it can only turn an overwrite into a reported conflict.
  static constexpr std::size_t earlier_max = 8;

  /// The changes by the last owner. `own.last` is the tag of this state.
  tag_range own;
  /// The changes by earlier owners, oldest first.
  std::vector<tag_range> earlier{};
  /// The last tag that the store is known to have had. It is an ancestor too.
  write_tag stored = no_row;
  /// The `gap_epoch` of the shard when the entity was started empty.
  std::uint64_t gap_epoch = 0;
  /// Dropping this state may lose an acknowledged change.
  bool is_acknowledged = false;
  /// An earlier owner left with an unconditional write in flight, which may still land.
  bool has_write_in_doubt = false;

  /// Returns a tag from 64 random bits that is not reserved and cannot overflow.
  [[nodiscard]] static constexpr write_tag tag_from(std::uint64_t bits) {
    return (bits >> 2U) | first_write_tag;
  }

  [[nodiscard]] write_tag tag() const { return own.last; }

  /// Returns the tag of the first change. All descendants of that state share it.
  [[nodiscard]] write_tag origin() const { return (earlier.empty() ? own : earlier.front()).first; }

  /// Is the state with this tag this state or one of its ancestors?
  [[nodiscard]] bool descends_from(write_tag ancestor) const;

  /// Records the first change by a new owner.
  void branch(write_tag first);

  friend bool operator==(const state_lineage&, const state_lineage&) = default;
};

} // namespace caf_gossip
