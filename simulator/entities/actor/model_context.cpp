#include "simulator/entities/actor/model_context.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/entities/receipt_hold.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/turn/durable_calls.hpp"
#include "simulator/entities/entity_hosts.hpp"

namespace caf_gossip::test {

std::string encode_model_value(const expected<std::string>& value) {
  return value ? *value : detail::encode_refusal(value.error());
}

expected<std::string> decode_model_value(const std::string& bytes) {
  if (auto refusal = detail::decode_refusal(bytes))
    return tl::unexpected<error>{std::move(*refusal)};
  return bytes;
}

bool has_unknown_outcome(const model_response& response) {
  return !response.value && response.was_delivered
         && response.value.error().outcome == call_outcome::unknown;
}

model_context::model_context(const actor_environment& services, entity_action::activate& action)
    : environment(services),
      id{services.core.settings().type, action.key},
      state(decode_record(action.state).value().state),
      machine(services.core.settings(), action.state, std::move(action.items)) {}

wake_time model_context::time_of_day() const {
  return entity_hosts::wall_at(now());
}

void model_context::throw_exception() {
  has_thrown = true;
  turn().fail({errc::entity_failed, "the handler has thrown"});
}

void model_context::quit(std::string reason) {
  exit_reason_ = std::move(reason);
  requests_.clear();
}

void model_context::terminate() {
  requests_.clear();
  for (const auto& promise : std::vector{promises_})
    break_promise(promise);
}

void model_context::after(duration delay, std::function<void()> action) {
  environment.wires.later(environment.number, delay,
                          [weak = weak_from_this(), action = std::move(action)] {
                            if (!weak.expired())
                              action();
                          });
}

void model_context::post(model_input input) {
  mailbox.push(std::move(input));
  environment.schedule(id.key);
}

void model_context::run_in_turn(std::function<void()> update) {
  if (is_in_handler)
    return update();
  post({{detail::input_kind::late_result}, std::move(update)});
}

// -- continuations --------------------------------------------------------------------------------

model_context::continuation model_context::request(wait_mode mode, continuation next) {
  requests_[++last_request_] = {mode, std::move(next)};
  return [weak = weak_from_this(), number = last_request_](model_response response) {
    response.value = response.value.and_then(decode_model_value);
    if (const auto self = weak.lock())
      self->post({{.kind = detail::input_kind::response, .request = number}, std::move(response)});
  };
}

void model_context::continue_with(detail::request_number request, const model_response& response) {
  if (const auto entry = requests_.extract(request))
    entry.mapped().next(response);
}

bool model_context::has_continuation(const request_filter& is_selected) const {
  return std::ranges::any_of(requests_,
                             [&](const auto& entry) { return is_selected(entry.first); });
}

void model_context::drop_continuations(const request_filter& is_selected) {
  std::erase_if(requests_, [&](const auto& entry) { return is_selected(entry.first); });
}

detail::actor_facts model_context::facts(detail::request_number response) const {
  detail::actor_facts result{.has_quit = exit_reason_.has_value()};
  for (const auto& [number, pending] : requests_)
    if (pending.mode == wait_mode::await) {
      result.is_awaiting = true;
      result.awaits_transaction |= pending.is_transaction;
      result.awaits_other = number != response; // The last `await` comes first.
    }
  return result;
}

// -- calls ----------------------------------------------------------------------------------------

expected<detail::keyed_call> model_context::key_for(const row_id& target) {
  const auto derived = machine.derive_key(id, target.type + '\0' + target.key);
  if (!derived)
    return tl::unexpected<error>{derived.error()};
  const detail::key_facts origin{.lifetime = std::chrono::hours{24},
                                 .is_derived = derived->has_value(),
                                 .message = machine.handled_message(),
                                 .outer = machine.handled_call(),
                                 .can_hold = true};
  return detail::receipt_expiry(origin, time_of_day()).map([&](wake_time expiry) {
    if (!origin.is_derived)
      return detail::keyed_call{detail::generated_key_prefix
                                    + std::to_string(environment.world.random().bits()),
                                0, expiry};
    return detail::keyed_call{detail::derived_key_prefix + **derived, 0, expiry,
                              origin.outer == nullptr || origin.outer->needs_lookup};
  });
}

void model_context::once(model_call call, wait_mode mode, continuation next) {
  const auto key = key_for(call.target);
  if (!key)
    return turn().fail(key.error());
  const auto respond = request(mode, std::move(next));
  requests_[last_request_].is_transaction = call.target.type.empty();
  const auto held = machine.hold_call(
      last_request_, {call.target.type, call.target.key, key->id, key->expires_at, call.values});
  call.key = *key;
  call.on_end = [weak = weak_from_this(), held, respond](model_response response,
                                                         detail::call_end outcome) {
    const auto consequence = held->end(outcome);
    if (auto* const self = weak.lock().get(); self != nullptr && consequence.needs_turn)
      self->run_in_turn([self, held] { self->machine.end_call(held); });
    if (consequence.is_in_doubt)
      response.leave_in_doubt(true);
    respond(response);
  };
  after_commit([&services = environment, call](const std::optional<error>& failure) {
    services.wires.later(services.number, {}, [&services, call, failure] {
      if (!failure)
        return services.call(call);
      call.on_end(model_response::rejection(*failure), failure->code == errc::entity_failed
                                                           ? detail::call_end::rejected
                                                           : detail::call_end::given_up);
    });
  });
}

expected<void> model_context::admit(const row_id& receiver) {
  return machine.checks_backlog() ? environment.core.admit_durable(id.key, receiver)
                                  : expected<void>{};
}

void model_context::send_durable(outbox_message message) {
  (void)machine.send(admit(message.receiver).map([&] { return std::move(message); }));
}

void model_context::request_durable(const row_id& receiver, const std::string& values) {
  const auto sent = admit(receiver).and_then([&] {
    return detail::send_request(turn(), {receiver, values, values, {}, time_of_day()},
                                environment.world.random().bits());
  });
  if (!sent)
    (void)machine.send(tl::unexpected<error>{sent.error()});
}

// -- responses ------------------------------------------------------------------------------------

promise_ref model_context::open(model_promise promise) {
  promise.origin = turn().number();
  return promises_.emplace_back(std::make_shared<model_promise>(std::move(promise)));
}

void model_context::deliver(const promise_ref& promise, const model_response& response) {
  if (std::erase(promises_, promise) == 0)
    return;
  const auto closed = std::exchange(*promise, {});
  const auto bytes = encode_model_value(response.value);
  detail::handler_result result;
  if (!response.value)
    result = {.kind = detail::result_kind::refusal,
              .text = response.value.error().text,
              .is_unknown = has_unknown_outcome(response),
              .is_not_run = !response.was_delivered};
  if (closed.request)
    send_response(closed, bytes);
  else if (closed.message && detail::is_request(closed.message->payload))
    result.reply = bytes;
  else if (closed.message && !response.value)
    result.reply = returned_prefix + closed.message->payload;
  pass_result(closed.work, std::move(result));
}

void model_context::send_response(const model_promise& promise, const std::string& bytes) {
  // An earlier turn may have committed.
  const bool is_in_doubt = promise.key && promise.origin != turn().number();
  turn_output output{
      std::make_unique<model_output>([&services = environment, request = *promise.request, bytes,
                                      is_in_doubt](const std::optional<error>& failure) {
        if (!failure)
          return services.respond(request, {bytes});
        services.respond(request, {tl::unexpected<error>{is_in_doubt ? detail::as_in_doubt(*failure)
                                                                     : *failure}});
      })};
  if (promise.key)
    output.receipt = std::make_unique<receipt_completion>(receipt_completion{promise.key, bytes});
  add_output(std::move(output), promise.origin);
}

void model_context::break_dropped_promises() {
  for (const auto& promise : std::vector{promises_})
    if (promise.use_count() == 2) // The list and its copy.
      break_promise(promise);
}

void model_context::break_promise(const promise_ref& promise) {
  std::erase(promises_, promise);
  const auto closed = std::exchange(*promise, {});
  pass_result(closed.work, {detail::result_kind::dropped, "the promise is broken"});
  if (closed.request)
    environment.respond(*closed.request, {fail(errc::not_started, "the promise is broken")});
}

void model_context::pass_result(const detail::work_ref& work, detail::handler_result result) {
  result.is_external = !is_in_handler;
  if (work)
    run_in_turn([this, work, result = std::move(result)] { machine.take_result(work, result); });
}

/// The host keeps no waiters in memory, so a keyed caller has to get the reply from the receipt.
detail::call_number model_context::defer(const promise_ref& promise) {
  std::erase(promises_, promise);
  if (const auto request = std::exchange(*promise, {}).request)
    after_commit([&services = environment, request](const std::optional<error>& failure) {
      services.respond(*request,
                       {tl::unexpected<error>{failure.value_or(detail::response_deferred())}});
    });
  const auto token = machine.defer(time_of_day(), environment.world.random().bits());
  if (!token)
    turn().fail(token.error());
  return token.value_or(0);
}

void model_context::reply(detail::call_number token, const expected<std::string>& value) {
  if (!turn().header().calls.tokens.contains(token))
    return turn().fail({errc::invalid_state, "the reply token is not open"});
  detail::reply_to_token(turn(), token, encode_model_value(value), time_of_day());
}

// -- outputs --------------------------------------------------------------------------------------

void model_context::after_commit(model_output::callback action) {
  add_output({std::make_unique<model_output>(std::move(action)), true}, turn().number());
}

void model_context::add_output(turn_output output, turn_number origin) {
  if (auto result = turn().add_output(std::move(output), origin))
    submit(*result);
}

void model_context::submit(turn_result& result) {
  if (result.needs_core)
    environment.core.commit(id.key, result, now());
  for (const auto& output : result.outputs)
    model_output::release(*output.payload, output.failure);
}

} // namespace caf_gossip::test
