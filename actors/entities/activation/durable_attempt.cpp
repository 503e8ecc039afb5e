#include "actors/entities/activation/durable_attempt.hpp"

#include <utility>

#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/activation/request_port.hpp"
#include "actors/entities/activation/response_path.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/one_time_requester.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "seam/actors.hpp"

namespace caf_gossip {

namespace {

/// The sender of such a message expects nothing back.
bool is_final_message(const std::string& payload) {
  return detail::rules_of(payload).on_refusal == detail::refusal_action::fail_turn;
}

detail::handler_result response_of(caf::actor_system& sys, const caf::message* content) {
  using kind = detail::result_kind;
  const auto failure = content != nullptr && content->match_elements<caf::error>()
                           ? content->get_as<caf::error>(0)
                           : caf::error{};
  if (content == nullptr || compat::is_broken_promise(failure))
    return {kind::dropped, "the receiver has dropped its promise without a response"};
  auto encoded = encode_outcome(sys, *content);
  if (!encoded)
    return {kind::dropped, encoded.error().text, {}, encoded.error().code};
  const auto refusal = detail::decode_refusal(*encoded);
  if (!refusal)
    return {kind::value, {}, std::move(*encoded)};
  return {failure == caf::sec::unexpected_message ? kind::unhandled : kind::refusal, refusal->text,
          std::move(*encoded)};
}

/// `content` is what the handler has returned; nullptr if no result will come.
detail::handler_result result_of(const inbox_message& message, const caf::message* content) {
  using kind = detail::result_kind;
  if (content == nullptr)
    return {kind::dropped};
  if (detail::is_event(message.payload) && content->match_elements<refused>())
    return {kind::refusal, content->get_as<refused>(0).text};
  if (!content->match_elements<caf::error>() || !content->get_as<caf::error>(0))
    return {kind::value};
  const auto& failure = content->get_as<caf::error>(0);
  if (compat::is_broken_promise(failure))
    return {kind::dropped};
  return {failure == caf::sec::unexpected_message ? kind::unhandled : kind::refusal,
          from_caf(failure).text,
          is_final_message(message.payload) ? "" : detail::as_returned(message.payload)};
}

} // namespace

void durable_attempt::run(entity_activation& activation, caf::scheduled_actor& self,
                          const detail::durable_delivery& delivery, const handler& handle) {
  constexpr std::optional unknown{detail::delay_reason::unknown_message};
  auto& machine = activation.machine();
  const auto work = machine.begin_durable(delivery);
  if (!work)
    return refuse_dismissed_token(activation, delivery.message->payload);
  const auto& payload = delivery.message->payload;
  auto message = decode_durable(self.system(), payload);
  if (!message)
    return machine.retry_durable(message.error().text, message.error().code == errc::wrong_interface
                                                           ? unknown
                                                           : std::nullopt);
  const auto element = compat::make_element(nullptr, caf::make_message_id(), std::move(*message));
  const auto stage = compat::push_stage<durable_attempt>(
      self.system(), *element, activation.shared_from_this(), delivery.message, work);
  if (detail::is_request(payload))
    static_cast<durable_attempt*>(stage->get())->become_requester(*element);
  if (!handle(*element, work)) // A skipped message would block the other senders.
    machine.retry_durable("no handler matches it",
                          is_final_message(payload) ? std::nullopt : unknown);
}

durable_attempt::durable_attempt(caf::actor_config& cfg,
                                 std::shared_ptr<entity_activation> activation,
                                 std::shared_ptr<const inbox_message> message,
                                 detail::work_ref work)
    : compat::response_stage(cfg),
      activation_(std::move(activation)),
      message_(std::move(message)),
      work_(std::move(work)) {}

/// Only a request has a result if its handler is void or on another node, and errors bypass stages.
void durable_attempt::become_requester(caf::mailbox_element& request) {
  const caf::strong_actor_ptr stage{ctrl()};
  (void)compat::pop_stage(request, stage);
  request.mid = caf::make_message_id(1);
  request.sender =
      one_time_requester::make(home_system(), [this, stage](const caf::message& content) {
        if (!has_result_.exchange(true))
          respond(&content);
      });
}

void durable_attempt::respond(const caf::message* content) {
  caf::message checked;
  if (content != nullptr && content->match_elements<caf::error>()) {
    checked = caf::make_message(as_receiver_error(content->get_as<caf::error>(0)));
    content = &checked;
  }
  auto result = detail::is_request(message_->payload) ? response_of(home_system(), content)
                                                      : result_of(*message_, content);
  if (result.is_error() && content->match_elements<caf::error>()) {
    const auto effect = outcome_of(content->get_as<caf::error>(0));
    result.is_unknown = effect == call_outcome::unknown;
    result.is_not_run = effect == call_outcome::not_run;
  }
  activation_->post_result(work_, std::move(result));
}

void durable_attempt::on_response(caf::mailbox_element_ptr response, detail::execution_unit*) {
  if (has_result_.exchange(true))
    return;
  const auto content = compat::take_content(*response);
  respond(&content);
}

void durable_attempt::on_destroy() {
  if (!has_result_)
    respond(nullptr);
}

} // namespace caf_gossip
