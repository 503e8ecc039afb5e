/// The journal of a workflow, and one replay of its function. It knows no actor and no clock.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <caf/type_id.hpp>
#include <caf_gossip/main.hpp>
#include <caf_gossip/portable.hpp>
#include <caf_gossip/typed_state.hpp>

#include "emergency_exit.hpp"

namespace workflow {

using caf_gossip::or_throw, caf_gossip::compat::fields;

/// Each event replays all steps, so the cost of a run grows at least with their square.
constexpr std::size_t steps_max = 200;

/// A serialized value, with the registered name of its type.
struct stored_value {
  std::string type;
  caf_gossip::byte_buffer bytes;
  bool operator==(const stored_value&) const = default;
};

template <class T>
std::string type_name() {
  return std::string{caf::type_name<T>::value};
}

template <class T>
stored_value encode(const T& value) {
  return {type_name<T>(), or_throw(caf_gossip::to_bytes(value))};
}

inline stored_value encode(const char* text) {
  return encode(std::string{text});
}

template <class T>
T decode(const stored_value& value) {
  return or_throw(caf_gossip::from_bytes<T>(value.bytes));
}

// The numbers of these enumerators are stored.
enum class step_kind : std::uint8_t { call, signal, sleep };
enum class event_kind : std::uint8_t { response, refusal, signal, timeout, cancellation, doubt };

/// What the function has asked for. Each replay must ask for the same.
struct command {
  step_kind kind{};
  std::string result_type;
  std::vector<stored_value> values{};
  bool operator==(const command&) const = default;
};

struct event {
  event_kind kind{};
  /// Empty for a signal and a cancellation, which can arrive before their step.
  std::string step_id{};
  stored_value value{};
};

/// Both parts only grow during a run, and a step takes its earliest event. So a later event never
/// changes a result that the function has seen.
struct journal {
  std::map<std::string, command> commands; // by step id
  std::vector<event> events;               // in the order of arrival

  [[nodiscard]] bool is_cancelled() const {
    return std::ranges::count(events, event_kind::cancellation, &event::kind) != 0;
  }
};

/// CAF 1.x does not serialize an enum by itself.
std::uint8_t& as_byte(auto& kind) {
  static_assert(sizeof kind == 1);
  return reinterpret_cast<std::uint8_t&>(kind);
}

auto inspect(auto& f, stored_value& x) {
  return fields(f, x, "type", x.type, "bytes", x.bytes);
}
auto inspect(auto& f, command& x) {
  return fields(f, x, "kind", as_byte(x.kind), "result_type", x.result_type, "values", x.values);
}
auto inspect(auto& f, event& x) {
  return fields(f, x, "kind", as_byte(x.kind), "step_id", x.step_id, "value", x.value);
}
auto inspect(auto& f, journal& x) {
  return fields(f, x, "commands", x.commands, "events", x.events);
}

/// A call was refused or withdrawn, or a wait has timed out or was cancelled. The cause `doubt` is
/// a withdrawn call that may have taken effect.
struct step_failed : std::runtime_error {
  step_failed(event_kind kind, const std::string& text) : std::runtime_error{text}, cause{kind} {}
  event_kind cause;
};

/// Runs the function from its start, until it returns or needs an event that has not arrived.
/// New steps are only collected. `commit` starts them, so a replay with a fault has no effect.
class replay {
public:
  using starter = std::function<void(const std::string& step_id)>;

  explicit replay(journal& history) : journal_{history}, is_taken_(history.events.size()) {}

  // -- for the entity -----------------------------------------------------------------------------

  void run(const std::function<void()>& function) {
    if (!emergency_exit::run([&] { run_and_catch(function); }))
      add_fault("a destructor or a noexcept function waits or throws; use workflow::compensations");
    for (const auto& recorded : journal_.commands)
      if (std::ranges::find(steps_, recorded.first, &reached_step::id) == steps_.end())
        add_fault("step '" + recorded.first + "' is in the journal, but the function skips it");
  }

  /// The first reason why the function does not fit the journal, or an empty string.
  [[nodiscard]] const std::string& fault() const { return fault_; }
  [[nodiscard]] const std::string& awaited_steps() const { return awaited_steps_; }

  void commit() {
    for (const auto& step : steps_)
      if (journal_.commands.emplace(step.id, step.request).second)
        step.start(step.id);
  }

  /// The signals and the cancellation that the function has not seen.
  [[nodiscard]] std::vector<event> unread_events() const {
    std::vector<event> unread;
    for (std::size_t i = 0; i < is_taken_.size(); ++i)
      if (journal_.events[i].step_id.empty() && !is_taken_[i])
        unread.push_back(journal_.events[i]);
    return unread;
  }

  // -- for the function ---------------------------------------------------------------------------

  /// Returns the step's index. Its id is the name and a count, so a loop can repeat a name.
  std::size_t add_step(const std::string& name, command request, starter start) {
    const auto id = name + '#' + std::to_string(++name_counts_[name]);
    const auto recorded = journal_.commands.find(id);
    if (is_suspended_ || is_unwinding())
      add_misplaced_step("starts step '" + id + "'");
    else if (recorded != journal_.commands.end() && recorded->second != request)
      add_fault("step '" + id + "' has other values or types than in the journal");
    else if (steps_.size() == steps_max)
      add_fault("a run has at most " + std::to_string(steps_max) + " steps; call restart earlier");
    if (!fault_.empty() && !is_unwinding())
      suspend();
    steps_.push_back({id, name, std::move(request), std::move(start)});
    return steps_.size() - 1;
  }

  /// Returns the position in `indexes` of the step that has ended first, or suspends.
  std::size_t await_first(const std::vector<std::size_t>& indexes) {
    if (is_suspended_ || is_unwinding()) {
      add_misplaced_step("awaits step '" + steps_[indexes[0]].id + "'");
      if (is_unwinding())
        return 0; // A second exception would need the emergency exit.
    }
    const auto end_of = [this](std::size_t index) { return find_event(steps_[index]); };
    const auto winner = std::ranges::min_element(indexes, {}, end_of);
    const auto position = end_of(*winner);
    if (position == journal_.events.size()) {
      for (const auto index : indexes)
        awaited_steps_ += (awaited_steps_.empty() ? "" : " or ") + steps_[index].name;
      suspend();
    }
    steps_[*winner].taken_event = position;
    is_taken_[position] = true;
    return static_cast<std::size_t>(winner - indexes.begin());
  }

  /// Suspends, or throws `step_failed`. Returns null only to a destructor, which is a fault.
  const stored_value* await(std::size_t index) {
    await_first({index});
    if (is_unwinding())
      return nullptr;
    const auto& step = steps_[index];
    const auto& outcome = journal_.events[*step.taken_event];
    if (outcome.kind == event_kind::refusal || outcome.kind == event_kind::doubt)
      throw step_failed{outcome.kind, step.name + ": " + decode<std::string>(outcome.value)};
    if (outcome.kind == event_kind::cancellation)
      throw step_failed{outcome.kind, step.name + ": cancelled"};
    if (outcome.kind == event_kind::timeout && step.request.kind == step_kind::signal)
      throw step_failed{outcome.kind, step.name + ": timed out"};
    return &outcome.value;
  }

  /// For a result whose type has changed. The function must not mistake that for a failed step.
  [[noreturn]] void reject_result(std::size_t index, const std::string& reason) {
    add_fault("cannot read the result of step '" + steps_[index].id + "': " + reason);
    suspend();
  }

  [[noreturn]] void end_for_restart() {
    if (is_suspended_)
      add_misplaced_step("restarts the workflow");
    check_calls_awaited();
    suspend();
  }

private:
  /// No `std::exception`, so that the function's handlers let it pass.
  struct suspension {};

  struct reached_step {
    std::string id, name;
    command request;
    starter start;
    std::optional<std::size_t> taken_event{};
  };

  void run_and_catch(const std::function<void()>& function) {
    try {
      function();
      if (is_suspended_)
        add_fault("catch (...) has swallowed a suspension; catch step_failed instead");
      check_calls_awaited();
    } catch (const suspension&) { // NOLINT(bugprone-empty-catch): the next event continues the run
    } catch (const std::exception& failure) {
      add_fault(std::string{"uncaught exception: "} + failure.what());
    } catch (...) {
      add_fault("uncaught exception of an unknown type");
    }
  }

  /// Returns the position of the event that ends the step, or the number of events.
  [[nodiscard]] std::size_t find_event(const reached_step& step) const {
    if (step.taken_event)
      return *step.taken_event;
    std::size_t position = 0;
    while (position < journal_.events.size() && !ends(step, position))
      ++position;
    return position;
  }

  [[nodiscard]] bool ends(const reached_step& step, std::size_t position) const {
    const auto& candidate = journal_.events[position];
    if (candidate.kind == event_kind::cancellation)
      return step.request.kind != step_kind::call;
    if (candidate.kind == event_kind::signal)
      return step.request.kind == step_kind::signal && !is_taken_[position]
             && step.request.result_type == candidate.value.type;
    return candidate.step_id == step.id;
  }

  /// A call takes effect whether or not it is awaited, so the function must learn its outcome.
  void check_calls_awaited() {
    for (const auto& step : steps_)
      if (step.request.kind == step_kind::call && !step.taken_event)
        add_fault("call '" + step.id + "' is never awaited");
  }

  [[noreturn]] void suspend() {
    is_suspended_ = true;
    throw suspension{}; // NOLINT(bugprone-std-exception-baseclass)
  }

  [[nodiscard]] bool is_unwinding() const { return std::uncaught_exceptions() > outer_exceptions_; }

  void add_fault(const std::string& text) {
    if (fault_.empty())
      fault_ = text;
  }

  /// A loop that retries a step in a destructor or after `catch (...)` would never end.
  void add_misplaced_step(const std::string& action) {
    add_fault("a destructor or catch (...) " + action);
    if (++misplaced_steps_ > 2 * steps_max)
      emergency_exit::abandon();
  }

  journal& journal_;
  std::vector<bool> is_taken_; // for each event
  std::vector<reached_step> steps_;
  std::map<std::string, int> name_counts_;
  std::string fault_, awaited_steps_;
  std::size_t misplaced_steps_ = 0;
  bool is_suspended_ = false;
  int outer_exceptions_ = std::uncaught_exceptions();
};

} // namespace workflow
