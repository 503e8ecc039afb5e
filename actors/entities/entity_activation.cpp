#include "actors/entities/entity_activation.hpp"

#include <cassert>
#include <iterator>

#include <caf/actor_config.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>
#include <caf/sec.hpp>
#include <caf/send.hpp>

#include "actors/entities/entity_envelope.hpp"
#include "actors/entities/shard_region.hpp"
#include "actors/entities/state_codec.hpp"
#include "actors/error.hpp"
#include "actors/links/actor_wire.hpp"
#include "actors/passed_message.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

namespace {

/// Intercepts the response to one request. So the requester gets no handle of an activation, and
/// learns when no response can come any more.
class response_interceptor final : public caf::monitorable_actor {
public:
  response_interceptor(caf::actor_config& cfg, std::shared_ptr<entity_activation> activation,
                       const caf::mailbox_element& request)
      : caf::monitorable_actor(cfg),
        activation_(std::move(activation)),
        requester_(request.sender),
        id_(request.mid) {
    activation_->count_open_requests(1);
  }

  void enqueue(caf::mailbox_element_ptr response, caf::execution_unit* ctx) override {
    if (!is_open_.exchange(false))
      return;
    activation_->respond(std::move(response), false, ctx);
    activation_->count_open_requests(-1);
  }
  void on_destroy() override {
    if (cancel())
      fail_request(
          requester_, id_,
          caf::make_error(caf::sec::request_receiver_down,
                          "the entity has got the request, and has dropped it or has ended"));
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
class durability_actor final : public caf::monitorable_actor {
public:
  durability_actor(caf::actor_config& cfg, std::shared_ptr<entity_activation> activation)
      : caf::monitorable_actor(cfg), activation_(std::move(activation)) {}

  void enqueue(caf::mailbox_element_ptr request, caf::execution_unit* ctx) override {
    activation_->respond(caf::make_mailbox_element(std::move(request->sender), request->mid, {},
                                                   caf::make_message()),
                         true, ctx);
  }

private:
  const std::shared_ptr<entity_activation> activation_;
};

expected<std::string> serialize_state(caf::scheduled_actor& self) {
  return save_state([&](caf::serializer& sink) { return self.save_state(sink, 0); });
}

/// Without `inspect`, the entity's response to `entity_ends` stands for its state.
expected<std::string> serialize_last_message(actor_wire& wire, const caf::message& message) {
  std::vector<char> bytes;
  if (!message.empty())
    if (const auto failure = wire.encode(message, bytes))
      return fail(errc::invalid_argument,
                  "its last message cannot be serialized: " + wire.system().render(failure));
  return std::string(bytes.begin(), bytes.end());
}

/// CAF would fail these requests, and drop the other messages.
std::vector<entity_message> drain_mailbox(caf::scheduled_actor& self) {
  std::vector<entity_message> unread;
  self.peek_at_next_mailbox_element(); // moves all that have arrived into the queues
  const auto drain = [&](auto& queue) {
    while (auto element = queue.take_front()) {
      if (entity_envelope::is_envelope(*element))
        unread.push_back(entity_envelope::unwrap(std::move(element)));
      else
        fail_request(element->sender, element->mid, caf::sec::request_receiver_down);
    }
  };
  drain(self.get_urgent_queue());
  drain(self.get_normal_queue());
  return unread;
}

void complete_all(std::vector<entity_response> responses, const std::optional<error>& failure,
                  caf::execution_unit* ctx) {
  for (auto& response : responses)
    static_cast<entity_activation::held_response&>(*response.payload).complete(failure, ctx);
}

} // namespace

void entity_activation::held_response::complete(const std::optional<error>& failure,
                                                caf::execution_unit* ctx) {
  if (!element_)
    return source_->settle_late_responses(failure, ctx);
  if (failure) {
    const auto reason =
        to_caf({failure->code, source_->region_->label(source_->key_) + failure->text});
    answer_request(element_->sender, element_->mid, std::move(element_->stages), nullptr,
                   caf::make_message(reason), ctx);
  } else if (element_->stages.empty() && !element_->content().match_elements<caf::error>()) {
    element_->mid = element_->mid.response_id();
    const auto requester = std::move(element_->sender);
    requester->enqueue(std::move(element_), ctx);
  } else {
    answer_request(element_->sender, element_->mid, std::move(element_->stages), nullptr,
                   as_delivered(element_->move_content_to_message()), ctx);
  }
}

void entity_activation::held_response::abort(const std::string& reason, caf::execution_unit* ctx) {
  if (element_->content().match_elements<caf::error>()) // such as CAF's own for an exception
    return complete(std::nullopt, ctx);
  answer_request(element_->sender, element_->mid, std::move(element_->stages), nullptr,
                 caf::make_message(caf::make_error(caf::sec::runtime_error, reason)), ctx);
}

entity_activation::entity_activation(std::shared_ptr<shard_region> region, std::string key,
                                     std::string state)
    : region_(std::move(region)), key_(std::move(key)) {
  snapshot_.exists = !state.empty();
  snapshot_.bytes = std::move(state);
}

expected<void> entity_activation::restore(entity_body& body) {
  auto& self = body.as_actor();
  if (!snapshot_.exists) {
    // As long as the state equals the default, the store needs no row.
    if (region_->config().has_store())
      if (auto initial = serialize_state(self); initial && region_->is_default_state(*initial))
        snapshot_.bytes = std::move(*initial);
    return {};
  }
  if (region_->type().is_portable) {
    (void)thrown_by([&] { body.prepare_load(); }); // The load reports a faulty `inspect`.
    return load_state([&](caf::deserializer& source) { return self.load_state(source, 0); },
                      snapshot_.bytes);
  }
  auto message = region_->wire().decode(snapshot_.bytes);
  if (!message)
    return fail(errc::invalid_argument,
                "its last message cannot be read: " + self.system().render(message.error()));
  // No other message has reached this queue yet.
  auto element =
      caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, std::move(*message));
  first_message_ = element.get();
  self.get_normal_queue().push_back(std::move(element));
  return {};
}

// -- turns ----------------------------------------------------------------------------------------

void entity_activation::deliver(const caf::strong_actor_ptr& actor, entity_message message,
                                caf::execution_unit* ctx) {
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
  const bool is_from_user = entity_envelope::is_envelope(element);
  if (first_message_ != nullptr && is_from_user && element.mid.is_urgent_message())
    return caf::invoke_message_result::skipped;
  {
    const std::lock_guard guard{mutex_};
    is_in_turn_ = true;
  }
  auto result = caf::invoke_message_result::consumed;
  if (!is_from_user && element.content().match_elements<entity_ends>()) {
    is_passivating_ =
        !element.mid.is_urgent_message() && (body.waits_for_answers() || !self.mailbox().empty());
    if (is_passivating_)
      commit_turn(self.context());
    else
      passivate(self, element);
  } else {
    // A handler that throws leaves the snapshot as the state to go back to, if it is current.
    result = handle(body, element);
    if (&element == first_message_ && result != caf::invoke_message_result::skipped) {
      first_message_ = nullptr;
      self.get_urgent_queue().flush_cache();
    }
    finish_turn(self);
  }
  // Messages that have waited for a response come first, and those that it has sent to itself.
  if (!body.waits_for_answers() && std::exchange(is_passivating_, false))
    self.enqueue(nullptr, caf::make_message_id(), caf::make_message(entity_ends{}), nullptr);
  return result;
}

caf::invoke_message_result entity_activation::handle(entity_body& body,
                                                     caf::mailbox_element& element) {
  if (!entity_envelope::is_envelope(element))
    return body.handle(element);
  const bool is_request = element.sender && element.mid.is_request();
  if (is_request) {
    auto& sys = body.as_actor().system();
    caf::actor_config cfg;
    element.stages.push_back(caf::make_actor<response_interceptor, caf::strong_actor_ptr>(
        sys.next_actor_id(), sys.node(), &sys, cfg, shared_from_this(), element));
  }
  const bool had_read = std::exchange(has_read_, true); // also if the handler throws
  const auto result = body.handle(element);
  if (result != caf::invoke_message_result::skipped)
    return result;
  has_read_ = had_read;
  if (is_request && !element.stages.empty()) {
    static_cast<response_interceptor*>(element.stages.back()->get())->cancel();
    element.stages.pop_back();
  }
  return result;
}

void entity_activation::finish_turn(caf::scheduled_actor& self) {
  if (!self.alive() && !self.fail_state()) { // `quit()` deletes the entity.
    set_snapshot({});
  } else if (region_->type().is_portable
             && (region_->config().tracks_changes()
                 || snapshot_.bytes.size() <= checked_bytes_max)) {
    auto state = serialize_state(self);
    // Without replicas, a store can take a state that does not fit into a message.
    if (const auto& config = region_->config(); state && state->size() > config.shard_bytes_max
                                                && *state != snapshot_.bytes
                                                && (!config.has_store() || config.replicas > 0))
      state = fail(errc::limit_reached,
                   "the state has " + std::to_string(state->size()) + " bytes; the limit is "
                       + std::to_string(config.shard_bytes_max)
                       + ", which follows from gossip.actors-message-bytes-max");
    if (!state) {
      region_->warn(region_->label(key_) + state.error().text + "; the change was rolled back");
      return self.quit(to_caf(state.error())); // `ended` fails the responses of this turn.
    }
    set_snapshot(std::move(*state));
  } else {
    snapshot_.is_current = false;
  }
  commit_turn(self.context());
}

void entity_activation::set_snapshot(std::string bytes) {
  snapshot_.is_current = true;
  if (bytes.empty() && !snapshot_.exists)
    snapshot_.is_recorded = true;
  else if (bytes != snapshot_.bytes)
    snapshot_.is_recorded = false;
  snapshot_.bytes = std::move(bytes);
}

void entity_activation::commit_turn(caf::execution_unit* ctx) {
  const bool is_tracked = region_->config().tracks_changes();
  std::optional<std::string> state;
  if (is_tracked && !std::exchange(snapshot_.is_recorded, true)) {
    state = snapshot_.bytes;
    snapshot_.exists = !state->empty();
  }
  std::unique_lock guard{mutex_};
  assert(!is_closed_);
  is_in_turn_ = false;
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
                                caf::execution_unit* ctx) {
  entity_response response{std::make_unique<held_response>(shared_from_this(), std::move(element)),
                           is_barrier};
  std::unique_lock guard{mutex_};
  if (is_closed_ ? !final_outcome_ : is_in_turn_)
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
                                              caf::execution_unit* ctx) {
  std::unique_lock guard{mutex_};
  assert(is_closed_);
  final_outcome_ = failure ? expected<void>{tl::unexpected<error>{*failure}} : expected<void>{};
  auto responses = std::exchange(responses_, {});
  guard.unlock();
  complete_all(std::move(responses), failure, ctx);
}

// -- termination ----------------------------------------------------------------------------------

bool entity_activation::refuses_passivation(caf::scheduled_actor& self) {
  if (!region_->type().is_portable || snapshot_.is_current)
    return false;
  const auto state = serialize_state(self);
  bool stays = false;
  if (!state)
    region_->drive(self.context(), [&](entity_core& core, time_point now) {
      stays = core.cancel_passivation(key_, now);
    });
  if (stays && !std::exchange(has_warned_, true))
    region_->warn(region_->label(key_) + state.error().text
                  + "; the entity stays active, and cannot migrate");
  return stays;
}

void entity_activation::passivate(caf::scheduled_actor& self, caf::mailbox_element& order) {
  if (refuses_passivation(self))
    return commit_turn(self.context());
  caf::message last_message;
  self.current_mailbox_element(&order);
  if (self.has_behavior())
    if (auto response = caf::behavior{self.bhvr_stack().back()}(order.content()))
      last_message = std::move(*response);
  expected<std::string> state;
  if (!self.alive() && !self.fail_state())
    state = std::string{};
  else if (region_->type().is_portable)
    state = serialize_state(self);
  else if (has_read_)
    state = serialize_last_message(region_->wire(), last_message);
  else // It may not have read its predecessor's message.
    state = snapshot_.bytes;
  if (!state) {
    region_->warn(region_->label(key_) + state.error().text);
    return self.quit(to_caf(state.error()));
  }
  set_snapshot(std::move(*state));
  commit_turn(self.context());
  self.quit();
}

void entity_activation::ended(entity_body& body, const caf::error& reason) {
  auto& self = body.as_actor();
  const auto text = reason ? self.system().render(reason) : "it handles no such message";
  if (has_read_ && !snapshot_.is_current)
    region_->report_dropped_state(key_,
                                  "it has failed, and restarts from an earlier state: " + text);
  std::unique_lock guard{mutex_};
  // The last turn has not finished, so nothing has the state that its responses speak of.
  const bool has_failed_turn = is_in_turn_;
  auto unfinished = std::exchange(responses_, {});
  guard.unlock();
  const error failure{errc::invalid_state, "the entity has failed: " + text};
  for (auto& response : unfinished)
    static_cast<held_response&>(*response.payload).abort(failure.text, self.context());
  std::optional<std::string> state;
  if (!snapshot_.is_recorded)
    state = std::move(snapshot_.bytes);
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
  close(drain_mailbox(self), text, self.context());
}

void entity_activation::failed_to_spawn(const std::string& exception, caf::execution_unit* ctx) {
  const auto reason = "the constructor of its state has thrown: " + exception;
  region_->warn(region_->label(key_) + reason);
  close({}, reason, ctx);
}

void entity_activation::close(std::vector<entity_message> unread, const std::string& reason,
                              caf::execution_unit* ctx) {
  std::unique_lock guard{mutex_};
  is_closed_ = true;
  unread_.messages.insert(unread_.messages.begin(), std::make_move_iterator(unread.begin()),
                          std::make_move_iterator(unread.end()));
  if (!has_read_)
    unread_.rejection = {errc::invalid_state,
                         "the entity has terminated before its first message: " + reason};
  guard.unlock();
  region_->drive(ctx, [&](entity_core& core, time_point) { core.terminated(key_); });
}

entity_activation::unread_messages entity_activation::take_unread() {
  const std::lock_guard guard{mutex_};
  assert(is_closed_);
  return std::exchange(unread_, {});
}

} // namespace caf_gossip
