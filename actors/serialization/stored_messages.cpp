#include "actors/serialization/stored_messages.hpp"

#include <cstdint>
#include <utility>

#include "actors/error.hpp"
#include "actors/serialization/reminder_codec.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/entities/work_report.hpp"
#include "seam/errors.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

// The first byte; other lower-case letters are reserved for later formats.
// The values of an error are its code, its category and its context.
constexpr char values_prefix = 'v';
constexpr char error_prefix = 'e';
constexpr char returned_prefix = 'r';

expected<std::string> encode_as(char kind, caf::actor_system& sys, const caf::message& values) {
  const auto bytes = encode_reminder_message(sys, values);
  if (bytes && bytes->size() > stored_message_bytes_max)
    return fail(errc::limit_reached, "it has " + std::to_string(bytes->size())
                                         + " bytes; the limit is "
                                         + std::to_string(stored_message_bytes_max));
  return bytes.map([kind](const std::string& encoded) { return kind + encoded; });
}

expected<std::string_view> bytes_after_prefix(std::string_view bytes) {
  if (bytes.empty() || bytes.front() < 'a' || bytes.front() > 'z')
    return fail(errc::invalid_argument, "its message is corrupt");
  if (bytes.find_first_of(std::string{values_prefix, error_prefix, returned_prefix}) != 0)
    return fail(errc::wrong_interface, "it has an unknown format; upgrade caf_gossip");
  return bytes.substr(1);
}

expected<caf::message> decode_after_prefix(caf::actor_system& sys, std::string_view bytes,
                                           std::size_t skipped = 0) {
  return bytes_after_prefix(bytes).and_then(
      [&](std::string_view values) { return load_stored_values(sys, values, skipped); });
}

} // namespace

expected<std::string> encode_response(caf::actor_system& sys, const caf::message& response) {
  if (!response.match_elements<caf::error>())
    return encode_as(values_prefix, sys, response).map_error([](const error& failure) {
      return error{failure.code, "the response cannot be stored: " + failure.text};
    });
  const auto failure = as_delivered(response).get_as<caf::error>(0);
  const auto [code, category] = compat::number_of(failure);
  const auto number = caf::make_message(code, category);
  if (!failure || failure.context().empty())
    return encode_as(error_prefix, sys, number);
  if (auto whole = encode_as(error_prefix, sys, compat::concat(number, failure.context())))
    return whole;
  const auto text = text_of_context(failure.context()).substr(0, stored_message_bytes_max / 2);
  return encode_as(error_prefix, sys, caf::make_message(code, category, text));
}

std::string response_or_error(caf::actor_system& sys, expected<std::string> response) {
  return response ? std::move(*response)
                  : encode_response(sys, caf::make_message(to_caf(response.error()))).value_or("");
}

caf::message decode_response(caf::actor_system& sys, std::string_view bytes) {
  auto values = decode_after_prefix(sys, bytes);
  if (!values)
    return caf::make_message(to_caf(
        {errc::invalid_state,
         "the request has taken effect, but its response cannot be read: " + values.error().text}));
  if (bytes.front() != error_prefix || values->size() < 2 || !values->match_element<std::uint8_t>(0)
      || !values->match_element<std::uint64_t>(1))
    return std::move(*values);
  return caf::make_message(
      compat::error_of({values->get_as<std::uint8_t>(0), values->get_as<std::uint64_t>(1)},
                       decode_after_prefix(sys, bytes, 2).value_or(caf::message{})));
}

expected<std::string> encode_durable(caf::actor_system& sys, const caf::message& content) {
  return encode_as(values_prefix, sys, content);
}

expected<caf::message> decode_durable(caf::actor_system& sys, std::string_view payload) {
  if (!is_returned(payload))
    return decode_after_prefix(sys, payload, 1);
  return decode_after_prefix(sys, payload).map([](const caf::message& content) {
    return compat::concat_copies(caf::make_message(returned_message{}), content);
  });
}

expected<std::vector<std::string>> durable_type_names(std::string_view payload) {
  if (const auto report = detail::decode_work_report(payload)) {
    if (report->work.message.empty())
      return {};
    return report->work.is_payload ? durable_type_names(report->work.message)
                                   : reminder_type_names(report->work.message);
  }
  return bytes_after_prefix(payload).and_then(
      [](std::string_view values) { return reminder_type_names(values, 1); });
}

expected<std::string> durable_to_json(caf::actor_system& sys, std::string_view payload) {
  if (const auto report = detail::decode_work_report(payload)) {
    if (report->work.message.empty())
      return "[]";
    return report->work.is_payload ? durable_to_json(sys, report->work.message)
                                   : reminder_to_json(sys, report->work.message);
  }
  return bytes_after_prefix(payload).and_then(
      [&](std::string_view values) { return reminder_to_json(sys, values, 1); });
}

bool is_returned(std::string_view payload) {
  return payload.starts_with(returned_prefix);
}

std::string as_returned(std::string payload) {
  payload.front() = returned_prefix;
  return payload;
}

} // namespace caf_gossip
