#include "actors/cluster/errors/error_context.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include <caf/deep_to_string.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/printing.hpp"
#include "caf_gossip/base/error_tags.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

namespace {

constexpr auto not_sent_mark = static_cast<compat::wire_atom>(atom_number("not sent"));
/// The last three characters encode the cause, the outcome and the failover as offsets from '0'.
constexpr std::uint64_t fields_base = atom_number("cause 000");
constexpr unsigned character_bits = 6;
constexpr std::uint64_t character_mask = (1U << character_bits) - 1;

compat::wire_atom fields_atom(const error& failure) {
  const auto cause = static_cast<std::uint64_t>(failure.cause);
  const auto outcome = static_cast<std::uint64_t>(failure.outcome);
  return static_cast<compat::wire_atom>(fields_base + (cause << 2 * character_bits)
                                        + (outcome << character_bits)
                                        + (failure.awaits_failover ? 1U : 0U));
}

struct context_marks {
  /// The context has a text, and no values of the application.
  bool is_plain = false;
  bool is_undelivered = false;
  /// The atom minus `fields_base`.
  std::optional<std::uint64_t> fields{};
};

bool starts_with_text(const caf::message& context) {
  return !context.empty() && context.match_element<std::string>(0);
}

context_marks marks_of(const caf::error& failure) {
  if (!failure || !starts_with_text(failure.context()))
    return {};
  const auto& context = failure.context();
  context_marks marks{.is_plain = true};
  for (std::size_t index = 1; index < context.size(); ++index) {
    if (!context.match_element<compat::wire_atom>(index))
      return {};
    const auto atom = context.get_as<compat::wire_atom>(index);
    if (const auto fields = static_cast<std::uint64_t>(atom) - fields_base;
        fields >> 3 * character_bits == 0)
      marks.fields = fields;
    else if (atom == not_sent_mark)
      marks.is_undelivered = true;
    else
      return {};
  }
  return marks;
}

bool is_transport_error(const caf::error& failure) {
  constexpr std::array codes{caf::sec::unknown_type,
                             caf::sec::end_of_stream,
                             caf::sec::no_context,
                             caf::sec::cannot_connect_to_node,
                             caf::sec::cannot_open_port,
                             caf::sec::network_syscall_failed,
                             caf::sec::no_route_to_receiving_node,
                             caf::sec::disconnect_during_handshake,
                             caf::sec::socket_disconnected,
                             caf::sec::socket_operation_failed,
                             caf::sec::connection_timeout};
  return compat::number_of(failure).category == atom_number("parser")
         || std::ranges::any_of(codes, [&](caf::sec code) { return failure == code; });
}

errc code_of(const caf::error& failure, failure_cause cause = failure_cause::none) {
  const auto [code, category] = compat::number_of(failure);
  if (const auto own = static_cast<errc>(code); category == gossip_category)
    return code < detail::protocol_errc_count
                   || (own >= errc::write_conflict && own <= errc::application_error)
               ? own
               : errc::network_error;
  if (failure == caf::sec::request_timeout)
    return errc::timeout;
  if (failure == caf::sec::request_receiver_down || category == exit_category
      || compat::is_broken_promise(failure))
    return errc::not_started;
  if (cause == failure_cause::unknown_message)
    return errc::wrong_interface;
  if (cause == failure_cause::handler) // An exception handler may have chosen any code.
    return errc::entity_failed;
  return is_transport_error(failure) ? errc::network_error : errc::application_error;
}

/// The code that selects the tags of this error.
errc tag_code_of(const caf::error& failure) {
  if (failure == caf::sec::unexpected_message)
    return errc::wrong_interface;
  const auto code = code_of(failure);
  return code == errc::application_error && failure != code ? errc::none : code;
}

caf::error with_fields(const caf::error& kind, const std::string& text, bool is_undelivered,
                       std::optional<compat::wire_atom> fields) {
  if (fields)
    return compat::with_context(kind, is_undelivered
                                          ? caf::make_message(text, not_sent_mark, *fields)
                                          : caf::make_message(text, *fields));
  return compat::with_context(kind, is_undelivered ? caf::make_message(text, not_sent_mark)
                                                   : caf::make_message(text));
}

} // namespace

caf::error to_caf(const caf::error& kind, const error& failure, bool is_undelivered) {
  const auto fields = fields_atom(failure);
  const bool is_implied = fields == fields_atom({code_of(kind), {}});
  return with_fields(kind, failure.text, is_undelivered,
                     is_implied ? std::nullopt : std::optional{fields});
}

caf::error to_caf(const error& what) {
  const auto fields = fields_atom(what);
  return fields == fields_atom({what.code, {}}) ? caf::make_error(what.code, what.text)
                                                : caf::make_error(what.code, what.text, fields);
}

std::string text_of_context(const caf::message& context) {
  if (starts_with_text(context))
    return context.get_as<std::string>(0);
  return context.empty() ? "" : printed_by([&] { return caf::to_string(context); });
}

error fields_of(const caf::error& failure) {
  auto text = failure ? text_of_context(failure.context()) : std::string{};
  const auto fields = marks_of(failure).fields;
  if (!fields)
    return {code_of(failure), std::move(text)};
  // A later release may have more values.
  const auto number = static_cast<failure_cause>(*fields >> 2 * character_bits);
  const auto cause = number <= failure_cause::in_progress ? number : failure_cause::none;
  const auto outcome = static_cast<call_outcome>(*fields >> character_bits & character_mask);
  return {code_of(failure, cause), std::move(text), cause, std::min(outcome, call_outcome::unknown),
          (*fields & 1U) != 0};
}

bool not_delivered(const caf::error& what) {
  return marks_of(what).is_undelivered;
}

caf::error to_tagged(const caf::error& failure) {
  if (!failure || !starts_with_text(failure.context()))
    return failure;
  auto fields = fields_of(failure);
  fields.code = tag_code_of(failure);
  const auto tagged = detail::to_tagged(fields);
  if (marks_of(failure).is_plain)
    return with_fields(tagged.code == fields.code ? failure : to_caf({tagged.code, {}}),
                       tagged.text, false, std::nullopt);
  auto context = failure.context();
  if (tagged.text != fields.text)
    context.get_mutable_as<std::string>(0) = tagged.text;
  return compat::with_context(failure, std::move(context));
}

caf::error with_explicit_fields(const caf::error& failure) {
  const auto marks = marks_of(failure);
  if (!marks.is_plain || marks.fields)
    return failure;
  const auto fields = fields_of(failure);
  return with_fields(failure, fields.text, marks.is_undelivered, fields_atom(fields));
}

caf::error from_external(const caf::error& failure) {
  const auto marks = marks_of(failure);
  if (!marks.is_plain)
    return failure;
  if (marks.fields)
    return to_caf(failure, fields_of(failure), marks.is_undelivered);
  const auto code = tag_code_of(failure);
  const auto& text = failure.context().get_as<std::string>(0);
  const auto parsed = detail::from_tagged(code, text);
  return parsed == error{code, text} ? failure : to_caf(failure, parsed, marks.is_undelivered);
}

} // namespace caf_gossip
