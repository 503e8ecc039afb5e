// How an `entity_activation` is passivated, and what remains of it.
#include <algorithm>
#include <cassert>
#include <iterator>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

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

} // namespace

// -- passivation ----------------------------------------------------------------------------------

void entity_activation::passivate(const caf::strong_actor_ptr& actor,
                                  const entity_action::passivate& action,
                                  detail::execution_unit* ctx) {
  const bool drains = action.mode == passivation_mode::drain;
  if (machine_.request_passivation(action.mode, action.is_forgotten))
    compat::enqueue(
        actor, nullptr,
        caf::make_message_id(drains ? caf::message_priority::normal : caf::message_priority::high),
        caf::make_message(passivation_signal{action.mode}), ctx);
}

bool entity_activation::on_passivation(entity_body& body, passivation_mode mode) {
  auto& self = body.as_actor();
  const auto step = machine_.on_passivation(mode, actor_adapter{self, *region_});
  if (step == passivation_state::step::stay_active)
    drive(self.context(), [&](entity_core& core, time_point now) {
      (void)core.cancel_passivation(key_, now); // Otherwise another signal follows.
    });
  return step == passivation_state::step::stop && !refuses_passivation(body);
}

bool entity_activation::refuses_passivation(entity_body& body) {
  const auto& type = region_->type();
  if (!type.is_portable || type.may_use_last_message || turn().is_current())
    return false;
  const auto state = save_entity_state(body, type);
  bool stays = false;
  if (!state)
    drive(body.as_actor().context(), [&](entity_core& core, time_point now) {
      stays = core.cancel_passivation(key_, now);
      machine_.set_draining(!stays);
    });
  if (stays && !std::exchange(has_warned_, true))
    region_->reports().warn(key_,
                            state.error().text + "; the entity stays active, and cannot migrate");
  return stays;
}

void entity_activation::terminate(caf::scheduled_actor& self, caf::error reason) {
  terminating_thread_ = std::this_thread::get_id();
  actor_control::terminate(self, std::move(reason));
  terminating_thread_ = std::thread::id{};
}

void entity_activation::stop(entity_body& body, bool is_idle) {
  auto& self = body.as_actor();
  auto& reports = region_->reports();
  const auto& type = region_->type();
  if (body.waits_for_answers())
    reports.report_missed(key_, 1,
                          "it had to terminate while it was waiting for a response; a leave waits "
                          "for half of its drain (gossip.shutdown-timeout if set, otherwise "
                          "gossip.leave-timeout), a rebalance or a restart after a transaction for "
                          "handoff_timeout");
  machine_.stop();
  begin_turn();
  const auto record = decode_record(turn().committed()).value_or(entity_record{});
  const typed_bytes committed{record.type, std::string{record.state}};
  const bool is_current = turn().is_current() && turn().number() > 1 && !streaming_actor_;
  const auto signal = compat::make_element(nullptr, caf::make_message_id(), {});
  self.current_mailbox_element(signal.get());
  last_turn last;
  run_own_code([&] {
    last = take_last_turn(body, turn(), *region_, key_,
                          is_current ? committed : serialize(body).value_or(std::nullopt));
  });
  self.current_mailbox_element(nullptr);
  if (last.state
      && (first_message_ != nullptr
          || (!type.is_portable && !machine_.passivation().has_taken_input())))
    last.state = committed;
  const bool is_unremembered = machine_.is_forgotten() && turn().header().is_remembered;
  if (is_unremembered)
    turn().edit_header().is_remembered = false;
  if (is_unremembered && !is_idle)
    reports.report_missed(key_, 0, "it is no longer remembered, because running_max is reached");
  // An entity that was only read leaves no state, if the default constructor will restore it.
  const bool is_default = is_unremembered && region_->config().has_store() && type.is_portable
                          && !type.state_needs_actor && last.state && *last.state
                          && region_->defaults().is_default(*type.schema, **last.state);
  turn().prepare(last.end, [&] { return std::move(last.state); });
  if (is_default)
    turn().omit_default_record();
  if (!machine_.is_forgotten()) // Its messages migrate, also if its factory has taken all the time.
    machine_.passivation().note_delivery();
  terminate(self, {});
  finish_turn(body, {});
}

error entity_activation::abandonment_error() {
  return {errc::entity_failed, "its shard has migrated while it did not react"};
}

void entity_activation::abandon(bool is_leaving, detail::execution_unit* ctx) {
  std::unique_lock guard{mutex_};
  const bool is_complete = turn().is_current() || region_->config().tracks_changes();
  if (turn().is_closed() || machine_.is_abandoned() || (!is_complete && !is_leaving))
    return;
  machine_.abandon();
  enqueued_.release([this](const detail::unread_link& message) {
    unread_.messages.push_back(static_cast<const entity_envelope&>(message).duplicate());
  });
  turn_result result{turn().unrecorded()};
  region_->decide([&](entity_core& core, time_point now) {
    core.commit(key_, result, now);
    core.terminated(key_);
  });
  guard.unlock();
  if (!is_complete)
    region_->reports().report_dropped_states({key_}, "it did not react before its host left");
  else if (handler_thread_ != std::thread::id{})
    region_->reports().report_missed(key_, 1,
                                     "its handler did not return, so its shard has migrated with "
                                     "the state of its last finished turn");
  region_->execute(ctx);
}

// -- the end --------------------------------------------------------------------------------------

/// CAF would fail these requests, and drop the other messages.
std::vector<entity_message> entity_activation::drain_mailbox(caf::scheduled_actor& self) {
  std::vector<entity_message> unread;
  compat::drain_mailbox(self, [&](caf::mailbox_element_ptr element) {
    if (entity_envelope::in(*element) != nullptr)
      unread.push_back(entity_envelope::unwrap(std::move(element)));
    else if (element->mid.is_request())
      fail_request(element->sender, element->mid, caf::sec::request_receiver_down);
    else if (element.get() != first_message_)
      missed(*element);
  });
  return unread;
}

void entity_activation::missed(const caf::mailbox_element& element) {
  if (!is_absent_ && is_missed_silently(element))
    region_->reports().report_missed(
        key_, 1,
        "a timer or direct message arrived after the activation terminated, and "
        "was dropped; use a reminder, or send through the entity type's handle");
}

void entity_activation::ended(entity_body& body, const caf::error& reason) {
  auto& self = body.as_actor();
  const bool has_quit = !reason && actor_control::has_called_quit(self);
  const auto text = turn().failure() != nullptr ? turn().failure()->text
                    : reason                    ? render_error(self.system(), reason)
                                                : "it has no behavior, or has quit";
  if (streaming_actor_ && has_quit) { // in a stream handler
    turn().prepare(turn_end::quit, [] { return serialized_state{}; });
    commit(nullptr, self.context());
  }
  if (machine_.passivation().has_taken_input() && !turn().is_current() && !machine_.is_abandoned())
    region_->reports().report_dropped_states(
        {key_}, "it has failed, and restarts from an earlier state: " + text);
  else if (!reason && !machine_.passivation().has_taken_input() && !turn().is_deleted()
           && !machine_.is_forgotten())
    region_->reports().report_missed(
        key_, 0, "it has terminated before its first message, and keeps its state: " + text);
  if (turn().number() == 1 && turn().failure() == nullptr)
    drive(self.context(), [this](entity_core& core, time_point) { core.factory_declined(key_); });
  senders_.clear();
  close(&self, text, self.context());
}

bool entity_activation::is_unsubscribed(const entity_message& message) const {
  const auto* topic = static_cast<const entity_envelope&>(*message.payload).topic();
  const auto& topics = machine_.turn().header().topics;
  return topic != nullptr && std::ranges::find(topics, *topic) == topics.end();
}

/// A publication that was under way must not bring a deleted entity back.
bool entity_activation::close_if_unsubscribed(const entity_message& message,
                                              detail::execution_unit* ctx) {
  if (!is_unsubscribed(message) || !decode_record(turn().committed()))
    return false;
  is_absent_ = true;
  close_without_actor(ctx);
  return true;
}

void entity_activation::close_without_actor(detail::execution_unit* ctx) {
  machine_.passivation().note_delivery(); // A successor can take the messages that come meanwhile.
  close(nullptr, {}, ctx);
}

void entity_activation::failed_to_spawn(const std::string& exception, detail::execution_unit* ctx) {
  const auto reason = "the constructor of its state has thrown: " + exception;
  region_->monitor().log_exception(key_, reason);
  close(nullptr, reason, ctx);
}

void entity_activation::close(caf::scheduled_actor* self, const std::string& reason,
                              detail::execution_unit* ctx) {
  std::optional<error> rejection;
  if (!machine_.passivation().has_taken_input())
    rejection = error{errc::invalid_state,
                      "the entity " + region_->reports().printed_id(key_)
                          + " has terminated before its first message: " + reason,
                      failure_cause::handler};
  std::unique_lock guard{mutex_};
  streaming_actor_ = nullptr;
  enqueued_.clear();
  const bool expects_responses = open_requests_ > 0 && region_->config().tracks_changes();
  auto result = machine_.close(
      {errc::entity_failed, reason},
      expects_responses ? std::make_unique<held_response>(shared_from_this(), nullptr) : nullptr);
  submit(guard, result, ctx);
  region_->monitor().remove(probe_);
  auto unread = self != nullptr ? drain_mailbox(*self) : std::vector<entity_message>{};
  mailbox_.clear();
  if (machine_.is_abandoned()) { // It no longer changes, because the turn is closed.
    std::erase_if(unread, [](const auto& message) {
      return static_cast<const entity_envelope&>(*message.payload).is_released();
    });
    for (auto& message : unread)
      region_->wire().give_up(
          *entity_envelope::address(entity_envelope::addressee::region, std::move(message)),
          to_caf(
              {errc::already_stopped, region_->reports().label(key_) + abandonment_error().text}));
    return;
  }
  guard.lock();
  unread_.messages.insert(unread_.messages.begin(), std::make_move_iterator(unread.begin()),
                          std::make_move_iterator(unread.end()));
  unread_.rejection = std::move(rejection);
  guard.unlock();
  region_->drive(ctx, [&](entity_core& core, time_point) { core.terminated(key_); });
}

entity_activation::unread_messages entity_activation::take_unread() {
  const std::lock_guard guard{mutex_};
  assert(turn().is_closed() || machine_.is_abandoned());
  if (is_absent_ && !machine_.is_abandoned())
    std::erase_if(unread_.messages, [this](const auto& unread) { return is_unsubscribed(unread); });
  return std::exchange(unread_, {});
}

} // namespace caf_gossip
