/// Passivates, terminates or abandons an activation, and returns what remains of it to the region.
///
/// Invariant: the core gets `terminated` once, after the activation's last result.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <caf/error.hpp>
#include <caf/fwd.hpp>

#include "actors/entities/activation/activation_mailbox.hpp"
#include "actors/entities/activation/activation_part.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

class activation_termination : public activation_part {
public:
  using activation_part::activation_part;

  [[nodiscard]] static error abandonment_error();

  // -- for the executor; see `hosted_activation` --------------------------------------------------

  void passivate(const caf::strong_actor_ptr& actor, const entity_action::passivate& action,
                 detail::execution_unit* ctx);
  void abandon(bool is_leaving, detail::execution_unit* ctx);
  void close_without_actor(detail::execution_unit* ctx);
  bool close_if_unsubscribed(const entity_message& message, detail::execution_unit* ctx);
  void failed_to_spawn(const std::string& exception, detail::execution_unit* ctx);
  [[nodiscard]] activation_mailbox::unread_messages take_unread();
  [[nodiscard]] std::shared_ptr<hosted_activation> make_successor();

  // -- for the actor ------------------------------------------------------------------------------

  /// In the turn of a `passivation_signal`. Returns whether the activation has stopped.
  [[nodiscard]] bool on_passivation(entity_body& body, passivation_mode mode);
  /// Passivates an activation that has put that off for a response.
  void resume_passivation(entity_body& body, bool has_skipped);
  /// An input waits for the restart after a transaction.
  void limit_restart(caf::scheduled_actor& self);
  /// Without a last turn.
  void terminate(caf::scheduled_actor& self, caf::error reason);
  void ended(entity_body& body, const caf::error& reason);

  // -- for any thread -----------------------------------------------------------------------------

  void note_deletion() { is_absent_ = true; }
  /// A message has come for the terminated actor.
  void missed(const caf::mailbox_element& element);
  /// Is the calling thread terminating the actor? What cancelled flows and streams then change is
  /// not saved.
  [[nodiscard]] bool is_terminating() const {
    return terminating_thread_ == std::this_thread::get_id();
  }

private:
  /// Returns true if the state cannot be serialized and the activation stays instead.
  bool refuses_passivation(entity_body& body);
  /// Takes the last turn.
  void stop(entity_body& body, bool is_idle);
  [[nodiscard]] bool is_unsubscribed(const entity_message& message) const;
  [[nodiscard]] std::vector<entity_message> drain_mailbox(caf::scheduled_actor& self);
  void close(caf::scheduled_actor* self, const std::string& reason, detail::execution_unit* ctx);

  std::atomic<std::thread::id> terminating_thread_{};
  /// The entity was deleted or has never run, so no message to it is missed.
  std::atomic<bool> is_absent_ = false;
  /// Of a state that cannot be serialized. Only for the actor.
  bool has_warned_ = false;
};

} // namespace caf_gossip
