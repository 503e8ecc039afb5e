// Which messages an `entity_activation` takes and runs, and how long they take.
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/activation/entity_commands.hpp"
#include "actors/entities/activation/prefetch.hpp"
#include "actors/entities/activation/response_path.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/region/traced_envelope.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "caf_gossip/entities/turn/mailbox_rules.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

void entity_activation::deliver(const caf::strong_actor_ptr& actor, entity_message&& message,
                                detail::execution_unit* ctx) {
  prefetch(*this);
  auto& envelope = static_cast<entity_envelope&>(*message.payload);
  const auto load = mailbox_.load();
  if (envelope.bytes() == 0 && load.messages > 0)
    envelope.measure();
  const auto& config = region_->config();
  auto rejection = detail::mailbox_overflow(config, load, mailbox_.type_memory());
  const auto kind = rejection ? request_failure::mailbox_full : request_failure::expired;
  if (!rejection && config.request_age_max && envelope.is_request() && !envelope.is_command())
    rejection = detail::arrival_expiry(config, load, mailbox_.note_arrival(region_->now()));
  if (rejection && !envelope.is_command()) {
    const detail::trace_scope scope{envelope.trace}; // For the log.
    trace_rejection(*region_, message, *rejection);
    const auto element =
        entity_envelope::address(entity_envelope::addressee::activation, std::move(message));
    return region_->shed(key_, entity_envelope::in(*element)->element(), kind, *rejection);
  }
  const std::lock_guard guard{mutex_};
  if (turn().is_closed() || machine_.is_abandoned())
    return unread_.messages.push_back(std::move(message));
  envelope.stop_counting();
  mailbox_.add(envelope.bytes());
  enqueued_.push_back(envelope);
  actor->enqueue(
      entity_envelope::address(entity_envelope::addressee::activation, std::move(message)), ctx);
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
    mailbox_.remove(envelope->bytes());
  else if (envelope != nullptr)
    note_skipped(*envelope);
  sample.state_bytes = turn().committed().size();
  sample.unread = mailbox_.load().messages;
  monitor.end_turn(probe_, sample, region_->now());
  return result;
}

void entity_activation::let_overtake(durable_signal& signal) {
  signal.has_run = std::make_shared<bool>(false);
  const std::lock_guard guard{mutex_};
  overtaking_ = caf::make_message(signal);
  has_overtaking_ = true;
}

/// An urgent message would not do: CAF 0.17 runs three other messages before it sees the next one.
void entity_activation::run_overtaking(entity_body& body, caf::mailbox_element& consumed) {
  auto& self = body.as_actor();
  while (has_overtaking_ && self.alive() && !actor_control::is_awaiting(self)) {
    std::unique_lock guard{mutex_};
    has_overtaking_ = false;
    const auto signal =
        compat::make_element(nullptr, caf::make_message_id(), std::exchange(overtaking_, {}));
    guard.unlock();
    self.current_mailbox_element(signal.get());
    (void)admit(body, *signal);
    self.current_mailbox_element(&consumed);
  }
}

void entity_activation::note_skipped(entity_envelope& message) {
  const std::lock_guard guard{mutex_};
  if (!turn().is_closed() && !machine_.is_abandoned())
    enqueued_.put_back(message);
}

bool entity_activation::shed_if_expired(entity_envelope& envelope, duration waited) {
  const auto& request = envelope.element();
  const auto has_caller_ended = [&] {
    return has_ended(*compat::requester_of(request.sender)->get());
  };
  const auto expiry = envelope.is_request()
                          ? detail::request_expiry(region_->config(), waited, has_caller_ended)
                          : std::nullopt;
  if (!expiry)
    return false;
  machine_.passivation().note_delivery();
  trace_.fail(*expiry);
  region_->shed(key_, request, request_failure::expired, *expiry);
  return true;
}

/// Another one-way message may be a result that the entity has no use for.
bool entity_activation::report_unhandled() {
  if (invocation_ == nullptr || (invocation_->is_direct && !invocation_->message->mid.is_request()))
    return false;
  auto& call = *invocation_;
  if (skip_unhandled_event(call))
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

void entity_activation::execute_without_actor(entity_message command, detail::execution_unit* ctx) {
  const auto element =
      entity_envelope::address(entity_envelope::addressee::activation, std::move(command));
  const bool deletes = execute(entity_envelope::in(*element)->element(), nullptr, ctx);
  turn().prepare(deletes ? turn_end::quit : turn_end::skipped, [] { return serialized_state{}; });
  commit(nullptr, ctx);
  close_without_actor(ctx);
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

} // namespace caf_gossip
