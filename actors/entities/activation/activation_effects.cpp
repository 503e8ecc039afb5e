// How an `entity_activation` handles keyed requests and durable messages.
#include <memory>
#include <string>
#include <utility>

#include <caf/sec.hpp>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/calls/outbox.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/error.hpp"
#include "actors/messages/call_messages.hpp"
#include "actors/serialization/reminder_codec.hpp"
#include "actors/serialization/stored_messages.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

/// Takes the error that the handler of a durable message returns. A later one comes from a promise,
/// after the message was consumed.
class durable_result final : public compat::response_stage {
public:
  durable_result(caf::actor_config& cfg, std::shared_ptr<entity_activation> activation)
      : compat::response_stage(cfg),
        activation_(std::move(activation)),
        origin_(activation_->turn().number()) {}

  void on_response(caf::mailbox_element_ptr result, compat::execution_unit*) override {
    if (!result->content().match_elements<caf::error>())
      return;
    const auto& failure = result->content().get_as<caf::error>(0);
    if (!failure || compat::is_broken_promise(failure))
      return;
    if (activation_->is_in_handler() && activation_->turn().number() == origin_)
      refusal = failure;
    else
      activation_->report_withheld_result("the durable message was consumed before its promise "
                                          "failed: "
                                          + from_caf(failure).text);
  }

  /// Only for the actor.
  caf::error refusal;

private:
  const std::shared_ptr<entity_activation> activation_;
  const turn_number origin_;
};

} // namespace

void entity_activation::note_decoded(const caf::mailbox_element& message) {
  signature_ = compat::signature_of(message.content());
  region_->monitor().begin_turn(probe_, signature_, region_->now());
}

void entity_activation::handle_keyed(entity_body& body, entity_envelope& envelope,
                                     invocation& call) {
  auto& self = body.as_actor();
  auto& request = envelope.element();
  auto message =
      decode_reminder_message(self.system(), request.content().get_as<keyed_request>(0).message);
  if (!message || !envelope.is_request()) {
    call.has_no_handler_run = true;
    passivation_.note_delivery();
    return region_->shed(key_, request, request_failure::unhandled,
                         message ? error{errc::invalid_argument, "a keyed message is no request"}
                                 : message.error());
  }
  const auto element = compat::make_element(request.sender, request.mid, std::move(*message));
  compat::set_stages(*element, compat::stages_of(request));
  note_decoded(*element);
  call.keyed = envelope.call;
  handle_message(body, *element, false, call);
  self.current_mailbox_element(&request);
  if (call.result != caf::invoke_message_result::skipped && !call.is_unhandled)
    turn_.add_receipt(std::move(call.keyed));
}

void entity_activation::on_durable(entity_body& body, caf::mailbox_element& signal,
                                   invocation& call) {
  auto& self = body.as_actor();
  const auto& delivery = signal.content().get_as<durable_signal>(0);
  const auto& [id, sender, payload, mark] = *delivery.message;
  const auto fail_turn = [this](const std::string& text) {
    turn_.fail({errc::entity_failed, "a durable message is retried, because " + text});
  };
  passivation_.note_delivery();
  passivation_.note_activity(false);
  turn_.consume(id);
  auto message = decode_durable(self.system(), payload);
  if (!message)
    return fail_turn(message.error().text);
  const auto element = compat::make_element(nullptr, caf::make_message_id(), std::move(*message));
  const auto sink = compat::push_stage<durable_result>(self.system(), *element, shared_from_this());
  note_decoded(*element);
  call.message = element.get();
  call.durable = &delivery;
  invocation_ = &call;
  call_handler(body, *element, call);
  invocation_ = nullptr;
  self.current_mailbox_element(&signal);
  const auto& refusal = static_cast<durable_result*>(sink->get())->refusal;
  // A skipped message would block the other senders.
  if (std::exchange(call.result, caf::invoke_message_result::consumed)
          != caf::invoke_message_result::consumed
      || refusal == caf::sec::unexpected_message)
    fail_turn("no handler matches it");
  else if (refusal && is_returned(payload))
    fail_turn("it cannot be returned twice: " + from_caf(refusal).text);
  else if (refusal
           && !turn_.send({sender, shard_of(sender.key, shard_count), as_returned(payload)}))
    fail_turn("its turn has sent too much to return it");
}

expected<void> entity_activation::check_effects_allowed() const {
  if (!turn_.is_live() || is_stopping_ || is_lent_ || (!is_in_handler() && !is_in_factory()))
    return fail(errc::invalid_state, "durable messages and changes of maps need a factory or "
                                     "message handler, before entity_ends and the deletion");
  return {};
}

expected<void> entity_activation::send_durable(const detail::durable_send& message) {
  const bool is_retry =
      invocation_ != nullptr && invocation_->durable != nullptr && invocation_->durable->is_retry;
  auto sent = check_effects_allowed()
                  .and_then([&] { return make_outbox_message(*region_, key_, message, !is_retry); })
                  .and_then([&](outbox_message encoded) { return turn_.send(std::move(encoded)); });
  if (!sent)
    turn_.fail(sent.error());
  return sent;
}

expected<std::string> entity_activation::idempotency_key() const {
  if (invocation_ == nullptr || (!invocation_->keyed && invocation_->durable == nullptr))
    return fail(errc::invalid_state,
                "only the handler of a keyed request or a durable message has an idempotency key");
  auto source = region_->name() + '\0' + std::to_string(key_.size()) + ' ' + key_;
  if (invocation_->keyed) {
    source += invocation_->keyed->id;
  } else {
    const auto [position, tag] = invocation_->durable->message->id;
    source += 'm' + std::to_string(position) + ' ' + std::to_string(tag);
  }
  std::string digits;
  for (const char half : {'0', '1'}) {
    source.insert(source.begin(), half);
    const auto hash = hash_bytes(source.data(), source.size());
    for (unsigned shift = 0; shift < 64; shift += 4)
      digits.push_back("0123456789abcdef"[hash >> shift & 15U]);
  }
  return digits;
}

} // namespace caf_gossip
