/// What an activation needs of its CAF actor beyond calling handlers. Only for the actor's thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <exception>
#include <tuple>
#include <utility>

#include <caf/error.hpp>
#include <caf/message_id.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/sec.hpp>

namespace caf_gossip {

/// It has no instances. It derives from the actor to name protected members.
class actor_control : caf::scheduled_actor {
public:
  /// The parts of an actor that a rollback cannot read from the record.
  struct checkpoint {
    std::uint64_t last_request = 0;
    /// CAF keeps a replaced behavior until the message is consumed, so the address is unique.
    const void* behavior = nullptr;
  };

  actor_control() = delete;

  [[nodiscard]] static bool has_called_quit(const caf::scheduled_actor& self) {
    return self.getf(is_shutting_down_flag);
  }

  [[nodiscard]] static bool is_awaiting(const caf::scheduled_actor& self) {
    return !(self.*&actor_control::awaited_responses_).empty();
  }

  [[nodiscard]] static bool awaits(const caf::scheduled_actor& self, caf::message_id request) {
    return std::ranges::any_of(self.*&actor_control::awaited_responses_, [&](const auto& pending) {
      return number_of(std::get<0>(pending)) == number_of(request);
    });
  }

  /// Would CAF skip this response, because the actor awaits another one first?
  [[nodiscard]] static bool awaits_other(const caf::scheduled_actor& self,
                                         caf::message_id response) {
    return is_awaiting(self)
           && number_of(std::get<0>((self.*&actor_control::awaited_responses_).front()))
                  != number_of(response);
  }

  /// Also after `quit()`, which CAF would not repeat.
  static void terminate(caf::scheduled_actor& self, caf::error reason) {
    self.unsetf(is_shutting_down_flag);
    self.quit(std::move(reason));
  }

  /// Passes the exception that is being handled to the actor's exception handler.
  [[nodiscard]] static caf::error handle_exception(caf::scheduled_actor& self) {
    auto exception = std::current_exception();
    return self.call_handler(self.*&actor_control::exception_handler_, &self, exception);
  }

  /// CAF's default exception handler prints the text unescaped. One of the actor's own stays.
  static void replace_default_exception_handler(caf::scheduled_actor& self,
                                                exception_handler replacement) {
    auto& handler = self.*&actor_control::exception_handler_;
    const auto* present = handler.target<decltype(&default_exception_handler)>();
    if (present != nullptr && *present == &default_exception_handler)
      handler = std::move(replacement);
  }

  /// Calls `report()` for a message that no handler matches, unless the actor has or sets a default
  /// handler of its own. If that returns false, CAF prints the message.
  template <class Report>
  static void on_unmatched(caf::scheduled_actor& self, Report report) {
    auto& handler = self.*&actor_control::default_handler_;
    const auto* present = handler.template target<decltype(&caf::print_and_drop)>();
    if (present != nullptr && *present == &caf::print_and_drop)
      handler = [report](caf::scheduled_actor* actor, auto& message) {
        using result = decltype(caf::print_and_drop(actor, message));
        return report() ? result{caf::make_error(caf::sec::unexpected_message)}
                        : caf::print_and_drop(actor, message);
      };
  }

  [[nodiscard]] static checkpoint checkpoint_of(caf::scheduled_actor& self) {
    return {number_of(self.*&actor_control::last_request_id_),
            self.bhvr_stack().empty() ? nullptr
                                      : self.bhvr_stack().back().as_behavior_impl().get()};
  }

  /// Drops the continuations of the requests since `earlier`. Returns false, and does nothing, if
  /// the actor has quit, has changed its behavior, or has lost a handler.
  [[nodiscard]] static bool rewind(caf::scheduled_actor& self, const checkpoint& earlier) {
    if (has_called_quit(self) || checkpoint_of(self).behavior != earlier.behavior
        || !has_all_handlers(self))
      return false;
    drop_continuations(self, [&](std::uint64_t request) { return request > earlier.last_request; });
    return true;
  }

  /// Both call `is_selected` with the numbers of the requests that have no response yet.
  template <class Predicate>
  static void drop_continuations(caf::scheduled_actor& self, const Predicate& is_selected) {
    const auto matches = by_number(is_selected);
    (self.*&actor_control::awaited_responses_).remove_if(matches);
    auto& multiplexed = self.*&actor_control::multiplexed_responses_;
    for (auto pending = multiplexed.begin(); pending != multiplexed.end();)
      pending = matches(*pending) ? multiplexed.erase(pending) : pending + 1;
  }
  template <class Predicate>
  [[nodiscard]] static bool has_continuation(const caf::scheduled_actor& self,
                                             const Predicate& is_selected) {
    const auto& multiplexed = self.*&actor_control::multiplexed_responses_;
    return std::ranges::any_of(self.*&actor_control::awaited_responses_, by_number(is_selected))
           || std::any_of(multiplexed.begin(), multiplexed.end(), by_number(is_selected));
  }

  [[nodiscard]] static std::uint64_t number_of(caf::message_id id) {
    return id.request_id().integer_value();
  }

private:
  /// CAF takes such a handler out for its call, and does not put it back after an exception.
  static bool has_all_handlers(const caf::scheduled_actor& self) {
    return self.*&actor_control::default_handler_ && self.*&actor_control::down_handler_
           && self.*&actor_control::exit_handler_ && self.*&actor_control::error_handler_;
  }

  template <class Predicate>
  static auto by_number(const Predicate& is_selected) {
    return [&](const auto& pending) { return is_selected(number_of(std::get<0>(pending))); };
  }
};

} // namespace caf_gossip
