/// Copies a follower's next events into its inbox. Docs: internals/protocol/feed.md.
#pragma once

#include <cstddef>

#include "actors/stores/feed/feed_store.hpp"

namespace caf_gossip::detail {

/// Blocks, and any host may make or repeat it. The copies are messages from their sources, and
/// commit with the follower's place. It writes nothing for a follower that is inactive, has no
/// unread event, or has a backlog in its inbox.
[[nodiscard]] expected<feed_progress>
deliver_events(const feed_store& feed, const feed_follower& follower, std::size_t inbox_max);

} // namespace caf_gossip::detail
