/// One entry to all that an entity's code can do with its turn. Docs: guide/entities.md.
#pragma once

#include <chrono>
#include <concepts>
#include <optional>
#include <string>
#include <utility>

#include <caf/message.hpp>
#include <caf/scheduled_actor.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/detail/pointer_view.hpp"
#include "caf_gossip/durations.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/topic.hpp"

namespace caf_gossip {

namespace detail {

/// `due` is a delay if `is_relative`, and otherwise counts from 1970.
struct reminder_time {
  std::chrono::milliseconds due{};
  bool is_relative = true;
  std::optional<std::chrono::milliseconds> period{};
};

[[nodiscard]] expected<void> check_entity(caf::scheduled_actor* self);
[[nodiscard]] caf::strong_actor_ptr durability_barrier(caf::scheduled_actor* self);
expected<void> abort_turn(caf::scheduled_actor* self, std::string reason);
expected<void> set_reminder(caf::scheduled_actor* self, const std::string& name, reminder_time time,
                            const caf::message& message);
expected<bool> cancel_reminder(caf::scheduled_actor* self, const std::string& name);
expected<std::optional<unix_time>> reminder_due(caf::scheduled_actor* self,
                                                const std::string& name);

} // namespace detail

/// For the entity's factory and handlers. All changes commit with the present turn. If the actor is
/// no entity, each call fails with `invalid_state` and does nothing.
template <class Self>
class entity_context {
public:
  explicit entity_context(Self* self) : self_(self) {}

  /// Rolls the turn back when the handler has returned. Its request fails with `entity_failed`, or
  /// with `timeout` if its key can be sent again.
  expected<void> abort(std::string reason) const {
    return detail::abort_turn(self_, std::move(reason));
  }
  expected<void> passivate() const { return caf_gossip::passivate(self_); }
  [[nodiscard]] auto when_durable() const {
    return detail::request_flush(self_, detail::durability_barrier(self_));
  }

  /// Works for any actor.
  [[nodiscard]] std::chrono::system_clock::time_point time_of_day() const {
    return caf_gossip::time_of_day(self_);
  }

  /// As in reminders.hpp. An error also rolls the turn back.
  template <class Value, class... Values>
  expected<void> set_reminder(const std::string& name, detail::any_duration delay,
                              const Value& first, const Values&... rest) const {
    return detail::set_reminder(self_, name, {delay}, caf::make_message(first, rest...));
  }
  template <class Value, class... Values>
  expected<void> set_reminder(const std::string& name, std::chrono::system_clock::time_point due,
                              const Value& first, const Values&... rest) const {
    const auto time = std::chrono::ceil<std::chrono::milliseconds>(due.time_since_epoch());
    return detail::set_reminder(self_, name, {time, false}, caf::make_message(first, rest...));
  }
  template <class Value, class... Values>
  expected<void> set_periodic_reminder(const std::string& name, detail::any_duration period,
                                       const Value& first, const Values&... rest) const {
    return detail::set_reminder(self_, name, {period, true, period},
                                caf::make_message(first, rest...));
  }
  expected<bool> cancel_reminder(const std::string& name) const {
    return detail::cancel_reminder(self_, name);
  }
  [[nodiscard]] expected<std::optional<unix_time>> reminder_due(const std::string& name) const {
    return detail::reminder_due(self_, name);
  }

  /// As in topic.hpp.
  [[nodiscard]] expected<void> subscribe(const topic_handle& topic) const {
    return detail::check_entity(self_).and_then([&] { return topic.subscribe(self_); });
  }
  expected<void> unsubscribe(const topic_handle& topic) const {
    return detail::check_entity(self_).and_then([&] { return topic.unsubscribe(self_); });
  }

private:
  Self* self_;
};

/// The constraint also ranks it above `caf::context_of`.
template <class Self>
requires std::derived_from<Self, caf::scheduled_actor>
[[nodiscard]] entity_context<Self> context_of(Self* self) {
  return entity_context<Self>{self};
}

template <detail::pointer_view View>
[[nodiscard]] entity_context<caf::scheduled_actor> context_of(const View& self) {
  return entity_context<caf::scheduled_actor>{self.internal_ptr()};
}

} // namespace caf_gossip
