#include "actors/cluster/events/unread_tracker.hpp"

#include "seam/messages.hpp"

namespace caf_gossip {

void unread_tracker::release_read() {
  std::erase_if(unread_, [this](const sent_message& sent) {
    const bool is_read = !compat::is_shared(sent.message);
    if (is_read)
      weight_ -= sent.weight;
    return is_read;
  });
}

} // namespace caf_gossip
