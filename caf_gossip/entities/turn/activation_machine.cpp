#include "caf_gossip/entities/turn/activation_machine.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "caf_gossip/entities/hashed_key.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"

namespace caf_gossip::detail {

namespace {

input_verdict admit_while_lent(input_kind kind) {
  if (kind == input_kind::passivate_at_once || kind == input_kind::kill)
    return input_verdict::stop;
  return kind == input_kind::resume ? input_verdict::run : input_verdict::wait;
}

/// Nothing may change the state during an `await`, unless the actor awaits a transaction.
bool may_suspend(const actor_facts& facts) {
  return !facts.is_restoring && !facts.has_streams
         && (!facts.is_awaiting || facts.awaits_transaction);
}

bool has_pending_input(const actor_port& actor) {
  return actor.waits_for_responses() || actor.has_mail();
}

} // namespace

activation_machine::activation_machine(const entity_config& config, std::string record,
                                       std::unique_ptr<item_map> items)
    : config_(config), turn_(config, std::move(record), std::move(items)) {}

// -- the executor ---------------------------------------------------------------------------------

bool activation_machine::set(executor_request request, bool value) {
  return ((value ? requests_.fetch_or(request) : requests_.fetch_and(~request)) & request) != 0;
}

bool activation_machine::request_passivation(passivation_mode mode, bool is_forgotten) {
  set(forgotten, is_forgotten);
  if (mode == passivation_mode::finish) {
    set(leaves_messages_unread, true);
    return false; // The signal to drain has been sent.
  }
  // Two signals to drain would wait for each other.
  return mode != passivation_mode::drain || !set(draining, true);
}

// -- admission ------------------------------------------------------------------------------------

input_verdict activation_machine::admit(const activation_input& input, const actor_facts& facts) {
  if (is_abandoned() || phase_ == machine_phase::closed
      || (phase_ == machine_phase::starting && facts.has_quit))
    return input_verdict::stop;
  if (phase_ == machine_phase::lent)
    return admit_while_lent(input.kind);
  switch (input.kind) {
    case input_kind::request:
    case input_kind::command:
    case input_kind::deletion:
      return admit_message(input, facts);
    case input_kind::response:
      return admit_response(input.request, facts);
    case input_kind::durable:
    case input_kind::suspect:
    case input_kind::permit:
      return admit_durable(input, facts);
    case input_kind::late_result:
      if (facts.is_restoring)
        return input_verdict::wait;
      return facts.has_quit ? input_verdict::run : run_from_baseline();
    case input_kind::suspend:
      return may_suspend(facts) && !(is_restarting() && passivation_.is_signal_sent())
                 ? input_verdict::run
                 : input_verdict::wait;
    case input_kind::direct:
    case input_kind::wakeup:
    case input_kind::resume:
    case input_kind::passivate:
    case input_kind::passivate_at_once:
    case input_kind::kill:
      break;
  }
  return input_verdict::run;
}

input_verdict activation_machine::admit_message(const activation_input& input,
                                                const actor_facts& facts) {
  has_waiting_message_ =
      facts.is_awaiting && (has_waiting_message_ || input.kind == input_kind::request);
  if ((requests_ & (leaves_messages_unread | stale)) != 0
      && (has(leaves_messages_unread) || (input.kind != input_kind::command && holds_back())))
    return input_verdict::wait;
  const bool waits = (input.kind == input_kind::deletion && has_waiting_message_) || facts.has_quit
                     || (facts.is_restoring && input.is_urgent);
  return waits ? input_verdict::wait : input_verdict::run;
}

input_verdict activation_machine::admit_response(request_number request, const actor_facts& facts) {
  const auto* continued = work_ ? work_->of_request(request) : nullptr;
  if (continued == nullptr)
    return input_verdict::run;
  if (facts.awaits_other)
    return input_verdict::wait;
  return continued == work_->unconsumed() && continued->delivery.is_suspect ? run_with_permit()
                                                                            : run_from_baseline();
}

input_verdict activation_machine::admit_durable(const activation_input& input,
                                                const actor_facts& facts) {
  if (input.kind == input_kind::permit && permit_ == turn_permit::requested) {
    permit_ = turn_permit::granted;
    return input_verdict::absorbed;
  }
  const bool is_suspect = input.kind == input_kind::suspect;
  if (has(leaves_messages_unread) || facts.is_restoring || !turn_.is_live() || facts.has_quit
      || (input.kind != input_kind::permit && holds_back(input.is_durable_response))
      || facts.is_awaiting)
    return is_suspect && return_permit() ? input_verdict::return_permit : input_verdict::wait;
  return is_suspect ? run_with_permit() : run_from_baseline();
}

input_verdict activation_machine::run_with_permit() {
  if (permit_ == turn_permit::granted)
    return run_from_baseline();
  return std::exchange(permit_, turn_permit::requested) == turn_permit::returned
             ? input_verdict::request_permit
             : input_verdict::wait;
}

input_verdict activation_machine::run_from_baseline() {
  return std::exchange(needs_baseline_, false) && turn_.failure() == nullptr
             ? input_verdict::commit_baseline_first
             : input_verdict::run;
}

bool activation_machine::return_permit() {
  if (permit_ != turn_permit::granted)
    return false;
  permit_ = turn_permit::returned;
  return true;
}

// -- turns ----------------------------------------------------------------------------------------

void activation_machine::begin(const activation_input& input, request_number last_request) {
  using enum input_kind;
  assert(phase_ != machine_phase::lent);
  last_request_ = last_request;
  is_durable_input_ = input.kind == durable || input.kind == suspect || input.kind == permit;
  turn_number served = 0;
  if (work_) {
    work_->end_factory();
    if (const auto* continued =
            input.kind == response ? work_->of_request(input.request) : nullptr) {
      is_durable_input_ = continued == work_->unconsumed();
      if (continued->key && continued->mark != mark_status::reported)
        served = continued->first_turn;
    }
  }
  turn_.begin(!is_durable_input_ && !input.has_requester && input.kind != late_result, served);
}

turn_result activation_machine::finish() {
  if (work_ && turn_.is_live())
    work_->finish();
  auto result = turn_.finish();
  if (result.has_durable_message)
    permit_ = turn_permit::granted;
  needs_baseline_ |= result.failure.has_value();
  if (phase_ == machine_phase::starting)
    enter(machine_phase::serving);
  return result;
}

bool activation_machine::clean_up(actor_port& actor) {
  if (!work_)
    return false;
  work_->clean_up(actor);
  const auto* waiting = work_->unconsumed();
  return is_durable_input_ && waiting != nullptr && waiting->delivery.is_suspect && return_permit();
}

// -- inputs ---------------------------------------------------------------------------------------

work_table& activation_machine::work() {
  if (!work_)
    work_ = std::make_unique<work_table>(config_, turn_);
  if (phase_ == machine_phase::stopping)
    work_->stop();
  return *work_;
}

work_ref activation_machine::begin_durable(durable_delivery delivery) {
  passivation_.note_delivery();
  passivation_.note_activity(false);
  if (needs_no_handler(turn_.header(), delivery.message->payload)) {
    consume_without_handler(turn_, *delivery.message);
    return nullptr;
  }
  return work().begin_durable(std::move(delivery));
}

void activation_machine::retry_durable(const std::string& reason,
                                       std::optional<delay_reason> excuse) {
  work_->retry_durable(reason, excuse);
}

void activation_machine::take_result(const work_ref& work, const handler_result& result) {
  if (work_ && turn_.is_live() && !is_lent())
    work_->take_result(work, result);
}

bool activation_machine::begin_continuation(request_number request, const response_facts& response,
                                            const actor_port& actor) {
  return work_->begin_continuation(request, response, actor);
}

void activation_machine::end_call(const call_ref& call) {
  call->settle(turn_, false);
}

activation_machine::wakeup_step
activation_machine::wake(wake_time woken_at, const std::vector<reminder_id>& postponed,
                         wake_time handled_until, const actor_facts& facts, const actor_port& actor,
                         const reminder_handler& fire) {
  if (woken_at == no_wake)
    reactivation_.expire();
  if (facts.is_restoring)
    return wakeup_step::skipped;
  if (woken_at == no_wake || facts.has_quit)
    return wakeup_step::done;
  const bool is_first_input = !passivation_.has_taken_input();
  passivation_.note_signal();
  reactivation_.cancel();
  // The signal may have waited in the mailbox.
  wakeup_outcome outcome{woken_at, postponed, std::max(woken_at, actor.time_of_day())};
  if (config_.has_effects() && turn_.header().calls.request_count > 0)
    for (const auto& reminder : turn_.header().reminders)
      if (reminder.due > handled_until && reminder.due <= outcome.now) {
        outcome.postponed.push_back({reminder.name, reminder.due});
        outcome.awaits_responses = true;
      }
  if (const auto* due =
          has(draining) ? nullptr : due_reminder(turn_.header(), outcome.now, outcome.postponed)) {
    outcome.fired = {due->name, due->due};
    if (holds_back() || !fire(reminder_entry{*due}, outcome.now))
      return wakeup_step::skipped;
    passivation_.note_delivery();
  } else if (is_first_input && config_.tracks_changes() && has_pending_input(actor)) {
    reactivation_.defer(std::move(outcome));
    return wakeup_step::deferred;
  }
  turn_.note_wakeup(std::move(outcome));
  return wakeup_step::done;
}

void activation_machine::begin_reminder(const reminder_entry& fired, wake_time now) {
  advance_reminder(turn_.edit_header(), fired.name, now); // The handler may set it again.
  if (fired.period == 0 && config_.has_effects())         // A periodic reminder fires again anyway.
    work().begin_reminder(fired.name);
}

void activation_machine::keep_reminder(const reminder_entry& fired) {
  (void)put_reminder(turn_.edit_header(), fired);
}

void activation_machine::try_finish_reactivation(const actor_port& actor) {
  if (const auto outcome =
          reactivation_.take(has_pending_input(actor), turn_.header(), actor.time_of_day()))
    turn_.note_wakeup(std::move(*outcome));
}

std::optional<duration> activation_machine::begin_grace() {
  if (grace_ != grace::unused || !passivation_.is_pending() || !has_marked_work())
    return std::nullopt;
  grace_ = grace::running;
  return config_.wait / 4; // The buffered requests of its shard fail after `wait`.
}

passivation_state::step activation_machine::on_passivation(passivation_mode mode,
                                                           const actor_port& actor) {
  const bool has_work =
      has_marked_work()
      && (mode != passivation_mode::if_idle || work().has_waiting_caller(actor.time_of_day()));
  // The mailbox of a restarting actor also has the messages for its successor.
  const bool has_mail = is_restarting() ? passivation_.take_direct_activity()
                                        : !has(leaves_messages_unread) && actor.has_mail();
  return passivation_.on_signal(mode, actor.waits_for_responses() || has_work || has_mail);
}

// -- phases ---------------------------------------------------------------------------------------

void activation_machine::enter(machine_phase next) {
  using phase = machine_phase;
  assert(phase_ != phase::closed && next != phase::starting && next != phase::abandoned);
  assert(next != phase::lent || phase_ == phase::serving);
  assert(next != phase::serving || phase_ != phase::stopping);
  assert(next != phase::stopping || phase_ != phase::lent);
  phase_ = next;
  if (next == phase::closed)
    work_.reset();
  else if (next == phase::stopping && work_)
    work_->stop();
}

bool activation_machine::may_lend(bool has_quit) const {
  return phase() == machine_phase::serving && turn_.is_live() && !turn_.is_running() && !has_quit;
}

void activation_machine::lend() {
  enter(machine_phase::lent);
}

void activation_machine::end_loan(bool is_reloaded) {
  enter(machine_phase::serving);
  needs_baseline_ |= is_reloaded;
  turn_.prepare(turn_end::skipped, [] { return serialized_state{}; });
}

void activation_machine::stop() {
  enter(machine_phase::stopping);
  has_taken_last_turn_ = true;
}

turn_result activation_machine::close(const error& reason, std::unique_ptr<entity_payload> marker) {
  if (work_)
    work_->report_blocking_calls(reason.text);
  enter(machine_phase::closed);
  return turn_.close(reason, std::move(marker));
}

// -- restarts -------------------------------------------------------------------------------------

void activation_machine::note_transaction() {
  if (!passivation_.has_taken_message())
    restart_.note_own_transaction();
}

void activation_machine::note_change(const actor_port& actor, bool is_awaiting) {
  assert(is_lent());
  if (!config_.restart_after_transaction || is_restarting())
    return;
  set(stale, true);
  if (!has(draining)) // It may remain from a passivation that was cancelled.
    set(forgotten, false);
  restart_.note_change(passivation_.has_taken_message()
                           ? restart_state::start_facts{}
                           : restart_state::start_facts{actor.waits_for_responses(), is_awaiting});
  if (is_restarting())
    passivation_.begin_restart();
}

bool activation_machine::holds_back(bool is_durable_response) {
  const bool was_restarting = is_restarting();
  const bool waits = restart_.holds_back(!passivation_.has_taken_message(), is_durable_response);
  if (waits && !was_restarting)
    passivation_.begin_restart();
  return waits;
}

std::optional<duration> activation_machine::limit_restart(const actor_port& actor) {
  const bool is_busy =
      actor.waits_for_responses() || has_marked_work() || passivation_.has_direct_activity();
  return is_busy && restart_.begin_limit() ? std::optional{config_.handoff_timeout} : std::nullopt;
}

bool activation_machine::allows_successor() const {
  return !is_abandoned() && is_restarting() && has_taken_last_turn_ && !has(forgotten)
         && !has(leaves_messages_unread) && turn_.recorded_type();
}

// -- for handlers ---------------------------------------------------------------------------------

bool activation_machine::allows_effects() const {
  return turn_.is_live() && phase_ != machine_phase::stopping && phase_ != machine_phase::lent;
}

const inbox_message* activation_machine::handled_message() const {
  return work_ && work_->present() != nullptr ? work_->present()->delivery.message.get() : nullptr;
}

const keyed_call* activation_machine::handled_call() const {
  return work_ && work_->present() != nullptr ? work_->present()->key.get() : nullptr;
}

bool activation_machine::checks_backlog() const {
  return handled_message() == nullptr || !work_->present()->delivery.is_retry;
}

expected<void> activation_machine::send(expected<outbox_message> message) {
  auto sent = message.and_then([&](auto& encoded) { return turn_.send(std::move(encoded)); });
  if (sent)
    return sent;
  // The retry counts if another limit is the cause.
  if (handled_message() != nullptr && checks_backlog() && sent.error().code == errc::limit_reached)
    work_->excuse(delay_reason::inbox_full);
  if (handled_message() != nullptr && sent.error().code == errc::actor_not_found)
    work_->excuse(delay_reason::no_response); // The start of a host ends it.
  turn_.fail(sent.error());
  return sent;
}

expected<call_number> activation_machine::defer(wake_time now, std::uint64_t seed) {
  return work().defer(now, seed);
}

expected<std::string> activation_machine::idempotency_key(const row_id& entity) const {
  if (handled_call() == nullptr && handled_message() == nullptr)
    return fail(errc::invalid_state,
                "only the handler of a keyed request or a durable message has an idempotency key");
  auto source = entity.type + '\0' + std::to_string(entity.key.size()) + ' ' + entity.key;
  if (const auto* call = handled_call()) {
    source += call->id;
  } else {
    const auto [position, tag] = handled_message()->id;
    source += 'm' + std::to_string(position) + ' ' + std::to_string(tag);
  }
  return hashed_key(source);
}

expected<std::string> activation_machine::read_idempotency_key(const row_id& entity) {
  auto key = idempotency_key(entity);
  if (key)
    work_->note_key_read();
  return key;
}

call_ref activation_machine::hold_call(request_number request, stored_call call,
                                       bool is_delegated) {
  return config_.has_effects() && turn_.is_live()
             ? work().hold_call(request, std::move(call), is_delegated)
             : nullptr;
}

bool activation_machine::note_blocking_call(std::shared_ptr<const blocking_call> call) {
  if (!config_.has_effects() || !turn_.is_live())
    return false;
  work().note_blocking_call(std::move(call));
  return true;
}

expected<std::optional<std::string>> activation_machine::derive_key(const row_id& entity,
                                                                    const std::string& target) {
  const auto key = idempotency_key(entity);
  if (!key)
    return std::nullopt;
  return work_->number_call(target).map([&](std::optional<unsigned> number) {
    return number ? std::optional{*key + std::to_string(*number)} : std::nullopt;
  });
}

} // namespace caf_gossip::detail
