/// Limits how many actor connections a node opens at a time.
///
/// Handshakes run on the thread of the failure detector. If all members dialed each other at once,
/// heartbeats would be late, and each slow attempt would also start a search for a relay.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <deque>
#include <utility>
#include <vector>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// Holds each peer at most once, so the members bound its size. Not thread-safe.
template <class Peer>
class dial_queue {
public:
  /// The window grows by one for each `waiting_per_slot` peers in the queue.
  static constexpr std::size_t window_min = 4;
  static constexpr std::size_t waiting_per_slot = 32;
  /// An attempt keeps its slot for at most this time, so that silent peers do not block the others.
  static constexpr std::chrono::milliseconds slot_time{250};

  /// Returns whether the peer has to wait for a slot.
  bool add(Peer peer) {
    if (is_waiting(peer))
      return false;
    waiting_.push_back(std::move(peer));
    return slots_.size() + waiting_.size() > window_min;
  }

  /// Returns the peers to dial now. Call it whenever a connection has changed.
  template <class IsConnecting>
  [[nodiscard]] std::vector<Peer> take_due(const IsConnecting& is_connecting, time_point now) {
    std::erase_if(slots_,
                  [&](const slot& used) { return now >= used.until || !is_connecting(used.peer); });
    std::vector<Peer> due;
    for (; !waiting_.empty() && slots_.size() < window_min + waiting_.size() / waiting_per_slot;
         waiting_.pop_front())
      if (is_connecting(waiting_.front())) { // Otherwise the peer has dialed first, or is gone.
        slots_.push_back({waiting_.front(), now + slot_time});
        due.push_back(waiting_.front());
      }
    return due;
  }

  [[nodiscard]] bool is_waiting(const Peer& peer) const {
    return std::ranges::find(waiting_, peer) != waiting_.end();
  }
  /// After `take_due`.
  [[nodiscard]] time_point next_deadline() const {
    return waiting_.empty() || slots_.empty() ? never : slots_.front().until;
  }

private:
  struct slot {
    Peer peer;
    time_point until;
  };

  std::deque<Peer> waiting_;
  std::deque<slot> slots_;
};

} // namespace caf_gossip::detail
