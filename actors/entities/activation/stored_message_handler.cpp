#include "actors/entities/activation/stored_message_handler.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "actors/entities/activation/durable_attempt.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/feed/event_pages.hpp"
#include "actors/entities/feed/feed_services.hpp"
#include "actors/entities/feed/follow_table.hpp"
#include "actors/entities/messages/call_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/message_kind.hpp"
#include "caf_gossip/feed.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

detail::follow_table& follows_of(shard_region& region) {
  return region.services().entities().feeds().follows();
}

} // namespace

void stored_message_handler::handle_keyed(entity_body& body, entity_envelope& envelope,
                                          handler_call& call) {
  auto& self = body.as_actor();
  auto& request = envelope.element();
  const auto& values = request.content().get_as<keyed_request>(0).message;
  auto message = load_stored_values(self.system(), values, 0);
  if (!message || !envelope.is_request()) {
    call.has_no_handler_run = true;
    machine_.passivation().note_delivery();
    return region_.shed(activation_.key(), request, request_failure::unhandled,
                        message ? error{errc::invalid_argument, "a keyed message is no request"}
                                : message.error());
  }
  const auto element = compat::make_element(request.sender, request.mid, std::move(*message));
  compat::set_stages(*element, compat::stages_of(request));
  activation_.note_decoded(*element);
  call.keyed = envelope.call;
  call.work =
      machine_.begin_keyed(call.keyed, values, [&] { return activation_.state().serialize(body); });
  activation_.handle_message(body, *element, false, call);
  self.current_mailbox_element(&request);
  call.keyed.reset();
  if (call.result == caf::invoke_message_result::skipped || call.is_unhandled)
    machine_.cancel_keyed();
}

// -- durable messages -----------------------------------------------------------------------------

void stored_message_handler::handle_durable(entity_body& body, caf::mailbox_element& signal,
                                            handler_call& call) {
  const auto handle = [&](caf::mailbox_element& element, const detail::work_ref& work) {
    call.work = work;
    activation_.note_decoded(element);
    activation_.invoke(body, element, call);
    body.as_actor().current_mailbox_element(&signal);
    return std::exchange(call.result, caf::invoke_message_result::consumed)
           == caf::invoke_message_result::consumed;
  };
  const auto& content = signal.content().get_as<durable_signal>(0);
  if (content.has_run)
    *content.has_run = true;
  const detail::durable_delivery delivery{content.message, content.is_retry, content.is_suspect};
  if (!detail::is_event(delivery.message->payload) || admit_event(delivery, call))
    durable_attempt::run(activation_, body.as_actor(), delivery, std::cref(handle));
}

bool stored_message_handler::consume_without_actor(const inbox_message& message,
                                                   detail::execution_unit* ctx) {
  if (!turn().committed().empty() || !detail::needs_no_handler({}, message.payload))
    return false;
  detail::consume_without_handler(turn(), message);
  turn().prepare(turn_end::skipped, [] { return serialized_state{}; });
  activation_.commit(nullptr, ctx);
  activation_.termination().close_without_actor(ctx);
  return true;
}

void stored_message_handler::let_overtake(durable_signal& signal) {
  signal.has_run = std::make_shared<bool>(false);
  const auto guard = activation_.lock();
  overtaking_ = caf::make_message(signal);
  has_overtaking_ = true;
}

/// An urgent message would not do: CAF 0.17 runs three other messages before it sees the next one.
void stored_message_handler::run_overtaking(entity_body& body, caf::mailbox_element& consumed) {
  auto& self = body.as_actor();
  while (has_overtaking_ && self.alive() && !actor_control::is_awaiting(self)) {
    auto guard = activation_.lock();
    has_overtaking_ = false;
    const auto signal =
        compat::make_element(nullptr, caf::make_message_id(), std::exchange(overtaking_, {}));
    guard.unlock();
    self.current_mailbox_element(signal.get());
    (void)activation_.admit(body, *signal);
    self.current_mailbox_element(&consumed);
  }
}

// -- events ---------------------------------------------------------------------------------------

bool stored_message_handler::admit_event(const detail::durable_delivery& delivery,
                                         handler_call& call) {
  const auto& event = *delivery.message;
  const auto action = follows_of(region_).before_handler(
      region_.system(), {region_.name(), activation_.key()}, event);
  if (action == detail::event_action::handle)
    return true;
  call.work = machine_.begin_durable(delivery);
  if (action == detail::event_action::skip) {
    machine_.take_result(call.work, {});
    return false;
  }
  if (action == detail::event_action::wait_for_type) {
    machine_.retry_durable(
        "the event type " + in_quotes(detail::decode_event(event.payload)->name)
            + " is not registered, and may be an earlier name of a wanted type; register it, and "
              "add it to event_types if the follower needs it, or set skip_unhandled",
        detail::delay_reason::unknown_message);
    return false;
  }
  call.unfollowed_event = delivery.message;
  machine_.retry_durable("this host does not call `follow` for this entity and the type "
                             + in_quotes(event.sender.type),
                         detail::delay_reason::unknown_message);
  return false;
}

/// `follow` retries the delayed events, but this event was not delayed before its turn's end.
void stored_message_handler::retry_if_followed(const inbox_message& event,
                                               detail::execution_unit* ctx) {
  if (follows_of(region_).before_handler(region_.system(), {region_.name(), activation_.key()},
                                         event)
      != detail::event_action::wait)
    activation_.drive(ctx, [this](entity_core& core, time_point now) {
      core.reread_inbox(activation_.key(), now);
    });
}

bool stored_message_handler::skip_unhandled_event(const handler_call& call) {
  const auto* const message = machine_.handled_message();
  if (message == nullptr)
    return false;
  const auto action =
      follows_of(region_).without_handler({region_.name(), activation_.key()}, *message);
  if (action == detail::event_action::wait)
    return false;
  if (action == detail::event_action::skip_and_warn)
    region_.reports().note_skipped_event(
        activation_.key(), compat::to_text(region_.system(), activation_.signature()));
  machine_.take_result(call.work, {});
  return true;
}

/// The report commits with the deletion, and stays until an operator discards it.
void stored_message_handler::report_follower_quit() {
  for (const auto& name : follows_of(region_).note_quit({region_.name(), activation_.key()}))
    turn().work().report(
        detail::work_mark::of(std::string{detail::follower_quit_origin} + in_quotes(name)),
        "the entity has called quit(), so its state lacks the earlier events; to rebuild it, "
        "call `follow` with a new name and a new entity id");
}

std::optional<event_origin> current_event(caf::scheduled_actor* self) {
  const auto activation = entity_activation::of(self);
  const auto* const message = activation ? (*activation)->machine().handled_message() : nullptr;
  if (message == nullptr)
    return std::nullopt;
  const auto event = detail::decode_event(message->payload);
  if (!event)
    return std::nullopt;
  const auto [inbox_position, stamp] = message->id;
  auto key = detail::to_cursor_text({event->position, static_cast<std::int64_t>(stamp)});
  if (event->position == 0) // All events of a batch have one stamp.
    key += '-' + std::to_string(inbox_position);
  return event_origin{message->sender.type, event->position, std::move(key)};
}

} // namespace caf_gossip
