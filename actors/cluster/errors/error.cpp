#include "actors/cluster/errors/error.hpp"

#include <caf/abstract_actor.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/printing.hpp"
#include "actors/cluster/errors/response_origin.hpp"
#include "seam/errors.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

/// Stands in the context of an error between its text and the code of the refusal. It is a number,
/// because receipts store it.
constexpr std::uint64_t refusal_mark = atom_number("refused");

} // namespace

error from_caf(const caf::error& what) {
  auto result = fields_of(what);
  const bool has_context = what && !what.context().empty();
  if (compat::number_of(what).category == gossip_category)
    return result;
  if (result.code == errc::timeout)
    result.text = "the request timed out";
  else if (compat::is_broken_promise(what))
    result.text = "the actor has dropped the request, or has terminated";
  else if (result.code == errc::not_started && !has_context)
    result.text = "the actor has terminated";
  else if ((result.code == errc::application_error || result.code == errc::network_error)
           && (what != caf::sec::unknown_type || !has_context))
    result.text = printed_by([&] { return caf::to_string(what); });
  return result;
}

errc cause_of(const error& failure) {
  using enum failure_cause;
  const auto cause = failure.cause;
  return cause == conflict                     ? errc::write_conflict
         : cause == store                      ? errc::store_unavailable
         : cause == handler || cause == parked ? errc::entity_failed
                                               : failure.code;
}

call_outcome outcome_of(const caf::error& failure) {
  return not_delivered(failure) ? call_outcome::not_run : fields_of(failure).outcome;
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
  return refused{context.get_as<std::string>(0),
                 to_errc(context.get_as<std::uint8_t>(2)).value_or(errc::application_error)};
}

caf::error as_passed_on(const caf::error& failure) {
  using enum failure_cause;
  const auto received = fields_of(failure);
  const bool keeps_cause = received.cause == conflict || received.cause == store
                           || received.cause == key_mismatch || received.cause == unknown_message;
  if (keeps_cause || received.cause == none || received.cause == application)
    return failure;
  const auto kind = failure == errc::entity_failed ? to_caf({errc::application_error, {}})
                                                   : compat::with_context(failure, {});
  error passed{fields_of(kind).code, received.text};
  if (received.outcome == call_outcome::unknown)
    passed.outcome = call_outcome::unknown;
  return to_caf(kind, passed, not_delivered(failure));
}

caf::error with_rollout_hint(const caf::error& failure) {
  auto reason = fields_of(failure);
  const bool is_unhandled = failure == caf::sec::unexpected_message && !reason.text.empty();
  const bool has_hint = reason.cause == failure_cause::unknown_message;
  if (!is_unhandled && !has_hint && failure != errc::wrong_interface)
    return failure;
  reason = {errc::wrong_interface, reason.text + (has_hint ? "" : detail::rollout_hint),
            failure_cause::unknown_message};
  return to_caf(is_unhandled ? failure : to_caf(reason), reason, not_delivered(failure));
}

errc cause_of(const caf::error& failure) {
  return failure ? cause_of(fields_of(failure)) : errc::none;
}

bool was_not_sent(const caf::error& what) {
  return not_delivered(what);
}

caf::error as_not_delivered(const caf::error& why) {
  auto fields = fields_of(why);
  if (fields.text.empty() && why == caf::sec::request_receiver_down)
    fields.text = "the actor no longer exists";
  return to_caf(why, fields, true);
}

caf::message as_delivered(caf::message answer) {
  if (!answer.match_elements<caf::error>() || !not_delivered(answer.get_as<caf::error>(0)))
    return answer;
  const auto& why = answer.get_as<caf::error>(0);
  return caf::make_message(to_caf(why, fields_of(why)));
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
