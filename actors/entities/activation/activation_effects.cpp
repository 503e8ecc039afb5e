// How an `entity_activation` handles keyed requests, and handles and sends durable messages.
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "actors/entities/activation/durable_attempt.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/activation/response_path.hpp"
#include "actors/entities/inbox/outbox.hpp"
#include "actors/entities/messages/call_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "caf_gossip/entities/message_kind.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

void entity_activation::note_decoded(const caf::mailbox_element& message) {
  signature_ = compat::signature_of(message.content());
  region_->monitor().begin_turn(probe_, signature_, region_->now());
}

void entity_activation::handle_keyed(entity_body& body, entity_envelope& envelope,
                                     invocation& call) {
  auto& self = body.as_actor();
  auto& request = envelope.element();
  const auto& values = request.content().get_as<keyed_request>(0).message;
  auto message = load_stored_values(self.system(), values, 0);
  if (!message || !envelope.is_request()) {
    call.has_no_handler_run = true;
    machine_.passivation().note_delivery();
    return region_->shed(key_, request, request_failure::unhandled,
                         message ? error{errc::invalid_argument, "a keyed message is no request"}
                                 : message.error());
  }
  const auto element = compat::make_element(request.sender, request.mid, std::move(*message));
  compat::set_stages(*element, compat::stages_of(request));
  note_decoded(*element);
  call.keyed = envelope.call;
  call.work = machine_.begin_keyed(call.keyed, values, [&] { return serialize(body); });
  handle_message(body, *element, false, call);
  self.current_mailbox_element(&request);
  call.keyed.reset();
  if (call.result == caf::invoke_message_result::skipped || call.is_unhandled)
    machine_.cancel_keyed();
}

void entity_activation::handle_durable(entity_body& body, caf::mailbox_element& signal,
                                       invocation& call) {
  const auto handle = [&](caf::mailbox_element& element, const detail::work_ref& work) {
    call.work = work;
    note_decoded(element);
    call.message = &element;
    invocation_ = &call;
    call_handler(body, element, call);
    invocation_ = nullptr;
    body.as_actor().current_mailbox_element(&signal);
    return std::exchange(call.result, caf::invoke_message_result::consumed)
           == caf::invoke_message_result::consumed;
  };
  const auto& content = signal.content().get_as<durable_signal>(0);
  if (content.has_run)
    *content.has_run = true;
  const detail::durable_delivery delivery{content.message, content.is_retry, content.is_suspect};
  if (!detail::is_event(delivery.message->payload) || admit_event(delivery, call))
    durable_attempt::run(*this, body.as_actor(), delivery, std::cref(handle));
}

bool entity_activation::consume_without_actor(const inbox_message& message,
                                              detail::execution_unit* ctx) {
  if (!turn().committed().empty() || !detail::needs_no_handler({}, message.payload))
    return false;
  detail::consume_without_handler(turn(), message);
  turn().prepare(turn_end::skipped, [] { return serialized_state{}; });
  commit(nullptr, ctx);
  close_without_actor(ctx);
  return true;
}

response_interceptor* entity_activation::running_interceptor() const {
  return invocation_ != nullptr && invocation_->is_intercepted
             ? &response_interceptor::from(invocation_->stage)
             : nullptr;
}

expected<void> entity_activation::check_effects_allowed() const {
  if (!machine_.allows_effects() || (!is_in_handler() && !is_in_factory()))
    return fail(errc::invalid_state,
                "events, durable messages and changes of maps need a factory or "
                "message handler, before entity_ends and the deletion");
  return {};
}

expected<void> entity_activation::send_durable(const detail::durable_send& message) {
  return machine_.send(check_effects_allowed().and_then(
      [&] { return make_outbox_message(*region_, key_, message, machine_.checks_backlog()); }));
}

detail::call_ref entity_activation::hold_call(const caf::mailbox_element& request,
                                              detail::stored_call call) {
  has_held_calls_ = true;
  const bool is_own = request.mid.is_request() && request.sender.get() == actor_.get();
  return machine_.hold_call(is_own ? actor_control::number_of(request.mid) : 0, std::move(call),
                            request.mid.is_request() && !is_own);
}

row_id entity_activation::original_id() const {
  return {region_->original_name(), key_};
}

} // namespace caf_gossip
