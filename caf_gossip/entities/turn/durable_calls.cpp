#include "caf_gossip/entities/turn/durable_calls.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/receipt_hold.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/trace_suffix.hpp"

namespace caf_gossip::detail {

namespace {

outbox_message reply_message(waiting_caller caller, const std::string& response) {
  const auto shard = shard_of(caller.entity.key, shard_count);
  return {std::move(caller.entity), shard,
          encode_reply({caller.request, std::move(caller.context), response}),
          std::move(caller.trace)};
}

expected<call_number> add_checked_token(entity_turn& turn, waiting_caller caller,
                                        std::uint64_t seed) {
  if (!turn.header().calls.has_room_for(caller))
    return fail(errc::limit_reached,
                "an entity has at most " + std::to_string(open_calls::tokens_max)
                    + " open reply tokens and promises, whose contexts and messages have "
                    + std::to_string(open_calls::token_bytes_max) + " bytes");
  return turn.edit_calls().add_token(std::move(caller), seed);
}

/// For a request of the present turn. Returns a number for which `is_withdrawable` has this result.
call_number renumber_request(open_calls& calls, call_number request, bool allows_withdrawal) {
  auto number = request;
  while (is_withdrawable(number) != allows_withdrawal)
    number = calls.next_number++;
  for (auto& awaited : calls.requests)
    if (awaited.number == request)
      awaited.number = number;
  return number;
}

template <class Predicate>
std::vector<call_number> refuse_tokens(entity_turn& turn, const error& reason, wake_time now,
                                       const Predicate& is_selected) {
  std::vector<call_number> tokens;
  for (const auto& [token, caller] : turn.all_tokens())
    if (is_selected(caller))
      tokens.push_back(token);
  const auto refusal = encode_refusal(reason);
  for (const auto token : tokens)
    reply_to_token(turn, token, refusal, now);
  return tokens;
}

} // namespace

expected<call_number> send_request(entity_turn& turn, outgoing_request request,
                                   std::uint64_t seed) {
  if (request.context.size() > request_context_bytes_max)
    return fail(errc::limit_reached, "its context has " + std::to_string(request.context.size())
                                         + " bytes; the limit is "
                                         + std::to_string(request_context_bytes_max));
  auto& calls = turn.edit_calls();
  auto number =
      calls.add_request({0, request.receiver, std::move(request.label), request.now}, seed);
  if (request.receiver.type.starts_with(service_type_prefix))
    number = renumber_request(calls, number, false);
  const auto shard = shard_of(request.receiver.key, shard_count);
  return turn
      .send({std::move(request.receiver), shard,
             encode_request({number, request.context, request.values}), std::move(request.trace)})
      .map([number] { return number; });
}

expected<std::pair<std::string, call_number>> last_call_of(entity_turn& turn) {
  auto& sent = turn.effects().change.sent;
  const auto last = std::find_if(sent.rbegin(), sent.rend(),
                                 [](const auto& message) { return is_request(message.payload); });
  const auto request = last != sent.rend() ? decode_request(last->payload) : std::nullopt;
  if (!request)
    return fail(errc::invalid_argument,
                "this turn has made no durable request; call request_durable first");
  if (!last->receiver.type.starts_with(service_type_prefix))
    return fail(errc::invalid_argument, "the last durable request goes to an entity or a "
                                        "transaction; only a call to a service can be withdrawn");
  const auto number = renumber_request(turn.edit_calls(), request->number, true);
  last->payload = encode_request({number, request->context, request->values});
  return std::pair{last->receiver.type.substr(service_type_prefix.size()), number};
}

bool may_be_open(const open_calls& calls, call_number request) {
  return calls.awaits(request)
         && (calls.request_count > calls.requests.size()
             || std::ranges::count(calls.requests, request, &awaited_request::number) > 0);
}

outbox_message make_withdrawal(const std::string& service, call_number request) {
  return {{std::string{service_type_prefix} + service, call_queue_key()},
          shard_of(call_queue_key(), shard_count),
          encode_withdrawal(request)};
}

bool needs_no_handler(const record_header& header, std::string_view payload) {
  const auto reply = decode_reply(payload);
  return reply ? !header.calls.awaits(reply->number) : decode_dismissal(payload).has_value();
}

void consume_without_handler(entity_turn& turn, const inbox_message& message) {
  turn.consume(message.id, delay_reason::no_response);
  const auto dismissed = decode_dismissal(message.payload);
  if (turn.failure() != nullptr)
    return;
  if (!dismissed) {
    auto mark = work_mark::of(message);
    mark.origin += trace_suffix_of(message.context);
    return turn.work().report(std::move(mark),
                              "it is the response to a request of a deleted entity");
  }
  if (*dismissed == 0 && turn.work().has_open())
    return turn.fail({errc::entity_failed, "a dismissal waits for the entity's open promises"});
  refuse_tokens(turn, dismissal_error(), 0, [&](const waiting_caller& caller) {
    return caller.kind == caller_kind::promised
           && (*dismissed == 0 || caller.request == *dismissed);
  });
}

// -- tokens ---------------------------------------------------------------------------------------

expected<call_number> open_token(entity_turn& turn, const keyed_call* call, wake_time now,
                                 std::uint64_t seed) {
  waiting_caller caller{call != nullptr ? caller_kind::keyed : caller_kind::ordinary, now};
  if (call != nullptr) {
    caller.receipt_id = call->id;
    caller.receipt_prefix = encode_receipt(*call, "");
    caller.expires_at = call->expires_at;
    turn.effects().update_receipt(call->id,
                                  {encode_receipt(*call, std::nullopt), held_until_released});
  }
  return add_checked_token(turn, std::move(caller), seed);
}

expected<call_number> keep_sender(entity_turn& turn, call_number token,
                                  const inbox_message& message) {
  const auto on_refusal = rules_of(message.payload).on_refusal;
  if (on_refusal == refusal_action::respond)
    return token;
  auto caller = turn.edit_calls().remove_token(token);
  assert(caller.kind == caller_kind::ordinary);
  caller.entity.type = message.sender.type;
  if (on_refusal == refusal_action::return_to_sender) {
    caller.entity.key = message.sender.key;
    caller.context = as_deferred_return(message.payload);
    caller.trace = message.context;
  }
  return add_checked_token(turn, std::move(caller), token);
}

bool drops_refusal(const waiting_caller& caller) {
  if (caller.kind != caller_kind::ordinary || caller.entity.type.empty())
    return false;
  // 0.6.0 has kept an event as if it were a message to return.
  return caller.context.empty() || decode_event(payload_prefix::event + caller.context.substr(1));
}

void reply_to_token(entity_turn& turn, call_number token, const std::string& response,
                    wake_time now) {
  auto caller = turn.close_token(token);
  if (caller.kind == caller_kind::keyed) {
    // The key's lifetime starts again. A hold counts it in minutes, and keeps its message.
    auto waited = std::max<wake_time>(now - caller.since, 0);
    if (caller.expires_at >= receipt_hold::first)
      waited = receipt_hold::due_at(waited + receipt_hold::minute_ms - 1) - receipt_hold::first;
    turn.effects().update_receipt(caller.receipt_id,
                                  {caller.receipt_prefix + response, caller.expires_at + waited});
  } else if (caller.kind != caller_kind::ordinary) {
    turn.effects().send(reply_message(std::move(caller), response));
  } else if (!caller.context.empty() && decode_refusal(response) && !drops_refusal(caller)) {
    const auto shard = shard_of(caller.entity.key, shard_count);
    turn.effects().send(
        {std::move(caller.entity), shard, std::move(caller.context), std::move(caller.trace)});
  }
  if (const auto fits = turn.check_effect_bytes(); !fits)
    turn.fail(fits.error());
}

void report_dropped_tokens(entity_turn& turn, const std::string& turn_trace_suffix) {
  for (const auto token : turn.dropped_tokens()) {
    const auto caller = turn.find_token(token).value_or(waiting_caller{});
    const auto mark =
        caller.kind == caller_kind::keyed
            ? work_mark::of(keyed_call{caller.receipt_id}, {})
            : work_mark::of(caller.entity.type.empty()
                                ? "a request"
                                : "a request from type " + in_quotes(caller.entity.type));
    const auto suffix = trace_suffix_of(caller.trace);
    turn.work().report({mark.origin + (suffix.empty() ? turn_trace_suffix : suffix),
                        request_without_values(token), true},
                       "its open reply token is no longer stored; keep a token in the state or in "
                       "a stored_map until its reply");
  }
}

error second_response_error() {
  return {errc::invalid_state, "the request already has a response or a reply token"};
}

error dismissal_error() {
  return {errc::invalid_state, "an operator has discarded the receiver's interrupted work"};
}

error deleted_receiver_error() {
  return {errc::actor_not_found, "the receiver was deleted before it responded"};
}

std::vector<call_number> refuse_tokens_if_deleted(entity_turn& turn, wake_time now) {
  if (!turn.is_deleting())
    return {};
  auto tokens =
      refuse_tokens(turn, deleted_receiver_error(), now, [](const waiting_caller& caller) {
        return caller.kind != caller_kind::promised;
      });
  for (const auto& [token, promised] : turn.all_tokens()) {
    tokens.push_back(token);
    auto message = reply_message(turn.close_token(token), encode_refusal(deleted_receiver_error()));
    message.payload = as_withheld(std::move(message.payload));
    turn.effects().send(std::move(message));
  }
  return tokens;
}

// -- inbox messages -------------------------------------------------------------------------------

call_handling::call_handling(const inbox_message& message, turn_number first_turn)
    : message_(message.id), first_turn_(first_turn) {
  if (const auto request = decode_request(message.payload))
    caller_ = {caller_kind::durable, 0, message.sender, request->number,
               std::string{request->context}};
  else if (const auto reply = decode_reply(message.payload))
    request_ = reply->number;
  if (caller_)
    caller_->trace = message.context;
}

waiting_caller call_handling::take_caller() {
  assert(is_open());
  return *std::exchange(caller_, std::nullopt);
}

void call_handling::respond(entity_turn& turn, const std::string& response) {
  if (is_open())
    turn.effects().send(reply_message(take_caller(), response));
  else if (turn.find_token(promise_))
    reply_to_token(turn, promise_, response, 0);
}

expected<call_number> call_handling::defer(entity_turn& turn, wake_time now, std::uint64_t seed) {
  if (!is_open())
    return tl::unexpected<error>{second_response_error()};
  auto caller = take_caller();
  caller.since = now;
  return add_checked_token(turn, std::move(caller), seed);
}

std::optional<error> call_handling::take_loss() {
  return promise_ != 0 ? std::exchange(loss_, std::nullopt) : std::nullopt;
}

void call_handling::conclude(entity_turn& turn, wake_time now) {
  if (turn.failure() != nullptr)
    return;
  if (turn.header().calls.awaits(request_))
    turn.edit_calls().remove_request(std::exchange(request_, 0));
  if (!is_open())
    return;
  // `quit()` drops the promises in continuations, whose requests have left.
  const bool is_dropped_by_quit = loss_ && loss_->code == errc::entity_failed && turn.is_deleting();
  if (loss_ && turn.number() == first_turn_ && !is_dropped_by_quit)
    return turn.fail_and_refuse(*loss_, message_,
                                reply_message(take_caller(), encode_refusal(*loss_)));
  const auto seed = hash_bytes(&caller_->request, sizeof(call_number));
  caller_->kind = caller_kind::promised;
  if (const auto token = defer(turn, now, seed))
    promise_ = *token;
  else
    turn.fail(token.error());
}

} // namespace caf_gossip::detail
