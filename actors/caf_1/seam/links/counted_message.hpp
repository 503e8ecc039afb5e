/// Messages of other nodes that count against a limit until an actor has read them. The header for
/// 0.17 has the comments.
#pragma once

#include <atomic>
#include <cstddef>
#include <deque>
#include <memory>
#include <mutex>

#include "actors/remoting/flow/byte_count.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip::compat {

/// CAF 1.x does not tell when a message has been read. So for each 256th of the limit this keeps a
/// reference to one message, the *sample*, which stands for those before it until no other
/// reference is left.
///
/// Thread-safe. `mutex_` is a leaf, and no message is destroyed under it.
class unread_messages : public std::enable_shared_from_this<unread_messages> {
public:
  explicit unread_messages(std::shared_ptr<byte_count> all = nullptr)
      : count_(std::make_shared<byte_count>(std::move(all))) {}

  [[nodiscard]] std::size_t bytes() const { return count_->bytes(); }
  /// Call it before each `add`.
  [[nodiscard]] bool has_room(std::size_t limit);

  [[nodiscard]] caf::mailbox_element_ptr add(caf::strong_actor_ptr sender, caf::message_id id,
                                             caf::message content, bool may_be_seen,
                                             std::size_t size);

  /// Returns whether samples remain.
  bool release_read();

private:
  struct sample {
    caf::message content;
    counted_bytes size;
  };

  const std::shared_ptr<byte_count> count_;
  std::atomic<std::size_t> bytes_per_sample_ = 0;
  std::atomic<std::size_t> bytes_since_sample_ = 0;
  std::mutex mutex_;
  std::deque<sample> samples_;
};

[[nodiscard]] inline std::size_t received_bytes(const caf::mailbox_element& element) {
  return element_mark::of(element).bytes;
}

void release_read_messages();

} // namespace caf_gossip::compat
