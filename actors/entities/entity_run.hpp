/// One entity from its start to its end: watches its state, and keeps its answers until the state
/// that they speak of is known.
#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>

#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/outcome.hpp"

namespace caf_gossip {

class entity_kind;

/// Brings an answer to whoever has asked.
void pass_answer_on(caf::mailbox_element_ptr what, caf::execution_unit* ctx);

/// Only the entity calls it, except for `answered`.
class entity_run final : public entity_home, public std::enable_shared_from_this<entity_run> {
public:
  entity_run(std::shared_ptr<entity_kind> kind, std::string key, entity_seat seat,
             std::string state);

  [[nodiscard]] byte_buffer identity() const override { return {key_.begin(), key_.end()}; }
  expected<void> restore(entity_body& who) override;
  caf::invoke_message_result consume(entity_body& who, caf::mailbox_element& what) override;
  void ended(entity_body& who, const caf::error& why) override;

  /// The entity has answered a request, or another actor has for it.
  void answered(caf::mailbox_element_ptr what, caf::execution_unit* ctx);

private:
  caf::invoke_message_result handle(entity_body& who, caf::mailbox_element& what);
  void end(caf::scheduled_actor& self, caf::mailbox_element& order);
  /// Tells the core of the state, if there is one that has changed, and then of the answers.
  void finish_turn(caf::scheduled_actor& self, std::optional<expected<std::string>> state);
  [[nodiscard]] std::vector<caf::mailbox_element_ptr> take_answers();

  const std::shared_ptr<entity_kind> kind_;
  const std::string key_;
  /// What the core knows.
  std::string state_;
  const entity_seat seat_;
  /// What its predecessor has said, until it is read. Urgent letters wait for that.
  const caf::mailbox_element* first_message_ = nullptr;
  bool has_read_ = false;
  bool shall_end_ = false;
  /// The core has its last state.
  bool has_left_ = false;

  std::mutex mutex_;
  bool is_in_turn_ = false;
  std::vector<caf::mailbox_element_ptr> answers_;
};

} // namespace caf_gossip
