/// Suspends an activation while a transaction has its entity, and gives it the resulting state.
///
/// Threads: it belongs to the actor's thread, except for `note_transaction`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <caf/fwd.hpp>
#include <caf/message_id.hpp>

#include "actors/entities/activation/activation_part.hpp"

namespace caf_gossip {

class activation_loans : public activation_part {
public:
  using activation_part::activation_part;

  /// This request of the actor has reached the handle of a transaction.
  void note_transaction(entity_body& body, caf::message_id request);
  [[nodiscard]] bool awaits_transaction(const caf::scheduled_actor& self) const;

  /// See `entity_action::suspend` and `entity_action::resume`.
  void suspend(entity_body& body);
  void resume(entity_body& body, const std::optional<std::string>& record);
  /// Its state may be stale, so it gets no last turn.
  void terminate_lent(entity_body& body);

private:
  /// The calls of transactions that the actor may be awaiting.
  std::vector<caf::message_id> transactions_;
};

} // namespace caf_gossip
