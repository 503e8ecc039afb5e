/// Finds out how many of the messages that were sent to a local subscriber are still unread.
///
/// CAF does not report that a message has been read, and subscribers send no acknowledgements. But
/// the copies of a `caf::message` share a reference count. So the sender keeps a copy, and the
/// message counts as read once that copy is the last. A subscriber that keeps or forwards the
/// `caf::message` therefore keeps it unread, and so does a second receiver of the same message.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include <caf/message.hpp>

namespace caf_gossip {

/// Not thread-safe. The caller limits its size, by sending nothing while `weight` is too high.
class unread_tracker {
public:
  /// `message` must not be empty. `weight` is in the unit of the caller's limit, such as bytes.
  void add(caf::message message, std::size_t weight = 1) {
    weight_ += weight;
    unread_.push_back({std::move(message), weight});
  }
  /// Stops counting the messages that have been read.
  void release_read();

  /// The sum over the messages that `release_read` has not released.
  [[nodiscard]] std::size_t weight() const { return weight_; }
  [[nodiscard]] bool empty() const { return unread_.empty(); }

private:
  struct sent_message {
    caf::message message;
    std::size_t weight = 0;
  };

  std::vector<sent_message> unread_;
  std::size_t weight_ = 0;
};

} // namespace caf_gossip
