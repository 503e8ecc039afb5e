/// The payloads of durable requests and their responses. Contexts, values and responses are opaque
/// bytes, so a receiver need not know the types of its caller. Docs:
/// internals/protocol/durable-requests.md.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/message_kind.hpp"
#include "caf_gossip/entities/open_calls.hpp"

namespace caf_gossip::detail {

/// A context is copied into the response, and into the record of a receiver with a token.
inline constexpr std::size_t request_context_bytes_max = std::size_t{64} << 10U;

/// Refers to its payload.
struct stored_request {
  call_number number = 0;
  std::string_view context{};
  /// They start with the receiver's id.
  std::string_view values{};
};

struct stored_reply {
  call_number number = 0;
  std::string context{};
  /// As a receipt stores it, or from `encode_refusal`.
  std::string response{};

  friend bool operator==(const stored_reply&, const stored_reply&) = default;
};

// The decoders return nothing for other or corrupt bytes.

[[nodiscard]] std::string encode_request(const stored_request& request);
[[nodiscard]] std::optional<stored_request> decode_request(std::string_view payload);

/// Values for a handler get the format of a durable message, so 0.5.0 delivers them too.
[[nodiscard]] std::string encode_reply(const stored_reply& reply);
[[nodiscard]] std::optional<stored_reply> decode_reply(std::string_view payload);
/// Returns the payload for the request's sender. No caller awaits the reply to a corrupt request.
[[nodiscard]] std::string response_to(std::string_view request_payload, std::string response);

/// Turns the payload of a refusal into a response that is parked until an operator retries it.
[[nodiscard]] std::string as_withheld(std::string refusal_payload);

/// A message from an entity to itself: an operator has given up on the promise for this request, or
/// with 0 on all lost promises. The number can also be that of a dropped reply token.
[[nodiscard]] std::string encode_dismissal(call_number request);
[[nodiscard]] std::optional<call_number> decode_dismissal(std::string_view payload);
/// Stands for a request in a `work_mark` that has no room for its values.
[[nodiscard]] std::string request_without_values(call_number request);

/// Whether the caller of a service has kept the means to withdraw this call, so that each attempt
/// has to leave a trace. The number tells, because hosts of 0.6.0 accept no further field.
[[nodiscard]] constexpr bool is_withdrawable(call_number request) {
  return request % 2 == 1;
}
/// A message from the caller of this request to its service.
[[nodiscard]] std::string encode_withdrawal(call_number request);
[[nodiscard]] std::optional<call_number> decode_withdrawal(std::string_view payload);

/// Cuts a text after 64 KiB.
[[nodiscard]] std::string encode_refusal(const error& reason);
[[nodiscard]] std::optional<error> decode_refusal(std::string_view response);

} // namespace caf_gossip::detail
