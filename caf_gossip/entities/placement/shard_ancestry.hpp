/// Which changes of an older copy of a shard a later owner has started from.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/shard_message.hpp"

namespace caf_gossip::detail {

class shard_ancestry {
public:
  explicit shard_ancestry(const shard_content& content);
  /// Reads the announcement of an owner.
  explicit shard_ancestry(const claimed_shard& claim);

  /// Returns `claimed_shard::history` for the announcement of this content.
  [[nodiscard]] static std::vector<shard_version> announced_history(const shard_content& content);

  /// Returns the last included version of that epoch, if the history still names the epoch.
  [[nodiscard]] std::optional<shard_version> last_of(std::uint64_t epoch) const;
  /// Does the history show that this change is included?
  [[nodiscard]] bool includes(shard_version change) const;
  /// Is that epoch of `copy` older than the history, with no gap since? Then each later owner has
  /// started from the newest copy that its side knew of.
  [[nodiscard]] bool is_unbroken_since(const shard_content& copy, std::uint64_t epoch) const;

private:
  /// The history and then the base, oldest first. Never empty.
  std::vector<shard_version> bases_;
  /// Nothing if the announcement names no gap.
  std::optional<std::uint64_t> gap_epoch_;
};

} // namespace caf_gossip::detail
