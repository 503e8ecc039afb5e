#include "caf_gossip/entities/work_report.hpp"

#include <cassert>
#include <cstdint>
#include <utility>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/byte_codec.hpp"
#include "caf_gossip/entities/request_format.hpp"

namespace caf_gossip::detail {

namespace {

/// The values are stored.
enum class mark_format : std::uint8_t { values = 0, payload = 1, fallback = 2 };

work_mark mark_with_message(const std::string& origin, std::string_view message, bool is_payload) {
  if (message.size() > work_mark::message_bytes_max)
    return work_mark::of(origin + " (" + std::to_string(message.size()) + " bytes, not kept)");
  return {work_mark::of(origin).origin, std::string{message}, is_payload};
}

work_mark read_work_mark(byte_reader& reader) {
  const auto format = reader.number<mark_format>();
  work_mark mark{std::string{reader.text()}, std::string{reader.text()},
                 format != mark_format::values};
  if (format == mark_format::fallback)
    mark.receiver = {std::string{reader.text()}, std::string{reader.text()}};
  return reader.has_failed() || format > mark_format::fallback
             ? work_mark::of("work whose mark this release cannot read")
             : mark;
}

} // namespace

work_mark work_mark::of(const inbox_message& message) {
  auto mark = mark_with_message("durable message " + std::to_string(message.id.position)
                                    + " from type " + in_quotes(message.sender.type),
                                message.payload, true);
  // Discarding the report refuses the request.
  if (const auto request = decode_request(message.payload); request && mark.message.empty())
    return {std::move(mark.origin), request_without_values(request->number), true};
  return mark;
}

work_mark work_mark::of(const keyed_call& call, std::string_view message) {
  return mark_with_message(call.id.starts_with(chosen_key_prefix)
                               ? "the request with the key " + in_quotes(call.id.substr(1))
                               : "a keyed request",
                           message, false);
}

work_mark work_mark::of(std::string_view origin) {
  return {std::string{beginning_of(origin, text_bytes_max)}};
}

work_mark work_mark::of(outbox_message fallback) {
  return {{}, std::move(fallback.payload), true, std::move(fallback.receiver)};
}

std::string encode_work_mark(const work_mark& mark) {
  std::string bytes;
  append_number(bytes, mark.receiver     ? mark_format::fallback
                       : mark.is_payload ? mark_format::payload
                                         : mark_format::values);
  append_text(bytes, mark.origin);
  append_text(bytes, mark.message);
  if (mark.receiver) {
    append_text(bytes, mark.receiver->type);
    append_text(bytes, mark.receiver->key);
  }
  return bytes;
}

std::vector<work_mark> decode_work_marks(std::string_view bytes) {
  std::vector<work_mark> marks;
  for (byte_reader reader{bytes}; !reader.is_complete() && !reader.has_failed();)
    marks.push_back(read_work_mark(reader));
  return marks;
}

std::string work_report::text() const {
  return "interrupted work: " + work.origin + " was not finished: " + reason;
}

std::string encode_work_report(const work_report& report) {
  assert(!report.work.receiver);
  auto payload = payload_prefix::report + encode_work_mark(report.work);
  append_text(payload, beginning_of(report.reason, work_mark::text_bytes_max));
  return payload;
}

std::optional<work_report> decode_work_report(std::string_view payload) {
  if (!is_work_report(payload))
    return std::nullopt;
  byte_reader reader{payload.substr(1)};
  return work_report{read_work_mark(reader), std::string{reader.text()}};
}

} // namespace caf_gossip::detail
