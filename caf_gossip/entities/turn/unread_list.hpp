/// Finds the messages in the mailbox of an activation, which CAF lets only the actor itself read.
#pragma once

#include <cassert>

namespace caf_gossip::detail {

/// The base class of a message that can be in an `unread_list`.
class unread_link {
public:
  /// A copy has migrated, so this message must neither run nor fail.
  [[nodiscard]] bool is_released() const { return is_released_; }

private:
  friend class unread_list;

  unread_link* previous_ = nullptr;
  unread_link* next_ = nullptr;
  bool is_released_ = false;
};

/// The messages in the order of their delivery. It does not own them, and is not thread-safe.
///
/// Invariant: no handler has a message of the list, so another thread may copy it.
class unread_list {
public:
  void push_back(unread_link& message) {
    message.previous_ = last_;
    insert(message);
  }

  /// A handler gets the message.
  void remove(unread_link& message) {
    assert(next_of(message.previous_) == &message && previous_of(message.next_) == &message);
    next_of(message.previous_) = message.next_;
    previous_of(message.next_) = message.previous_;
  }

  /// Reverses the last `remove`, because the handler has skipped the message.
  void put_back(unread_link& message) { insert(message); }

  /// Empties the list, and passes each message to `visit`.
  template <class Visit>
  void release(const Visit& visit) {
    for (auto* message = first_; message != nullptr; message = message->next_) {
      message->is_released_ = true;
      visit(*message);
    }
    clear();
  }

  void clear() { first_ = last_ = nullptr; }

private:
  unread_link*& next_of(unread_link* link) { return link != nullptr ? link->next_ : first_; }
  unread_link*& previous_of(unread_link* link) { return link != nullptr ? link->previous_ : last_; }

  void insert(unread_link& message) {
    message.next_ = next_of(message.previous_);
    next_of(message.previous_) = previous_of(message.next_) = &message;
  }

  unread_link* first_ = nullptr;
  unread_link* last_ = nullptr;
};

} // namespace caf_gossip::detail
