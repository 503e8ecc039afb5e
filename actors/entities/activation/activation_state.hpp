/// Loads the state of an activation's actor from its record, and serializes it.
///
/// Threads: it belongs to the actor's thread.
#pragma once

#include <vector>

#include <caf/fwd.hpp>

#include "actors/entities/activation/activation_part.hpp"

namespace caf_gossip {

class activation_state : public activation_part {
public:
  using activation_part::activation_part;

  /// Before the factory. An error has failed the first turn.
  [[nodiscard]] expected<void> restore(entity_body& body);
  [[nodiscard]] serialized_state serialize(entity_body& body);
  [[nodiscard]] buffered_state serialize(entity_body& body, std::vector<char>& buffer);

  /// The state is in the predecessor's last message, which is still unread.
  [[nodiscard]] bool is_restoring() const { return first_message_ != nullptr; }
  [[nodiscard]] bool is_first_message(const caf::mailbox_element& element) const {
    return &element == first_message_;
  }
  void note_first_message_read() { first_message_ = nullptr; }

private:
  [[nodiscard]] expected<void> load(entity_body& body, const entity_record& record);

  const caf::mailbox_element* first_message_ = nullptr;
};

} // namespace caf_gossip
