#include "actors/entities/activation/actor_renewal.hpp"

#include <map>
#include <mutex>
#include <typeinfo>
#include <utility>

#include <caf/system_messages.hpp>

#include "actors/ending.hpp"
#include "actors/entities/activation/actor_adapter.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "seam/actors.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

std::size_t count_ties(caf::scheduled_actor& self) {
  return self.ctrl()->strong_refs + self.ctrl()->weak_refs
         + actor_control::checkpoint_of(self).last_request;
}

bool is_bound_to_actor(const caf::mailbox_element& element) {
  return compat::is_stream_message(element) || compat::is_action(element);
}

/// CAF 1.x reveals its flows only by keeping an actor without a behavior alive.
bool has_flows(caf::scheduled_actor& self) {
  std::vector<caf::behavior> behaviors;
  auto& stack = self.bhvr_stack();
  for (; !stack.empty(); stack.pop_back())
    behaviors.push_back(stack.back());
  const bool is_alive = self.alive();
  for (; !behaviors.empty(); behaviors.pop_back())
    stack.push_back(std::move(behaviors.back()));
  return is_alive;
}

bool have_same_handlers(const caf::behavior& left, const caf::behavior& right) {
  const auto& first = *left.as_behavior_impl();
  const auto& second = *right.as_behavior_impl();
  return typeid(first) == typeid(second);
}

/// Gives the actor an input that runs no handler.
void send_empty_input(const caf::strong_actor_ptr& actor, compat::execution_unit* ctx) {
  compat::enqueue(actor, nullptr, caf::make_message_id(), caf::make_message(wakeup_signal{no_wake}),
                  ctx);
}

} // namespace

/// Shared by the actors that have replaced each other.
struct actor_renewal::lineage {
  std::mutex mutex;
  caf::weak_actor_ptr newest;
  /// The inherited timers in its mailbox, and whether their actor was their sender.
  std::map<const caf::mailbox_element*, bool> timers;
};

// -- the behavior ---------------------------------------------------------------------------------

void actor_renewal::begin_factory(caf::scheduled_actor& self) {
  actor_ = self.ctrl();
  is_in_factory_ = true;
  ties_ = count_ties(self);
}

void actor_renewal::end_factory(caf::scheduled_actor& self) {
  is_in_factory_ = false;
  is_inert_ = count_ties(self) <= ties_;
}

void actor_renewal::note_change(caf::scheduled_actor& self) {
  refresh_.note_change();
  has_rerun_failed_ = false;
  if (is_inert_ && activation_.region().config().remember) // It is meant to run without a message.
    send_empty_input(self.ctrl(), self.context());
}

actor_renewal::verdict actor_renewal::check(entity_body& body, caf::mailbox_element& element,
                                            detail::input_kind kind, int open_requests) {
  using enum detail::input_kind;
  auto& self = body.as_actor();
  if (factory_behavior_ == nullptr)
    factory_behavior_ = actor_control::checkpoint_of(self).behavior;
  if (refresh_.is_waiting() && !element.mid.is_urgent_message())
    compat::retry_urgent_messages(self);
  const bool is_marker =
      kind == wakeup && element.content().get_as<wakeup_signal>(0).now == no_wake;
  // CAF 0.17 terminates an actor only after it has consumed a message.
  if (is_restarting_)
    return is_marker ? verdict::drop : verdict::skip;
  if (kind == direct && lineage_ && !accept(self, element))
    return verdict::drop;
  const bool needs_behavior = kind == request || kind == wakeup || kind == durable
                              || kind == suspect || (kind == direct && !is_bound_to_actor(element))
                              || (kind == deletion && refresh_.is_waiting());
  if (refresh_.is_fresh() || !needs_behavior
      || activation_.machine().phase() != detail::machine_phase::serving
      || !activation_.turn().is_live() || actor_control::is_awaiting(self)
      || actor_control::has_called_quit(self))
    return verdict::run;
  return refresh(body, open_requests);
}

actor_renewal::verdict actor_renewal::refresh(entity_body& body, int open_requests) {
  using step = detail::behavior_refresh::step;
  auto& self = body.as_actor();
  std::erase_if(retired_, [&](const retired_behavior& retired) {
    return !actor_control::has_continuation(
        self, [&](auto request) { return request > retired.after && request <= retired.last; });
  });
  detail::refresh_facts facts{.is_inert = is_inert_};
  facts.has_continuations = body.waits_for_answers();
  facts.has_other_work = open_requests > 0 || activation_.turn().has_open_work() || has_flows(self);
  facts.may_rerun_factory = !has_rerun_failed_ && factory_behavior_ != nullptr
                            && actor_control::checkpoint_of(self).behavior == factory_behavior_;
  switch (refresh_.next(facts, activation_.region().now())) {
    case step::restart:
      is_restarting_ = true;
      send_empty_input(self.ctrl(), self.context());
      return verdict::restart;
    case step::rerun_factory:
      return verdict::rerun_factory;
    case step::start_waiting:
      compat::tell_after(caf::strong_actor_ptr{self.ctrl()}, detail::behavior_refresh::wait_max,
                         wakeup_signal{no_wake});
      [[fallthrough]];
    case step::wait:
      return verdict::skip;
    case step::report_and_run:
      report_stale();
      break;
    case step::run:
      break;
  }
  return verdict::run;
}

void actor_renewal::rerun_factory(entity_body& body, const std::function<void()>& prepare) {
  auto& self = body.as_actor();
  auto& turn = activation_.turn();
  const bool keeps_promise =
      keeps_promise_
      || std::cmp_greater(turn.work().at_risk(), actor_control::count_continuations(self));
  retired_behavior previous{self.bhvr_stack().back(), retired_.empty() ? 0 : retired_.back().last,
                            actor_control::checkpoint_of(self).last_request};
  caf::behavior made;
  begin_factory(self);
  if (const auto thrown = thrown_by([&] { made = body.run_factory(); });
      thrown || actor_control::has_called_quit(self))
    turn.fail({errc::entity_failed,
               "after a transaction, its factory has " + (thrown ? "thrown: " + *thrown : "quit")});
  is_in_factory_ = false;
  prepare();
  if (actor_control::has_called_quit(self))
    return;
  if (!turn.keeps_baseline() || actor_control::checkpoint_of(self).last_request != previous.last)
    turn.fail(
        {errc::entity_failed,
         "after a transaction, its factory has made a change or a request beside open requests"});
  if (!made && !self.bhvr_stack().empty()) // The factory has called `become`.
    made = self.bhvr_stack().back();
  // The captured variables may hold the promise.
  has_rerun_failed_ = turn.failure() != nullptr || !made
                      || (keeps_promise && have_same_handlers(made, previous.behavior));
  self.do_become(has_rerun_failed_ ? previous.behavior : made, true);
  factory_behavior_ = actor_control::checkpoint_of(self).behavior;
  if (has_rerun_failed_)
    refresh_.note_change();
  else
    retired_.push_back(std::move(previous));
}

void actor_renewal::report_stale() {
  if (refresh_.note_report())
    activation_.reports().report_missed(
        activation_.key(), 0,
        "a transaction has changed its state, but a message meets its earlier behavior, because a "
        "restart would lose a continuation, a promise or a timer; read the state in each handler, "
        "or use request_durable, reply_token and reminders");
}

// -- the successor --------------------------------------------------------------------------------

void actor_renewal::hand_over(actor_renewal& successor, const caf::strong_actor_ptr& actor) {
  if (!lineage_)
    lineage_ = std::make_shared<lineage>();
  successor.lineage_ = lineage_;
  const std::lock_guard guard{lineage_->mutex};
  lineage_->newest.reset(actor.get());
  is_replaced_ = true;
}

void actor_renewal::pass_mailbox(caf::scheduled_actor& self, entity_activation& successor,
                                 const caf::strong_actor_ptr& actor) {
  compat::drain_mailbox(self, [&](caf::mailbox_element_ptr element) {
    auto* const envelope = entity_envelope::in(*element);
    const auto kind = input_kind_of(*element, envelope);
    if (envelope != nullptr)
      successor.deliver(actor, entity_envelope::unwrap(std::move(element)), self.context());
    else if (kind == detail::input_kind::direct
                 ? pass_on(*element, true)
                 : kind != detail::input_kind::response && kind != detail::input_kind::late_result)
      actor->enqueue(std::move(element), self.context());
    else
      activation_.missed(*element);
  });
  send_empty_input(actor, self.context());
}

void actor_renewal::redirect(caf::mailbox_element_ptr& element) {
  if (!is_replaced_ || input_kind_of(*element, nullptr) != detail::input_kind::direct)
    return;
  std::unique_lock guard{lineage_->mutex};
  const auto newest = lineage_->newest.lock();
  guard.unlock();
  if (newest && !has_ended(*newest->get()) && pass_on(*element, false))
    newest->enqueue(std::move(element), nullptr);
}

bool actor_renewal::pass_on(const caf::mailbox_element& element, bool was_in_mailbox) {
  const bool is_own = element.sender.get() == actor_;
  if (element.mid.is_request())
    return true;
  if (element.content().match_elements<caf::timeout_msg>() || is_bound_to_actor(element))
    return false;
  if (was_in_mailbox && element.sender && !is_own)
    return true;
  const std::lock_guard guard{lineage_->mutex};
  lineage_->timers.try_emplace(&element, is_own);
  return true;
}

bool actor_renewal::accept(caf::scheduled_actor& self, caf::mailbox_element& element) {
  std::unique_lock guard{lineage_->mutex};
  const auto timer = lineage_->timers.extract(&element);
  guard.unlock();
  if (timer && !is_inert_)
    activation_.missed(element);
  else if (timer && timer.mapped())
    element.sender = self.ctrl();
  return !timer || is_inert_;
}

} // namespace caf_gossip
