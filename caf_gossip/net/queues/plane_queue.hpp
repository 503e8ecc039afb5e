/// A queue in which frames of the membership overtake those of the key/value plane.
///
/// Whether a member is declared dead depends on messages of some hundred bytes that arrive in time.
/// Key/value state can wait. The membership cannot starve it, because its timers bound what it
/// sends.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <utility>
#include <variant>

#include "caf_gossip/wire/frame.hpp"

namespace caf_gossip::net {

/// Which of the two cores has sent a frame, or gets it. Refusals belong to the membership, because
/// joining nodes wait for them. Streams for actors and tables must not displace its probes.
enum class plane : std::uint8_t { membership, state };

[[nodiscard]] inline plane plane_of(const wire::frame& what) {
  const bool can_wait = std::holds_alternative<state_payload>(what.body)
                        || std::holds_alternative<wire::link_hello>(what.body)
                        || std::holds_alternative<wire::table_message>(what.body);
  return can_wait ? plane::state : plane::membership;
}

/// One place in so many is kept for the membership: 128 of the 1024 frames to one peer. This is
/// enough. The transport gives up a peer that reads nothing after the frame timeout (5 s), and the
/// membership sends at most about twenty messages a second to one peer.
inline constexpr std::size_t reserved_share = 8;

/// Returns how many of `all` places, or bytes, a plane may fill.
[[nodiscard]] constexpr std::size_t places_for(plane which, std::size_t all) {
  return which == plane::state ? all - all / reserved_share : all;
}

/// The number of waiting frames, and their bytes.
struct load {
  std::size_t frames = 0;
  std::size_t bytes = 0;

  void add(std::size_t size) {
    ++frames;
    bytes += size;
  }

  void remove(std::size_t size) {
    frames -= std::min<std::size_t>(frames, 1);
    bytes -= std::min(bytes, size);
  }

  /// Tells whether there is room for a frame of `size` bytes. A single frame always fits.
  [[nodiscard]] bool has_bytes_for(std::size_t size, plane from, std::size_t bytes_max) const {
    return frames == 0 || bytes + size <= places_for(from, bytes_max);
  }
};

/// Each plane keeps its own order.
template <class T>
class plane_queue {
public:
  void push(T what, plane from) {
    if (from == plane::state)
      items_.push_back(std::move(what));
    else
      items_.insert(items_.begin() + static_cast<std::ptrdiff_t>(ahead_++), std::move(what));
  }

  /// Keeps the first item in front, because a part of it was written. The queue is not empty.
  void pin() { ahead_ = std::max<std::size_t>(ahead_, 1); }

  void pop() {
    items_.pop_front();
    ahead_ -= ahead_ > 0 ? 1 : 0;
  }

  /// Returns everything in the order in which it leaves.
  [[nodiscard]] std::deque<T> take() {
    ahead_ = 0;
    return std::exchange(items_, {});
  }

  [[nodiscard]] const T& front() const { return items_.front(); }
  [[nodiscard]] bool empty() const { return items_.empty(); }
  [[nodiscard]] auto begin() const { return items_.begin(); }
  [[nodiscard]] auto end() const { return items_.end(); }

private:
  std::deque<T> items_;
  /// Items in front that nothing overtakes: frames of the membership, and one that was begun.
  std::size_t ahead_ = 0;
};

} // namespace caf_gossip::net
