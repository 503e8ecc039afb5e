/// One call of the handler of a durable message. It gets the handler's result from any thread, and
/// passes it to the `activation_machine` on the actor's thread.
#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include <caf/fwd.hpp>
#include <caf/mailbox_element.hpp>

#include "caf_gossip/entities/turn/activation_machine.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

class entity_activation;

class durable_attempt final : public compat::response_stage {
public:
  /// Returns false if the actor has skipped the message.
  using handler = std::function<bool(caf::mailbox_element&, const detail::work_ref&)>;

  /// Decodes the message, and calls the handler in the present turn.
  static void run(entity_activation& activation, caf::scheduled_actor& self,
                  const detail::durable_delivery& delivery, const handler& handle);

  durable_attempt(caf::actor_config& cfg, std::shared_ptr<entity_activation> activation,
                  std::shared_ptr<const inbox_message> message, detail::work_ref work);

private:
  void on_response(caf::mailbox_element_ptr response, detail::execution_unit*) override;
  void on_destroy() override;
  /// For a durable request.
  void become_requester(caf::mailbox_element& request);
  /// `content` is null if no result will come.
  void respond(const caf::message* content);

  const std::shared_ptr<entity_activation> activation_;
  const std::shared_ptr<const inbox_message> message_;
  const detail::work_ref work_;
  std::atomic<bool> has_result_ = false;
};

} // namespace caf_gossip
