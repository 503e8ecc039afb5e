#include "caf_gossip/reminders.hpp"

#include <algorithm>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/serialization/reminder_codec.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"

namespace caf_gossip {

namespace {

/// Lets an actor quit that is no entity.
entity_activation* activation_of(caf::scheduled_actor* self) {
  auto* body = dynamic_cast<entity_body*>(self);
  auto* activation = body == nullptr ? nullptr : dynamic_cast<entity_activation*>(body->home());
  if (activation == nullptr)
    self->quit(to_caf({errc::invalid_state, "only an entity can have reminders"}));
  return activation;
}

} // namespace

void set_reminder_message(caf::scheduled_actor* self, const std::string& name,
                          std::chrono::milliseconds due, bool is_relative,
                          std::optional<std::chrono::milliseconds> period,
                          const caf::message& message) {
  auto* activation = activation_of(self);
  if (activation == nullptr)
    return;
  const auto& region = activation->region();
  auto bytes = region.check_wakeups_supported().and_then([&] {
    return period && period->count() <= 0
               ? fail(errc::invalid_argument, "its period must be 1ms or more")
               : encode_reminder_message(self->system(), message);
  });
  if (!bytes)
    return activation->fail_turn({bytes.error().code, "cannot set the reminder " + in_quotes(name)
                                                          + ": " + bytes.error().text});
  constexpr std::chrono::milliseconds delay_max = std::chrono::years{8000};
  const auto period_ms = period ? period->count() : 0;
  // Otherwise the activation for a reminder would postpone it each time.
  if (const auto* known = find_reminder(activation->header(), name);
      known != nullptr && is_relative && known->period == period_ms && activation->is_in_factory())
    due = std::chrono::milliseconds{known->due};
  else if (is_relative)
    due = std::chrono::ceil<std::chrono::milliseconds>(region.time_of_day())
          + std::clamp(due, -delay_max, delay_max);
  if (const auto added = put_reminder(activation->edit_header(),
                                      {name, due.count(), period_ms, std::move(*bytes)});
      !added)
    return activation->fail_turn(added.error());
  activation->announce_next_reminder(self->context());
}

bool cancel_reminder(caf::scheduled_actor* self, const std::string& name) {
  auto* activation = activation_of(self);
  return activation != nullptr && find_reminder(activation->header(), name) != nullptr
         && remove_reminder(activation->edit_header(), name);
}

std::optional<unix_time> reminder_due(caf::scheduled_actor* self, const std::string& name) {
  const auto* activation = activation_of(self);
  const auto* found = activation == nullptr ? nullptr : find_reminder(activation->header(), name);
  if (found == nullptr)
    return std::nullopt;
  return unix_time{std::chrono::milliseconds{found->due}};
}

} // namespace caf_gossip
