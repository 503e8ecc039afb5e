#include "actors/entities/serialization/stored_messages.hpp"

#include <cstdint>
#include <optional>
#include <utility>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/work_report.hpp"
#include "seam/errors.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

expected<std::string> encode_as(char kind, caf::actor_system& sys, const caf::message& values) {
  const auto bytes = encode_reminder_message(sys, values);
  if (bytes && bytes->size() > stored_message_bytes_max)
    return fail(errc::limit_reached, "it has " + std::to_string(bytes->size())
                                         + " bytes; the limit is "
                                         + std::to_string(stored_message_bytes_max));
  return bytes.map([kind](const std::string& encoded) { return kind + encoded; });
}

expected<std::string_view> bytes_after_prefix(std::string_view bytes) {
  if (const auto request = detail::decode_request(bytes))
    return request->values;
  if (const auto event = detail::decode_event(bytes))
    return event->values;
  if (bytes.empty() || detail::is_request(bytes) || bytes.front() < 'a' || bytes.front() > 'z')
    return fail(errc::invalid_argument, "its message is corrupt");
  if (bytes.front() != detail::payload_prefix::values
      && bytes.front() != detail::payload_prefix::error && !detail::is_returned(bytes))
    return fail(errc::wrong_interface, "it has an unknown format; upgrade caf_gossip");
  return bytes.substr(1);
}

expected<caf::message> decode_after_prefix(caf::actor_system& sys, std::string_view bytes,
                                           std::size_t skipped = 0) {
  const auto place = bytes.starts_with(detail::payload_prefix::error) ? value_place::error_context
                                                                      : value_place::message;
  return bytes_after_prefix(bytes).and_then(
      [&](std::string_view values) { return load_stored_values(sys, values, skipped, place); });
}

bool is_refusal(std::string_view response) {
  return response.starts_with(detail::payload_prefix::error) || detail::decode_refusal(response);
}

refused to_refusal(const caf::error& failure) {
  if (auto refusal = refusal_in(failure))
    return std::move(*refusal);
  auto reason = from_caf(failure);
  return {std::move(reason.text), reason.code};
}

/// Returns nothing if the response has values.
std::optional<caf::message> refusal_message(caf::actor_system& sys, std::string_view response) {
  const auto decoded = is_refusal(response) ? decode_response(sys, response) : caf::message{};
  if (!decoded.match_elements<caf::error>())
    return std::nullopt;
  return caf::make_message(to_refusal(decoded.get_as<caf::error>(0)));
}

expected<caf::message> decode_reply_values(caf::actor_system& sys,
                                           const detail::stored_reply& reply) {
  const auto refusal = refusal_message(sys, reply.response);
  const auto outcome = refusal ? *refusal : decode_after_prefix(sys, reply.response);
  if (!outcome)
    return tl::unexpected<error>{outcome.error()};
  return load_stored_values(sys, reply.context, 0).map([&](const caf::message& context) {
    return outcome->empty() ? context : compat::concat_copies(context, *outcome);
  });
}

/// Returns the context and the response as one list. Without a system, a refusal has only its
/// label.
expected<std::string> list_reply_values(caf::actor_system* sys, const detail::stored_reply& reply) {
  using value_list = std::vector<stored_value>;
  expected<value_list> outcome = value_list{{"caf_gossip::refused", 0, ""}};
  const auto split = [](std::string_view list) { return split_stored_values(list); };
  if (!is_refusal(reply.response))
    outcome = bytes_after_prefix(reply.response).and_then(split);
  else if (const auto refusal =
               sys != nullptr ? refusal_message(*sys, reply.response) : std::nullopt)
    outcome = encode_reminder_message(*sys, *refusal).and_then(split);
  return outcome.and_then([&](const value_list&) { return split(reply.context); })
      .and_then([&](value_list values) {
        values.insert(values.end(), outcome->begin(), outcome->end());
        return join_stored_values(std::move(values));
      });
}

} // namespace

// The values of an error are its code, its category and its context.
expected<std::string> encode_response(caf::actor_system& sys, const caf::message& response) {
  if (!response.match_elements<caf::error>())
    return encode_as(detail::payload_prefix::values, sys, response)
        .map_error([](const error& failure) {
          return error{failure.code, "the response cannot be stored: " + failure.text};
        });
  const auto failure = to_tagged(as_delivered(response).get_as<caf::error>(0));
  const auto [code, category] = compat::number_of(failure);
  const auto number = caf::make_message(code, category);
  if (!failure || failure.context().empty())
    return encode_as(detail::payload_prefix::error, sys, number);
  if (auto whole =
          encode_as(detail::payload_prefix::error, sys, compat::concat(number, failure.context())))
    return whole;
  const std::string text{
      beginning_of(text_of_context(failure.context()), stored_message_bytes_max / 2)};
  return encode_as(detail::payload_prefix::error, sys, caf::make_message(code, category, text));
}

expected<std::string> encode_outcome(caf::actor_system& sys, const caf::message& result) {
  const bool is_error = result.match_elements<caf::error>();
  if (result.match_elements<caf::unit_t>() || (is_error && !result.get_as<caf::error>(0)))
    return encode_response(sys, {});
  if (!is_error && !result.match_elements<refused>())
    return encode_response(sys, result);
  const auto refusal =
      is_error ? to_refusal(result.get_as<caf::error>(0)) : result.get_as<refused>(0);
  return detail::encode_refusal({refusal.code, refusal.text});
}

std::string response_or_error(caf::actor_system& sys, expected<std::string> response) {
  if (response && detail::decode_refusal(*response)) // Keyed callers expect an error.
    response = encode_response(sys, decode_response(sys, *response));
  return response ? std::move(*response)
                  : encode_response(sys, caf::make_message(to_caf(response.error()))).value_or("");
}

caf::message decode_response(caf::actor_system& sys, std::string_view bytes) {
  if (const auto reason = detail::decode_refusal(bytes))
    return caf::make_message(to_caf(refused{reason->text, reason->code}));
  auto values = decode_after_prefix(sys, bytes);
  if (!values)
    return caf::make_message(to_caf(
        {errc::invalid_state,
         "the request has taken effect, but its response cannot be read: " + values.error().text,
         failure_cause::none, call_outcome::unknown}));
  if (bytes.front() != detail::payload_prefix::error || values->size() < 2
      || !values->match_element<std::uint8_t>(0) || !values->match_element<std::uint64_t>(1))
    return std::move(*values);
  return caf::make_message(from_external(
      compat::error_of({values->get_as<std::uint8_t>(0), values->get_as<std::uint64_t>(1)},
                       decode_after_prefix(sys, bytes, 2).value_or(caf::message{}))));
}

expected<std::string> encode_durable(caf::actor_system& sys, const caf::message& content) {
  return encode_as(detail::payload_prefix::values, sys, content);
}

expected<caf::message> decode_durable(caf::actor_system& sys, std::string_view payload) {
  if (const auto reply = detail::decode_reply(payload))
    return decode_reply_values(sys, *reply);
  if (detail::is_event(payload)) // It starts with the id of its source.
    return decode_after_prefix(sys, payload);
  if (!detail::is_returned(payload))
    return decode_after_prefix(sys, payload, 1);
  return decode_after_prefix(sys, payload).map([](const caf::message& content) {
    return compat::concat_copies(caf::make_message(returned_message{}), content);
  });
}

expected<std::vector<std::string>> durable_type_names(std::string_view payload) {
  if (detail::is_withdrawal(payload))
    return {};
  if (const auto report = detail::decode_work_report(payload)) {
    if (report->work.message.empty())
      return {};
    return report->work.is_payload ? durable_type_names(report->work.message)
                                   : reminder_type_names(report->work.message);
  }
  if (const auto reply = detail::decode_reply(payload))
    return list_reply_values(nullptr, *reply).and_then([](std::string_view values) {
      return reminder_type_names(values);
    });
  return bytes_after_prefix(payload).and_then(
      [](std::string_view values) { return reminder_type_names(values, 1); });
}

expected<std::string> durable_to_json(caf::actor_system& sys, std::string_view payload) {
  if (detail::is_withdrawal(payload))
    return "[]";
  if (const auto report = detail::decode_work_report(payload)) {
    if (report->work.message.empty())
      return "[]";
    return report->work.is_payload ? durable_to_json(sys, report->work.message)
                                   : reminder_to_json(sys, report->work.message);
  }
  if (const auto reply = detail::decode_reply(payload))
    return list_reply_values(&sys, *reply).and_then([&](std::string_view values) {
      return reminder_to_json(sys, values);
    });
  return bytes_after_prefix(payload).and_then(
      [&](std::string_view values) { return reminder_to_json(sys, values, 1); });
}

std::string durable_kind(std::string_view payload) {
  if (const auto reply = detail::decode_reply(payload))
    return is_refusal(reply->response) ? "refusal" : "response";
  if (detail::is_event(payload))
    return "event";
  if (detail::is_withdrawal(payload))
    return "withdrawal";
  return detail::is_request(payload)    ? "request"
         : detail::is_returned(payload) ? "returned"
                                        : "message";
}

} // namespace caf_gossip
