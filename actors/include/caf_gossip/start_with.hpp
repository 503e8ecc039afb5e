/// What a new subscriber gets before the first live event.
#pragma once

#include <cstdint>

namespace caf_gossip {

enum class start_with : std::uint8_t {
  /// Nothing.
  live = 0,
  /// The events that are kept: the last 256, without updates of state and reports on the progress
  /// of the gossip. Not for subscriptions to state.
  replay = 1,
  /// What is so now. For events: one `topology_updated` with all members as joined, if there are
  /// any. A subscriber that names them also gets a `member_status_changed` without `from` for each
  /// member, and the present `labels_changed` and `oldest_changed`. For state: one `gossip_update`
  /// for each value that is there.
  snapshot = 2,
};

} // namespace caf_gossip
