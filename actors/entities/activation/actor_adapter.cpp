#include "actors/entities/activation/actor_adapter.hpp"

#include <chrono>

#include <caf/exit_reason.hpp>
#include <caf/sec.hpp>
#include <caf/system_messages.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/errors/response_origin.hpp"
#include "actors/entities/activation/actor_control.hpp"
#include "actors/entities/activation/entity_commands.hpp"
#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "seam/entities/entity_envelope.hpp"

namespace caf_gossip {

detail::request_number actor_adapter::last_request() const {
  return actor_control::checkpoint_of(self_).last_request;
}

bool actor_adapter::has_continuation(const request_filter& is_selected) const {
  return actor_control::has_continuation(self_, is_selected);
}

void actor_adapter::drop_continuations(const request_filter& is_selected) {
  actor_control::drop_continuations(self_, is_selected);
}

bool actor_adapter::has_mail() const {
  return !self_.mailbox().empty();
}

std::optional<std::string> actor_adapter::exit_reason() const {
  if (!actor_control::has_called_quit(self_))
    return std::nullopt;
  return self_.fail_state() ? render_error(self_.system(), self_.fail_state()) : "";
}

std::string actor_adapter::trace_suffix() const {
  return detail::with_trace_id({}, detail::trace_scope::current());
}

wake_time actor_adapter::time_of_day() const {
  return std::chrono::floor<std::chrono::milliseconds>(region_.time_of_day()).count();
}

detail::input_kind input_kind_of(const caf::mailbox_element& element, entity_envelope* envelope) {
  using kind = detail::input_kind;
  if (envelope != nullptr && !envelope->is_command())
    return kind::request;
  if (envelope != nullptr)
    return is_deletion_command(envelope->element()) ? kind::deletion : kind::command;
  if (element.mid.is_response())
    return kind::response;
  const auto& content = element.content();
  if (content.match_elements<durable_signal>()) {
    const auto& signal = content.get_as<durable_signal>(0);
    if (signal.message)
      return signal.is_suspect ? kind::suspect : kind::durable;
    return signal.is_suspect ? kind::permit : kind::late_result;
  }
  if (content.match_elements<wakeup_signal>())
    return kind::wakeup;
  if (content.match_elements<suspend_signal>())
    return kind::suspend;
  if (content.match_elements<resume_signal>())
    return kind::resume;
  if (content.match_elements<passivation_signal>())
    return content.get_as<passivation_signal>(0).mode == passivation_mode::at_once
               ? kind::passivate_at_once
               : kind::passivate;
  return content.match_elements<caf::exit_msg>()
                 && content.get_as<caf::exit_msg>(0).reason == caf::exit_reason::kill
             ? kind::kill
             : kind::direct;
}

detail::response_facts response_facts_of(const caf::mailbox_element& response) {
  detail::response_facts facts;
  if (!response.content().match_elements<caf::error>())
    return facts;
  const auto failure = received_error(response);
  using outcome = detail::response_outcome;
  const auto decoded = fields_of(failure);
  const auto code = decoded.code;
  if (failure)
    facts.outcome = decoded.cause == failure_cause::key_mismatch   ? outcome::key_mismatch
                    : outcome_of(failure) == call_outcome::unknown ? outcome::unknown
                                                                   : outcome::refused;
  if (failure == caf::sec::unexpected_message || code == errc::wrong_interface)
    facts.excuse = detail::delay_reason::unknown_message;
  else if (code != errc::application_error && code != errc::entity_failed
           && code != errc::invalid_argument
           && (code != errc::invalid_state || not_delivered(failure)))
    facts.excuse = detail::delay_reason::no_response;
  return facts;
}

} // namespace caf_gossip
