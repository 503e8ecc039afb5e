#include "caf_gossip/entities/open_calls.hpp"

#include <cassert>
#include <utility>

#include "caf_gossip/entities/byte_codec.hpp"
#include "caf_gossip/entities/trace_suffix.hpp"

namespace caf_gossip::detail {

namespace {

/// `with_items` ends with the totals of the items. 0.6.0 would take their tokens for closed, so it
/// has to refuse such a record.
enum class calls_format : std::uint8_t { in_record = 1, with_items = 2 };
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

void append_token(std::string& bytes, const waiting_caller& caller) {
  append_number(bytes, static_cast<std::uint8_t>(static_cast<std::uint8_t>(caller.kind)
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

std::optional<waiting_caller> read_token(byte_reader& reader) {
  const auto kind = reader.number<std::uint8_t>();
  waiting_caller caller{static_cast<caller_kind>(kind & ~traced_token_flag),
                        reader.number<wake_time>(),
                        read_row_id(reader),
                        reader.number<call_number>(),
                        std::string{reader.text()},
                        std::string{reader.text()},
                        std::string{reader.text()},
                        reader.number<wake_time>()};
  if ((kind & traced_token_flag) != 0)
    caller.trace = reader.text();
  return caller.kind > caller_kind::promised ? std::nullopt : std::optional{std::move(caller)};
}

token_totals totals_of(const open_calls& calls) {
  auto totals = calls.in_items;
  for (const auto& [token, caller] : calls.tokens)
    totals.add(caller);
  return totals;
}

} // namespace

std::string encode_token(const waiting_caller& caller) {
  std::string bytes;
  append_token(bytes, caller);
  return bytes;
}

std::optional<waiting_caller> decode_token(std::string_view bytes) {
  byte_reader reader{bytes};
  auto caller = read_token(reader);
  return reader.is_complete() ? std::move(caller) : std::nullopt;
}

void token_totals::add(const waiting_caller& caller) {
  ++count;
  bytes += variable_bytes(caller);
  trace_bytes += caller.trace.size();
}

void token_totals::remove(const waiting_caller& caller) {
  --count;
  bytes -= variable_bytes(caller);
  trace_bytes -= caller.trace.size();
}

bool open_calls::has_room_for(const waiting_caller& caller) const {
  const auto totals = totals_of(*this);
  return totals.count < tokens_max && totals.bytes + variable_bytes(caller) <= token_bytes_max;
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
  if (!caller.trace.empty() && totals_of(*this).trace_bytes + caller.trace.size() > trace_bytes_max)
    std::string{dropped_context}.swap(caller.trace);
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
  append_number(bytes, in_items.count > 0 ? calls_format::with_items : calls_format::in_record);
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
    append_token(bytes, caller);
  }
  if (in_items.count > 0)
    for (const auto total : {in_items.count, in_items.bytes, in_items.trace_bytes})
      append_number(bytes, total);
  return bytes;
}

std::optional<open_calls> open_calls::decode(std::string_view bytes) {
  byte_reader reader{bytes};
  const auto format = reader.number<calls_format>();
  if (format != calls_format::in_record && format != calls_format::with_items)
    return std::nullopt;
  open_calls calls{reader.number<call_number>(), reader.number<call_number>(),
                   reader.number<std::uint64_t>()};
  for (auto left = reader.number<std::uint32_t>(); left > 0 && !reader.has_failed(); --left)
    calls.requests.push_back({reader.number<call_number>(), read_row_id(reader),
                              std::string{reader.text()}, reader.number<wake_time>()});
  for (auto left = reader.number<std::uint32_t>(); left > 0 && !reader.has_failed(); --left) {
    const auto number = reader.number<call_number>();
    auto caller = read_token(reader);
    if (!caller)
      return std::nullopt;
    calls.tokens.emplace(number, std::move(*caller));
  }
  if (format == calls_format::with_items)
    calls.in_items = {reader.number<std::uint64_t>(), reader.number<std::uint64_t>(),
                      reader.number<std::uint64_t>()};
  return reader.is_complete() ? std::optional{std::move(calls)} : std::nullopt;
}

bool has_open_requests(std::string_view bytes) {
  byte_reader reader{bytes};
  (void)reader.take(1 + 2 * sizeof(call_number)); // the format, and the range of the numbers
  return reader.number<std::uint64_t>() > 0;
}

} // namespace caf_gossip::detail
