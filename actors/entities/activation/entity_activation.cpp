#include "actors/entities/activation/entity_activation.hpp"

#include <algorithm>
#include <cassert>
#include <exception>

#include <caf/sec.hpp>
#include <caf/system_messages.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/activation/actor_adapter.hpp"
#include "actors/entities/activation/entity_commands.hpp"
#include "actors/entities/activation/prefetch.hpp"
#include "actors/entities/activation/request_port.hpp"
#include "actors/entities/activation/response_path.hpp"
#include "actors/entities/feed/event_messages.hpp"
#include "actors/entities/inbox/outbox.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/message_kind.hpp"
#include "seam/actors.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/errors.hpp"
#include "seam/mailbox.hpp"
#include "seam/sending.hpp"
#include "seam/type_tests.hpp"

namespace caf_gossip {

namespace {

thread_local entity_activation* running_activation = nullptr;

struct running_scope {
  explicit running_scope(entity_activation* inner)
      : outer(std::exchange(running_activation, inner)) {}
  running_scope(const running_scope&) = delete;
  running_scope& operator=(const running_scope&) = delete;
  ~running_scope() { running_activation = outer; }

  entity_activation* const outer;
};

/// A one-way message to a handler that returns a value makes CAF send that value back. If the
/// sender has no handler for it, CAF returns an error, which must not terminate the entity. For an
/// empty error, CAF would call `quit()` without a reason, and so delete the entity.
void on_entity_error(caf::scheduled_actor* self, caf::error& failure) {
  if (failure
      && (failure != caf::sec::unexpected_message
          || self->current_mailbox_element()->mid.is_response()))
    caf::scheduled_actor::default_error_handler(self, failure);
}

/// The activation logs the exception.
caf::error on_entity_exception(caf::scheduled_actor*, std::exception_ptr& thrown) {
  const auto text = thrown_by([&] { std::rethrow_exception(thrown); });
  return caf::make_error(caf::sec::runtime_error, "its handler has thrown: " + text.value_or(""));
}

/// Can a result for this message go to another actor?
bool has_requester(const caf::scheduled_actor& self, const caf::mailbox_element& element) {
  const auto& sender = compat::requester_of(element.sender);
  const auto& content = element.content();
  return sender && !element.mid.is_response() && !compat::opens_stream(element)
         && (element.mid.is_request()
             || (sender != self.ctrl() && !actor_control::has_called_quit(self)
                 && !content.match_elements<caf::exit_msg>()
                 && !content.match_elements<caf::down_msg>()));
}

} // namespace

entity_activation::entity_activation(std::shared_ptr<shard_region> region, std::string key,
                                     std::string record, std::unique_ptr<detail::item_map> items)
    : region_(std::move(region)),
      key_(std::move(key)),
      machine_(region_->config(), std::move(record), std::move(items)) {}

entity_activation* entity_activation::running() {
  return running_activation;
}

void entity_activation::run_own_code(const std::function<void()>& code) {
  const running_scope scope{this};
  code();
}

region_reports& entity_activation::reports() const {
  return region_->reports();
}

bool entity_activation::is_in_own_code() {
  if (is_in_handler())
    return true;
  const std::lock_guard guard{mutex_};
  return !turn().is_closed() && (streaming_actor_ || turn().number() == 1);
}

// -- the start ------------------------------------------------------------------------------------

expected<void> entity_activation::restore(entity_body& body) {
  actor_.reset(body.as_actor().ctrl());
  compat::set_error_handler(body.as_actor(), on_entity_error);
  actor_control::replace_default_exception_handler(body.as_actor(), on_entity_exception);
  actor_control::on_unmatched(body.as_actor(), [this] { return report_unhandled(); });
  region_->monitor().begin_turn(probe_, signature_, region_->now());
  return state_.restore(body);
}

void entity_activation::enter_factory(entity_body& body, const std::function<void()>& factory) {
  try {
    trace_.run_factory(body.as_actor(), [&] { run_own_code(factory); });
  } catch (...) {
    const auto text = "its factory has thrown: " + thrown_by([] { throw; }).value_or("");
    turn().fail({errc::entity_failed, text});
    region_->monitor().log_exception(key_, text);
    throw; // CAF terminates the actor.
  }
  // Its calls leave with the first turn, for which no other input may be admitted.
  if (has_held_calls_ && actor_control::is_awaiting(body.as_actor()))
    post([](detail::activation_machine&) {});
}

// -- turns ----------------------------------------------------------------------------------------

caf::invoke_message_result entity_activation::consume(entity_body& body,
                                                      caf::mailbox_element& element) {
  auto& self = body.as_actor();
  prefetch(*this);
  prefetch(self);
  reminders_.note_worker(self.context());
  const auto result = admit(body, element);
  if (stored_messages_.has_overtaking() && result != caf::invoke_message_result::skipped)
    stored_messages_.run_overtaking(body, element);
  return result;
}

caf::invoke_message_result entity_activation::admit(entity_body& body,
                                                    caf::mailbox_element& element) {
  using verdict = detail::input_verdict;
  auto& self = body.as_actor();
  auto result = caf::invoke_message_result::skipped;
  auto input = classify(self, element);
  if (input.has_run)
    return caf::invoke_message_result::consumed;
  const bool is_lent = machine_.is_lent();
  switch (machine_.admit(input, input.facts)) {
    case verdict::commit_baseline_first:
      input.needs_baseline = true;
      [[fallthrough]];
    case verdict::run:
      if (is_lent) {
        loans_.resume(body, element.content().get_as<resume_signal>(0).record);
        result = caf::invoke_message_result::consumed;
      } else {
        result = take_measured_turn(body, element, input);
      }
      break;
    case verdict::absorbed:
      compat::retry_urgent_messages(self);
      return caf::invoke_message_result::consumed;
    case verdict::wait:
      if (is_lent || !machine_.is_restarting())
        return result;
      break;
    case verdict::return_permit:
      drive(self.context(), [this](auto& core, auto now) { core.durable_awaits(key_, now); });
      if (!machine_.is_restarting())
        return result;
      break;
    case verdict::request_permit:
      drive(self.context(), [this](auto& core, auto now) { core.durable_continues(key_, now); });
      return result;
    case verdict::stop:
      if (is_lent && !machine_.is_abandoned()) {
        loans_.terminate_lent(body);
        return caf::invoke_message_result::consumed;
      }
      termination_.terminate(self, machine_.is_abandoned()
                                       ? to_response(activation_termination::abandonment_error())
                                       : self.fail_state());
  }
  const bool is_skipped = result == caf::invoke_message_result::skipped;
  if (is_skipped && machine_.is_restarting())
    termination_.limit_restart(self);
  if ((is_skipped || machine_.passivation().is_pending()) && !machine_.is_lent()
      && !body.waits_for_answers())
    termination_.resume_passivation(body, is_skipped);
  return result;
}

entity_activation::classified_input
entity_activation::classify(caf::scheduled_actor& self, caf::mailbox_element& element) const {
  classified_input input;
  input.envelope = entity_envelope::in(element);
  input.kind = input_kind_of(element, input.envelope);
  input.has_requester = element.mid.is_request() && element.sender != self.ctrl();
  input.is_urgent = element.mid.is_urgent_message();
  input.request = actor_control::number_of(element.mid);
  input.facts = {.is_awaiting = actor_control::is_awaiting(self),
                 .awaits_other = actor_control::awaits_other(self, element.mid),
                 .has_streams = streaming_actor_ != nullptr,
                 .has_quit = actor_control::has_called_quit(self),
                 .is_restoring = state_.is_restoring()};
  if (input.kind == detail::input_kind::suspend) {
    input.facts.awaits_transaction = loans_.awaits_transaction(self);
  } else if (input.kind == detail::input_kind::durable
             || input.kind == detail::input_kind::suspect) {
    const auto& signal = element.content().get_as<durable_signal>(0);
    input.has_run = signal.has_run && *signal.has_run;
    input.is_durable_response = detail::is_response(signal.message->payload);
  }
  return input;
}

void entity_activation::begin_turn() {
  handler_thread_.store(std::this_thread::get_id(), std::memory_order_relaxed);
  const std::lock_guard guard{mutex_};
  turn().begin(false);
}

bool entity_activation::begin_turn(const classified_input& input, const handler_call& call) {
  handler_thread_.store(std::this_thread::get_id(), std::memory_order_relaxed);
  const std::lock_guard guard{mutex_};
  machine_.begin(input, call.before.last_request);
  if (input.envelope != nullptr && !machine_.is_abandoned())
    mailbox_.begin_turn(*input.envelope);
  return !machine_.is_abandoned();
}

bool entity_activation::commit_baseline(entity_body& body) {
  begin_turn();
  turn().prepare(turn_end::normal, [&] { return state_.serialize(body); });
  if (turn().failure() == nullptr)
    finish_turn(body, {});
  return turn().is_live();
}

caf::invoke_message_result entity_activation::take_measured_turn(entity_body& body,
                                                                 caf::mailbox_element& element,
                                                                 classified_input& input) {
  auto& monitor = region_->monitor();
  auto* const envelope = input.envelope;
  const auto begun = region_->now();
  entity_monitor::turn_sample sample;
  if (envelope != nullptr)
    sample.mailbox_time = input.waited = begun - envelope->arrival;
  signature_ =
      compat::signature_of((envelope != nullptr ? envelope->element() : element).content());
  mailbox_.note_turn();
  const auto traced_turn = trace_.begin_turn(body.as_actor(), element, input, envelope);
  using kind = detail::input_kind;
  monitor.begin_turn(probe_, signature_, begun,
                     input.kind != kind::request && input.kind != kind::direct
                         && input.kind != kind::response);
  const auto result = take_turn(body, element, input);
  sample.is_skipped = result == caf::invoke_message_result::skipped;
  if (envelope != nullptr && !sample.is_skipped)
    mailbox_.note_consumed(*envelope);
  else if (envelope != nullptr)
    mailbox_.note_skipped(*envelope);
  sample.state_bytes = detail::state_size_of(turn().committed());
  sample.unread = mailbox_.load().messages;
  monitor.end_turn(probe_, sample, region_->now());
  return result;
}

caf::invoke_message_result entity_activation::take_turn(entity_body& body,
                                                        caf::mailbox_element& element,
                                                        const classified_input& input) {
  auto& self = body.as_actor();
  if (input.needs_baseline && !commit_baseline(body))
    return caf::invoke_message_result::skipped;
  handler_call call{actor_control::checkpoint_of(self)};
  if (!begin_turn(input, call))
    call.result = caf::invoke_message_result::skipped;
  else if (!dispatch(body, element, input, call))
    return call.result;
  const bool is_skipped = call.result == caf::invoke_message_result::skipped;
  if (state_.is_first_message(element) && !is_skipped) {
    state_.note_first_message_read();
    compat::retry_urgent_messages(self);
  }
  if (!is_skipped)
    trace_.end_handler(signature_);
  actor_adapter actor{self, *region_};
  {
    state_buffer buffer; // The responses are serialized into it next.
    machine_.prepare(end_of(self, call), actor,
                     [&] { return state_.serialize(body, buffer.bytes()); });
  }
  finish_turn(body, call);
  if (const auto origin = machine_.take_warning(); !origin.empty())
    reports().note_unfinished_work(key_, origin);
  if (machine_.clean_up(actor))
    drive(self.context(), [this](auto& core, auto now) { core.durable_awaits(key_, now); });
  if (input.kind == detail::input_kind::suspend)
    loans_.suspend(body);
  return call.result;
}

bool entity_activation::dispatch(entity_body& body, caf::mailbox_element& element,
                                 const classified_input& input, handler_call& call) {
  using kind = detail::input_kind;
  auto& self = body.as_actor();
  switch (input.kind) {
    case kind::request:
      if (mailbox_.shed_if_expired(*input.envelope, input.waited))
        call.has_no_handler_run = true;
      else if (input.envelope->call)
        stored_messages_.handle_keyed(body, *input.envelope, call);
      else
        handle_message(body, input.envelope->element(), false, call);
      break;
    case kind::command:
    case kind::deletion:
      if (execute(input.envelope->element(), &body, self.context()))
        self.quit();
      break;
    case kind::response:
      if (machine_.continues_work(input.request)
          && !machine_.begin_continuation(input.request, response_facts_of(element),
                                          actor_adapter{self, *region_}))
        break;
      [[fallthrough]];
    case kind::direct:
    case kind::kill:
      handle_message(body, element, true, call);
      break;
    case kind::wakeup:
      reminders_.on_wakeup(body, element, input.facts, call);
      break;
    case kind::durable:
    case kind::suspect:
      stored_messages_.handle_durable(body, element, call);
      break;
    case kind::late_result:
      if (const auto& update = element.content().get_as<durable_signal>(0).update)
        update(machine_);
      break;
    case kind::permit: // Its attempt has ended.
    case kind::resume:
    case kind::suspend:
      call.has_no_handler_run = true;
      break;
    case kind::passivate:
    case kind::passivate_at_once:
      return !termination_.on_passivation(body,
                                          element.content().get_as<passivation_signal>(0).mode);
  }
  return true;
}

void entity_activation::handle_message(entity_body& body, caf::mailbox_element& element,
                                       bool is_direct, handler_call& call) {
  auto& self = body.as_actor();
  const bool is_activity = !element.mid.is_response() && !state_.is_first_message(element);
  call.is_direct = is_direct;
  if (has_requester(self, element)) {
    call.had_stages = compat::has_stages(element);
    const bool is_request = element.mid.is_request();
    // Without a store and replicas, a one-way message has no commit to wait for.
    call.is_intercepted = is_request || region_->config().tracks_changes();
    // A request through the type's handle reveals no handle of an activation.
    if (call.is_intercepted)
      call.stage = compat::push_stage<response_interceptor>(
          self.system(), element, shared_from_this(), element,
          is_direct || !is_request ? self.ctrl() : nullptr, call.keyed, call.work);
    senders_.present(self.system(), element, call.stage);
  }
  invoke(body, element, call);
  const bool is_skipped = call.result == caf::invoke_message_result::skipped;
  if (call.stage)
    senders_.release(element, call.stage, is_skipped);
  if (is_skipped && call.stage && compat::pop_stage(element, call.stage) && call.is_intercepted)
    response_interceptor::from(call.stage).cancel();
  if (!is_skipped && !is_direct)
    machine_.passivation().note_delivery();
  if (!is_skipped && is_activity)
    machine_.passivation().note_activity(is_direct);
}

void entity_activation::invoke(entity_body& body, caf::mailbox_element& element,
                               handler_call& call) {
  call.message = &element;
  invocation_ = &call;
  call_handler(body, element, call);
  invocation_ = nullptr;
}

void entity_activation::call_handler(entity_body& body, caf::mailbox_element& element,
                                     handler_call& call) {
  // After an exception, CAF 1.x has dropped the idle handler, or a stream has lost an item.
  const bool cannot_recover =
      compat::holds_only<caf::timeout_msg>(element.content()) || compat::is_stream_message(element);
  const running_scope scope{this};
  try {
    call.result = body.handle(element);
  } catch (...) {
    const error failure{errc::entity_failed,
                        "its handler has thrown: " + thrown_by([] { throw; }).value_or("")};
    turn().fail(failure);
    trace_.fail(failure, true);
    call.thrown = actor_control::handle_exception(body.as_actor());
    if (cannot_recover)
      body.as_actor().quit(caf::sec::runtime_error);
    if (!call.thrown)
      call.thrown = to_response(failure);
    else if (call.thrown.context().empty())
      call.thrown = compat::with_context(call.thrown, to_response(failure).context());
    else if (call.thrown == caf::sec::runtime_error
             && call.thrown.context().match_elements<std::string>())
      call.thrown = to_response({errc::entity_failed, text_of_context(call.thrown.context())});
  }
}

void entity_activation::note_decoded(const caf::mailbox_element& message) {
  signature_ = compat::signature_of(message.content());
  region_->monitor().begin_turn(probe_, signature_, region_->now());
}

/// Another one-way message may be a result that the entity has no use for.
bool entity_activation::report_unhandled() {
  if (invocation_ == nullptr || (invocation_->is_direct && !invocation_->message->mid.is_request()))
    return false;
  auto& call = *invocation_;
  if (stored_messages_.skip_unhandled_event(call))
    return true;
  call.is_unhandled = true;
  const std::string text = "no handler matches the message";
  trace_.fail({errc::wrong_interface, text});
  region_->monitor().count_failure(request_failure::unhandled, key_, text, &signature_,
                                   machine_.handled_message() != nullptr);
  if (!call.is_intercepted)
    return true;
  const auto failure =
      caf::make_error(caf::sec::unexpected_message, region_->reports().label(key_) + text);
  const bool may_be_seen =
      call.had_stages || compat::is_marked_as_seen(*call.message, call.is_direct);
  if (call.message->mid.is_request())
    response_interceptor::from(call.stage)
        .fail(may_be_seen ? failure : as_not_delivered(failure), nullptr);
  return true;
}

turn_end entity_activation::end_of(caf::scheduled_actor& self, const handler_call& call) const {
  if (call.thrown)
    return turn_end::thrown;
  if (actor_control::has_called_quit(self))
    return self.fail_state() ? turn_end::normal : turn_end::quit;
  if (!self.alive())
    return turn_end::stopped;
  // CAF offers a skipped message again after each other one.
  return (call.result == caf::invoke_message_result::skipped || call.has_no_handler_run)
                 && !streaming_actor_
             ? turn_end::skipped
             : turn_end::normal;
}

void entity_activation::finish_turn(entity_body& body, const handler_call& call) {
  auto& self = body.as_actor();
  auto* const ctx = self.context();
  const bool has_barrier = machine_.has_barrier();
  const auto result =
      commit(compat::has_streams(self) ? self.ctrl() : nullptr, ctx,
             call.is_intercepted ? &response_interceptor::from(call.stage) : nullptr);
  if (result.failure) {
    if (call.unfollowed_event)
      stored_messages_.retry_if_followed(*call.unfollowed_event, ctx);
    else
      region_->monitor().count_failure(request_failure::handler_failed, key_,
                                       result.failure->text + "; the change was rolled back",
                                       &signature_, result.has_durable_message);
    if (call.is_intercepted)
      response_interceptor::from(call.stage)
          .report_rollback(call.thrown ? call.thrown
                                       : to_response({errc::entity_failed, result.failure->text}),
                           ctx);
    if (call.thrown && call.stage)
      compat::report_exception(call.stage, call.thrown, ctx);
    const auto record = decode_record(turn().committed()).value_or(entity_record{});
    if (result.next != after_turn::restore || !actor_control::rewind(self, call.before)
        || !reset_entity_state(body, region_->type(), {record.type, std::string{record.state}})) {
      const auto reason = call.thrown ? call.thrown : to_caf(*result.failure);
      termination_.terminate(self, reason);
      const std::lock_guard guard{mutex_};
      turn().abandon();
    }
  } else if (result.next == after_turn::terminate) {
    termination_.terminate(self, {});
  } else if (actor_control::has_called_quit(self)) {
    self.bhvr_stack().clear(); // It stays only for the requests that it has made since.
    if (self.alive())
      drive(ctx, [&](entity_core& core, time_point now) { core.retire(key_, now); });
    else if (has_barrier && turn().is_deleted())
      region_->reports().report_missed(
          key_, 1,
          "quit() has dropped a continuation of when_durable; call quit() in that continuation");
  }
}

turn_result entity_activation::commit(caf::strong_actor_ptr streaming_actor,
                                      detail::execution_unit* ctx, response_interceptor* request) {
  if (turn().is_deleting() && region_->config().has_events)
    detail::add_deletion_event(*region_, key_, turn());
  conclude_tokens(*this);
  if (!std::exchange(has_deletion_command_, false) && turn().is_deleting())
    stored_messages_.report_follower_quit();
  handler_thread_.store({}, std::memory_order_relaxed);
  // A subscription is in effect before its acknowledgment leaves.
  const auto topics = machine_.is_abandoned() ? std::nullopt : turn().prepared_topics();
  if (topics)
    region_->subscriptions().set(key_, *topics);
  std::unique_lock guard{mutex_};
  turn_result result;
  bool is_submitted = false;
  if (machine_.is_abandoned())
    turn().fail(activation_termination::abandonment_error());
  else if (const auto size =
               turn().size_to_check()) // No other commit may come between these steps.
    region_->decide([&](entity_core& core, time_point now) {
      if (!core.fits_into_shard(key_, *size))
        turn().fail_for_size();
      result = machine_.finish();
      trace_.note_result(result);
      core.commit(key_, result, now);
      is_submitted = true;
    });
  if (!is_submitted) {
    result = machine_.finish();
    trace_.note_result(result);
  }
  if (request != nullptr && result.failure)
    request->is_rolled_back = true;
  if (turn().is_deleted())
    termination_.note_deletion();
  streaming_actor_.swap(streaming_actor);
  if (streaming_actor_)
    turn().begin(true);
  if (is_submitted) {
    guard.unlock();
    region_->execute(ctx);
  } else {
    submit(guard, result, ctx);
  }
  if (topics && result.failure && !machine_.is_abandoned())
    region_->subscriptions().set(key_, turn().header().topics);
  return result;
}

void entity_activation::submit(std::unique_lock<std::mutex>& guard, turn_result& result,
                               detail::execution_unit* ctx) {
  if (machine_.is_abandoned()) {
    result.needs_core = false;
    for (auto& output : result.outputs)
      output.failure = activation_termination::abandonment_error();
  }
  if (result.needs_core)
    region_->decide([&](entity_core& core, time_point now) { core.commit(key_, result, now); });
  guard.unlock();
  if (result.needs_core)
    region_->execute(ctx);
  for (auto& output : result.outputs) {
    if (result.needs_core && region_->config().tracks_changes()) // The region has closed.
      output.failure = {errc::already_stopped, "its node is terminating"};
    static_cast<held_response&>(*output.payload).complete(output.failure, ctx);
  }
}

void entity_activation::close_turn(const error& reason, detail::execution_unit* ctx) {
  senders_.clear();
  std::unique_lock guard{mutex_};
  streaming_actor_ = nullptr;
  mailbox_.forget_enqueued();
  const bool expects_responses = open_requests_ > 0 && region_->config().tracks_changes();
  auto result = machine_.close(
      reason,
      expects_responses ? std::make_unique<held_response>(shared_from_this(), nullptr) : nullptr);
  submit(guard, result, ctx);
  region_->monitor().remove(probe_);
}

void entity_activation::drive(detail::execution_unit* ctx,
                              const std::function<void(entity_core&, time_point)>& input) {
  region_->drive(ctx, [&](entity_core& core, time_point now) {
    if (!machine_.is_abandoned())
      input(core, now);
  });
}

// -- commands -------------------------------------------------------------------------------------

void entity_activation::execute_without_actor(entity_message command, detail::execution_unit* ctx) {
  const auto element =
      entity_envelope::address(entity_envelope::addressee::activation, std::move(command));
  const bool deletes = execute(entity_envelope::in(*element)->element(), nullptr, ctx);
  turn().prepare(deletes ? turn_end::quit : turn_end::skipped, [] { return serialized_state{}; });
  commit(nullptr, ctx);
  termination_.close_without_actor(ctx);
}

bool entity_activation::execute(caf::mailbox_element& command, entity_body* active,
                                detail::execution_unit* ctx) {
  machine_.passivation().note_delivery();
  if (auto response = command_response(command, *region_, key_, turn(), active))
    add_output({std::make_unique<held_response>(shared_from_this(), std::move(response))},
               turn().number(), ctx);
  has_deletion_command_ = is_deletion_command(command);
  if (has_deletion_command_)
    region_->reports().clear_unreadable(key_);
  return has_deletion_command_;
}

// -- for handlers ---------------------------------------------------------------------------------

response_interceptor* entity_activation::running_interceptor() const {
  return invocation_ != nullptr && invocation_->is_intercepted
             ? &response_interceptor::from(invocation_->stage)
             : nullptr;
}

expected<void> entity_activation::check_effects_allowed() const {
  if (!machine_.allows_effects() || (!is_in_handler() && !is_in_factory()))
    return fail(errc::invalid_state,
                "events, durable messages and changes of maps need a factory or "
                "message handler, before entity_ends and the deletion");
  return {};
}

expected<void> entity_activation::send_durable(const detail::durable_send& message) {
  return machine_.send(check_effects_allowed().and_then(
      [&] { return make_outbox_message(*region_, key_, message, machine_.checks_backlog()); }));
}

detail::call_ref entity_activation::hold_call(const caf::mailbox_element& request,
                                              detail::stored_call call) {
  has_held_calls_ = true;
  const bool is_own = request.mid.is_request() && request.sender.get() == actor_.get();
  return machine_.hold_call(is_own ? actor_control::number_of(request.mid) : 0, std::move(call),
                            request.mid.is_request() && !is_own);
}

row_id entity_activation::original_id() const {
  return {region_->original_name(), key_};
}

expected<void> entity_activation::set_subscribed(const std::string& topic, bool is_subscribed) {
  const auto& topics = turn().header().topics;
  if ((std::ranges::find(topics, topic) != topics.end()) == is_subscribed)
    return {};
  return (is_subscribed ? region_->admit_subscription(topic, topics.size() + 1) : expected<void>{})
      .map([&] { turn().set_subscribed(topic, is_subscribed); });
}

caf::strong_actor_ptr entity_activation::type_handle() const {
  return region_->proxy();
}

// -- responses ------------------------------------------------------------------------------------

caf::strong_actor_ptr entity_activation::durability_barrier(caf::actor_system& sys) {
  machine_.note_barrier();
  return make_durability_barrier(sys, shared_from_this());
}

void entity_activation::add_output(turn_output output, turn_number origin,
                                   detail::execution_unit* ctx,
                                   const response_interceptor* source) {
  std::unique_lock guard{mutex_};
  if (source != nullptr && source->is_rolled_back)
    output.failure = {errc::entity_failed, "its turn was rolled back"};
  if (auto result = turn().add_output(std::move(output), origin))
    return submit(guard, *result, ctx);
  const auto actor = streaming_actor_;
  guard.unlock();
  if (actor && !is_in_handler())
    compat::enqueue(actor, nullptr, caf::make_message_id(),
                    caf::make_message(wakeup_signal{no_wake}), ctx);
}

void entity_activation::settle(const std::optional<error>& failure, detail::execution_unit* ctx) {
  std::unique_lock guard{mutex_};
  auto result = turn().settle(failure);
  submit(guard, result, ctx);
}

void entity_activation::post(std::function<void(detail::activation_machine&)> update) {
  if (is_in_handler())
    return update(machine_);
  if (const auto actor = actor_.lock())
    compat::enqueue(actor, nullptr, caf::make_message_id(),
                    caf::make_message(durable_signal{nullptr, false, std::move(update)}), nullptr);
}

void entity_activation::post_result(const detail::work_ref& work, detail::handler_result result) {
  if (is_in_handler())
    return machine_.take_result(work, result);
  result.is_external = true;
  post([work, late = std::move(result)](auto& machine) { machine.take_result(work, late); });
}

caf::error entity_activation::to_response(const error& failure) const {
  const auto label = region_->reports().label(key_);
  if (failure.code != errc::entity_failed)
    return to_caf(detail::with_prefix(label, failure));
  return to_caf(caf::sec::runtime_error,
                detail::with_prefix(label + "the entity has failed: ", failure));
}

void entity_activation::count_failure(request_failure kind, const std::string& text) const {
  region_->monitor().count_failure(kind, key_, text, nullptr);
}

void entity_activation::report_withheld_result(const std::string& reason) const {
  region_->reports().report_missed(key_, 1, "a one-way message gets no result: " + reason);
}

} // namespace caf_gossip
