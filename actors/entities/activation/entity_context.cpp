#include "caf_gossip/entity_context.hpp"

#include <algorithm>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/activation/response_path.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"
#include "caf_gossip/once.hpp"
#include "caf_gossip/read_only.hpp"
#include "caf_gossip/reminders.hpp"

namespace caf_gossip {

namespace {

expected<void> add_reminder(caf::scheduled_actor& self, entity_activation& activation,
                            const std::string& name, detail::reminder_time time,
                            const caf::message& message) {
  const auto& region = activation.region();
  auto& turn = activation.turn();
  auto bytes = region.check_wakeups_supported().and_then([&] {
    return time.period && time.period->count() <= 0
               ? fail(errc::invalid_argument, "its period must be 1ms or more")
               : encode_reminder_message(self.system(), message);
  });
  if (!bytes)
    return fail(bytes.error().code,
                "cannot set the reminder " + in_quotes(name) + ": " + bytes.error().text);
  activation.weak_region().lock()->monitor().check_reminder(self, activation.key(), name, message);
  constexpr std::chrono::milliseconds delay_max = std::chrono::years{8000};
  const auto period_ms = time.period ? time.period->count() : 0;
  // Otherwise the activation for a reminder would postpone it each time.
  if (const auto* known = find_reminder(turn.header(), name); known != nullptr && time.is_relative
                                                              && known->period == period_ms
                                                              && activation.is_in_factory())
    time.due = std::chrono::milliseconds{known->due};
  else if (time.is_relative)
    time.due = std::chrono::ceil<std::chrono::milliseconds>(region.time_of_day())
               + std::clamp(time.due, -delay_max, delay_max);
  activation.trace().note_reminder_set(name);
  return put_reminder(turn.edit_header(), {name, time.due.count(), period_ms, std::move(*bytes)})
      .map([&] { activation.reminders().announce_next_reminder(self.context()); });
}

/// The functions of reminders.hpp return no error.
void quit_unless_entity(caf::scheduled_actor* self) {
  if (!entity_activation::of(self))
    self->quit(to_caf({errc::invalid_state, "only an entity can have reminders"}));
}

} // namespace

expected<entity_activation*> entity_activation::of(caf::scheduled_actor* self) {
  auto* body = dynamic_cast<entity_body*>(self);
  auto* activation = body == nullptr ? nullptr : dynamic_cast<entity_activation*>(body->home());
  if (activation == nullptr)
    return fail(errc::invalid_state,
                "this actor is no entity; expected the `self` of an entity's factory");
  return activation;
}

expected<void> detail::check_entity(caf::scheduled_actor* self) {
  return entity_activation::of(self).map([](const entity_activation*) {});
}

caf::strong_actor_ptr detail::durability_barrier(caf::scheduled_actor* self) {
  const auto activation = entity_activation::of(self);
  return activation ? (*activation)->durability_barrier(self->system())
                    : make_durability_barrier(self->system(), nullptr);
}

expected<void> passivate(caf::scheduled_actor* self) {
  return entity_activation::of(self).map(
      [](entity_activation* activation) { activation->request_passivation(); });
}

expected<void> detail::send_from_entity(caf::scheduled_actor* self, const durable_send& message) {
  const auto activation = entity_activation::of(self);
  if (activation)
    return (*activation)->send_durable(message);
  const error failure{errc::invalid_state, message.is_event
                                               ? "only an entity can call add_event"
                                               : "only an entity can call send_durable; use once"};
  self->quit(to_caf(failure)); // Callers may ignore the result.
  return tl::unexpected<error>{failure};
}

expected<std::string> idempotency_key(caf::scheduled_actor* self) {
  return entity_activation::of(self).and_then([](entity_activation* activation) {
    return activation->machine().read_idempotency_key(activation->original_id());
  });
}

void detail::note_read_only(caf::scheduled_actor* self) {
  if (const auto activation = entity_activation::of(self))
    (*activation)->note_read_only();
}

expected<void> detail::abort_turn(caf::scheduled_actor* self, std::string reason) {
  return entity_activation::of(self).map([&](entity_activation* activation) {
    activation->turn().fail({errc::entity_failed, std::move(reason)});
  });
}

expected<void> detail::set_reminder(caf::scheduled_actor* self, const std::string& name,
                                    reminder_time time, const caf::message& message) {
  return entity_activation::of(self).and_then([&](entity_activation* activation) {
    auto added = add_reminder(*self, *activation, name, time, message);
    if (!added)
      activation->turn().fail(added.error());
    return added;
  });
}

expected<bool> detail::cancel_reminder(caf::scheduled_actor* self, const std::string& name) {
  return entity_activation::of(self).map([&](entity_activation* activation) {
    auto& turn = activation->turn();
    return find_reminder(turn.header(), name) != nullptr
           && remove_reminder(turn.edit_header(), name);
  });
}

expected<std::optional<unix_time>> detail::reminder_due(caf::scheduled_actor* self,
                                                        const std::string& name) {
  return entity_activation::of(self).map(
      [&](entity_activation* activation) -> std::optional<unix_time> {
        const auto* found = find_reminder(activation->turn().header(), name);
        if (found == nullptr)
          return std::nullopt;
        return unix_time{std::chrono::milliseconds{found->due}};
      });
}

void set_reminder_message(caf::scheduled_actor* self, const std::string& name,
                          std::chrono::milliseconds due, bool is_relative,
                          std::optional<std::chrono::milliseconds> period,
                          const caf::message& message) {
  quit_unless_entity(self);
  (void)detail::set_reminder(self, name, {due, is_relative, period}, message);
}

bool cancel_reminder(caf::scheduled_actor* self, const std::string& name) {
  quit_unless_entity(self);
  return detail::cancel_reminder(self, name).value_or(false);
}

std::optional<unix_time> reminder_due(caf::scheduled_actor* self, const std::string& name) {
  quit_unless_entity(self);
  return detail::reminder_due(self, name).value_or(std::nullopt);
}

} // namespace caf_gossip
