/// Stops the followers of an entity that an operator deletes, because their cursors describe the
/// deleted state.
#pragma once

#include <string>

#include "actors/stores/feed/follower_table.hpp"

namespace caf_gossip {
class shard_region;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// Serves one deletion, on one thread at a time. `begin` and `finish` block on the store.
class follower_stop {
public:
  follower_stop(shard_region& region, std::string key);

  /// Before the inbox is emptied. Only the first successful call has an effect.
  [[nodiscard]] expected<void> begin();
  /// After the last step of the deletion.
  [[nodiscard]] expected<void> finish() const;

private:
  const row_id entity_;
  const expected<feed_store> feed_;
  const followed_sources followed_;
  bool has_begun_ = false;
};

} // namespace caf_gossip::detail
