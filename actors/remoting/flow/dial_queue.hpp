/// Limits how many actor connections a node opens at a time.
///
/// Handshakes run on the thread of the failure detector. If all members dialed each other at once,
/// heartbeats would be late, and each slow attempt would also start a search for a relay.
///
/// An attempt to a silent peer costs that thread nothing, so it must not hold its slot for long. A
/// slow attempt can also mean that the CPUs are overloaded, but then this node's timer is late too.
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
  /// An attempt keeps its slot for `slot_time_min`, plus a multiple of the timer's last delay.
  static constexpr std::chrono::milliseconds slot_time_min{10};
  static constexpr std::chrono::milliseconds slot_time_max{250};
  static constexpr int delay_factor = 4;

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
    if (now >= wakeup_)
      slot_time_ =
          std::min<duration>(slot_time_min + delay_factor * (now - wakeup_), slot_time_max);
    std::erase_if(slots_,
                  [&](const slot& used) { return now >= used.until || !is_connecting(used.peer); });
    std::vector<Peer> due;
    for (; !waiting_.empty() && slots_.size() < window_min + waiting_.size() / waiting_per_slot;
         waiting_.pop_front())
      if (is_connecting(waiting_.front())) { // Otherwise the peer has dialed first, or is gone.
        slots_.push_back({waiting_.front(), now + slot_time_});
        due.push_back(waiting_.front());
      }
    wakeup_ = waiting_.empty() ? never : std::ranges::min_element(slots_, {}, &slot::until)->until;
    if (waiting_.empty())
      slot_time_ = slot_time_min;
    return due;
  }

  [[nodiscard]] bool is_waiting(const Peer& peer) const {
    return std::ranges::find(waiting_, peer) != waiting_.end();
  }
  /// After `take_due`.
  [[nodiscard]] time_point next_deadline() const { return wakeup_; }

private:
  struct slot {
    Peer peer;
    time_point until;
  };

  std::deque<Peer> waiting_;
  std::deque<slot> slots_;
  duration slot_time_ = slot_time_min;
  time_point wakeup_ = never;
};

} // namespace caf_gossip::detail
