#include "actors/entities/activation/entity_activation.hpp"

#include <algorithm>
#include <cassert>

#include <caf/actor_config.hpp>
#include <caf/make_actor.hpp>
#include <caf/sec.hpp>

#include "actors/entities/region/shard_region.hpp"
#include "actors/error.hpp"
#include "actors/links/remoting.hpp"
#include "actors/passed_message.hpp"
#include "actors/serialization/state_codec.hpp"
#include "actors/type_ids.hpp"
#include "seam/actors.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/errors.hpp"
#include "seam/mailbox.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

caf::error dropped_request() {
  return caf::make_error(caf::sec::request_receiver_down,
                         "the entity received the request, but dropped it or terminated");
}

/// Intercepts the response to one request. So the requester gets no handle of an activation, and
/// learns when no response can come any more.
class response_interceptor final : public compat::response_stage {
public:
  response_interceptor(caf::actor_config& cfg, std::shared_ptr<entity_activation> activation,
                       const caf::mailbox_element& request)
      : response_stage(cfg),
        activation_(std::move(activation)),
        requester_(request.sender),
        id_(request.mid) {
    activation_->count_open_requests(1);
  }

  void on_response(caf::mailbox_element_ptr response, compat::execution_unit* ctx) override {
    if (!is_open_.exchange(false))
      return;
    if (const auto& content = response->content();
        content.match_elements<caf::error>()
        && compat::is_broken_promise(content.get_as<caf::error>(0)))
      response = compat::make_element(requester_, id_, caf::make_message(dropped_request()));
    activation_->respond(std::move(response), false, ctx);
    activation_->count_open_requests(-1);
  }
  void on_destroy() override {
    if (cancel())
      fail_request(requester_, id_, dropped_request());
  }
  /// Returns false if there was a response, or if it was cancelled before.
  bool cancel() {
    const bool was_open = is_open_.exchange(false);
    activation_->count_open_requests(was_open ? -1 : 0);
    return was_open;
  }

private:
  const std::shared_ptr<entity_activation> activation_;
  const caf::strong_actor_ptr requester_;
  const caf::message_id id_;
  std::atomic<bool> is_open_{true};
};

/// Responds to a request of the entity itself once its changes are durable.
class durability_actor final : public compat::mailboxless_actor {
public:
  durability_actor(caf::actor_config& cfg, std::shared_ptr<entity_activation> activation)
      : compat::mailboxless_actor(cfg), activation_(std::move(activation)) {}

  void on_enqueue(caf::mailbox_element_ptr request, compat::execution_unit* ctx) override {
    activation_->respond(
        compat::make_element(std::move(request->sender), request->mid, caf::make_message()), true,
        ctx);
  }

private:
  const std::shared_ptr<entity_activation> activation_;
};

/// A one-way message to a handler that returns a value makes CAF send that value back. If the
/// sender has no handler for it, CAF returns an error, which must not terminate the entity.
void on_entity_error(caf::scheduled_actor* self, caf::error& failure) {
  if (failure != caf::sec::unexpected_message || self->current_mailbox_element()->mid.is_response())
    caf::scheduled_actor::default_error_handler(self, failure);
}

void complete_all(std::vector<entity_response> responses, const std::optional<error>& failure,
                  compat::execution_unit* ctx) {
  for (auto& response : responses)
    static_cast<entity_activation::held_response&>(*response.payload).complete(failure, ctx);
}

} // namespace

void entity_activation::held_response::complete(const std::optional<error>& failure,
                                                compat::execution_unit* ctx) {
  if (!element_)
    return source_->settle_late_responses(failure, ctx);
  if (failure) {
    const auto reason =
        to_caf({failure->code, source_->region_->label(source_->key_) + failure->text});
    answer_request(*element_, nullptr, caf::make_message(reason), ctx);
  } else if (compat::stages_of(*element_).empty()
             && !element_->content().match_elements<caf::error>()) {
    element_->mid = element_->mid.response_id();
    const auto requester = std::move(element_->sender);
    requester->enqueue(std::move(element_), ctx);
  } else {
    answer_request(*element_, nullptr, as_delivered(compat::take_content(*element_)), ctx);
  }
}

void entity_activation::held_response::abort(const std::string& reason,
                                             compat::execution_unit* ctx) {
  if (element_->content().match_elements<caf::error>()) // such as CAF's own for an exception
    return complete(std::nullopt, ctx);
  answer_request(*element_, nullptr,
                 caf::make_message(caf::make_error(caf::sec::runtime_error, reason)), ctx);
}

entity_activation::entity_activation(std::shared_ptr<shard_region> region, std::string key,
                                     std::string record)
    : region_(std::move(region)), key_(std::move(key)) {
  snapshot_.exists = !record.empty();
  snapshot_.bytes = std::move(record);
}

// -- the start ------------------------------------------------------------------------------------

expected<void> entity_activation::restore(entity_body& body) {
  compat::set_error_handler(body.as_actor(), on_entity_error);
  if (snapshot_.exists) {
    const auto record = decode_record(snapshot_.bytes);
    snapshot_.recorded_type = record ? record->type : state_type{};
    const auto loaded = record.and_then([&](const auto& found) { return load(body, found); });
    region_->report_load(key_, snapshot_.recorded_type, loaded);
    if (!loaded) {
      failure_ = std::make_unique<error>(loaded.error());
      return loaded;
    }
  }
  // Only a handler's change is written: neither a default state, nor the same state in a new form.
  if ((snapshot_.exists || region_->config().has_store()) && region_->type().is_portable
      && first_message_ == nullptr)
    if (const auto state = save_entity_state(body, region_->type()))
      if (auto bytes = encode(*state); snapshot_.exists || region_->learn_default_record(bytes))
        snapshot_.bytes = std::move(bytes);
  if (header_.is_remembered != region_->config().remember)
    edit_header().is_remembered = region_->config().remember;
  return {};
}

expected<void> entity_activation::load(entity_body& body, const entity_record& record) {
  auto& self = body.as_actor();
  const auto& type = region_->type();
  header_ = record;
  if ((!type.is_portable || type.may_use_last_message) && record.state.empty())
    return {};
  const bool may_be_message =
      !type.is_portable || (type.may_use_last_message && record.type == state_type{});
  auto message =
      may_be_message ? region_->wire().decode(record.state) : caf::error{caf::sec::unknown_type};
  if (!message && type.is_portable)
    return load_entity_state(body, type, record);
  if (!message)
    return fail(errc::invalid_argument,
                "its last message cannot be read: " + render_error(self.system(), message.error()));
  // No other message has reached this queue yet.
  auto element = compat::make_element(nullptr, caf::make_message_id(), std::move(*message));
  first_message_ = element.get();
  compat::push_first_message(self, std::move(element));
  return {};
}

caf::strong_actor_ptr entity_activation::type_handle() const {
  return region_->proxy();
}

// -- turns ----------------------------------------------------------------------------------------

void entity_activation::deliver(const caf::strong_actor_ptr& actor, entity_message message,
                                compat::execution_unit* ctx) {
  const std::lock_guard guard{mutex_};
  if (is_closed_)
    unread_.messages.push_back(std::move(message));
  else
    actor->enqueue(
        entity_envelope::address(entity_envelope::addressee::activation, std::move(message)), ctx);
}

caf::invoke_message_result entity_activation::consume(entity_body& body,
                                                      caf::mailbox_element& element) {
  auto& self = body.as_actor();
  auto* const envelope = entity_envelope::in(element);
  const bool is_delivered = envelope != nullptr;
  const auto& content = element.content();
  if (is_delivered
      && (leaves_messages_unread_
          || (first_message_ != nullptr && element.mid.is_urgent_message())))
    return caf::invoke_message_result::skipped;
  is_in_turn_.store(true, std::memory_order_relaxed);
  const bool is_first_turn = !std::exchange(has_consumed_, true);
  auto result = caf::invoke_message_result::consumed;
  if (!is_delivered && content.match_elements<passivation_signal>()) {
    self.current_mailbox_element(&element);
    on_passivation(body, content.get_as<passivation_signal>(0).mode);
  } else {
    // A handler that throws leaves the snapshot as the record to go back to, if it is current.
    if (!is_delivered && content.match_elements<wakeup_signal>())
      result = on_wakeup(body, element);
    else if (!is_delivered)
      result = handle_direct(body, element);
    else if (!envelope->is_command())
      result = handle_delivered(body, envelope->element());
    else if (execute(envelope->element(), true, self.context()))
      self.quit();
    if (&element == first_message_ && result != caf::invoke_message_result::skipped) {
      first_message_ = nullptr;
      compat::retry_urgent_messages(self);
    }
    // CAF offers a skipped message again after each other one.
    if (result == caf::invoke_message_result::skipped && !is_first_turn && !has_header_changed_
        && !failure_ && self.alive())
      commit_turn(self.context());
    else
      finish_turn(body);
  }
  // Messages that have waited for a response come first, and those that it has sent to itself.
  if (!body.waits_for_answers() && std::exchange(owes_passivation_, false))
    compat::enqueue(&self, nullptr, caf::make_message_id(), caf::make_message(passivation_signal{}),
                    nullptr);
  return result;
}

caf::invoke_message_result entity_activation::handle_direct(entity_body& body,
                                                            caf::mailbox_element& element) {
  const bool counts = !element.mid.is_response() && &element != first_message_;
  const auto result = body.handle(element);
  has_own_activity_ |= counts && result != caf::invoke_message_result::skipped;
  return result;
}

caf::invoke_message_result entity_activation::handle_delivered(entity_body& body,
                                                               caf::mailbox_element& element) {
  has_own_activity_ = false;
  auto interceptor = element.sender && element.mid.is_request()
                         ? compat::push_stage<response_interceptor>(
                             body.as_actor().system(), element, shared_from_this(), element)
                         : nullptr;
  const bool had_read = std::exchange(has_read_, true); // also if the handler throws
  const auto result = body.handle(element);
  if (result == caf::invoke_message_result::skipped) {
    has_read_ = had_read;
    if (interceptor && compat::pop_stage(element, interceptor))
      static_cast<response_interceptor*>(interceptor->get())->cancel();
  }
  compat::release_stage(interceptor);
  return result;
}

record_header& entity_activation::edit_header() {
  has_header_changed_ = true;
  return header_;
}

void entity_activation::fail_turn(error reason) {
  if (!failure_)
    failure_ = std::make_unique<error>(std::move(reason));
}

expected<void> entity_activation::set_subscribed(const std::string& topic, bool is_subscribed) {
  if ((std::ranges::find(header_.topics, topic) != header_.topics.end()) == is_subscribed)
    return {};
  if (!is_subscribed)
    std::erase(edit_header().topics, topic);
  else if (auto admitted = region_->admit_subscription(topic, header_.topics.size() + 1); !admitted)
    return admitted;
  else
    edit_header().topics.push_back(topic);
  have_topics_changed_ = true;
  return {};
}

void entity_activation::finish_turn(entity_body& body) {
  auto& self = body.as_actor();
  if (!failure_ && !self.alive() && !self.fail_state()) {
    if (has_pending_barrier())
      region_->report_missed(key_, 1,
                             "quit() has dropped a continuation of when_durable; call quit() in "
                             "that continuation");
    delete_record(); // `quit()` deletes the entity.
  } else if (const auto taken = failure_ ? tl::unexpected<error>{*failure_} : take_snapshot(body);
             !taken) {
    region_->warn(region_->label(key_) + taken.error().text + "; the change was rolled back");
    return self.quit(to_caf(taken.error())); // `ended` fails the responses of this turn.
  }
  commit_turn(self.context());
}

bool entity_activation::has_pending_barrier() {
  const std::lock_guard guard{mutex_};
  return std::ranges::any_of(responses_, [](const entity_response& response) {
    return response.is_barrier && static_cast<held_response&>(*response.payload).is_continuation();
  });
}

expected<void> entity_activation::take_snapshot(entity_body& body) {
  const auto& type = region_->type();
  const auto& config = region_->config();
  auto* const ctx = body.as_actor().context();
  if (type.is_portable && first_message_ == nullptr
      && (config.tracks_changes() || has_header_changed_
          || snapshot_.bytes.size() <= config.checked_bytes_max)) {
    const auto state = save_entity_state(body, type);
    if (state)
      return set_checked_snapshot(encode(*state), ctx);
    if (!type.may_use_last_message)
      return tl::unexpected<error>{state.error()};
  }
  expected<void> result;
  if (has_header_changed_) { // The state stays the one of the last passivation.
    const auto previous = decode_record(snapshot_.bytes).value_or(entity_record{});
    result = set_checked_snapshot(encode({previous.type, std::string{previous.state}}), ctx);
  }
  snapshot_.is_current = false;
  return result;
}

std::string entity_activation::encode(const typed_bytes& state) {
  header_.type = state.type;
  return encode_record(header_, state.bytes);
}

expected<void> entity_activation::set_checked_snapshot(std::string bytes,
                                                       compat::execution_unit* ctx) {
  const auto& config = region_->config();
  const auto size = bytes.size();
  const auto previous_size = snapshot_.bytes.size();
  // Smaller records would need more than this many of their kind in every shard.
  constexpr std::size_t large_share = 256;
  // Without replicas, a store can take a state that does not fit into a message.
  const bool is_checked = size != previous_size && (!config.has_store() || config.replicas > 0)
                          && std::max(size, previous_size) > config.shard_bytes_max / large_share;
  bool fits = true;
  if (is_checked)
    region_->drive(ctx, [&](entity_core& core, time_point now) {
      fits = core.fits_into_shard(key_, size);
      if (fits) // So the next check of this shard counts it.
        core.finish_turn(key_, bytes, {}, now);
    });
  if (!fits)
    return fail(errc::limit_reached, "the state has " + std::to_string(size)
                                         + " bytes; the limit is "
                                         + std::to_string(config.shard_bytes_max)
                                         + " for all states of its shard together, which follows "
                                           "from gossip.actors-message-bytes-max");
  region_->note_serialized(size);
  set_snapshot(std::move(bytes));
  if (is_checked)
    (void)take_unrecorded();
  return {};
}

void entity_activation::set_snapshot(std::string bytes) {
  snapshot_.is_current = true;
  if (bytes.empty() && !snapshot_.exists)
    snapshot_.is_recorded = true;
  else if (bytes != snapshot_.bytes)
    snapshot_.is_recorded = false;
  snapshot_.bytes = std::move(bytes);
}

std::optional<std::string> entity_activation::take_unrecorded() {
  if (std::exchange(snapshot_.is_recorded, true))
    return std::nullopt;
  snapshot_.exists = !snapshot_.bytes.empty();
  snapshot_.recorded_type = header_.type;
  return snapshot_.bytes;
}

void entity_activation::delete_record() {
  has_quit_ = true;
  have_topics_changed_ |= !header_.topics.empty();
  edit_header() = {};
  set_snapshot({});
}

void entity_activation::commit_turn(compat::execution_unit* ctx) {
  const bool is_tracked = region_->config().tracks_changes();
  std::optional<std::string> state;
  if (std::exchange(has_header_changed_, false) || is_tracked)
    state = take_unrecorded();
  if (std::exchange(have_topics_changed_, false))
    region_->subscriptions().set(key_, header_.topics);
  std::unique_lock guard{mutex_};
  assert(!is_closed_);
  is_in_turn_.store(false, std::memory_order_relaxed);
  auto responses = std::exchange(responses_, {});
  const bool needs_core = state || (is_tracked && !responses.empty());
  if (needs_core)
    region_->decide([&](entity_core& core, time_point now) {
      core.finish_turn(key_, std::move(state), std::exchange(responses, {}), now);
    });
  guard.unlock();
  if (needs_core)
    region_->execute(ctx);
  // A closed region has left them here.
  complete_all(std::move(responses),
               is_tracked ? std::optional{error{errc::already_stopped, "its node is terminating"}}
                          : std::nullopt,
               ctx);
}

// -- responses ------------------------------------------------------------------------------------

caf::strong_actor_ptr entity_activation::durability_barrier(caf::actor_system& sys) {
  caf::actor_config cfg;
  return caf::make_actor<durability_actor, caf::strong_actor_ptr>(sys.next_actor_id(), sys.node(),
                                                                  &sys, cfg, shared_from_this());
}

void entity_activation::respond(caf::mailbox_element_ptr element, bool is_barrier,
                                compat::execution_unit* ctx) {
  entity_response response{std::make_unique<held_response>(shared_from_this(), std::move(element)),
                           is_barrier};
  std::unique_lock guard{mutex_};
  if (is_closed_ ? !final_outcome_ : is_in_turn_.load())
    return responses_.push_back(std::move(response));
  std::vector<entity_response> responses;
  responses.push_back(std::move(response));
  std::optional<error> failure;
  const bool needs_core = !is_closed_ && region_->config().tracks_changes();
  if (needs_core) {
    failure = {errc::already_stopped, "its node is terminating"};
    region_->decide([&](entity_core& core, time_point now) {
      core.finish_turn(key_, std::nullopt, std::exchange(responses, {}), now);
    });
  } else if (is_closed_ && !*final_outcome_) {
    failure = final_outcome_->error();
  }
  guard.unlock();
  if (needs_core)
    region_->execute(ctx);
  complete_all(std::move(responses), failure, ctx);
}

void entity_activation::settle_late_responses(const std::optional<error>& failure,
                                              compat::execution_unit* ctx) {
  std::unique_lock guard{mutex_};
  assert(is_closed_);
  final_outcome_ = failure ? expected<void>{tl::unexpected<error>{*failure}} : expected<void>{};
  auto responses = std::exchange(responses_, {});
  guard.unlock();
  complete_all(std::move(responses), failure, ctx);
}

} // namespace caf_gossip
