#include "actors/cluster/errors/error.hpp"

#include <algorithm>
#include <array>

#include <caf/abstract_actor.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/deep_to_string.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/response_origin.hpp"
#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "seam/errors.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

/// Printing calls the user's `inspect` functions and error renderers.
template <class Print>
std::string printed_by(Print print) {
  std::string text;
  if (const auto thrown = thrown_by([&] { text = print(); }))
    return "an error whose printing has thrown: " + *thrown;
  return text;
}

/// Stands in the context of an error behind its text.
constexpr auto not_sent_mark = static_cast<compat::wire_atom>(atom_number("not sent"));
/// The same, followed by the code of the refusal. It is a number, because receipts store it.
constexpr std::uint64_t refusal_mark = atom_number("refused");

std::string text_of(const caf::error& failure) {
  return failure ? text_of_context(failure.context()) : std::string{};
}

/// An exception handler chooses the code of a failed turn, so any category can have this cause.
bool has_rollback_suffix(const std::string& text) {
  return detail::decode_failure({errc::none, text}).cause == detail::failure_cause::handler;
}

/// Keeps the other values of the context.
caf::error with_text(const caf::error& failure, const std::string& text) {
  if (text == text_of(failure) || failure.context().empty()
      || !failure.context().match_element<std::string>(0))
    return failure;
  auto context = failure.context();
  context.get_mutable_as<std::string>(0) = text;
  return compat::with_context(failure, std::move(context));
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

} // namespace

std::string text_of_context(const caf::message& context) {
  if (context.size() > 0 && context.match_element<std::string>(0))
    return context.get_as<std::string>(0);
  return context.empty() ? std::string{} : printed_by([&] { return caf::to_string(context); });
}

caf::error to_caf(const error& what) {
  return caf::make_error(what.code, what.text);
}

error from_caf(const caf::error& what) {
  const auto [code, category] = compat::number_of(what);
  const auto text = text_of(what);
  if (const auto own = static_cast<errc>(code);
      category == gossip_category && own >= errc::write_conflict && own <= errc::application_error)
    return {own, text};
  if (category == gossip_category)
    return {code < detail::protocol_errc_count ? static_cast<errc>(code) : errc::network_error,
            text};
  if (what == caf::sec::request_timeout)
    return {errc::timeout, "the request timed out"};
  if (what == caf::sec::request_receiver_down || category == exit_category)
    return {errc::not_started, what.context().empty() ? "the actor has terminated" : text};
  if (compat::is_broken_promise(what))
    return {errc::not_started, "the actor has dropped the request, or has terminated"};
  if (what == caf::sec::unknown_type && !what.context().empty())
    return {errc::network_error, text};
  if (what == caf::sec::unexpected_message
      && detail::decode_failure({errc::application_error, text}).has_rollout_hint)
    return {errc::wrong_interface, text};
  if (has_rollback_suffix(text))
    return {errc::entity_failed, text};
  return {is_transport_error(what) ? errc::network_error : errc::application_error,
          printed_by([&] { return caf::to_string(what); })};
}

errc cause_of(const error& failure) {
  using enum detail::failure_cause;
  const auto cause = detail::decode_failure(failure).cause;
  return cause == conflict                     ? errc::write_conflict
         : cause == store                      ? errc::store_unavailable
         : cause == handler || cause == parked ? errc::entity_failed
                                               : failure.code;
}

detail::entity_failure failure_of(const caf::error& failure) {
  return detail::decode_failure(from_caf(failure), !not_delivered(failure));
}

caf::error detail::refusal_to_error(const refused& refusal) {
  return caf::make_error(errc::application_error, refusal.text, refusal_mark,
                         static_cast<std::uint8_t>(refusal.code));
}

std::optional<refused> refusal_in(const caf::error& failure) {
  if (failure != errc::application_error)
    return std::nullopt;
  const auto& context = failure.context();
  if (!context.match_elements<std::string, std::uint64_t, std::uint8_t>()
      || context.get_as<std::uint64_t>(1) != refusal_mark)
    return std::nullopt;
  return refused{text_of(failure),
                 to_errc(context.get_as<std::uint8_t>(2)).value_or(errc::application_error)};
}

caf::error as_own_error(const caf::error& failure) {
  if (failure == errc::entity_failed)
    return to_caf({errc::application_error, text_of(failure)});
  const auto code = from_caf(failure).code;
  return with_text(
      failure, detail::encode_failure(code, detail::failure_cause::none, text_of(failure)).text);
}

caf::error as_passed_on(const caf::error& failure) {
  if (cause_of(failure) != errc::entity_failed)
    return failure;
  return as_own_error(
      with_text(failure, detail::decode_failure({errc::entity_failed, text_of(failure)}).text));
}

caf::error with_rollout_hint(const caf::error& failure) {
  if (failure == errc::wrong_interface || failure == caf::sec::unexpected_message)
    return with_text(failure, text_of(failure) + detail::rollout_hint);
  const auto decoded = failure_of(failure);
  if (decoded.cause != detail::failure_cause::unreadable || !decoded.has_rollout_hint)
    return failure;
  return with_text(compat::with_context(to_caf({errc::wrong_interface, {}}), failure.context()),
                   decoded.text);
}

errc cause_of(const caf::error& failure) {
  return failure ? cause_of(from_caf(failure)) : errc::none;
}

bool not_delivered(const caf::error& what) {
  if (!what)
    return false;
  const auto& context = what.context();
  return context.size() == 2 && context.match_element<compat::wire_atom>(1)
         && context.get_as<compat::wire_atom>(1) == not_sent_mark;
}

bool was_not_sent(const caf::error& what) {
  return not_delivered(what);
}

caf::error as_not_delivered(const caf::error& why) {
  auto text = text_of(why);
  if (text.empty() && why == caf::sec::request_receiver_down)
    text = "the actor no longer exists";
  return compat::with_context(why, caf::make_message(std::move(text), not_sent_mark));
}

caf::message as_delivered(caf::message answer) {
  if (!answer.match_elements<caf::error>() || !not_delivered(answer.get_as<caf::error>(0)))
    return answer;
  const auto& why = answer.get_as<caf::error>(0);
  return caf::make_message(compat::with_context(why, caf::make_message(text_of(why))));
}

void fail_request(const caf::strong_actor_ptr& asker, caf::message_id request,
                  const caf::error& why, detail::execution_unit* ctx) {
  if (!asker || !request.is_request())
    return;
  auto content = caf::make_message(why);
  const response_origin origin{content, false};
  compat::enqueue(asker, nullptr, request.response_id(), std::move(content), ctx);
}

std::string render_error(const caf::actor_system& sys, const caf::error& reason) {
  return printed_by([&] { return compat::render(sys, reason); });
}

} // namespace caf_gossip
