/// Workflows as plain functions, on durable requests, reply tokens and reminders. This header
/// belongs to the example: copy it with replay.hpp and emergency_exit.hpp. README.md has the rules.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf_gossip/cluster.hpp>
#include <caf_gossip/durable_requests.hpp>
#include <caf_gossip/entities.hpp>
#include <caf_gossip/entity_context.hpp>
#include <caf_gossip/reminders.hpp>
#include <caf_gossip/withdrawal.hpp>

#include "replay.hpp"

namespace workflow {

using caf_gossip::errc, caf_gossip::refused, caf_gossip::to_caf;
using caf_gossip::compat::signature_for;

/// A result, and with it the protection against a second start, stays this long.
constexpr std::chrono::days retention{30};
/// Requests that wait for one result. A requester that has timed out still counts.
constexpr std::size_t waiters_max = 100;

// clang-format off
// Requests to a workflow, besides its signals
struct start {}; // followed by the input
struct cancel {};
struct get_status {};
struct await_result {};

struct status {
  /// "running", "held" or "finished"; empty before the start.
  std::string phase;
  /// The steps that a running workflow awaits, or why the workflow is held.
  std::string detail;
};
auto inspect(auto& f, status& x) { return fields(f, x, "phase", x.phase, "detail", x.detail); }

// Messages that a workflow causes itself
struct call_ended { std::string step_id; };
struct timer_fired { std::string step_id; };
struct resume {};
struct forget {};
auto inspect(auto& f, call_ended& x) { return fields(f, x, "step_id", x.step_id); }
auto inspect(auto& f, timer_fired& x) { return fields(f, x, "step_id", x.step_id); }
// clang-format on

} // namespace workflow

CAF_BEGIN_TYPE_ID_BLOCK(workflow, first_custom_type_id)
CAF_ADD_TYPE_ID(workflow, (workflow::start))
CAF_ADD_TYPE_ID(workflow, (workflow::cancel))
CAF_ADD_TYPE_ID(workflow, (workflow::get_status))
CAF_ADD_TYPE_ID(workflow, (workflow::await_result))
CAF_ADD_TYPE_ID(workflow, (workflow::status))
CAF_ADD_TYPE_ID(workflow, (workflow::call_ended))
CAF_ADD_TYPE_ID(workflow, (workflow::timer_fired))
CAF_ADD_TYPE_ID(workflow, (workflow::resume))
CAF_ADD_TYPE_ID(workflow, (workflow::forget))
CAF_END_TYPE_ID_BLOCK(workflow)

namespace workflow {

// -- what a workflow function uses ----------------------------------------------------------------

/// A call or a wait that has begun. It is valid until the function ends.
template <class Result>
class [[nodiscard]] step {
public:
  step(replay& owner, std::size_t index) : replay_{&owner}, index_{index} {}

  /// Waits for the result. Throws `step_failed` after a refusal, a timeout or a cancellation.
  Result get() const {
    [[maybe_unused]] const auto* const value = replay_->await(index_);
    if constexpr (!std::is_void_v<Result>) {
      if (value == nullptr)
        return {};
      auto result = caf_gossip::from_bytes<Result>(value->bytes);
      if (!result)
        replay_->reject_result(index_, result.error().text);
      return std::move(*result);
    }
  }

  /// Waits, and tells whether `get` returns.
  [[nodiscard]] bool succeeds() const {
    try {
      get();
      return true;
    } catch (const step_failed&) {
      return false;
    }
  }

  /// Waits, and tells whether a call has succeeded, or was withdrawn after an attempt.
  [[nodiscard]] bool may_have_taken_effect() const {
    try {
      get();
      return true;
    } catch (const step_failed& failure) {
      return failure.cause == event_kind::doubt;
    }
  }

  [[nodiscard]] std::size_t index() const { return index_; }

private:
  replay* replay_;
  std::size_t index_;
};

template <class... Types>
struct type_set {
  template <class T>
  static constexpr bool contains = (std::is_same_v<T, Types> || ...);
};

/// The result types of a workflow's calls, without `void`.
template <class... Types>
struct responses : type_set<void, Types...> {};

/// The messages for which a workflow can wait.
template <class... Types>
struct signals : type_set<Types...> {};

/// The first parameter of a workflow function, and its only access to the world.
template <class Input, class Responses, class Signals>
class basic_context {
public:
  /// `cancellable` gets the calls that a cancellation has to withdraw.
  basic_context(caf::scheduled_actor* self, std::string id, replay& steps,
                std::vector<caf_gossip::service_call>& cancellable)
      : self_{self}, id_{std::move(id)}, replay_{steps}, cancellable_{cancellable} {}

  [[nodiscard]] const std::string& id() const { return id_; }

  /// Calls the typed handle of an entity type, a transaction or a service, exactly once.
  template <class Target, class... Values>
  auto call(const std::string& name, const Target& target, Values... values) {
    return add_call(name, false, target, std::move(values)...);
  }

  /// The same for a service, but a cancellation withdraws the call.
  template <class Service, class... Values>
  auto cancellable_call(const std::string& name, const Service& service, Values... values) {
    return add_call(name, true, service, std::move(values)...);
  }

  /// Takes the oldest unread signal of this type, which may have arrived before this step.
  template <class Signal>
  step<Signal> signal(const std::string& name, std::chrono::milliseconds timeout) {
    static_assert(Signals::template contains<Signal>, "add this type to workflow::signals<...>");
    return add_wait<Signal>(name, step_kind::signal, timeout);
  }

  step<void> sleep(const std::string& name, std::chrono::milliseconds duration) {
    return add_wait<void>(name, step_kind::sleep, duration);
  }

  /// Waits for one of the steps, and returns its position. A call that loses must still be awaited.
  template <class First, class... Others>
  std::size_t first(const step<First>& candidate, const step<Others>&... others) {
    return replay_.await_first({candidate.index(), others.index()...});
  }

  /// Begins a new run, with the newest version and no steps. Unread signals are kept.
  [[noreturn]] void restart(Input input) {
    next_input_ = std::move(input);
    replay_.end_for_restart();
  }

  [[nodiscard]] const std::optional<Input>& next_input() const { return next_input_; }

private:
  template <class Target, class... Values>
  auto add_call(const std::string& name, bool is_cancellable, const Target& target,
                Values... values) {
    using result = caf_gossip::durable_result_t<Target, Values...>;
    static_assert(Responses::template contains<result>,
                  "the target must be typed, and its result must be in workflow::responses<...>");
    const command request{step_kind::call, type_name<result>(), {encode(values)...}};
    const auto send = [this, is_cancellable, target,
                       ... values = std::move(values)](const std::string& step_id) {
      caf_gossip::request_durable(self_, target, std::tuple{call_ended{step_id}}, values...);
      if (is_cancellable)
        cancellable_.push_back(caf_gossip::last_service_call(self_));
    };
    return step<result>{replay_, replay_.add_step(name, request, send)};
  }

  template <class Result>
  step<Result> add_wait(const std::string& name, step_kind kind, std::chrono::milliseconds delay) {
    const auto set_timer = [self = self_, delay](const std::string& step_id) {
      caf_gossip::set_reminder(self, step_id, delay, timer_fired{step_id});
    };
    return {replay_, replay_.add_step(name, {kind, type_name<Result>()}, set_timer)};
  }

  caf::scheduled_actor* self_;
  std::string id_;
  replay& replay_;
  std::vector<caf_gossip::service_call>& cancellable_;
  std::optional<Input> next_input_;
};

/// Undoes the steps of a saga in reverse order. A failed compensation does not stop the others.
class compensations {
public:
  void add(std::function<void()> action) { actions_.push_back(std::move(action)); }

  /// Throws the first failure at the end, which holds the workflow unless it is caught.
  void run() {
    std::optional<step_failed> first_failure;
    for (; !actions_.empty(); actions_.pop_back()) {
      try {
        actions_.back()();
      } catch (const step_failed& failure) {
        first_failure = first_failure.value_or(failure);
      }
    }
    if (first_failure)
      throw step_failed{*first_failure};
  }

private:
  std::vector<std::function<void()>> actions_;
};

// -- the entity that runs the function ------------------------------------------------------------

template <class Input, class Output>
struct instance_state {
  status progress;
  std::int32_t version = 0;
  Input input{};
  Output output{};
  journal history;
  std::vector<caf_gossip::reply_token<Output>> waiters;
  std::vector<caf_gossip::service_call> cancellable_calls;
};

template <class Input, class Output>
auto inspect(auto& f, instance_state<Input, Output>& x) {
  return fields(f, x, "progress", x.progress, "version", x.version, "input", x.input, "output",
                x.output, "history", x.history, "waiters", x.waiters, "cancellable_calls",
                x.cancellable_calls);
}

/// One workflow. It keeps nothing outside the entity's state, so it can be passivated at any time.
/// A run ends only when all its calls have ended, so no response reaches a later run.
template <class Input, class Output, class Context>
class instance {
public:
  using versions = std::map<std::int32_t, std::function<Output(Context&, const Input&)>>;

  instance(caf::scheduled_actor* self, std::string id, instance_state<Input, Output>& state,
           std::shared_ptr<const versions> functions)
      : self_{self}, id_{std::move(id)}, state_{state}, functions_{std::move(functions)} {}

  caf::result<status> on_start(const Input& input) const {
    if (!has_started()) {
      begin_run(input);
      advance();
    } else if (!(input == state_.input)) {
      return to_caf({errc::application_error, "this workflow exists, and has another input"});
    }
    return state_.progress;
  }

  caf::result<status> on_signal(const stored_value& value) const {
    const auto is_alike = [&](const event& earlier) {
      return earlier.kind == event_kind::signal && earlier.value.type == value.type;
    };
    if (std::cmp_equal(std::ranges::count_if(state_.history.events, is_alike), steps_max))
      return to_caf({errc::application_error,
                     "a run takes at most " + std::to_string(steps_max) + " signals of one type"});
    return accept({.kind = event_kind::signal, .value = value});
  }

  caf::result<status> on_cancel() const {
    return state_.history.is_cancelled() ? on_get_status() : accept({event_kind::cancellation});
  }

  caf::result<status> on_get_status() const {
    if (!has_started())
      return not_found();
    return state_.progress;
  }

  caf::result<Output> on_await_result() const {
    if (!has_started())
      return not_found();
    if (has_finished())
      return state_.output;
    if (state_.waiters.size() == waiters_max)
      return to_caf({errc::application_error,
                     std::to_string(waiters_max) + " requests await this result; use get_status"});
    return state_.waiters.emplace_back().defer(self_);
  }

  void on_event(event occurred) const {
    state_.history.events.push_back(std::move(occurred));
    advance();
  }

  /// The library logs a failing reminder, shows it in `doctor`, and repeats it with backoff.
  void on_resume() const {
    const auto earlier_detail = state_.progress.detail;
    advance();
    if (state_.progress.phase == "held" && state_.progress.detail == earlier_detail)
      caf_gossip::context_of(self_).abort("the workflow is held: " + earlier_detail);
  }

private:
  [[nodiscard]] bool has_started() const { return !state_.progress.phase.empty(); }
  [[nodiscard]] bool has_finished() const { return state_.progress.phase == "finished"; }

  static caf::error not_found() {
    return to_caf({errc::state_not_found, "no workflow has this id; start it first"});
  }

  caf::result<status> accept(event occurred) const {
    if (!has_started())
      return not_found();
    if (has_finished())
      return to_caf({errc::application_error, "the workflow has finished"});
    on_event(std::move(occurred));
    return state_.progress;
  }

  void advance() const {
    replay_function();
    if (!state_.history.is_cancelled())
      return;
    for (auto& call : std::exchange(state_.cancellable_calls, {}))
      caf_gossip::withdraw(self_, call); // It ignores a call that has ended.
  }

  void replay_function() const {
    caf_gossip::cancel_reminder(self_, "resume");
    const auto function = functions_->find(state_.version);
    if (function == functions_->end())
      return hold("this host lacks version " + std::to_string(state_.version));
    replay steps{state_.history};
    Context context{self_, id_, steps, state_.cancellable_calls};
    std::optional<Output> output;
    steps.run([&] { output = function->second(context, state_.input); });
    if (!steps.fault().empty())
      return hold(steps.fault());
    if (output)
      return finish(*output);
    if (context.next_input())
      return restart(*context.next_input(), steps.unread_events());
    steps.commit();
    state_.progress = {"running", steps.awaited_steps()};
  }

  /// Events are still recorded, and a release that fits the journal continues the run.
  void hold(const std::string& reason) const {
    state_.progress = {"held", reason};
    caf_gossip::set_reminder(self_, "resume", std::chrono::minutes{1}, resume{});
  }

  void finish(const Output& output) const {
    end_run();
    state_.progress = {"finished", ""};
    state_.output = output;
    for (auto& waiter : state_.waiters)
      waiter.reply(self_, output);
    state_.waiters.clear();
    caf_gossip::set_reminder(self_, "forget", std::chrono::milliseconds{retention}, forget{});
  }

  /// The new run has its own turn, so that a function which always restarts blocks no thread.
  void restart(const Input& input, std::vector<event> kept_events) const {
    end_run();
    begin_run(input);
    state_.history.events = std::move(kept_events);
    caf_gossip::set_reminder(self_, "resume", std::chrono::milliseconds{10}, resume{});
  }

  void begin_run(const Input& input) const {
    state_.progress = {"running", ""};
    state_.version = functions_->rbegin()->first;
    state_.input = input;
  }

  void end_run() const {
    for (const auto& recorded : state_.history.commands)
      caf_gossip::cancel_reminder(self_, recorded.first);
    state_.history = {};
    state_.cancellable_calls.clear();
  }

  caf::scheduled_actor* self_;
  std::string id_;
  instance_state<Input, Output>& state_;
  std::shared_ptr<const versions> functions_;
};

/// The types of one workflow. Each needs a type id, and `Input` needs `==`.
template <class Input, class Output, class Responses = responses<>, class Signals = signals<>>
struct definition;

template <class Input, class Output, class... Response, class... Signal>
struct definition<Input, Output, responses<Response...>, signals<Signal...>> {
  using context = basic_context<Input, responses<Response...>, signals<Signal...>>;
  using versions = typename instance<Input, Output, context>::versions;
  // clang-format off
  using actor = caf::typed_actor<
      signature_for<status, start, Input>,
      signature_for<status, Signal>...,
      signature_for<status, cancel>,
      signature_for<status, get_status>,
      signature_for<Output, await_result>,
      signature_for<void, call_ended>,
      signature_for<void, call_ended, Response>...,
      signature_for<void, call_ended, refused>,
      signature_for<void, timer_fired>,
      signature_for<void, resume>,
      signature_for<void, forget>>;
  // clang-format on
  using handle = caf_gossip::entities_handle<std::string, actor>;

  /// Hosts the workflows as an entity type. A run starts with the highest version, and keeps it.
  static handle host(caf_gossip::cluster node, const std::string& type, versions functions,
                     const caf_gossip::entity_options& options) {
    if (functions.empty())
      throw std::invalid_argument{"workflow '" + type + "' needs at least one version"};
    const auto shared = std::make_shared<const versions>(std::move(functions));
    const auto factory = [shared](pointer self, const std::string& id) {
      return make_behavior(self, {self, id, caf_gossip::compat::state_of(self), shared});
    };
    return or_throw(node.entities<std::string>(type, factory, options));
  }

private:
  using pointer = typename actor::template stateful_pointer<instance_state<Input, Output>>;

  static auto make_behavior(pointer self, const instance<Input, Output, context>& flow) {
    return typename actor::behavior_type{
        [flow](start, const Input& input) { return flow.on_start(input); },
        [flow](const Signal& signal) { return flow.on_signal(encode(signal)); }...,
        [flow](cancel) { return flow.on_cancel(); },
        [flow](get_status) { return flow.on_get_status(); },
        [flow](await_result) { return flow.on_await_result(); },
        [flow](const call_ended& call) {
          flow.on_event({event_kind::response, call.step_id});
        },
        [flow](const call_ended& call, const Response& response) {
          flow.on_event({event_kind::response, call.step_id, encode(response)});
        }...,
        [flow](const call_ended& call, const refused& refusal) {
          const bool is_in_doubt = refusal.code == errc::outcome_unknown;
          flow.on_event({is_in_doubt ? event_kind::doubt : event_kind::refusal, call.step_id,
                         encode(refusal.text)});
        },
        [flow](const timer_fired& timer) {
          flow.on_event({event_kind::timeout, timer.step_id});
        },
        [flow](resume) { flow.on_resume(); },
        [self](forget) { self->quit(); }};
  }
};

} // namespace workflow
