// How an `entity_activation` consumes, retries and returns durable messages.
#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include <caf/sec.hpp>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/error.hpp"
#include "actors/serialization/stored_messages.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

/// One call of the handler of a durable message. It gets the result, from any thread.
class entity_activation::durable_attempt final : public compat::response_stage {
public:
  durable_attempt(caf::actor_config& cfg, std::shared_ptr<entity_activation> activation,
                  caf::actor_control_block* receiver, std::shared_ptr<const inbox_message> handled)
      : compat::response_stage(cfg),
        message(std::move(handled)),
        activation_(std::move(activation)),
        receiver_(receiver) {}

  [[nodiscard]] static durable_attempt& from(const caf::strong_actor_ptr& stage) {
    return *static_cast<durable_attempt*>(stage->get());
  }

  const std::shared_ptr<const inbox_message> message;
  /// Written once, before the actor reads it.
  caf::error refusal;
  /// The message has left the inbox, and was not returned. Only the actor writes it.
  bool is_consumed = false;

private:
  /// A promise that another thread delivers passes a stale execution unit.
  void on_response(caf::mailbox_element_ptr result, compat::execution_unit*) override {
    if (has_result_.exchange(true) || !result->content().match_elements<caf::error>())
      return;
    const auto& failure = result->content().get_as<caf::error>(0);
    if (!failure || compat::is_broken_promise(failure))
      return;
    refusal = failure;
    if (activation_->is_in_handler())
      activation_->return_refused(*this);
    else if (const auto receiver = receiver_.lock())
      compat::enqueue(receiver, nullptr, caf::make_message_id(),
                      caf::make_message(durable_signal{nullptr, false, ctrl()}), nullptr);
  }

  void on_destroy() override {
    if (refusal && is_consumed)
      activation_->region_->reports().report_missed(
          activation_->key_, 1,
          "a durable message was refused too late to return it; refuse it before the first change: "
              + from_caf(refusal).text);
  }

  const std::shared_ptr<entity_activation> activation_;
  const caf::weak_actor_ptr receiver_;
  std::atomic<bool> has_result_ = false;
};

void entity_activation::retry_durable(const std::string& reason) {
  turn_.fail({errc::entity_failed, "a durable message failed: " + reason});
}

void entity_activation::retry_unknown(const std::string& reason) {
  // A program need not handle `returned`, so no later release can be expected to end the wait.
  // `attempt` is set once the message is decoded.
  if (!durable_->attempt || !is_returned(durable_->delivery.message->payload))
    durable_->handling.excuse(detail::delay_reason::unknown_message);
  retry_durable(reason);
}

bool entity_activation::durable_must_wait(caf::scheduled_actor& self,
                                          const caf::mailbox_element& element) {
  if (element.mid.is_response()) {
    if (!durable_->delivery.is_suspect)
      return false;
    if (actor_control::awaits_other(self, element.mid))
      return true;
  } else {
    const auto& signal = element.content().get_as<durable_signal>(0);
    const bool is_busy = leaves_messages_unread_ || first_message_ != nullptr || !turn_.is_live()
                         || actor_control::has_called_quit(self)
                         || actor_control::is_awaiting(self);
    if (!signal.is_suspect || !signal.message)
      return is_busy;
    if (is_busy) {
      return_permit(self.context());
      return true;
    }
  }
  if (permit_ == turn_permit::returned) {
    permit_ = turn_permit::requested;
    drive(self.context(),
          [this](entity_core& core, time_point now) { core.durable_continues(key_, now); });
  }
  return permit_ != turn_permit::granted;
}

bool entity_activation::take_permit(caf::scheduled_actor& self,
                                    const caf::mailbox_element& element) {
  if (!element.content().match_elements<durable_signal>())
    return false;
  if (const auto& signal = element.content().get_as<durable_signal>(0);
      !signal.is_suspect || signal.message)
    return false;
  permit_ = turn_permit::granted;
  compat::retry_urgent_messages(self);
  return true;
}

void entity_activation::return_permit(compat::execution_unit* ctx) {
  if (permit_ != turn_permit::granted)
    return;
  permit_ = turn_permit::returned;
  drive(ctx, [this](entity_core& core, time_point now) { core.durable_awaits(key_, now); });
}

void entity_activation::begin_continuation(const caf::scheduled_actor& self,
                                           const caf::mailbox_element& response) {
  const auto request = actor_control::number_of(response.mid);
  durable_->turn = turn_.number();
  durable_->handling.begin_continuation(request);
  // A timeout can still arrive after the response.
  if (!response.content().match_elements<caf::error>()
      || !actor_control::has_continuation(self,
                                          [&](std::uint64_t open) { return open == request; }))
    return;
  const auto& failure = response.content().get_as<caf::error>(0);
  const auto code = from_caf(failure).code;
  if (failure == caf::sec::unexpected_message || code == errc::wrong_interface)
    durable_->handling.excuse(detail::delay_reason::unknown_message);
  else if (code != errc::application_error && code != errc::entity_failed
           && code != errc::invalid_argument
           && (code != errc::invalid_state || not_delivered(failure)))
    durable_->handling.excuse(detail::delay_reason::no_response);
}

/// Otherwise the factory's changes, or the new order of a reloaded hash table, would count as a
/// change by the message.
bool entity_activation::commit_baseline(entity_body& body) {
  if (!std::exchange(needs_baseline_, false) || turn_.failure() != nullptr)
    return true;
  begin_turn(false, nullptr);
  turn_.prepare(turn_end::returned, [&] { return serialize(body); });
  if (turn_.failure() == nullptr)
    finish_turn(body, {});
  return turn_.is_live();
}

void entity_activation::on_durable(entity_body& body, caf::mailbox_element& signal,
                                   invocation& call) {
  auto& self = body.as_actor();
  const auto& delivery = signal.content().get_as<durable_signal>(0);
  if (delivery.refused)
    return return_refused(durable_attempt::from(delivery.refused));
  if (!delivery.message) // A permit for an attempt that has ended.
    return;
  passivation_.note_delivery();
  passivation_.note_activity(false);
  durable_ = std::make_unique<unconsumed_message>(
      unconsumed_message{delivery, detail::durable_handling{delivery.message->id}, turn_.number()});
  auto message = decode_durable(self.system(), delivery.message->payload);
  if (!message && message.error().code == errc::wrong_interface)
    return retry_unknown(message.error().text);
  if (!message)
    return retry_durable(message.error().text);
  const auto element = compat::make_element(nullptr, caf::make_message_id(), std::move(*message));
  durable_->attempt = compat::push_stage<durable_attempt>(
      self.system(), *element, shared_from_this(), self.ctrl(), delivery.message);
  note_decoded(*element);
  call.message = element.get();
  invocation_ = &call;
  call_handler(body, *element, call);
  invocation_ = nullptr;
  self.current_mailbox_element(&signal);
  // A skipped message would block the other senders.
  if (std::exchange(call.result, caf::invoke_message_result::consumed)
      != caf::invoke_message_result::consumed)
    retry_unknown("no handler matches it");
}

void entity_activation::return_refused(durable_attempt& attempt) {
  const bool is_open = durable_ && durable_->attempt == attempt.ctrl();
  const auto& sender = attempt.message->sender;
  const auto& payload = attempt.message->payload;
  if (!turn_.is_live() || is_lent_ || (!is_open && (!attempt.is_consumed || is_returned(payload))))
    return;
  if (is_open) {
    durable_->turn = turn_.number();
    durable_->is_refused = true;
  }
  attempt.is_consumed = false;
  if (is_open && attempt.refusal == caf::sec::unexpected_message)
    retry_unknown("no handler matches it");
  else if (is_returned(payload))
    retry_durable("it cannot be returned twice: " + from_caf(attempt.refusal).text);
  else if (const auto sent =
               turn_.send({sender, shard_of(sender.key, shard_count), as_returned(payload)});
           !sent)
    turn_.fail(sent.error());
}

bool entity_activation::continues_durable(caf::message_id id) const {
  return durable_ && id.is_response()
         && durable_->handling.has_request(actor_control::number_of(id));
}

std::unique_ptr<entity_activation::unconsumed_message>
entity_activation::conclude_durable(caf::scheduled_actor& self, const invocation& call) {
  auto& handling = durable_->handling;
  if (!turn_.is_live() || call.result == caf::invoke_message_result::skipped)
    return nullptr;
  if (is_durable_turn())
    handling.add_requests(call.before.last_request,
                          actor_control::checkpoint_of(self).last_request);
  const bool has_quit = actor_control::has_called_quit(self);
  const bool is_waiting = actor_control::has_continuation(
      self, [&](std::uint64_t request) { return handling.has_request(request); });
  // Another turn ends the attempt only if it has cancelled the last request.
  if (!is_durable_turn() && (is_waiting || has_quit))
    return nullptr;
  if (has_quit && self.fail_state() && !durable_->is_refused)
    retry_durable("the entity has terminated: " + render_error(self.system(), self.fail_state()));
  return handling.conclude(turn_, is_waiting && barrier_turn_ != turn_.number())
             ? std::move(durable_)
             : nullptr;
}

void entity_activation::finish_durable(caf::scheduled_actor& self,
                                       const unconsumed_message& concluded, bool is_committed) {
  permit_ = turn_permit::granted;
  if (is_committed)
    durable_attempt::from(concluded.attempt).is_consumed = !concluded.is_refused;
  else // They would change the state beside the next attempt.
    actor_control::drop_continuations(
        self, [&](std::uint64_t request) { return concluded.handling.has_request(request); });
}

} // namespace caf_gossip
