#include "caf_gossip/entities/open_calls.hpp"

#include <cassert>
#include <utility>

#include "caf_gossip/entities/byte_codec.hpp"
#include "caf_gossip/entities/trace_suffix.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::uint8_t open_calls_format = 1;
/// Beside a `caller_kind`: the token ends with a trace context.
constexpr std::uint8_t traced_token_flag = 0x80;

call_number take_call_number(open_calls& calls, std::uint64_t seed) {
  // A token is a number in the JSON of a state, whose readers have 53 bits.
  constexpr std::uint64_t first_numbers = std::uint64_t{1} << 52U;
  if (calls.empty())
    calls.first_number = calls.next_number = 1 + seed % first_numbers;
  return calls.next_number++;
}

std::size_t variable_bytes(const waiting_caller& caller) {
  return caller.entity.key.size() + caller.context.size() + caller.receipt_id.size();
}

void append_row_id(std::string& bytes, const row_id& entity) {
  append_text(bytes, entity.type);
  append_text(bytes, entity.key);
}

row_id read_row_id(byte_reader& reader) {
  return {std::string{reader.text()}, std::string{reader.text()}};
}

} // namespace

bool open_calls::has_room_for(const waiting_caller& caller) const {
  auto bytes = variable_bytes(caller);
  for (const auto& [number, waiting] : tokens)
    bytes += variable_bytes(waiting);
  return tokens.size() < tokens_max && bytes <= token_bytes_max;
}

call_number open_calls::add_request(awaited_request request, std::uint64_t seed) {
  const auto number = request.number = take_call_number(*this, seed);
  ++request_count;
  if (requests.size() < described_max)
    requests.push_back(std::move(request));
  return number;
}

call_number open_calls::add_token(waiting_caller caller, std::uint64_t seed) {
  const auto number = take_call_number(*this, seed);
  if (auto trace_bytes = caller.trace.size(); trace_bytes > 0) {
    for (const auto& [token, waiting] : tokens)
      trace_bytes += waiting.trace.size();
    if (trace_bytes > trace_bytes_max)
      std::string{dropped_context}.swap(caller.trace);
  }
  tokens.emplace(number, std::move(caller));
  return number;
}

void open_calls::remove_request(call_number request) {
  assert(awaits(request));
  --request_count;
  std::erase_if(requests, [request](const auto& awaited) { return awaited.number == request; });
  if (empty())
    *this = {};
}

waiting_caller open_calls::remove_token(call_number token) {
  assert(tokens.contains(token));
  auto caller = std::move(tokens.extract(token).mapped());
  if (empty())
    *this = {};
  return caller;
}

std::string open_calls::encode() const {
  std::string bytes;
  append_number(bytes, open_calls_format);
  for (const auto number : {first_number, next_number, request_count})
    append_number(bytes, number);
  append_number(bytes, static_cast<std::uint32_t>(requests.size()));
  for (const auto& request : requests) {
    append_number(bytes, request.number);
    append_row_id(bytes, request.receiver);
    append_text(bytes, request.label);
    append_number(bytes, request.since);
  }
  append_number(bytes, static_cast<std::uint32_t>(tokens.size()));
  for (const auto& [number, caller] : tokens) {
    append_number(bytes, number);
    append_number(bytes,
                  static_cast<std::uint8_t>(static_cast<std::uint8_t>(caller.kind)
                                            | (caller.trace.empty() ? 0 : traced_token_flag)));
    append_number(bytes, caller.since);
    append_row_id(bytes, caller.entity);
    append_number(bytes, caller.request);
    for (const auto* text : {&caller.context, &caller.receipt_id, &caller.receipt_prefix})
      append_text(bytes, *text);
    append_number(bytes, caller.expires_at);
    if (!caller.trace.empty())
      append_text(bytes, caller.trace);
  }
  return bytes;
}

std::optional<open_calls> open_calls::decode(std::string_view bytes) {
  byte_reader reader{bytes};
  if (reader.number<std::uint8_t>() != open_calls_format)
    return std::nullopt;
  open_calls calls{reader.number<call_number>(), reader.number<call_number>(),
                   reader.number<std::uint64_t>()};
  for (auto left = reader.number<std::uint32_t>(); left > 0 && !reader.has_failed(); --left)
    calls.requests.push_back({reader.number<call_number>(), read_row_id(reader),
                              std::string{reader.text()}, reader.number<wake_time>()});
  for (auto left = reader.number<std::uint32_t>(); left > 0 && !reader.has_failed(); --left) {
    auto& caller = calls.tokens[reader.number<call_number>()];
    const auto kind = reader.number<std::uint8_t>();
    caller = {static_cast<caller_kind>(kind & ~traced_token_flag),
              reader.number<wake_time>(),
              read_row_id(reader),
              reader.number<call_number>(),
              std::string{reader.text()},
              std::string{reader.text()},
              std::string{reader.text()},
              reader.number<wake_time>()};
    if ((kind & traced_token_flag) != 0)
      caller.trace = reader.text();
    if (caller.kind > caller_kind::promised)
      return std::nullopt;
  }
  return reader.is_complete() ? std::optional{std::move(calls)} : std::nullopt;
}

} // namespace caf_gossip::detail
