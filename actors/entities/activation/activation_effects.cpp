// How an `entity_activation` handles keyed requests, and makes keyed requests and durable messages.
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/calls/outbox.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/messages/call_messages.hpp"
#include "actors/serialization/reminder_codec.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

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

expected<void> entity_activation::check_effects_allowed() const {
  if (!turn_.is_live() || is_stopping_ || is_lent_ || (!is_in_handler() && !is_in_factory()))
    return fail(errc::invalid_state, "durable messages and changes of maps need a factory or "
                                     "message handler, before entity_ends and the deletion");
  return {};
}

expected<void> entity_activation::send_durable(const detail::durable_send& message) {
  const bool is_retry = is_durable_turn() && durable_->delivery.is_retry;
  auto sent = check_effects_allowed()
                  .and_then([&] { return make_outbox_message(*region_, key_, message, !is_retry); })
                  .and_then([&](outbox_message encoded) { return turn_.send(std::move(encoded)); });
  // The retry passes a full inbox, and counts if another limit is the cause.
  if (!sent && is_durable_turn() && !is_retry && sent.error().code == errc::limit_reached)
    durable_->handling.excuse(detail::delay_reason::inbox_full);
  if (!sent)
    turn_.fail(sent.error());
  return sent;
}

expected<std::string> entity_activation::idempotency_key() const {
  if (invocation_ == nullptr || (!invocation_->keyed && !is_durable_turn()))
    return fail(errc::invalid_state,
                "only the handler of a keyed request or a durable message has an idempotency key");
  auto source = region_->original_name() + '\0' + std::to_string(key_.size()) + ' ' + key_;
  if (invocation_->keyed) {
    source += invocation_->keyed->id;
  } else {
    const auto [position, tag] = durable_->delivery.message->id;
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

expected<std::optional<entity_activation::derived_key>>
entity_activation::derive_key(const std::string& target) {
  const auto key = idempotency_key();
  if (!key)
    return std::nullopt;
  const auto& outer = invocation_->keyed;
  const auto number =
      outer ? invocation_->keyed_calls[target]++ : durable_->handling.number_call(target);
  if (!number)
    return fail(
        errc::invalid_state,
        "concurrent continuations of a durable message call the same entity or transaction, "
        "so each needs a key: once(handle, *idempotency_key(self) + suffix)");
  return derived_key{*key + std::to_string(*number), outer};
}

} // namespace caf_gossip
