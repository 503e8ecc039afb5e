// How an `entity_activation` is passivated, and what remains of it.
#include <algorithm>
#include <cassert>
#include <iterator>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/behavior.hpp>
#include <caf/sec.hpp>
#include <caf/system_messages.hpp>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/error.hpp"
#include "actors/links/remoting.hpp"
#include "actors/messages/activation_signals.hpp"
#include "actors/serialization/state_codec.hpp"
#include "actors/type_ids.hpp"
#include "seam/actors.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

/// Is it a one-way message of the program, whose sender does not learn that it is dropped?
bool is_missed_silently(const caf::mailbox_element& element) {
  const auto& content = element.content();
  return element.mid.is_async() && !content.match_elements<caf::exit_msg>()
         && !content.match_elements<caf::down_msg>() && !content.match_elements<caf::timeout_msg>()
         && !content.match_elements<caf::error>() && !content.match_elements<wakeup_signal>()
         && !content.match_elements<passivation_signal>();
}

} // namespace

// -- passivation ----------------------------------------------------------------------------------

void entity_activation::passivate(const caf::strong_actor_ptr& actor,
                                  const entity_action::passivate& action,
                                  compat::execution_unit* ctx) {
  is_forgotten_ = action.is_forgotten;
  if (action.mode == passivation_mode::finish) {
    leaves_messages_unread_ = true; // The signal to drain has been sent.
    return;
  }
  const bool drains = action.mode == passivation_mode::drain;
  // Two such signals would wait for each other.
  if (!drains || !is_draining_.exchange(true))
    compat::enqueue(
        actor, nullptr,
        caf::make_message_id(drains ? caf::message_priority::normal : caf::message_priority::high),
        caf::make_message(passivation_signal{action.mode}), ctx);
}

void entity_activation::on_passivation(entity_body& body, passivation_mode mode) {
  auto& self = body.as_actor();
  const bool is_busy =
      body.waits_for_answers() || (!leaves_messages_unread_ && !self.mailbox().empty());
  if (mode == passivation_mode::if_idle && (std::exchange(has_own_activity_, false) || is_busy))
    region_->drive(self.context(), [&](entity_core& core, time_point now) {
      (void)core.cancel_passivation(key_, now); // Otherwise another signal follows.
    });
  else if (mode == passivation_mode::drain && is_busy)
    owes_passivation_ = true;
  else if (!refuses_passivation(body))
    return stop(body, mode);
  finish_turn(body);
}

bool entity_activation::refuses_passivation(entity_body& body) {
  const auto& type = region_->type();
  if (!type.is_portable || type.may_use_last_message || snapshot_.is_current)
    return false;
  const auto state = save_entity_state(body, type);
  bool stays = false;
  if (!state)
    region_->drive(body.as_actor().context(), [&](entity_core& core, time_point now) {
      stays = core.cancel_passivation(key_, now);
      is_draining_ = !stays;
    });
  if (stays && !std::exchange(has_warned_, true))
    region_->warn(region_->label(key_) + state.error().text
                  + "; the entity stays active, and cannot migrate");
  return stays;
}

/// Without `inspect`, the entity's response to `entity_ends` stands for its state.
expected<typed_bytes> entity_activation::last_state(entity_body& body,
                                                    const caf::message& response) {
  const auto& type = region_->type();
  if (first_message_ != nullptr || (!type.is_portable && !has_read_))
    return decode_record(snapshot_.bytes).map([](const entity_record& record) {
      return typed_bytes{record.type, std::string{record.state}};
    });
  if (type.is_portable && (!type.may_use_last_message || response.empty())) {
    auto saved = save_entity_state(body, type);
    if (saved || !type.may_use_last_message || !holds_handle_or_message(body, type))
      return saved;
    region_->warn(region_->label(key_)
                  + "the state is dropped, because it holds actor handles or messages; keep names "
                    "instead, or derive the state from caf_gossip::transient_state");
  }
  std::vector<char> bytes;
  if (!response.empty())
    if (const auto failure = region_->wire().encode(response, bytes))
      return fail(errc::invalid_argument, "its last message cannot be serialized: "
                                              + render_error(body.as_actor().system(), failure));
  return typed_bytes{{}, {bytes.begin(), bytes.end()}};
}

void entity_activation::stop(entity_body& body, passivation_mode mode) {
  auto& self = body.as_actor();
  if (body.waits_for_answers())
    region_->report_missed(key_, 1,
                           "it had to terminate while it was waiting for a response; a leave waits "
                           "for half of gossip.leave-timeout, a rebalance for handoff_timeout");
  caf::message response;
  auto last_message = caf::make_message(entity_ends{});
  if (self.has_behavior())
    if (auto returned = caf::behavior{self.bhvr_stack().back()}(last_message))
      response = std::move(*returned);
  const bool is_unremembered = is_forgotten_ && header_.is_remembered;
  if (is_unremembered)
    edit_header().is_remembered = false;
  if (is_unremembered && mode != passivation_mode::if_idle)
    region_->report_missed(key_, 0, "it is no longer remembered, because running_max is reached");
  if (!self.alive() && !self.fail_state()) {
    delete_record();
  } else if (const auto state =
                 failure_ ? tl::unexpected<error>{*failure_} : last_state(body, response)) {
    auto bytes = encode(*state);
    // An entity that was only read leaves no state.
    set_snapshot(is_unremembered && region_->is_default_record(bytes) ? "" : std::move(bytes));
  } else {
    region_->warn(region_->label(key_) + state.error().text);
    return self.quit(to_caf(state.error()));
  }
  has_read_ |= !is_forgotten_; // Its messages migrate, also if its factory has taken all the time.
  commit_turn(self.context());
  self.quit();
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
  if (!has_quit_ && is_missed_silently(element))
    region_->report_missed(key_, 1,
                           "a timer or direct message arrived after the activation terminated, and "
                           "was dropped; use a reminder, or send through the entity type's handle");
}

void entity_activation::ended(entity_body& body, const caf::error& reason) {
  auto& self = body.as_actor();
  const auto text = reason ? render_error(self.system(), reason) : "unexpected message";
  if (has_read_ && !snapshot_.is_current)
    region_->report_dropped_states({key_},
                                   "it has failed, and restarts from an earlier state: " + text);
  std::unique_lock guard{mutex_};
  // The last turn has not finished, so nothing has the state that its responses speak of.
  const bool has_failed_turn = is_in_turn_;
  auto unfinished = std::exchange(responses_, {});
  guard.unlock();
  const error failure{errc::invalid_state, "the entity has failed: " + text};
  for (auto& response : unfinished)
    static_cast<held_response&>(*response.payload).abort(failure.text, self.context());
  auto state = take_unrecorded();
  const bool awaits_outcome =
      !has_failed_turn && open_requests_ > 0 && region_->config().tracks_changes();
  guard.lock();
  is_closed_ = true;
  std::vector<entity_response> marker;
  if (awaits_outcome)
    marker.push_back({std::make_unique<held_response>(shared_from_this(), nullptr)});
  guard.unlock();
  region_->decide([&](entity_core& core, time_point now) {
    core.finish_turn(key_, std::move(state), std::exchange(marker, {}), now);
  });
  if (!awaits_outcome || !marker.empty())
    settle_late_responses(has_failed_turn || awaits_outcome ? std::optional{failure} : std::nullopt,
                          self.context());
  close(drain_mailbox(self), failure_ ? failure_->text : text, self.context());
}

bool entity_activation::is_unsubscribed(const entity_message& message) const {
  const auto* topic = static_cast<const entity_envelope&>(*message.payload).topic();
  return topic != nullptr && std::ranges::find(header_.topics, *topic) == header_.topics.end();
}

/// A publication that was under way must not bring a deleted entity back.
bool entity_activation::close_if_unsubscribed(const entity_message& message,
                                              compat::execution_unit* ctx) {
  if (static_cast<const entity_envelope&>(*message.payload).topic() == nullptr)
    return false;
  const auto record = decode_record(snapshot_.bytes);
  if (record)
    header_ = *record;
  if (!record || !is_unsubscribed(message))
    return false;
  has_quit_ = true;
  close_without_actor(ctx);
  return true;
}

void entity_activation::close_without_actor(compat::execution_unit* ctx) {
  has_read_ = true; // A successor can take the messages that come meanwhile.
  close({}, {}, ctx);
}

void entity_activation::failed_to_spawn(const std::string& exception, compat::execution_unit* ctx) {
  const auto reason = "the constructor of its state has thrown: " + exception;
  region_->warn(region_->label(key_) + reason);
  close({}, reason, ctx);
}

void entity_activation::close(std::vector<entity_message> unread, const std::string& reason,
                              compat::execution_unit* ctx) {
  std::optional<error> rejection;
  if (!has_read_)
    rejection = {errc::invalid_state, "the entity " + region_->printed_id(key_)
                                          + " has terminated before its first message: " + reason};
  std::unique_lock guard{mutex_};
  is_closed_ = true;
  unread_.messages.insert(unread_.messages.begin(), std::make_move_iterator(unread.begin()),
                          std::make_move_iterator(unread.end()));
  unread_.rejection = std::move(rejection);
  guard.unlock();
  region_->drive(ctx, [&](entity_core& core, time_point) { core.terminated(key_); });
}

entity_activation::unread_messages entity_activation::take_unread() {
  const std::lock_guard guard{mutex_};
  assert(is_closed_);
  if (has_quit_)
    std::erase_if(unread_.messages, [this](const auto& unread) { return is_unsubscribed(unread); });
  return std::exchange(unread_, {});
}

} // namespace caf_gossip
