#include "actors/entities/activation/activation_termination.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <caf/make_actor.hpp>
#include <caf/sec.hpp>
#include <caf/system_messages.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/activation/actor_adapter.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/activation/last_turn.hpp"
#include "actors/entities/activation/response_path.hpp"
#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "seam/actors.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// Is it a one-way message of the program, whose sender does not learn that it is dropped?
bool is_missed_silently(const caf::mailbox_element& element) {
  const auto& content = element.content();
  return element.mid.is_async() && input_kind_of(element, nullptr) == detail::input_kind::direct
         && !content.match_elements<caf::exit_msg>() && !content.match_elements<caf::down_msg>()
         && !content.match_elements<caf::timeout_msg>() && !content.match_elements<caf::error>()
         && !compat::is_stream_message(element);
}

/// The receiver of a timer, which would otherwise keep a terminated actor and its record in memory.
class weak_forwarder final : public compat::mailboxless_actor {
public:
  weak_forwarder(caf::actor_config& cfg, caf::weak_actor_ptr target)
      : compat::mailboxless_actor(cfg), target_(std::move(target)) {}

  static caf::strong_actor_ptr to(caf::scheduled_actor& target) {
    auto& sys = target.home_system();
    caf::actor_config cfg;
    return caf::make_actor<weak_forwarder, caf::strong_actor_ptr>(
        sys.next_actor_id(), sys.node(), &sys, cfg, caf::weak_actor_ptr{target.ctrl()});
  }

private:
  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) override {
    if (const auto target = target_.lock())
      target->enqueue(std::move(element), ctx);
  }

  const caf::weak_actor_ptr target_;
};

} // namespace

// -- passivation ----------------------------------------------------------------------------------

void activation_termination::passivate(const caf::strong_actor_ptr& actor,
                                       const entity_action::passivate& action,
                                       detail::execution_unit* ctx) {
  const bool drains = action.mode == passivation_mode::drain;
  if (machine_.request_passivation(action.mode, action.is_forgotten))
    compat::enqueue(
        actor, nullptr,
        caf::make_message_id(drains ? caf::message_priority::normal : caf::message_priority::high),
        caf::make_message(passivation_signal{action.mode}), ctx);
}

bool activation_termination::on_passivation(entity_body& body, passivation_mode mode) {
  auto& self = body.as_actor();
  const auto step = machine_.on_passivation(mode, actor_adapter{self, region_});
  if (step == passivation_state::step::stay_active)
    activation_.drive(self.context(), [&](entity_core& core, time_point now) {
      (void)core.cancel_passivation(activation_.key(), now); // Otherwise another signal follows.
    });
  if (step != passivation_state::step::stop || refuses_passivation(body))
    return false;
  stop(body, mode == passivation_mode::if_idle);
  return true;
}

void activation_termination::resume_passivation(entity_body& body, bool has_skipped) {
  auto& self = body.as_actor();
  if (machine_.has_marked_work() && self.alive()) {
    if (const auto grace = machine_.begin_grace())
      compat::tell_after(caf::strong_actor_ptr{self.ctrl()}, *grace,
                         durable_signal{nullptr, false, &detail::activation_machine::end_grace});
    return;
  }
  if (machine_.passivation().take_request() && self.alive() && !refuses_passivation(body)) {
    machine_.forget();
    stop(body, true);
  }
  // CAF 0.17 notices the end of an actor that has skipped a message only if another one arrives.
  if (machine_.passivation().take_deferred_signal() || (has_skipped && !self.alive())) {
    // Messages that have waited for a response come first, and those that it has sent to itself.
    compat::enqueue(&self, nullptr, caf::make_message_id(), caf::make_message(passivation_signal{}),
                    nullptr);
  }
}

void activation_termination::limit_restart(caf::scheduled_actor& self) {
  if (const auto limit = machine_.limit_restart(actor_adapter{self, region_}))
    compat::tell_after(weak_forwarder::to(self), *limit,
                       passivation_signal{passivation_mode::at_once});
}

bool activation_termination::refuses_passivation(entity_body& body) {
  const auto& type = region_.type();
  if (!type.is_portable || type.may_use_last_message || turn().is_current())
    return false;
  const auto state = save_entity_state(body, type);
  bool stays = false;
  if (!state)
    activation_.drive(body.as_actor().context(), [&](entity_core& core, time_point now) {
      stays = core.cancel_passivation(activation_.key(), now);
      machine_.set_draining(!stays);
    });
  if (stays && !std::exchange(has_warned_, true))
    region_.reports().warn(activation_.key(),
                           state.error().text + "; the entity stays active, and cannot migrate");
  return stays;
}

void activation_termination::terminate(caf::scheduled_actor& self, caf::error reason) {
  terminating_thread_ = std::this_thread::get_id();
  actor_control::terminate(self, std::move(reason));
  terminating_thread_ = std::thread::id{};
}

void activation_termination::stop(entity_body& body, bool is_idle) {
  auto& self = body.as_actor();
  auto& reports = region_.reports();
  const auto& type = region_.type();
  if (body.waits_for_answers())
    reports.report_missed(activation_.key(), 1,
                          "it had to terminate while it was waiting for a response; a leave waits "
                          "for half of its drain (gossip.shutdown-timeout if set, otherwise "
                          "gossip.leave-timeout), a rebalance or a restart after a transaction for "
                          "handoff_timeout");
  machine_.stop();
  activation_.begin_turn();
  const auto record = decode_record(turn().committed()).value_or(entity_record{});
  const typed_bytes committed{record.type, std::string{record.state}};
  const bool is_current = turn().is_current() && turn().number() > 1 && !activation_.has_streams();
  const auto signal = compat::make_element(nullptr, caf::make_message_id(), {});
  self.current_mailbox_element(signal.get());
  last_turn last;
  activation_.run_own_code([&] {
    last = take_last_turn(body, turn(), region_, activation_.key(),
                          is_current ? committed
                                     : activation_.state().serialize(body).value_or(std::nullopt));
  });
  self.current_mailbox_element(nullptr);
  if (last.state
      && (activation_.state().is_restoring()
          || (!type.is_portable && !machine_.passivation().has_taken_input())))
    last.state = committed;
  const bool is_unremembered = machine_.is_forgotten() && turn().header().is_remembered;
  if (is_unremembered)
    turn().edit_header().is_remembered = false;
  if (is_unremembered && !is_idle)
    reports.report_missed(activation_.key(), 0,
                          "it is no longer remembered, because running_max is reached");
  // An entity that was only read leaves no state, if the default constructor will restore it.
  const bool is_default = is_unremembered && region_.config().has_store() && type.is_portable
                          && !type.state_needs_actor && last.state && *last.state
                          && region_.defaults().is_default(*type.schema, **last.state);
  turn().prepare(last.end, [&] { return std::move(last.state); });
  if (is_default)
    turn().omit_default_record();
  if (!machine_.is_forgotten()) // Its messages migrate, also if its factory has taken all the time.
    machine_.passivation().note_delivery();
  terminate(self, {});
  activation_.finish_turn(body, {});
}

error activation_termination::abandonment_error() {
  return {errc::entity_failed, "its shard has migrated while it did not react"};
}

void activation_termination::abandon(bool is_leaving, detail::execution_unit* ctx) {
  auto guard = activation_.lock();
  const bool is_complete = turn().is_current() || region_.config().tracks_changes();
  if (turn().is_closed() || machine_.is_abandoned() || (!is_complete && !is_leaving))
    return;
  machine_.abandon();
  activation_.mailbox().release_copies();
  turn_result result{turn().unrecorded()};
  region_.decide([&](entity_core& core, time_point now) {
    core.commit(activation_.key(), result, now);
    core.terminated(activation_.key());
  });
  guard.unlock();
  if (!is_complete)
    region_.reports().report_dropped_states({activation_.key()},
                                            "it did not react before its host left");
  else if (activation_.is_in_turn())
    region_.reports().report_missed(activation_.key(), 1,
                                    "its handler did not return, so its shard has migrated with "
                                    "the state of its last finished turn");
  region_.execute(ctx);
}

// -- the end --------------------------------------------------------------------------------------

/// CAF would fail these requests, and drop the other messages.
std::vector<entity_message> activation_termination::drain_mailbox(caf::scheduled_actor& self) {
  std::vector<entity_message> unread;
  compat::drain_mailbox(self, [&](caf::mailbox_element_ptr element) {
    if (entity_envelope::in(*element) != nullptr)
      unread.push_back(entity_envelope::unwrap(std::move(element)));
    else if (element->mid.is_request())
      fail_request(element->sender, element->mid, caf::sec::request_receiver_down);
    else if (!activation_.state().is_first_message(*element))
      missed(*element);
  });
  return unread;
}

void activation_termination::missed(const caf::mailbox_element& element) {
  if (!is_absent_ && is_missed_silently(element))
    region_.reports().report_missed(
        activation_.key(), 1,
        "a timer or direct message arrived after the activation terminated, and "
        "was dropped; use a reminder, or send through the entity type's handle");
}

void activation_termination::ended(entity_body& body, const caf::error& reason) {
  auto& self = body.as_actor();
  const bool has_quit = !reason && actor_control::has_called_quit(self);
  const auto text = turn().failure() != nullptr ? turn().failure()->text
                    : reason                    ? render_error(self.system(), reason)
                                                : "it has no behavior, or has quit";
  if (activation_.has_streams() && has_quit) { // in a stream handler
    turn().prepare(turn_end::quit, [] { return serialized_state{}; });
    activation_.commit(nullptr, self.context());
  }
  if (machine_.passivation().has_taken_input() && !turn().is_current() && !machine_.is_abandoned())
    region_.reports().report_dropped_states(
        {activation_.key()}, "it has failed, and restarts from an earlier state: " + text);
  else if (!reason && !machine_.passivation().has_taken_input() && !turn().is_deleted()
           && !machine_.is_forgotten())
    region_.reports().report_missed(
        activation_.key(), 0,
        "it has terminated before its first message, and keeps its state: " + text);
  if (turn().number() == 1 && turn().failure() == nullptr)
    activation_.drive(self.context(), [this](entity_core& core, time_point) {
      core.factory_declined(activation_.key());
    });
  close(&self, text, self.context());
}

bool activation_termination::is_unsubscribed(const entity_message& message) const {
  const auto* topic = static_cast<const entity_envelope&>(*message.payload).topic();
  const auto& topics = turn().header().topics;
  return topic != nullptr && std::ranges::find(topics, *topic) == topics.end();
}

/// A publication that was under way must not bring a deleted entity back.
bool activation_termination::close_if_unsubscribed(const entity_message& message,
                                                   detail::execution_unit* ctx) {
  if (!is_unsubscribed(message) || !decode_record(turn().committed()))
    return false;
  is_absent_ = true;
  close_without_actor(ctx);
  return true;
}

void activation_termination::close_without_actor(detail::execution_unit* ctx) {
  machine_.passivation().note_delivery(); // A successor can take the messages that come meanwhile.
  close(nullptr, {}, ctx);
}

void activation_termination::failed_to_spawn(const std::string& exception,
                                             detail::execution_unit* ctx) {
  const auto reason = "the constructor of its state has thrown: " + exception;
  region_.monitor().log_exception(activation_.key(), reason);
  close(nullptr, reason, ctx);
}

void activation_termination::close(caf::scheduled_actor* self, const std::string& reason,
                                   detail::execution_unit* ctx) {
  std::optional<error> rejection;
  if (!machine_.passivation().has_taken_input())
    rejection = error{errc::invalid_state,
                      "the entity " + region_.reports().printed_id(activation_.key())
                          + " has terminated before its first message: " + reason,
                      failure_cause::handler};
  activation_.close_turn({errc::entity_failed, reason}, ctx);
  auto unread = self != nullptr ? drain_mailbox(*self) : std::vector<entity_message>{};
  if (machine_.is_abandoned()) { // It no longer changes, because the turn is closed.
    activation_.mailbox().close({});
    std::erase_if(unread, [](const auto& message) {
      return static_cast<const entity_envelope&>(*message.payload).is_released();
    });
    for (auto& message : unread)
      region_.wire().give_up(
          *entity_envelope::address(entity_envelope::addressee::region, std::move(message)),
          to_caf({errc::already_stopped,
                  region_.reports().label(activation_.key()) + abandonment_error().text}));
    return;
  }
  activation_.mailbox().close({std::move(unread), std::move(rejection)});
  region_.drive(ctx, [&](entity_core& core, time_point) { core.terminated(activation_.key()); });
}

activation_mailbox::unread_messages activation_termination::take_unread() {
  auto unread = activation_.mailbox().take_unread();
  if (is_absent_ && !machine_.is_abandoned())
    std::erase_if(unread.messages,
                  [this](const auto& message) { return is_unsubscribed(message); });
  return unread;
}

std::shared_ptr<hosted_activation> activation_termination::make_successor() {
  const auto guard = activation_.lock();
  if (!machine_.allows_successor())
    return nullptr;
  auto successor = std::make_shared<entity_activation>(
      region_.shared_from_this(), activation_.key(), turn().committed(), nullptr);
  successor->turn().take_items(turn());
  return successor;
}

} // namespace caf_gossip
