#include "actors/entities/services/call_starter.hpp"

#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/keyed/call_retrier.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/service_provider.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/region/traced_envelope.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/entities/services/retry_after_error.hpp"
#include "actors/entities/spans/entity_span.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/stored_call.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

using outcome_kind = detail::attempt_outcome::kind;

/// The retrier's time for one attempt, which covers the waits of a coordinator.
constexpr std::chrono::seconds keyed_attempt_time{12};
static_assert(keyed_attempt_time < detail::call_settings{}.timeout);

/// The response or the timeout finishes it, whichever is first. Thread-safe.
class attempt_span {
public:
  explicit attempt_span(entity_span span) : span_(std::move(span)) {}

  void finish(const std::optional<error>& failure, bool is_exception = false) {
    if (is_finished_.exchange(true))
      return;
    if (failure)
      span_.fail(*failure, is_exception);
    span_.finish();
  }

private:
  const entity_span span_;
  std::atomic<bool> is_finished_ = false;
};

/// The retrier sets the timer, because the region's executor must not call the clock.
void finish_at_timeout(shard_region& region, const std::weak_ptr<attempt_span>& span) {
  const auto expire = [span] {
    if (const auto open = span.lock())
      open->finish(error{errc::timeout, "no response within the service's timeout"});
  };
  const auto due = region.now() + region.config().service->timeout;
  service_actor::post<call_retrier>(
      region.services().entities().retrier(region.system()),
      [=](auto& retrier) { compat::send_at(&retrier, &retrier, due, directory_call{expire}); });
}

/// For any thread. It does not keep the region alive, because a provider may never respond.
struct running_attempt {
  std::weak_ptr<shard_region> region;
  entity_action::start_call call;
  /// Only for a service, because the retrier records the other calls.
  std::shared_ptr<attempt_span> span{};

  void finish(outcome_kind result, std::string content = {}, errc code = errc::entity_failed,
              duration pause = {}) const {
    const bool has_failed = result == outcome_kind::failure || result == outcome_kind::throttled;
    if (span)
      span->finish(has_failed ? std::optional{error{code, content}} : std::nullopt);
    if (const auto owner = region.lock())
      owner->drive(nullptr, [&](entity_core& core, time_point now) {
        core.finish_call(call, {result, std::move(content), pause}, now);
      });
  }
  void respond(std::string response) const {
    finish(outcome_kind::response, detail::response_to(call.request->payload, std::move(response)));
  }
  /// Only another release of the program can end such failures.
  void report_defect(shard_region& owner, const std::string& text) const {
    detail::report_test_defect(owner.system(), detail::type_label(owner.name()) + ": " + text);
    finish(outcome_kind::failure, text);
  }
};

void on_provider_response(const running_attempt& attempt, const caf::message& response) {
  const auto region = attempt.region.lock();
  if (!region)
    return;
  if (const auto pause = retry_after_in(response))
    return attempt.finish(outcome_kind::throttled,
                          pause->text.empty() ? "the provider asks for a pause" : pause->text,
                          errc::limit_reached, clamp_limit(pause->delay));
  const auto failure =
      response.match_elements<caf::error>() ? response.get_as<caf::error>(0) : caf::error{};
  if (failure == caf::sec::unexpected_message)
    return attempt.report_defect(*region, "the key and the values of the call match no handler or "
                                          "parameter list of the service");
  if (failure == caf::sec::request_receiver_down)
    return attempt.finish(outcome_kind::failure,
                          "the service's actor has terminated, or is unreachable");
  if (failure == errc::entity_failed || failure == caf::sec::runtime_error) {
    region->monitor().log_exception(attempt.call.queue, from_caf(failure).text);
    if (attempt.span) // The provider may also have passed on the error of an entity, with its id.
      attempt.span->finish(from_caf(failure), failure == errc::entity_failed
                                                  || cause_of(failure) != errc::entity_failed);
  }
  if (failure && !refusal_in(failure))
    return attempt.finish(outcome_kind::failure, from_caf(failure).text, from_caf(failure).code);
  if (auto encoded = encode_outcome(region->system(), response))
    attempt.respond(std::move(*encoded));
  else if (encoded.error().code == errc::limit_reached) // Each repetition would end the same way.
    attempt.respond(detail::encode_refusal(
        {errc::outcome_unknown, "the call has taken effect, but " + encoded.error().text}));
  else
    attempt.report_defect(*region, encoded.error().text);
}

void call_provider(shard_region& region, running_attempt attempt) {
  const auto& request = *attempt.call.request;
  const entity_span span{region.system(), load_context(region, request.context)};
  span.describe("service",
                std::string_view{region.name()}.substr(detail::service_type_prefix.size()),
                span_kind::consumer);
  span.set_attribute("caf.attempts", std::int64_t{request.attempts});
  if (span.is_recording()) {
    attempt.span = std::make_shared<attempt_span>(span);
    finish_at_timeout(region, attempt.span);
  }
  const detail::trace_scope scope{span.context()};
  expected<caf::message> values;
  if (const auto thrown =
          thrown_by([&] { values = decode_durable(region.system(), request.payload); }))
    values = fail(errc::invalid_argument, *thrown);
  if (!values)
    return attempt.report_defect(region, "this host cannot read the call: " + values.error().text);
  auto message = caf::make_message(detail::key_of_call(request.id, request.sender));
  region.type().provider->call(
      region, values->empty() ? std::move(message) : compat::concat_copies(message, *values),
      [attempt](const caf::message& response) { on_provider_response(attempt, response); });
}

/// `on_response` gets the bytes of the `keyed_response`.
template <class OnResponse>
std::shared_ptr<retried_call> make_keyed_attempt(shard_region& region,
                                                 const running_attempt& attempt,
                                                 const OnResponse& on_response) {
  auto call =
      std::make_shared<retried_call>(*compat::make_element(nullptr, caf::make_message_id(), {}),
                                     region.now() + keyed_attempt_time);
  call->on_outcome = [attempt, on_response,
                      &schedule = call->schedule](const expected<std::string>& response) {
    if (response)
      on_response(*response);
    else
      attempt.finish(schedule.has_lost_host() ? outcome_kind::lost_host : outcome_kind::failure,
                     response.error().text);
  };
  return call;
}

void submit_keyed_attempt(shard_region& region, std::shared_ptr<retried_call> call) {
  service_actor::post<call_retrier>(region.services().entities().retrier(region.system()),
                                    [call = std::move(call)](auto& retrier) { retrier.add(call); });
}

void call_transaction(shard_region& region, const running_attempt& attempt,
                      const detail::stored_request& stored) {
  auto values = split_stored_values(stored.values, 1).and_then(join_stored_values);
  if (!values)
    return attempt.report_defect(region, values.error().text);
  auto call = make_keyed_attempt(region, attempt, [attempt](const std::string& refusal) {
    refusal.empty() ? attempt.finish(outcome_kind::committed) : attempt.respond(refusal);
  });
  const auto& request = *attempt.call.request;
  call->target = detail::transaction_of_queue(attempt.call.queue);
  call->request = {'q' + detail::key_of_call(request.id, request.sender), 0, request.attempts > 1,
                   std::move(*values)};
  call->trace = load_context(region, request.context);
  call->origin = {
      region.store().identity(), region.name(),
      request.sender.key,        request.id.position,
      request.id.sender_tag,     detail::encode_request({stored.number, stored.context})};
  submit_keyed_attempt(region, std::move(call));
}

/// No continuation is left to hear of an error, so that parks the call.
void repeat_keyed_call(shard_region& region, const running_attempt& attempt,
                       detail::stored_call stored) {
  if (stored.expires_at
      <= detail::store_time_of_day(region.system()) / std::chrono::milliseconds{1})
    return attempt.finish(outcome_kind::poison,
                          "the outcome is unknown, because its idempotency key has expired");
  auto call = make_keyed_attempt(
      region, attempt, [attempt, &sys = region.system()](const std::string& bytes) {
        if (const auto response = decode_response(sys, bytes);
            response.match_elements<caf::error>() && response.get_as<caf::error>(0))
          attempt.finish(outcome_kind::poison, "its caller has missed this error: "
                                                   + from_caf(response.get_as<caf::error>(0)).text);
        else
          attempt.finish(outcome_kind::response);
      });
  call->region = region.services().entities().find(stored.type);
  if (!stored.type.empty() && !call->region)
    return attempt.finish(outcome_kind::failure, "this host has no handle of the entity type "
                                                     + in_quotes(stored.type)
                                                     + "; call `entities` for it at the start");
  call->trace = detail::decode_context(stored.trace);
  call->target = std::move(stored.target);
  call->request = {std::move(stored.id), stored.expires_at, true, std::move(stored.message)};
  submit_keyed_attempt(region, std::move(call));
}

} // namespace

void start_call_attempt(shard_region& region, entity_action::start_call call) {
  const running_attempt attempt{region.weak_from_this(), std::move(call)};
  const auto request = detail::decode_request(attempt.call.request->payload);
  if (auto keyed = detail::decode_stored_call(attempt.call.request->payload))
    repeat_keyed_call(region, attempt, std::move(*keyed));
  else if (!request)
    attempt.report_defect(region, "the call is corrupt, or has the format of a later release");
  else if (region.type().provider)
    call_provider(region, attempt);
  else
    call_transaction(region, attempt, *request);
}

} // namespace caf_gossip
