/// The kinds of message in an inbox, their first bytes, and the rules for each kind. Docs:
/// internals/storage-format.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace caf_gossip::detail {

/// The first byte of a payload. These are stored; other lower-case letters are for later formats.
namespace payload_prefix {

inline constexpr char values = 'v';
inline constexpr char returned = 'r';
inline constexpr char deferred_return = 't';
inline constexpr char request = 'q';
inline constexpr char response = 'a';
inline constexpr char withheld = 'w';
inline constexpr char dismissal = 'd';
inline constexpr char stored_call = 'c';
inline constexpr char report = 'u';
inline constexpr char event = 'f';
inline constexpr char withdrawal = 'n';

// These two start the outcome inside a response or a receipt, and never an inbox row.
inline constexpr char error = 'e';
inline constexpr char refusal = 'x';

} // namespace payload_prefix

/// A response with values is stored as `values`, a count, and this label of its first value.
inline constexpr std::string_view response_label{"\014caf.response"};
inline constexpr std::size_t dismissal_bytes = 1 + sizeof(std::uint64_t);

enum class message_kind : std::uint8_t {
  /// From `send_durable`.
  message,
  /// A message that its receiver has refused.
  returned,
  /// A returned message that has waited in a reply token, where no deletion or rename has found it.
  deferred_return,
  /// From `request_durable`.
  request,
  response,
  /// A refusal that is parked until an operator retries it.
  withheld,
  /// From an entity to itself: an operator has given up on a promise or a reply token.
  dismissal,
  /// A keyed call that has outlived its activation.
  stored_call,
  /// From an entity to itself, about interrupted work. It is parked and never delivered.
  report,
  /// For a follower.
  event,
  /// In the queue of a service, from the caller of an earlier request.
  withdrawal,
  /// Corrupt, or of a later release.
  unknown,
};

[[nodiscard]] constexpr message_kind kind_of(std::string_view payload) {
  switch (payload.empty() ? '\0' : payload.front()) {
    case payload_prefix::values:
      return payload.size() > 2 && payload.substr(2).starts_with(response_label)
                 ? message_kind::response
                 : message_kind::message;
    case payload_prefix::returned:
      return message_kind::returned;
    case payload_prefix::deferred_return:
      return message_kind::deferred_return;
    case payload_prefix::request:
      return message_kind::request;
    case payload_prefix::response:
      return message_kind::response;
    case payload_prefix::withheld:
      return message_kind::withheld;
    case payload_prefix::dismissal:
      return payload.size() == dismissal_bytes ? message_kind::dismissal : message_kind::unknown;
    case payload_prefix::stored_call:
      return message_kind::stored_call;
    case payload_prefix::report:
      return message_kind::report;
    case payload_prefix::event:
      return message_kind::event;
    case payload_prefix::withdrawal:
      return message_kind::withdrawal;
    default:
      return message_kind::unknown;
  }
}

/// What follows when the handler of a message returns an error.
enum class refusal_action : std::uint8_t {
  return_to_sender,
  respond,
  /// The sender expects nothing back. The later refusal of a reply token has no turn to fail, so it
  /// is reported as a missed message.
  fail_turn,
};

/// What follows when an operator deletes the receiver. A discard also refuses, but never returns.
enum class removal_action : std::uint8_t {
  discard,
  return_to_sender,
  /// The caller of the request would otherwise wait forever.
  refuse,
};

/// Whether a retry that names no entity takes a parked message.
enum class bulk_retry : std::uint8_t {
  always,
  /// The retry would create a deleted receiver again.
  unless_deleted,
  never,
};

struct kind_rules {
  refusal_action on_refusal;
  removal_action on_removal;
  bulk_retry on_bulk_retry;
  /// After a rollback, 0.5.0 may have parked the message as corrupt.
  bool is_unknown_to_0_5;
};

[[nodiscard]] constexpr kind_rules rules_of(message_kind kind) {
  using refusal = refusal_action;
  using removal = removal_action;
  switch (kind) {
    case message_kind::message:
    case message_kind::unknown:
      break;
    case message_kind::returned:
      return {refusal::fail_turn, removal::discard, bulk_retry::unless_deleted, false};
    case message_kind::deferred_return:
      return {refusal::fail_turn, removal::discard, bulk_retry::unless_deleted, true};
    case message_kind::request:
      return {refusal::respond, removal::refuse, bulk_retry::always, true};
    case message_kind::response:
    case message_kind::dismissal:
    case message_kind::stored_call:
      return {refusal::fail_turn, removal::discard, bulk_retry::always, true};
    case message_kind::withheld:
      return {refusal::fail_turn, removal::discard, bulk_retry::never, true};
    case message_kind::report:
      return {refusal::fail_turn, removal::refuse, bulk_retry::always, false};
    case message_kind::event:
    case message_kind::withdrawal:
      return {refusal::fail_turn, removal::discard, bulk_retry::always, false};
  }
  return {refusal::return_to_sender, removal::return_to_sender, bulk_retry::always, false};
}

[[nodiscard]] constexpr kind_rules rules_of(std::string_view payload) {
  return rules_of(kind_of(payload));
}

// -- for the decoders of one kind -----------------------------------------------------------------

[[nodiscard]] constexpr bool is_request(std::string_view payload) {
  return kind_of(payload) == message_kind::request;
}
[[nodiscard]] constexpr bool is_withheld(std::string_view payload) {
  return kind_of(payload) == message_kind::withheld;
}
/// Also if it is withheld.
[[nodiscard]] constexpr bool is_response(std::string_view payload) {
  return kind_of(payload) == message_kind::response || is_withheld(payload);
}
[[nodiscard]] constexpr bool is_deferred_return(std::string_view payload) {
  return kind_of(payload) == message_kind::deferred_return;
}
/// Also if the return was deferred.
[[nodiscard]] constexpr bool is_returned(std::string_view payload) {
  return kind_of(payload) == message_kind::returned || is_deferred_return(payload);
}
[[nodiscard]] constexpr bool is_stored_call(std::string_view payload) {
  return kind_of(payload) == message_kind::stored_call;
}
[[nodiscard]] constexpr bool is_work_report(std::string_view payload) {
  return kind_of(payload) == message_kind::report;
}
[[nodiscard]] constexpr bool is_event(std::string_view payload) {
  return kind_of(payload) == message_kind::event;
}
[[nodiscard]] constexpr bool is_withdrawal(std::string_view payload) {
  return kind_of(payload) == message_kind::withdrawal;
}

// Both need a payload that is not empty.

[[nodiscard]] inline std::string as_returned(std::string payload) {
  payload.front() = payload_prefix::returned;
  return payload;
}
[[nodiscard]] inline std::string as_deferred_return(std::string payload) {
  payload.front() = payload_prefix::deferred_return;
  return payload;
}

} // namespace caf_gossip::detail
