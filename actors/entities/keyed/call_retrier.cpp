#include "actors/entities/keyed/call_retrier.hpp"

#include <random>

#include <caf/sec.hpp>

#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/hosts/host_directory.hpp"
#include "actors/entities/keyed/coordinator_lookup.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/region/traced_envelope.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/peer_connection.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

constexpr unsigned attempt_bits = 8;

detail::attempt_failure classify_attempt(const caf::error& failure) {
  using enum detail::attempt_failure;
  if (failure == caf::sec::unknown_type || from_caf(failure).code == errc::wrong_interface)
    return permanent;
  if (failure != caf::sec::request_receiver_down)
    return detail::classify_failure(from_caf(failure));
  // After a dropped promise, the receipt tells whether its turn has committed. A host that reports
  // an exit has not crashed; a restarted host does so for each actor in an outdated registry.
  const bool has_host_survived =
      not_delivered(failure) || fields_of(failure).cause != failure_cause::none;
  return has_host_survived ? transient : disconnect;
}

detail::call_end call_end_of(const retried_call& call, const caf::error& failure) {
  if (call.schedule.is_in_doubt())
    return detail::call_end::unknown;
  const auto kind = classify_attempt(failure);
  const bool is_final =
      kind == detail::attempt_failure::permanent || kind == detail::attempt_failure::overload;
  return detail::classify_end(from_caf(failure), !is_final);
}

/// An error of CAF, such as `unexpected_message`, keeps its category if it keeps its code.
caf::error with_unknown_outcome(const caf::error& failure, bool is_from_handler) {
  const auto reason = from_caf(failure);
  const auto unknown = detail::leave_in_doubt(reason, is_from_handler);
  return unknown.code == reason.code ? to_caf(failure, unknown, false) : to_caf(unknown);
}

caf::error timeout_of(const retried_call& call) {
  std::string text = "no response has arrived within retry_for";
  if (call.last_error)
    text += " (an earlier attempt has failed: " + from_caf(call.last_error).text + ")";
  return to_caf({errc::timeout, std::move(text)});
}

/// See `call_layout` of the coordinator.
caf::message transaction_message(const retried_call& call) {
  auto message =
      call.origin ? caf::make_message(call.request, *call.origin) : caf::make_message(call.request);
  if (call.trace)
    message = compat::concat_copies(message,
                                    caf::make_message(detail::encode_context(call.span.context())));
  return message;
}

std::optional<error> transaction_refusal(caf::actor_system& sys, const std::string& name) {
  auto* const module = entity_services::of(sys);
  return module != nullptr ? module->entities().transaction_refusal(name) : std::nullopt;
}

void start_call_span(caf::actor_system& sys, retried_call& call) {
  call.span = {sys, call.trace};
  if (call.region)
    describe_entity_span(call.span, "call", *call.region, call.target, span_kind::client);
  else
    call.span.describe("call", call.target, span_kind::client);
}

void finish_call_span(const retried_call& call, const caf::message& response) {
  if (!call.span.is_recording())
    return;
  if (response.match_elements<caf::error>() && response.get_as<caf::error>(0))
    call.span.fail(from_caf(response.get_as<caf::error>(0)));
  call.span.set_attribute("caf.attempts", std::int64_t{call.attempt});
  call.span.finish();
}

} // namespace

call_retrier::call_retrier(caf::actor_config& cfg, std::shared_ptr<actor_directory> directory)
    : service_actor(cfg),
      directory_(std::move(directory)),
      key_prefix_(random_key_prefix()),
      random_(detail::timing_seed(home_system())) {}

std::string random_key_prefix() {
  std::random_device device;
  std::string prefix;
  for (prefix = detail::generated_key_prefix; prefix.size() <= 16;)
    prefix.push_back(static_cast<char>(device()));
  return prefix;
}

void call_retrier::on_exit() {
  calls_.clear();
  sender_ = nullptr;
  directory_ = nullptr;
}

void call_retrier::add(std::shared_ptr<retried_call> call) {
  if (!sender_)
    sender_ = function_actor::make(
        system(), [self = caf::actor_cast<caf::actor>(this)](caf::mailbox_element& element) {
          if (element.mid.is_response())
            post<call_retrier>(self, [id = element.mid.request_id().integer_value(),
                                      content = compat::take_content(element)](auto& retrier) {
              retrier.on_response(id, content);
            });
        });
  if (call->request.id.empty())
    call->request.id = key_prefix_ + std::to_string(last_number_);
  if (call->trace)
    start_call_span(system(), *call);
  bytes_ += call->request.message.size();
  const auto entry = calls_.insert(calls_.end(), {++last_number_, std::move(call)});
  if (calls_.size() <= calls_max && bytes_ <= bytes_max)
    return attempt(entry);
  give_up(entry, as_not_delivered(to_caf(
                     {errc::limit_reached, "a node has at most " + std::to_string(calls_max)
                                               + " keyed requests with " + std::to_string(bytes_max)
                                               + " bytes in flight"})));
}

time_point call_retrier::proceed(time_point now) {
  const auto& by_due = calls_.get<1>();
  while (!by_due.empty() && by_due.begin()->due <= now)
    if (const auto entry = calls_.project<0>(by_due.begin()); entry->call->is_in_flight)
      on_failure(entry, timeout_of(*entry->call));
    else
      attempt(entry);
  return by_due.empty() ? never : by_due.begin()->due;
}

void call_retrier::attempt(call_map::iterator entry) {
  auto& call = *entry->call;
  const auto id = caf::make_message_id(entry->number << attempt_bits
                                       | static_cast<std::uint8_t>(++call.attempt));
  call.is_in_flight = true;
  call.request.needs_lookup |= call.schedule.is_in_doubt();
  set_due(entry, call.schedule.attempt_deadline(clock().now()));
  if (call.region)
    call.region->send(call.target,
                      compat::make_element(sender_, id, caf::make_message(true, call.request)),
                      context(), call.span.context());
  else if (const auto refusal = transaction_refusal(system(), call.target))
    on_failure(entry, as_not_delivered(to_caf(*refusal)));
  else if (const auto receiver = choose_coordinator(call))
    compat::enqueue(receiver, sender_, id, transaction_message(call), context());
  else
    on_failure(entry, as_not_delivered(
                          to_caf({errc::actor_not_found, "no member has registered the transaction "
                                                             + in_quotes(call.target)})));
}

caf::strong_actor_ptr call_retrier::choose_coordinator(retried_call& call) const {
  const auto listing = directory_->index().find(transaction_name(call.target));
  auto candidates = coordinator_candidates(*directory_, *listing);
  const host_directory hosts{directory_->index()};
  while (!candidates.empty()) {
    const auto& listed = *listing->at(call.coordinator.take_best(candidates).index);
    if (hosts.is_accepted(listed)) {
      call.coordinator.choose(listed.member.id);
      return listed.handle();
    }
  }
  return nullptr;
}

void call_retrier::on_response(std::uint64_t request_id, const caf::message& response) {
  const auto entry = calls_.find(request_id >> attempt_bits);
  if (entry == calls_.end())
    return;
  auto& call = *entry->call;
  if (response.match_elements<keyed_response>()) {
    if (call.on_end)
      call.on_end(detail::call_end::responded);
    const auto& bytes = response.get_as<keyed_response>(0).response;
    auto values = call.on_outcome ? caf::message{} : decode_response(system(), bytes);
    finish_call_span(call, values);
    if (call.on_outcome)
      call.on_outcome(bytes);
    else
      call.caller.respond(std::move(values), context());
    erase(entry);
  } else if (response.match_elements<caf::error>()) {
    const auto& failure = response.get_as<caf::error>(0);
    call.schedule.note_error(from_caf(failure));
    call.last_error = failure;
    if (call.is_in_flight
        && static_cast<std::uint8_t>(request_id) == static_cast<std::uint8_t>(call.attempt))
      on_failure(entry, failure);
  }
}

void call_retrier::on_failure(call_map::iterator entry, const caf::error& failure) {
  auto& call = *entry->call;
  call.is_in_flight = false;
  if (failure == caf::sec::request_receiver_down)
    call.coordinator.note_unreachable();
  else if (!call.region && call.coordinator.note_error(from_caf(failure))
           && choose_coordinator(call) && call.coordinator.is_able())
    return set_due(entry, clock().now());
  const auto next = call.schedule.failed(classify_attempt(failure), !not_delivered(failure),
                                         clock().now(), random_.fraction());
  if (next != never)
    return set_due(entry, next);
  // A host cannot know which attempt is the last.
  if (const auto reason = from_caf(failure);
      call.region && !call.on_outcome
      && attempt_failure_kind_of(reason, false) == request_failure::retried)
    call.region->monitor().count_failure(failure_kind_of(reason), call.target, reason.text,
                                         nullptr);
  if (!call.schedule.is_in_doubt())
    return give_up(entry, with_rollout_hint(failure));
  const auto* prefix =
      call.schedule.may_crash_hosts()
          ? "it is not retried after three lost connections, because it may crash its hosts; "
          : "";
  give_up(entry, to_caf(detail::unknown_outcome(
                     detail::with_prefix(prefix, detail::as_in_doubt(from_caf(failure))))));
}

void call_retrier::fail_call(retried_call& call, caf::error failure) {
  if (call.on_outcome)
    return call.on_outcome(tl::unexpected<error>{from_caf(failure)});
  const auto next = call.on_end ? call.on_end(call_end_of(call, failure))
                                : detail::call_consequence{detail::is_shared_key(call.request.id)};
  if (next.is_in_doubt && !call.schedule.is_in_doubt())
    failure = with_unknown_outcome(failure, call.on_end != nullptr);
  if (call.caller.has_requester())
    call.caller.fail(failure, !not_delivered(failure), context());
  else if (!next.is_repeated)
    directory_->wire()->give_up(*compat::make_element(nullptr, caf::make_message_id(), {}),
                                failure);
}

void call_retrier::give_up(call_map::iterator entry, const caf::error& failure) {
  finish_call_span(*entry->call, caf::make_message(failure));
  fail_call(*entry->call, failure);
  erase(entry);
}

void call_retrier::set_due(call_map::iterator entry, time_point due) {
  calls_.modify(entry, [due](numbered_call& changed) { changed.due = due; });
}

void call_retrier::erase(call_map::iterator entry) {
  bytes_ -= entry->call->request.message.size();
  calls_.erase(entry);
}

} // namespace caf_gossip
