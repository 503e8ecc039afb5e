#include "actors/entities/activation/actor_renewal.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <utility>

#include <caf/system_messages.hpp>

#include "actors/cluster/time/observed_clock.hpp"
#include "actors/entities/activation/actor_adapter.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/timer_admission.hpp"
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

bool sees_timers(caf::actor_control_block& self) {
  return dynamic_cast<observed_clock*>(&self.home_system->clock()) != nullptr
         && sees_timer_messages(self);
}

/// Gives the actor an input that runs no handler.
void send_empty_input(const caf::strong_actor_ptr& actor, detail::execution_unit* ctx) {
  compat::enqueue(actor, nullptr, caf::make_message_id(), caf::make_message(wakeup_signal{no_wake}),
                  ctx);
}

} // namespace

/// Shared by the actors that have replaced each other.
struct actor_renewal::lineage {
  std::mutex mutex;
  caf::weak_actor_ptr newest;
  struct inherited_message {
    /// The replaced actor has sent it.
    bool is_own = false;
    /// It may go back to a factory, although `factory_effects` does not track it.
    bool is_doubtful = false;
    bool was_inert = false;
  };
  /// In the newest actor's mailbox.
  std::map<const caf::mailbox_element*, inherited_message> inherited;
};

caf::actor_control_block* observing_actor() {
  auto* const activation = entity_activation::running();
  return activation != nullptr && activation->renewal().is_enabled() ? activation->renewal().actor()
                                                                     : nullptr;
}

std::optional<time_point> admit_entity_timer(time_point due, const caf::strong_actor_ptr& receiver,
                                             const caf::mailbox_element& element,
                                             std::shared_ptr<detail::revocable_timer> handle) {
  if (!receiver || receiver.get() != observing_actor())
    return due;
  return entity_activation::running()->renewal().effects().admit_timer(*receiver->home_system, due,
                                                                       element, std::move(handle));
}

// -- the behavior ---------------------------------------------------------------------------------

void actor_renewal::begin_factory(caf::scheduled_actor& self) {
  actor_ = self.ctrl();
  is_enabled_ = activation_.region().config().has_effects();
  is_in_factory_ = true;
  if (is_enabled_)
    effects_.begin_factory(self);
  ties_ = count_ties(self);
}

void actor_renewal::end_factory(caf::scheduled_actor& self) {
  is_in_factory_ = false;
  is_inert_ = is_inert_ && count_ties(self) <= ties_;
  if (refresh_.is_fresh())
    factory_requests_ = actor_control::checkpoint_of(self).last_request;
  effects_.end_turn(self, nullptr);
}

void actor_renewal::note_change(caf::scheduled_actor& self) {
  refresh_.note_change();
  has_rerun_failed_ = false;
  // The receiver of a request may have called the transaction for the factory.
  const bool may_loop =
      effects_.note_change() || (lineage_ && factory_requests_ > 0 && !has_served_);
  if (activation_.region().config().remember && !may_loop) { // It runs without a message.
    is_eager_ = true;
    send_empty_input(self.ctrl(), self.context());
  }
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
  if (kind == direct && effects_.has_ended(element)) {
    if (effects_.is_starting())
      return verdict::skip;
    if (!effects_.is_cancelled(element))
      activation_.missed(element);
    effects_.forget(element);
    return verdict::drop;
  }
  has_served_ |= kind == request;
  if (is_marker)
    refresh_.wake(activation_.region().now());
  const bool needs_behavior = is_marker ? is_eager_ || refresh_.is_waiting()
                                        : kind == request || kind == wakeup || kind == durable
                                              || kind == suspect
                                              || (kind == direct && !is_bound_to_actor(element))
                                              || (kind == deletion && refresh_.is_waiting());
  if (!refresh_.is_fresh() && needs_behavior && !effects_.belongs_to_start(element)
      && activation_.machine().phase() == detail::machine_phase::serving
      && activation_.turn().is_live() && !actor_control::is_awaiting(self)
      && !actor_control::has_called_quit(self))
    if (const auto next = refresh(body, open_requests);
        next != verdict::run && (next != verdict::skip || !is_marker))
      return next;
  effects_.begin_turn(self, element);
  return verdict::run;
}

void actor_renewal::end_input(caf::scheduled_actor& self, const caf::mailbox_element* consumed) {
  effects_.end_turn(self, consumed);
  if (retired_.empty())
    return;
  // A continuation of an earlier behavior may have brought that behavior back.
  if (consumed != nullptr && consumed->mid.is_response()
      && actor_control::checkpoint_of(self).behavior != factory_behavior_)
    refresh_.note_change();
  std::erase_if(retired_, [&](const retired_behavior& retired) {
    return !actor_control::has_continuation(
        self, [&](auto request) { return request > retired.after && request <= retired.last; });
  });
}

actor_renewal::verdict actor_renewal::refresh(entity_body& body, int open_requests) {
  using step = detail::behavior_refresh::step;
  auto& self = body.as_actor();
  const bool has_marks = activation_.turn().has_open_work();
  const auto now = activation_.region().now();
  const detail::refresh_facts facts{
      .has_open_work =
          has_marks || open_requests > 0 || body.waits_for_answers() || has_flows(self),
      .has_continuations = actor_control::has_continuation(
          self, [&](auto request) { return has_marks || !effects_.is_from_factory(request); }),
      .may_rerun_factory = !has_rerun_failed_ && factory_behavior_ != nullptr
                           && actor_control::checkpoint_of(self).behavior == factory_behavior_
                           && !effects_.has_open_requests() && !effects_.calls_transactions()
                           && (is_inert_ || sees_timers(*actor_)),
      .is_inert = is_inert_,
      .handoff_timeout = activation_.region().config().handoff_timeout};
  switch (refresh_.next(facts, now)) {
    case step::restart:
      if (effects_.has_handler_monitors(self))
        activation_.reports().report_missed(
            activation_.key(), 0,
            "it restarts after a transaction, which ends any monitor, link or run_delayed_weak "
            "of its handlers; start them in the factory, from the state");
      if (!lineage_)
        lineage_ = std::make_shared<lineage>();
      is_restarting_ = true;
      interrupts_work_ = has_marks || open_requests > 0 || facts.has_continuations;
      send_empty_input(self.ctrl(), self.context());
      return verdict::restart;
    case step::rerun_factory:
      return verdict::rerun_factory;
    case step::start_waiting:
      compat::tell_after(caf::strong_actor_ptr{self.ctrl()},
                         std::max<duration>(refresh_.deadline() - now, {}), wakeup_signal{no_wake});
      [[fallthrough]];
    case step::wait:
      return verdict::skip;
    case step::run:
      break;
  }
  return verdict::run;
}

void actor_renewal::rerun_factory(entity_body& body, const std::function<void()>& prepare) {
  auto& self = body.as_actor();
  auto& turn = activation_.turn();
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
  if (!turn.keeps_baseline()
      || actor_control::checkpoint_of(self).last_request > previous.last + factory_requests_)
    turn.fail(
        {errc::entity_failed,
         "after a transaction, its factory has made a change or a request beside open requests"});
  if (!made && !self.bhvr_stack().empty()) // The factory has called `become`.
    made = self.bhvr_stack().back();
  has_rerun_failed_ = turn.failure() != nullptr || !made
                      || made.as_behavior_impl() == previous.behavior.as_behavior_impl();
  self.do_become(has_rerun_failed_ ? previous.behavior : made, true);
  factory_behavior_ = actor_control::checkpoint_of(self).behavior;
  if (has_rerun_failed_)
    refresh_.note_change();
  else
    retired_.push_back(std::move(previous));
}

// -- the successor --------------------------------------------------------------------------------

void actor_renewal::hand_over(actor_renewal& successor, const caf::strong_actor_ptr& actor) {
  successor.lineage_ = lineage_;
  successor.effects_.succeed(effects_);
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
  if (!is_restarting_ || input_kind_of(*element, nullptr) != detail::input_kind::direct)
    return;
  std::unique_lock guard{lineage_->mutex};
  if (!is_replaced_) { // The lock ensures that `pass_mailbox` finds the message.
    auto& self = static_cast<caf::scheduled_actor&>(*actor_->get());
    if (element->mid.is_async() && !self.mailbox().closed())
      self.caf::scheduled_actor::enqueue(std::move(element), nullptr);
    return;
  }
  const auto newest = lineage_->newest.lock();
  // The newest actor may have terminated, and be about to get a successor.
  const bool is_open =
      newest && !static_cast<caf::scheduled_actor&>(*newest->get()).mailbox().closed();
  guard.unlock();
  if (is_open && pass_on(*element, false))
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
  const bool is_doubtful = !was_in_mailbox || !sees_timers(*actor_);
  const std::lock_guard guard{lineage_->mutex};
  lineage_->inherited.try_emplace(&element,
                                  lineage::inherited_message{is_own, is_doubtful, is_inert_});
  return true;
}

bool actor_renewal::accept(caf::scheduled_actor& self, caf::mailbox_element& element) {
  std::unique_lock guard{lineage_->mutex};
  const auto entry = lineage_->inherited.extract(&element);
  guard.unlock();
  if (!entry)
    return true;
  const auto& message = entry.mapped();
  if (message.is_doubtful && !(message.was_inert && is_inert_) && !effects_.is_tracked(element)) {
    activation_.missed(element);
    return false;
  }
  if (message.is_own)
    element.sender = self.ctrl();
  return true;
}

} // namespace caf_gossip
