#include "simulator/entities/sagas/saga_program.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/turn/durable_calls.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"
#include "simulator/entities/sagas/quota_rush.hpp"

namespace caf_gossip::test {

namespace {

constexpr std::size_t approval_index = trip_steps.size() - 1;
constexpr std::size_t card_index = approval_index - 1;
constexpr wake_time approval_timeout_ms = 400;
constexpr std::uint64_t deadline_ms_max = 300;

void set_job_reminder(model_context& self, const saga_job& job, std::string_view step,
                      wake_time delay) {
  (void)put_reminder(self.turn().edit_header(),
                     {job.label(step), self.time_of_day() + delay, 0, job.label(step)});
}

/// One turn of a trip. An `index` is a position in `trip_steps`.
class trip_turn {
public:
  trip_turn(model_context& self, const saga_job& job) : self_(self), job_(job) {}

  void start(const promise_ref& promise) {
    self_.state +=
        job_.entry("start") + job_.entry("token " + std::to_string(self_.defer(promise)));
    request("", 0);
    set_job_reminder(
        self_, job_, "deadline",
        static_cast<wake_time>(self_.environment.world.random().below(deadline_ms_max)));
  }

  void on_response(const std::string& step, bool has_succeeded) {
    self_.state += job_.entry("response " + step);
    std::size_t index = 0;
    while (!step.ends_with(trip_steps.at(index)))
      ++index;
    if (!has_succeeded || step.starts_with("undo"))
      compensate_before(index);
    else if (index + 1 < approval_index)
      request("", index + 1);
    else if (has("approval"))
      book();
    else
      set_job_reminder(self_, job_, "expired", approval_timeout_ms);
  }

  /// It does not ask whether the call is open, so some withdrawals follow their response.
  void withdraw() {
    self_.state += job_.entry("withdraw");
    const auto service =
        std::string_view{saga_program::service_type}.substr(detail::service_type_prefix.size());
    for (auto copies = 1 + job_.number % 2; copies > 0; --copies)
      (void)self_.turn().send(detail::make_withdrawal(std::string{service}, number_of("call ")));
  }

  void on_withdrawn(bool is_untried) {
    self_.state += job_.entry("response card") + job_.entry(is_untried ? "untried" : "in doubt");
    compensate_before(is_untried ? card_index : card_index + 1);
  }

  void on_approval() {
    self_.state += job_.entry("approval");
    if (find_reminder(self_.turn().header(), job_.label("expired")) == nullptr)
      return;
    remove_reminder(self_.turn().edit_header(), job_.label("expired"));
    book();
  }

  void on_timeout() {
    self_.state += job_.entry("expired");
    compensate_before(approval_index);
  }

private:
  [[nodiscard]] bool has(std::string_view step) const {
    return self_.state.find(job_.entry(step)) != std::string::npos;
  }

  void request(std::string prefix, std::size_t index) {
    const std::array receivers{
        job_.stock, row_id{self_.id.type, detail::call_queue_key(saga_program::transaction_name)},
        row_id{saga_program::service_type, detail::call_queue_key()}};
    self_.request_durable(receivers.at(index), job_.label(prefix.append(trip_steps.at(index))));
    if (prefix == "card" && job_.withdraws_after)
      plan_withdrawal(*job_.withdraws_after);
  }

  void plan_withdrawal(wake_time delay) {
    const auto call = detail::last_call_of(self_.turn());
    if (!call) // The request has failed the turn.
      return;
    self_.state += job_.entry("call " + std::to_string(call->second));
    if (delay == 0)
      withdraw();
    else
      set_job_reminder(self_, job_, "withdraw", delay);
  }

  /// Reads the number at the end of a journal's entry.
  [[nodiscard]] detail::call_number number_of(std::string_view step) const {
    const auto prefix = '[' + job_.label(step);
    return std::stoull(self_.state.substr(self_.state.find(prefix) + prefix.size()));
  }

  void book() { finish("done", job_.label("done")); }

  void compensate_before(std::size_t index) {
    if (index > 0)
      request("undo ", index - 1);
    else
      finish("compensated", fail(errc::application_error, "the trip is not booked"));
  }

  void finish(std::string_view step, const expected<std::string>& outcome) {
    self_.reply(number_of("token "), outcome);
    self_.state += job_.entry(step);
  }

  model_context& self_;
  const saga_job& job_;
};

} // namespace

void saga_program::run_factory(model_context& self) {
  for (auto& job : history_.jobs)
    if (self.state.empty() && job.stock == self.id)
      self.state = stock_opening;
    else if (self.state.empty() && job.desk == self.id && job.origin == job_origin::factory)
      start_order(self, job, nullptr);
}

bool saga_program::maybe_fail(model_context& self) {
  const auto choice = hosts_.store.has_faults ? world_.random().below(60) : 2;
  if (choice == 0)
    self.throw_exception();
  else if (choice == 1)
    self.abort_turn();
  return choice < 2;
}

void saga_program::handle(model_context& self, const model_message& message) {
  using source = model_message::source;
  if (message.values.starts_with(quota_rush::label))
    return quota_rush::handle(self, message, {service_type, detail::call_queue_key()});
  auto& job = history_.job_of(message.values);
  const bool is_reply = message.kind == source::response || message.kind == source::returned;
  if (is_reply || message.values != job.label("start"))
    self.deliver(message.promise, {respond(self, job, message)});
  else if (job.is_trip)
    trip_turn{self, job}.start(message.promise);
  else
    start_order(self, job, message.promise);
  maybe_fail(self);
}

expected<std::string> saga_program::respond(model_context& self, const saga_job& job,
                                            const model_message& message) {
  const auto step = saga_history::step_of(message.values);
  const bool is_response = message.kind == model_message::source::response;
  const auto code = is_response && !message.response ? message.response.error().code : errc::none;
  if (step == "start") {
    self.state += job.entry(is_response && message.response ? "confirmed" : "declined");
  } else if (code == errc::withdrawn || code == errc::outcome_unknown) {
    trip_turn{self, job}.on_withdrawn(code == errc::withdrawn);
  } else if (step == "withdraw") {
    trip_turn{self, job}.withdraw();
  } else if (is_response) {
    if (message.response != job.response_to(step))
      history_.report(job, "has got a wrong response to '" + step + "'");
    trip_turn{self, job}.on_response(step, message.response.has_value());
  } else if (step == "approval") {
    trip_turn{self, job}.on_approval();
  } else if (step == "deadline") {
    deadlines_.on_deadline(self, job, message.due);
  } else if (step == "expired") {
    trip_turn{self, job}.on_timeout();
  } else if (step != "submit") {
    history_.check_call(job);
    self.state += step == job.refused_step ? "" : job.entry(step);
    return job.response_to(step);
  } else if (job.origin == job_origin::request) {
    self.request_durable(job.desk, job.label("start"));
  } else if (job.origin == job_origin::message) {
    self.send_durable({job.desk, shard_of(job.desk.key, shard_count), job.label("start")});
  } else if (job.origin == job_origin::reminder) {
    set_job_reminder(self, job, "start", 20);
  }
  return {};
}

// -- orders ---------------------------------------------------------------------------------------

void saga_program::start_order(model_context& self, saga_job& job, const promise_ref& promise) {
  job.activation = self.weak_from_this();
  if (job.changes_first)
    self.state += job.entry("start");
  call_step(self, job, 0, promise);
  if (job.aborts)
    self.abort_turn();
}

void saga_program::call_step(model_context& self, saga_job& job, std::size_t index,
                             const promise_ref& promise) {
  const auto label = job.label(order_steps.at(index));
  const auto next = [=, this, &self, &job, before = self.state](const model_response& response) {
    if (job.mode == wait_mode::await && job.callee != job_callee::transaction
        && self.state != before)
      history_.report(job, "has seen its state change during an await");
    continue_order(self, job, index, promise, response);
  };
  if (job.callee != job_callee::provider)
    return self.once(
        {.target = job.callee == job_callee::entity ? job.stock : row_id{"", transaction_name},
         .values = label,
         .retry_for = job.retry_for},
        job.mode, next);
  const auto on_response = self.request(job.mode, next);
  provider_.call(self.environment, self.machine.read_idempotency_key(self.id).value() + label,
                 label, on_response);
  self.after(model_provider::timeout, [=] { on_response({fail(errc::timeout, "no response")}); });
}

void saga_program::continue_order(model_context& self, saga_job& job, std::size_t index,
                                  const promise_ref& promise, const model_response& response) {
  // The library cannot rewrite the error of a plain request, so the program only passes it on.
  const bool is_refused = !response.value && !has_unknown_outcome(response)
                          && (response.was_delivered || job.callee != job_callee::provider);
  if (is_refused && job.has_key() && job.callee != job_callee::provider
      && response.value.error().code != errc::application_error)
    history_.report(job, "has got a definite failure for a key that another run can send");
  if (response.value && index + 1 < order_steps.size()) {
    call_step(self, job, index + 1, promise);
  } else if (response.value) {
    self.state += job.entry("done");
    self.deliver(promise, {job.label("done")});
  } else if (is_refused) {
    self.state += job.entry(std::string{"refused "}.append(order_steps.at(index)));
    self.deliver(promise, {fail(errc::application_error, "the order is declined")});
  } else {
    if (!job.has_key()) // No retry follows, so the program has to record the doubt.
      self.state += job.entry("doubt");
    self.deliver(promise, response);
  }
  if (maybe_fail(self) && job.origin == job_origin::keyed)
    job.has_failed_finally |= is_refused || !self.has_thrown;
}

// -- the transaction ------------------------------------------------------------------------------

std::vector<row_id> saga_program::participants_of(const std::string& values) const {
  const auto& job = history_.job_of(values);
  return {job.stock, job.desk};
}

expected<detail::transaction_output> saga_program::run_transaction(const std::string& values,
                                                                   participant_records records) {
  const auto& job = history_.job_of(values);
  const auto step = saga_history::step_of(values);
  history_.check_call(job);
  detail::transaction_output output{encode_model_value(job.response_to(step))};
  if (step == job.refused_step)
    return output;
  for (const auto& record : records) {
    const std::string state{record ? record->state : ""};
    const bool is_stock = output.changes.empty();
    output.changes.push_back({typed_bytes{{}, state + job.entry(is_stock ? step : "lent")}});
  }
  return output;
}

} // namespace caf_gossip::test
