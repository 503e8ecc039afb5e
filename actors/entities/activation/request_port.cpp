#include "actors/entities/activation/request_port.hpp"

#include <chrono>
#include <cstdint>
#include <memory>
#include <random>
#include <string>
#include <tuple>
#include <utility>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/activation/response_path.hpp"
#include "actors/entities/inbox/outbox.hpp"
#include "actors/entities/keyed/keyed_target.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/open_request.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/turn/durable_calls.hpp"
#include "caf_gossip/withdrawal.hpp"

namespace caf_gossip {

namespace {

std::uint64_t random_call_seed() {
  thread_local std::mt19937_64 generator{std::random_device{}()};
  return generator();
}

/// The calls of one turn.
class request_port {
public:
  explicit request_port(entity_activation& activation)
      : activation_(activation), region_(activation.weak_region().lock()) {}

  /// Terminates an actor that is no entity, because callers may ignore the result.
  static expected<request_port> of(caf::scheduled_actor* self) {
    if (const auto activation = entity_activation::of(self))
      return request_port{**activation};
    const error failure{errc::invalid_state,
                        "only an entity can use request_durable and reply tokens; use once"};
    self->quit(to_caf(failure));
    return tl::unexpected<error>{failure};
  }

  expected<void> request(const detail::durable_send& request, const caf::message& context) const {
    const auto encode = [&] {
      return make_outgoing_request(*region_, activation_.key(), request, context,
                                   activation_.machine().checks_backlog());
    };
    const auto send = [&](detail::outgoing_request encoded) {
      if (transaction_behind(request.receivers))
        activation_.machine().note_transaction();
      return send_request(activation_.turn(), std::move(encoded), random_call_seed())
          .map([](detail::call_number) {});
    };
    return checked("cannot send a durable request: ",
                   activation_.check_effects_allowed().and_then(encode).and_then(send));
  }

  expected<void> find_last_call(std::string& service, detail::call_number& number) const {
    return checked("last_service_call: ",
                   activation_.check_effects_allowed()
                       .and_then([this] { return detail::last_call_of(activation_.turn()); })
                       .map([&](auto call) { std::tie(service, number) = std::move(call); }));
  }

  /// A full queue takes the withdrawal too, because an outage causes both.
  expected<void> withdraw(const std::string& service, detail::call_number number) const {
    constexpr const char* prefix = "cannot withdraw the call: ";
    if (auto allowed = checked(prefix, activation_.check_effects_allowed()); !allowed)
      return allowed;
    if (!detail::may_be_open(activation_.turn().header().calls, number))
      return fail(errc::invalid_state, "the call is not open: it has its outcome, is withdrawn "
                                       "already, or was not made by this entity");
    if (region_->store().traits().batching == nullptr)
      return checked(prefix,
                     fail(errc::invalid_argument, "it needs sqlite_store or postgres_store"));
    return checked(prefix, activation_.turn().send(detail::make_withdrawal(service, number)));
  }

  expected<void> defer(caf::scheduled_actor& self, detail::call_number& token) const {
    const auto keep = [&](detail::call_number opened) { return add_waiter(self, token = opened); };
    return checked("cannot defer the response: ",
                   activation_.check_effects_allowed()
                       .and_then([&] { return check_deferral(token); })
                       .and_then([this] { return add_token(); })
                       .and_then(keep));
  }

  expected<void> reply(detail::call_number& token, const caf::message& response) const {
    if (auto allowed = checked("cannot reply: ", activation_.check_effects_allowed()); !allowed)
      return allowed;
    if (!is_open(token)) {
      const std::string text = "the reply token is not open: it replies once, in the entity that "
                               "has called defer";
      if (std::exchange(token, 0) != 0) // The program could not have known.
        region_->reports().report_missed(activation_.key(), 1, text);
      return fail(errc::invalid_state, text);
    }
    const auto commit = [&](const std::string& encoded) {
      notify_waiter(token, encoded);
      report_missed_refusal(token, encoded);
      detail::reply_to_token(activation_.turn(), std::exchange(token, 0), encoded, now());
      return activation_.turn().check_effect_bytes();
    };
    return checked("cannot reply: ", encode_outcome(region_->system(), response).and_then(commit));
  }

  void dismiss(detail::call_number token) const {
    if (!is_open(token))
      return;
    const auto refusal = detail::encode_refusal(detail::dismissal_error());
    notify_waiter(token, refusal);
    detail::reply_to_token(activation_.turn(), token, refusal, now());
  }

  void refuse_all() const {
    const auto refusal = detail::encode_refusal(detail::deleted_receiver_error());
    for (const auto& [token, caller] : activation_.turn().all_tokens())
      notify_waiter(token, refusal);
    detail::refuse_tokens_if_deleted(activation_.turn(), now());
  }

  void keep_open() const {
    detail::report_dropped_tokens(activation_.turn(), detail::with_trace_id({}, current_context()));
  }

private:
  [[nodiscard]] wake_time now() const {
    return region_->time_of_day() / std::chrono::milliseconds{1};
  }

  [[nodiscard]] bool is_open(detail::call_number token) const {
    return activation_.turn().find_token(token).has_value();
  }

  [[nodiscard]] detail::waiting_caller caller_of(detail::call_number token) const {
    return activation_.turn().find_token(token).value_or(detail::waiting_caller{});
  }

  [[nodiscard]] expected<void> checked(const char* prefix, const expected<void>& result) const {
    if (result)
      return {};
    return activation_.machine().send(
        tl::unexpected<error>{detail::with_prefix(prefix, result.error())});
  }

  [[nodiscard]] expected<void> check_deferral(detail::call_number token) const {
    if (const auto* message = activation_.running_message();
        message == nullptr || message->mid.is_response())
      return fail(errc::invalid_state,
                  "call defer in the handler of the request, not in a factory or a continuation");
    if (is_open(token))
      return fail(errc::invalid_state, "the reply token is open for an earlier request; check "
                                       "is_open(), or keep a token for each caller");
    return region_->config().require_effects("it");
  }

  [[nodiscard]] expected<detail::call_number> add_token() const {
    auto token = activation_.machine().defer(now(), random_call_seed());
    const auto* message = activation_.machine().handled_message();
    if (!token || message == nullptr)
      return token;
    return detail::keep_sender(activation_.turn(), *token, *message);
  }

  /// The request leaves the activation, which can then be passivated.
  expected<void> add_waiter(caf::scheduled_actor& self, detail::call_number token) const {
    auto* const interceptor = activation_.running_interceptor();
    if (interceptor == nullptr)
      return {};
    std::shared_ptr<const detail::keyed_call> keyed;
    const auto request = interceptor->hand_over(*activation_.running_message(), keyed);
    if (!request)
      return tl::unexpected<error>{detail::second_response_error()};
    if (!request->mid.is_request())
      return {};
    self.make_response_promise().deliver(caf::make_message()); // It releases the interceptor.
    const reply_waiters::waiter waiter{
        activation_.key(), token, std::make_shared<open_request>(*request),
        activation_.machine().handled_call() != nullptr, region_->now()};
    const auto on_commit = [region = region_, waiter](const caf::error& failure) {
      if (failure)
        waiter.request->fail(failure, true);
      else if (const auto displaced = region->waiters().add(waiter))
        region->monitor().count_failure(request_failure::overloaded, waiter.key, displaced->text,
                                        nullptr);
    };
    after_commit(self.system(), activation_, on_commit, true, std::move(keyed));
    return {};
  }

  void report_missed_refusal(detail::call_number token, const std::string& response) const {
    const auto refusal = detail::decode_refusal(response);
    if (!refusal || !detail::drops_refusal(caller_of(token)))
      return;
    const auto text = "a refusal reaches nobody, because its reply token belongs to an event, a "
                      "response or a returned message: "
                      + in_quotes(refusal->text);
    after_commit(region_->system(), activation_,
                 [region = region_, key = activation_.key(), text](const caf::error& failure) {
                   if (!failure)
                     region->reports().report_missed(key, 1, text);
                 });
  }

  void notify_waiter(detail::call_number token, const std::string& response) const {
    using kind = detail::caller_kind;
    const auto caller = caller_of(token).kind;
    if (caller != kind::ordinary && caller != kind::keyed)
      return;
    auto& sys = region_->system();
    const auto content = caller == kind::keyed
                             ? caf::make_message(keyed_response{response_or_error(sys, response)})
                             : decode_response(sys, response);
    const auto respond = [region = region_, key = activation_.key(), token,
                          content](const caf::error& failure) {
      if (!failure)
        region->waiters().respond(key, token, content);
      else if (outcome_of(failure) != call_outcome::rolled_back)
        region->waiters().respond(key, token,
                                  caf::make_message(to_caf(detail::unknown_outcome(
                                      detail::as_in_doubt(from_caf(failure))))));
    };
    after_commit(sys, activation_, respond);
  }

  entity_activation& activation_;
  std::shared_ptr<shard_region> region_;
};

} // namespace

void conclude_tokens(entity_activation& activation) {
  if (activation.turn().is_deleting())
    request_port{activation}.refuse_all();
  else if (activation.turn().header().calls.token_count() > 0)
    request_port{activation}.keep_open();
}

void refuse_dismissed_token(entity_activation& activation, std::string_view payload) {
  if (const auto token = detail::decode_dismissal(payload))
    request_port{activation}.dismiss(*token);
}

expected<void> detail::request_from_entity(caf::scheduled_actor* self, const durable_send& request,
                                           const caf::message& context) {
  return request_port::of(self).and_then(
      [&](const request_port& port) { return port.request(request, context); });
}

service_call last_service_call(caf::scheduled_actor* self) {
  service_call call;
  if (const auto port = request_port::of(self))
    (void)port->find_last_call(call.service_, call.number_);
  return call;
}

expected<void> withdraw(caf::scheduled_actor* self, service_call& call) {
  const auto taken = std::exchange(call, {});
  return request_port::of(self).and_then(
      [&](const request_port& port) { return port.withdraw(taken.service_, taken.number_); });
}

void detail::defer_response(caf::scheduled_actor* self, std::uint64_t& token) {
  if (const auto port = request_port::of(self))
    (void)port->defer(*self, token);
  else if (const auto* message = self->current_mailbox_element();
           message != nullptr && message->mid.is_request())
    self->make_response_promise().deliver(to_caf(port.error()));
}

expected<void> detail::send_reply(caf::scheduled_actor* self, std::uint64_t& token,
                                  const caf::message& response) {
  return request_port::of(self).and_then(
      [&](const request_port& port) { return port.reply(token, response); });
}

} // namespace caf_gossip
