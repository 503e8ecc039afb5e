#include "caf_gossip/entities/request_format.hpp"

#include <cassert>
#include <cstdint>
#include <utility>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/byte_codec.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::size_t refusal_text_bytes_max = std::size_t{64} << 10U;

// A durable message is its prefix and a list: a count, and for each value a label, a fingerprint
// and bytes. Its reader skips the first value, so the header of a reply takes that place. The
// fingerprint is the request's number, and the bytes are the count and the size of the context.
constexpr std::uint8_t reply_header_bytes = sizeof(std::uint8_t) + sizeof(std::uint32_t);
/// A higher count has several bytes.
constexpr unsigned short_count_max = 127;

std::optional<std::string> encode_reply_as_message(const stored_reply& reply) {
  const auto& [number, context, response] = reply;
  if (context.empty() || response.size() < 2 || response.front() != payload_prefix::values)
    return std::nullopt;
  const auto count =
      1U + static_cast<unsigned char>(context[0]) + static_cast<unsigned char>(response[1]);
  if (count > short_count_max)
    return std::nullopt;
  std::string payload{payload_prefix::values, static_cast<char>(count)};
  payload.append(response_label);
  append_number(payload, number);
  append_number(payload, reply_header_bytes);
  payload.push_back(context[0]);
  append_text(payload, std::string_view{context}.substr(1));
  payload.append(response, 2);
  return payload;
}

stored_reply read_reply_as_message(byte_reader& reader) {
  const auto count = reader.number<std::uint8_t>();
  (void)reader.take(response_label.size());
  stored_reply reply{reader.number<call_number>()};
  (void)reader.take(sizeof reply_header_bytes);
  const auto context_count = reader.number<std::uint8_t>();
  reply.context.append(1, static_cast<char>(context_count)).append(reader.text());
  reply.response = {payload_prefix::values, static_cast<char>(count - 1 - context_count)};
  reply.response.append(reader.rest());
  return reply;
}

std::string encode_envelope(char prefix, const stored_request& parts) {
  std::string payload{prefix};
  append_number(payload, parts.number);
  append_text(payload, parts.context);
  payload.append(parts.values);
  return payload;
}

} // namespace

std::string encode_request(const stored_request& request) {
  return encode_envelope(payload_prefix::request, request);
}

std::optional<stored_request> decode_request(std::string_view payload) {
  if (!is_request(payload))
    return std::nullopt;
  byte_reader reader{payload.substr(1)};
  const stored_request request{reader.number<call_number>(), reader.text(), reader.rest()};
  return reader.has_failed() ? std::nullopt : std::optional{request};
}

std::string encode_reply(const stored_reply& reply) {
  auto message = encode_reply_as_message(reply);
  return message ? std::move(*message)
                 : encode_envelope(payload_prefix::response,
                                   {reply.number, reply.context, reply.response});
}

std::optional<stored_reply> decode_reply(std::string_view payload) {
  if (!is_response(payload))
    return std::nullopt;
  byte_reader reader{payload.substr(1)};
  auto reply = payload.front() == payload_prefix::values
                   ? read_reply_as_message(reader)
                   : stored_reply{reader.number<call_number>(), std::string{reader.text()},
                                  std::string{reader.rest()}};
  return reader.has_failed() ? std::nullopt : std::optional{std::move(reply)};
}

std::string response_to(std::string_view request_payload, std::string response) {
  const auto request = decode_request(request_payload).value_or(stored_request{});
  return encode_reply({request.number, std::string{request.context}, std::move(response)});
}

std::string as_withheld(std::string refusal_payload) {
  assert(refusal_payload.starts_with(payload_prefix::response));
  refusal_payload.front() = payload_prefix::withheld;
  return refusal_payload;
}

std::string encode_dismissal(call_number request) {
  std::string payload{payload_prefix::dismissal};
  append_number(payload, request);
  return payload;
}

std::optional<call_number> decode_dismissal(std::string_view payload) {
  if (kind_of(payload) != message_kind::dismissal)
    return std::nullopt;
  return byte_reader{payload.substr(1)}.number<call_number>();
}

std::string request_without_values(call_number request) {
  const std::string empty_list(1, '\0');
  return encode_request({request, empty_list, empty_list});
}

std::string encode_withdrawal(call_number request) {
  std::string payload{payload_prefix::withdrawal};
  append_number(payload, request);
  return payload;
}

std::optional<call_number> decode_withdrawal(std::string_view payload) {
  if (!is_withdrawal(payload) || payload.size() != 1 + sizeof(call_number))
    return std::nullopt;
  return byte_reader{payload.substr(1)}.number<call_number>();
}

std::string encode_refusal(const error& reason) {
  return std::string{payload_prefix::refusal, static_cast<char>(reason.code)}
         + std::string{beginning_of(reason.text, refusal_text_bytes_max)};
}

std::optional<error> decode_refusal(std::string_view response) {
  if (response.size() < 2 || response.front() != payload_prefix::refusal)
    return std::nullopt;
  return error{to_errc(static_cast<std::uint8_t>(response[1])).value_or(errc::application_error),
               std::string{response.substr(2)}};
}

} // namespace caf_gossip::detail
