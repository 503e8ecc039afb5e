#include "actors/entities/activation/response_path.hpp"

#include <caf/actor_config.hpp>
#include <caf/make_actor.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/errors/response_origin.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "actors/remoting/delivery/passed_message.hpp"
#include "caf_gossip/base/failure_cause.hpp"
#include "seam/actors.hpp"
#include "seam/errors.hpp"
#include "seam/type_tests.hpp"

namespace caf_gossip {

namespace {

caf::error dropped_request() {
  return to_caf(caf::sec::request_receiver_down,
                {errc::not_started, "the entity received the request, but dropped it or terminated",
                 failure_cause::handler});
}

const caf::error* error_in(const caf::mailbox_element& element) {
  const auto& content = element.content();
  return compat::holds_only<caf::error>(content) ? &content.get_as<caf::error>(0) : nullptr;
}

detail::handler_result keyed_result_of(const caf::error* failure) {
  if (failure == nullptr || !*failure)
    return {};
  if (compat::is_broken_promise(*failure))
    return {detail::result_kind::dropped};
  const auto outcome = outcome_of(*failure);
  return {.kind = detail::result_kind::refusal,
          .text = from_caf(*failure).text,
          .is_unknown = outcome == call_outcome::unknown,
          .is_not_run = outcome == call_outcome::not_run};
}

void replace_content(caf::mailbox_element_ptr& response, caf::message content) {
  auto stages = compat::take_stages(*response);
  response = compat::make_element(response->sender, response->mid, std::move(content));
  compat::set_stages(*response, std::move(stages));
}

class durability_actor final : public compat::mailboxless_actor {
public:
  durability_actor(caf::actor_config& cfg, std::shared_ptr<entity_activation> activation)
      : compat::mailboxless_actor(cfg), activation_(std::move(activation)) {}

  void on_enqueue(caf::mailbox_element_ptr request, detail::execution_unit* ctx) override {
    if (!activation_)
      return fail_request(request->sender, request->mid,
                          to_caf({errc::invalid_state, "only an entity can wait for its commit"}),
                          ctx);
    auto response =
        compat::make_element(std::move(request->sender), request->mid, caf::make_message());
    activation_->add_output(
        {std::make_unique<held_response>(activation_, std::move(response)), true},
        activation_->turn().number(), ctx);
  }

private:
  const std::shared_ptr<entity_activation> activation_;
};

class commit_waiter final : public compat::mailboxless_actor {
public:
  commit_waiter(caf::actor_config& cfg, commit_callback callback)
      : compat::mailboxless_actor(cfg), callback_(std::move(callback)) {}

  void on_enqueue(caf::mailbox_element_ptr response, detail::execution_unit*) override {
    const auto* failure = error_in(*response);
    callback_(failure != nullptr ? *failure : caf::error{});
  }

private:
  const commit_callback callback_;
};

std::unique_ptr<held_response> make_callback_output(caf::actor_system& sys,
                                                    entity_activation& activation,
                                                    commit_callback callback) {
  caf::actor_config cfg;
  auto response =
      compat::make_element(caf::make_actor<commit_waiter, caf::strong_actor_ptr>(
                               sys.next_actor_id(), sys.node(), &sys, cfg, std::move(callback)),
                           caf::make_message_id(1), caf::make_message());
  return std::make_unique<held_response>(activation.shared_from_this(), std::move(response));
}

} // namespace

caf::error as_receiver_error(const caf::error& failure) {
  return response_origin::is_library(failure) ? failure : as_passed_on(failure);
}

void held_response::complete(const std::optional<error>& failure, detail::execution_unit* ctx) {
  if (commit_span && failure)
    commit_span->fail(*failure);
  if (commit_span)
    return commit_span->finish();
  const detail::trace_scope untraced{{}}; // The receiver may send for other requests.
  if (!element_)
    return source_->settle(failure, ctx);
  if (failure && failure->code != errc::entity_failed) // A failed turn has counted itself.
    source_->count_failure(failure_kind_of(*failure), failure->text);
  else if (const auto* own = error_in(*element_); own != nullptr && !failure)
    source_->count_failure(request_failure::application_error, from_caf(*own).text);
  if (failure && !element_->mid.is_request()) { // CAF would terminate the receiver of the error.
    source_->report_withheld_result(failure->text);
  } else if (failure) {
    const auto reason = is_in_doubt ? detail::as_in_doubt(*failure) : *failure;
    answer_request(*element_, nullptr, caf::make_message(source_->to_response(reason)), ctx);
  } else if (compat::stages_of(*element_).empty() && error_in(*element_) == nullptr) {
    element_->mid = element_->mid.response_id();
    const auto requester = std::exchange(element_->sender, std::move(responder_));
    requester->enqueue(std::move(element_), ctx);
  } else {
    answer_request(*element_, std::move(responder_), as_delivered(compat::take_content(*element_)),
                   ctx);
  }
}

response_interceptor::response_interceptor(caf::actor_config& cfg,
                                           std::shared_ptr<entity_activation> activation,
                                           const caf::mailbox_element& request,
                                           caf::actor_control_block* responder,
                                           std::shared_ptr<const detail::keyed_call> keyed,
                                           detail::work_ref work)
    : response_stage(cfg),
      activation_(std::move(activation)),
      responder_(responder),
      id_(request.mid),
      origin_(activation_->turn().number()),
      keyed_(std::move(keyed)),
      work_(std::move(work)) {
  activation_->count_open_requests(1);
}

void response_interceptor::on_response(caf::mailbox_element_ptr response,
                                       detail::execution_unit* ctx) {
  if (!activation_->is_in_handler()) // Another thread's promise passes a stale execution unit.
    ctx = nullptr;
  if (compat::opens_stream(*response)) {
    if (cancel() && work_)
      activation_->post_result(work_, {});
    requester()->enqueue(std::move(response), ctx);
    return;
  }
  if (activation_->termination().is_terminating() && error_in(*response) == nullptr)
    return fail(dropped_request(), ctx);
  auto previous = request_status::open;
  const bool is_first = status_.compare_exchange_strong(previous, request_status::responded);
  // A one-way message that was delegated to a broadcast has several results.
  if (!is_first && (id_.is_request() || previous == request_status::cancelled))
    return;
  if (const auto* unchecked = error_in(*response))
    replace_content(response, caf::make_message(as_receiver_error(*unchecked)));
  const auto* failure = error_in(*response);
  if (failure != nullptr && !id_.is_request() && !activation_->is_in_handler()
      && cause_of(*failure) != errc::application_error) {
    activation_->report_withheld_result(from_caf(*failure).text);
  } else if (id_.is_request() || !response->content().empty()) {
    auto result = keyed_result_of(work_ ? failure : nullptr);
    const bool is_dropped = failure != nullptr && compat::is_broken_promise(*failure);
    if (is_dropped)
      response = compat::make_element(requester(), id_, caf::make_message(dropped_request()));
    const bool is_keyed = is_first && keyed_;
    auto receipt = is_keyed && !is_dropped ? store(response) : nullptr;
    auto held =
        std::make_unique<held_response>(activation_, std::move(response), responder_.lock());
    if (is_keyed) {
      held->call = std::move(keyed_); // For `failed_calls`, unless the receipt has the call.
      held->is_in_doubt = !activation_->is_in_handler() || activation_->turn().number() != origin_;
    }
    activation_->add_output({.payload = std::move(held), .receipt = std::move(receipt)}, origin_,
                            ctx, this);
    if (is_keyed)
      activation_->post_result(work_, std::move(result));
  }
  if (is_first)
    activation_->count_open_requests(-1);
}

std::unique_ptr<receipt_completion>
response_interceptor::store(caf::mailbox_element_ptr& response) {
  if (const auto* failure = error_in(*response))
    activation_->count_failure(request_failure::application_error, from_caf(*failure).text);
  auto encoded = encode_response(home_system(), compat::take_content(*response));
  if (!encoded && activation_->is_in_handler())
    activation_->turn().fail(encoded.error());
  auto receipt = std::make_unique<receipt_completion>(
      receipt_completion{std::move(keyed_), response_or_error(home_system(), std::move(encoded))});
  replace_content(response, caf::make_message(keyed_response{receipt->response}));
  return receipt;
}

void response_interceptor::on_destroy() {
  if (!cancel())
    return;
  if (work_)
    activation_->post_result(work_, {detail::result_kind::dropped});
  if (id_.is_request())
    fail_request(requester(), id_, dropped_request());
}

bool response_interceptor::cancel() {
  std::shared_ptr<const detail::keyed_call> keyed;
  return cancel(keyed);
}

bool response_interceptor::cancel(std::shared_ptr<const detail::keyed_call>& keyed) {
  const bool was_open = status_.exchange(request_status::cancelled) == request_status::open;
  if (was_open) {
    keyed = std::move(keyed_);
    activation_->count_open_requests(-1);
  }
  return was_open;
}

caf::mailbox_element_ptr
response_interceptor::hand_over(const caf::mailbox_element& request,
                                std::shared_ptr<const detail::keyed_call>& keyed) {
  if (!cancel(keyed))
    return nullptr;
  auto element = compat::make_element(requester(), id_, {});
  compat::set_stages(*element, compat::stages_of(request));
  (void)compat::pop_stage(*element, ctrl());
  return element;
}

void response_interceptor::fail(const caf::error& reason, detail::execution_unit* ctx) {
  if (cancel())
    fail_request(requester(), id_, reason, ctx);
}

void response_interceptor::report_rollback(const caf::error& reason, detail::execution_unit* ctx) {
  std::shared_ptr<const detail::keyed_call> keyed;
  if (!cancel(keyed))
    return;
  if (!keyed || !keyed->needs_lookup) {
    keyed.reset(); // The caller may use the key again at once.
    return fail_request(requester(), id_, reason, ctx);
  }
  const auto respond = [receiver = requester(), id = id_, reason](const caf::error& failure) {
    fail_request(receiver, id,
                 fields_of(failure).cause == failure_cause::handler ? reason : failure);
  };
  auto held = make_callback_output(home_system(), *activation_, respond);
  held->call = std::move(keyed);
  activation_->add_output({std::move(held)}, origin_, ctx, this);
}

caf::strong_actor_ptr make_durability_barrier(caf::actor_system& sys,
                                              std::shared_ptr<entity_activation> activation) {
  caf::actor_config cfg;
  return caf::make_actor<durability_actor, caf::strong_actor_ptr>(sys.next_actor_id(), sys.node(),
                                                                  &sys, cfg, std::move(activation));
}

void after_commit(caf::actor_system& sys, entity_activation& activation, commit_callback callback,
                  bool is_barrier, std::shared_ptr<const detail::keyed_call> keyed) {
  auto held = make_callback_output(sys, activation, std::move(callback));
  held->call = std::move(keyed);
  activation.add_output({std::move(held), is_barrier}, activation.turn().number(), nullptr);
}

} // namespace caf_gossip
