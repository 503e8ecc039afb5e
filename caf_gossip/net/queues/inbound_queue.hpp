/// What has arrived and was not polled yet. The I/O thread fills the queue, the readers of the
/// inboxes empty it.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <functional>
#include <mutex>
#include <vector>

#include "caf_gossip/net/queues/plane_queue.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip::net {

/// What goes into the queue.
struct arrival {
  inbound what;
  /// Size of a frame on the wire.
  std::size_t bytes = 0;
  inbox whose = inbox::membership;
  /// The frame has ended a request, which fails if the frame has no room.
  bool is_answer = false;
};

/// One queue per inbox, with common bounds. What belongs to an inbox that nobody reads goes to the
/// membership.
class inbound_queue {
public:
  /// Holds at most so many frames and bytes; the last eighth of both is kept for the membership.
  /// Failed deliveries have no bound here: there is at most one per accepted send, and the
  /// transport accepts no more sends while `failures` is at the bound.
  inbound_queue(std::size_t frames_max, std::size_t bytes_max)
      : frames_max_(frames_max), bytes_max_(bytes_max) {}

  /// Makes an inbox available. `wake` is called without a lock when the inbox stops being empty.
  /// Not to be set while the queue is in use.
  void on_arrival(inbox whose, std::function<void()> wake);

  [[nodiscard]] bool is_read(inbox whose) const {
    return parts_[static_cast<std::size_t>(whose)].is_read;
  }

  /// Moves everything out of `batch`. Returns how many frames did not fit; the newest are dropped.
  std::size_t push(std::vector<arrival>& batch);

  /// Returns everything in an inbox. The membership also learns how many frames did not fit.
  [[nodiscard]] std::vector<inbound> take(inbox whose = inbox::membership);

  /// Forgets everything. Returns how many frames and failed deliveries that were.
  std::size_t discard();

  /// Failed deliveries in the queue.
  [[nodiscard]] std::size_t failures() const { return failures_; }

private:
  struct part {
    bool is_read = false;
    std::function<void()> wake;
    std::vector<inbound> items;
    load frames;
    std::size_t failures = 0;
  };

  [[nodiscard]] std::size_t index_for(inbox whose) const;
  [[nodiscard]] bool has_room_for(const arrival& item) const;
  /// Returns whether the item was taken as it is.
  bool add(arrival& item, part& to);

  const std::size_t frames_max_;
  const std::size_t bytes_max_;
  std::mutex mutex_;
  std::array<part, inbox_count> parts_;
  /// Frames that did not fit since the membership took its items.
  std::size_t dropped_ = 0;
  std::atomic<std::size_t> failures_{0};
};

} // namespace caf_gossip::net
