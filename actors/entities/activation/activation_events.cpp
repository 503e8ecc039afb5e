// How an `entity_activation` handles the events of a follower.
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/feed/event_pages.hpp"
#include "actors/entities/feed/feed_services.hpp"
#include "actors/entities/feed/follow_table.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/feed.hpp"

namespace caf_gossip {

namespace {

detail::follow_table& follows_of(shard_region& region) {
  return region.services().entities().feeds().follows();
}

} // namespace

bool entity_activation::admit_event(const detail::durable_delivery& delivery, invocation& call) {
  const auto& event = *delivery.message;
  const auto action =
      follows_of(*region_).before_handler(region_->system(), {region_->name(), key_}, event);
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
void entity_activation::retry_if_followed(const inbox_message& event, detail::execution_unit* ctx) {
  if (follows_of(*region_).before_handler(region_->system(), {region_->name(), key_}, event)
      != detail::event_action::wait)
    drive(ctx, [this](entity_core& core, time_point now) { core.reread_inbox(key_, now); });
}

bool entity_activation::skip_unhandled_event(const invocation& call) {
  const auto* const message = machine_.handled_message();
  if (message == nullptr)
    return false;
  const auto action = follows_of(*region_).without_handler({region_->name(), key_}, *message);
  if (action == detail::event_action::wait)
    return false;
  if (action == detail::event_action::skip_and_warn)
    reports().note_skipped_event(key_, compat::to_text(region_->system(), signature_));
  machine_.take_result(call.work, {});
  return true;
}

/// The report commits with the deletion, and stays until an operator discards it.
void entity_activation::report_follower_quit() {
  for (const auto& name : follows_of(*region_).note_quit({region_->name(), key_}))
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
