/// Messages of other nodes that count against a limit until an actor has read them.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>

#include "actors/cluster/memory/recycled.hpp"
#include "actors/remoting/flow/byte_count.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip::compat {

class counted_message final : public passed_message, public recycled<counted_message> {
public:
  counted_message(caf::strong_actor_ptr from, caf::message_id id, caf::message&& content,
                  bool may_be_seen, counted_bytes size)
      : passed_message(std::move(from), id, std::move(content), may_be_seen),
        size_(std::move(size)) {}

  [[nodiscard]] std::size_t content_bytes() const { return size_.content(); }
  /// The receiver has a limit of its own.
  void stop_counting() { size_ = {nullptr, size_.content()}; }

private:
  counted_bytes size_;
};

/// The unread messages of one receiver. Thread-safe.
class unread_messages {
public:
  /// These messages count for `all` too.
  explicit unread_messages(std::shared_ptr<byte_count> all = nullptr)
      : count_(std::make_shared<byte_count>(std::move(all))) {}

  [[nodiscard]] std::size_t bytes() const { return count_->bytes(); }
  /// See `byte_count::has_room`.
  [[nodiscard]] bool has_room(std::size_t limit) const { return count_->has_room(limit); }

  /// Returns a passed message that has taken `size` bytes on the wire.
  [[nodiscard]] caf::mailbox_element_ptr add(caf::strong_actor_ptr sender, caf::message_id id,
                                             caf::message content, bool may_be_seen,
                                             std::size_t size) const {
    return caf::mailbox_element_ptr{new counted_message(std::move(sender), id, std::move(content),
                                                        may_be_seen, {count_, size})};
  }

private:
  const std::shared_ptr<byte_count> count_;
};

/// The size of the content on the wire; 0 for a message of this process.
[[nodiscard]] inline std::size_t received_bytes(const caf::mailbox_element& element) {
  const auto* counted = dynamic_cast<const counted_message*>(&element);
  return counted == nullptr ? 0 : counted->content_bytes();
}

/// If `needs_polling`, frees the messages that have been read. The caller holds no lock.
inline void release_read_messages() {}

} // namespace caf_gossip::compat
