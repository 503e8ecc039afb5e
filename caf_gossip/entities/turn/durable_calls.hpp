/// Decides what durable requests, their responses and reply tokens add to a turn.
///
/// Invariant: a request is in exactly one place: its receiver's inbox, a token of that receiver, or
/// its caller's inbox as a response. Each move is one commit.
///
/// All calls need a running turn of a live entity. A `seed` is a random number. After an error,
/// fail the turn.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/keyed_call.hpp"
#include "caf_gossip/entities/open_calls.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip::detail {

/// See `stored_request` and `awaited_request`.
struct outgoing_request {
  row_id receiver;
  std::string values;
  std::string context{};
  std::string label{};
  wake_time now = 0;
  /// See `outbox_message::context`.
  std::string trace{};
};

/// Also after `prepare`.
[[nodiscard]] expected<call_number> send_request(entity_turn& turn, outgoing_request request,
                                                 std::uint64_t seed);

/// Makes the turn's last request withdrawable, and returns the name of its service and its new
/// number. Fails with `invalid_argument` unless that request is a call to a service.
[[nodiscard]] expected<std::pair<std::string, call_number>> last_call_of(entity_turn& turn);
/// Only an entity with more than `open_calls::described_max` requests has false positives.
[[nodiscard]] bool may_be_open(const open_calls& calls, call_number request);
[[nodiscard]] outbox_message make_withdrawal(const std::string& service, call_number request);

/// Is it a response to a deleted entity, or a dismissal? It must not start an absent entity.
[[nodiscard]] bool needs_no_handler(const record_header& header, std::string_view payload);
/// Reports such a response, or refuses the dismissed promises, and consumes the message.
void consume_without_handler(entity_turn& turn, const inbox_message& message);

/// For a keyed request, or without `call` for an ordinary message.
[[nodiscard]] expected<call_number> open_token(entity_turn& turn, const keyed_call* call,
                                               wake_time now, std::uint64_t seed);
/// Replaces the token of a stored message by a token that follows the message's `refusal_action`.
/// Unless the message is a request, its `waiting_caller` is ordinary, and has the sender's type. If
/// a refusal returns the message, the context is that payload.
[[nodiscard]] expected<call_number> keep_sender(entity_turn& turn, call_number token,
                                                const inbox_message& message);
/// Does the token belong to a stored message whose sender expects nothing back?
[[nodiscard]] bool drops_refusal(const waiting_caller& caller);
/// The token must be open. Fails the turn if its effects become too large.
void reply_to_token(entity_turn& turn, call_number token, const std::string& response,
                    wake_time now);
/// Reports each of `entity_turn::dropped_tokens` as interrupted work. The token stays open, and the
/// dismissal of that report has the token's number. It names the trace of the token, or else that
/// of the turn.
void report_dropped_tokens(entity_turn& turn, const std::string& turn_trace_suffix);

[[nodiscard]] error second_response_error();
[[nodiscard]] error dismissal_error();
[[nodiscard]] error deleted_receiver_error();
/// Call it before each `finish`. If the turn deletes the entity, it refuses all tokens, and returns
/// their numbers. The refusal of a promise is withheld, because its work may still take effect.
std::vector<call_number> refuse_tokens_if_deleted(entity_turn& turn, wake_time now);

/// One attempt to handle an inbox message. For a request:
///
///     open -> settled     by `respond`, `defer`, or the first turn's `conclude` after `lose`
///     open -> promised    by `conclude`; `respond` then closes the token
///
/// Other messages start as settled. Drop the object if the attempt fails.
class call_handling {
public:
  call_handling(const inbox_message& message, turn_number first_turn);

  /// It is a request that has neither a response nor a token.
  [[nodiscard]] bool is_open() const { return caller_.has_value(); }
  /// The token from `conclude`, or 0.
  [[nodiscard]] call_number promise() const { return promise_; }

  /// The handler's result. Does nothing if the request has a response or a reply token.
  void respond(entity_turn& turn, const std::string& response);
  /// Errors: invalid_state unless the request is open, and limit_reached.
  [[nodiscard]] expected<call_number> defer(entity_turn& turn, wake_time now, std::uint64_t seed);
  /// No response will come. If the first turn consumes the request, it is rolled back and refuses
  /// the request. Later the request may have had effects, so its caller has to keep waiting.
  void lose(error reason) { loss_ = std::move(reason); }
  /// Returns that reason once, if the caller keeps waiting. Report it as interrupted work.
  [[nodiscard]] std::optional<error> take_loss();

  /// For the prepared turn that consumes the message.
  void conclude(entity_turn& turn, wake_time now);

private:
  [[nodiscard]] waiting_caller take_caller();

  inbox_id message_;
  turn_number first_turn_;
  std::optional<error> loss_;
  std::optional<waiting_caller> caller_;
  call_number promise_ = 0;
  /// Of a response.
  call_number request_ = 0;
};

} // namespace caf_gossip::detail
