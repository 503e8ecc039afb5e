/// Durable timers of entities. Docs: guide/entities.md.
///
/// A reminder is a part of the entity's record, so it is set, replaced, cancelled and consumed
/// atomically with the change of the state in the same handler. It activates the entity, and is
/// delivered again until a handler for its message has returned and that change is kept.
///
/// Call these functions in an entity's factory or handlers. In the factory, which runs at each
/// activation, a delay or an unchanged period does not move a reminder that exists. If a reminder
/// cannot be set, the present message fails as a whole: its change is rolled back, and its
/// requester gets the error. An actor that is no entity quits with an error.
///
/// A reminder that the interface of a typed entity does not accept is set, but reported at once.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include <caf/message.hpp>
#include <caf/scheduled_actor.hpp>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/durations.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/time_of_day.hpp" // IWYU pragma: export

namespace caf_gossip {

/// For the templates below. `due` is a delay if `is_relative`, otherwise counts from 1970.
void set_reminder_message(caf::scheduled_actor* self, const std::string& name,
                          std::chrono::milliseconds due, bool is_relative,
                          std::optional<std::chrono::milliseconds> period,
                          const caf::message& message);

/// Sends the values to this entity once, after `delay`. Replaces a reminder of the same name. The
/// values' types must be registered like those of a remote message, and cannot be actor handles.
template <class Value, class... Values>
void set_reminder(caf::scheduled_actor* self, const std::string& name, detail::any_duration delay,
                  Value&& first, Values&&... rest) {
  set_reminder_message(
      self, name, delay, true, std::nullopt,
      caf::make_message(std::forward<Value>(first), std::forward<Values>(rest)...));
}

/// The same at a time of day, by the clock of the entity's owner.
template <class Value, class... Values>
void set_reminder(caf::scheduled_actor* self, const std::string& name,
                  std::chrono::system_clock::time_point due, Value&& first, Values&&... rest) {
  set_reminder_message(
      self, name, std::chrono::ceil<std::chrono::milliseconds>(due.time_since_epoch()), false,
      std::nullopt, caf::make_message(std::forward<Value>(first), std::forward<Values>(rest)...));
}

/// The same every `period`, for the first time after one period. Times that were missed while no
/// host could run the entity fire once, together.
template <class Value, class... Values>
void set_periodic_reminder(caf::scheduled_actor* self, const std::string& name,
                           detail::any_duration period, Value&& first, Values&&... rest) {
  set_reminder_message(
      self, name, period, true, period,
      caf::make_message(std::forward<Value>(first), std::forward<Values>(rest)...));
}

/// Returns whether there was such a reminder.
bool cancel_reminder(caf::scheduled_actor* self, const std::string& name);

/// Returns when a reminder fires next; nothing if there is none of that name.
[[nodiscard]] std::optional<unix_time> reminder_due(caf::scheduled_actor* self,
                                                    const std::string& name);

} // namespace caf_gossip
