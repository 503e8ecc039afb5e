/// The actor of an entity, and the interfaces between it and its node.
#pragma once

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/behavior.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/subscription_keeper.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/typed_state.hpp"

#if CAF_GOSSIP_CAF_1
#  include <exception>
#  include <vector>

#  include <caf/telemetry/gauge.hpp>
#  include <caf/telemetry/histogram.hpp>
#endif

namespace caf_gossip {

/// What a node needs of an entity, whatever its type.
class entity_body : public subscription_keeper {
public:
  expected<void> set_subscribed(const std::string& topic, bool is_subscribed) final;
  virtual caf::scheduled_actor& as_actor() = 0;
  /// Does what any actor would do with the message.
  virtual caf::invoke_message_result handle(caf::mailbox_element& what) = 0;
  [[nodiscard]] virtual bool waits_for_answers() const = 0;
  /// The object that `entity_kind_type::schema` saves and loads.
  [[nodiscard]] virtual void* state_address() { return nullptr; }
  /// See `entity_home`.
  [[nodiscard]] virtual caf::strong_actor_ptr durability_barrier() { return nullptr; }
  [[nodiscard]] virtual entity_home* home() { return nullptr; }
};

/// What an entity needs of its node.
class entity_home {
public:
  virtual ~entity_home() = default;
  [[nodiscard]] virtual byte_buffer identity() const = 0;
  /// Gives it its last state.
  virtual expected<void> restore(entity_body& who) = 0;
  virtual caf::invoke_message_result consume(entity_body& who, caf::mailbox_element& what) = 0;
  virtual void ended(entity_body& who, const caf::error& why) = 0;
  /// Returns an actor that responds to a request of the entity when its changes are durable.
  [[nodiscard]] virtual caf::strong_actor_ptr durability_barrier(caf::actor_system&) {
    return nullptr;
  }
  /// Returns the handle of all entities of this type; nothing once the node has terminated.
  [[nodiscard]] virtual caf::strong_actor_ptr type_handle() const { return nullptr; }
  /// Changes the entity's record with the present turn.
  virtual expected<void> set_subscribed(const std::string& /*topic*/, bool /*is_subscribed*/) {
    return fail(errc::invalid_state, "this entity cannot have subscriptions");
  }
  /// A message has come for an activation that has terminated.
  virtual void missed(const caf::mailbox_element&) {}
  /// Calls `factory` as code of the entity.
  virtual void enter_factory(entity_body&, const std::function<void()>& factory) { factory(); }
};

inline expected<void> entity_body::set_subscribed(const std::string& topic, bool is_subscribed) {
  return home()->set_subscribed(topic, is_subscribed);
}

#if CAF_GOSSIP_CAF_1

/// Passes each message of `Actor` to `take_turn`. CAF 1.x has no virtual function for that, so this
/// class has its own loop over the mailbox.
template <class Actor>
class entity_base : public Actor {
public:
  using Actor::Actor;

  caf::resumable::resume_result resume(caf::scheduler* ctx, std::size_t messages_max) override {
    if (!this->activate(ctx))
      return caf::resumable::done;
    for (std::size_t consumed = 0; consumed < messages_max;) {
      (void)this->mailbox().size(); // Fetches new messages, so urgent ones overtake the backlog.
      auto element = this->mailbox().pop_front();
      if (!element) {
        if (consumed > 0)
          this->set_receive_timeout();
        if (this->mailbox().try_block())
          return caf::resumable::awaiting_message;
        continue;
      }
      if (consume_next(std::move(element)))
        ++consumed;
      if (this->getf(caf::abstract_actor::is_terminated_flag))
        return caf::resumable::done;
    }
    this->set_receive_timeout();
    return this->mailbox().try_block() ? caf::resumable::awaiting_message
                                       : caf::resumable::resume_later;
  }

  bool enqueue(caf::mailbox_element_ptr element, caf::scheduler* ctx) override {
    if (this->getf(caf::abstract_actor::is_terminated_flag))
      on_missed(*element);
    return Actor::enqueue(std::move(element), ctx);
  }

  void on_cleanup(const caf::error& reason) override {
    requeue_skipped();
    on_ended(reason);
    Actor::on_cleanup(reason);
    on_cleaned_up();
  }

protected:
  virtual caf::invoke_message_result take_turn(caf::mailbox_element& element) = 0;
  virtual void on_missed(const caf::mailbox_element& element) = 0;
  virtual void on_ended(const caf::error& reason) = 0;
  virtual void on_cleaned_up() {}

  /// What the entity's flows do in reaction belongs to the same turn.
  caf::invoke_message_result call_handler_for(caf::mailbox_element& element) {
    auto result = caf::invoke_message_result::consumed;
    try {
      result = Actor::consume(element);
    } catch (...) {
      run_flows();
      throw;
    }
    run_flows();
    return result;
  }

private:
  void run_flows() {
    try {
      this->run_actions();
    } catch (...) {
      this->quit(caf::sec::runtime_error); // CAF would run no further action of this actor.
      throw;
    }
  }

  /// Returns false if the message is skipped.
  bool consume_next(caf::mailbox_element_ptr element) {
    const auto& metrics = this->builtin_metrics();
    using clock = std::chrono::steady_clock;
    const auto begin = this->has_metrics_enabled() ? clock::now() : clock::time_point{};
    const auto waited = element->seconds_until(begin);
    const bool is_skipped = take_guarded_turn(*element) == caf::invoke_message_result::skipped;
    if (is_skipped)
      skipped_.push_back(std::move(element));
    else
      requeue_skipped();
    if (!is_skipped && this->has_metrics_enabled()) {
      metrics.processing_time->observe(std::chrono::duration<double>{clock::now() - begin}.count());
      metrics.mailbox_time->observe(waited);
      metrics.mailbox_size->dec();
    }
    this->bhvr_stack().cleanup();
    this->finalize();
    return !is_skipped;
  }

  caf::invoke_message_result take_guarded_turn(caf::mailbox_element& element) {
    try {
      return take_turn(element);
    } catch (...) {
      auto thrown = std::current_exception();
      auto reason = this->call_handler(this->exception_handler_, this, thrown);
      this->caf::local_actor::make_response_promise().deliver(reason);
      this->quit(std::move(reason));
      return caf::invoke_message_result::consumed;
    }
  }

  void requeue_skipped() {
    for (; !skipped_.empty() && !this->mailbox().closed(); skipped_.pop_back())
      this->mailbox().push_front(std::move(skipped_.back()));
  }

  std::vector<caf::mailbox_element_ptr> skipped_;
};

#else

template <class Actor>
class entity_base : public Actor {
public:
  using Actor::Actor;

  caf::invoke_message_result consume(caf::mailbox_element& element) override {
    return take_turn(element);
  }

  using Actor::enqueue;
  void enqueue(caf::mailbox_element_ptr element, caf::execution_unit* ctx) override {
    if (this->getf(caf::abstract_actor::is_cleaned_up_flag))
      on_missed(*element);
    Actor::enqueue(std::move(element), ctx);
  }

  bool cleanup(caf::error&& reason, caf::execution_unit* ctx) override {
    on_ended(reason);
    const bool result = Actor::cleanup(std::move(reason), ctx);
    on_cleaned_up();
    return result;
  }

protected:
  virtual caf::invoke_message_result take_turn(caf::mailbox_element& element) = 0;
  virtual void on_missed(const caf::mailbox_element& element) = 0;
  virtual void on_ended(const caf::error& reason) = 0;
  virtual void on_cleaned_up() {}

  caf::invoke_message_result call_handler_for(caf::mailbox_element& element) {
    return Actor::consume(element);
  }
};

#endif

namespace detail {

struct with_self {};

/// The state has constructors with and without `self`, and CAF 1.x would choose the second. A
/// parameter that takes any pointer, such as a `bool`, is no `self`.
template <class State, class Actor, class... Arguments>
concept needs_self =
    CAF_GOSSIP_CAF_1 == 1
    && std::is_constructible_v<
        State,
        Arguments...> && !std::is_aggregate_v<State> && std::is_constructible_v<State, Actor*, Arguments...> && !std::is_constructible_v<State, with_self*, Arguments...>;

/// Converts to the same pointers as an `Actor*`, but not to `bool`.
template <class Actor>
struct pointer_to {
  template <class Base, class = std::enable_if_t<std::is_base_of_v<Base, Actor>>>
  operator Base*() const;
};

/// CAF 0.17 passes `self` to each state that accepts it. That sets a `bool` to true, also as the
/// first member of an aggregate. A pointer to a member converts only to `bool`.
template <class Actor, class State>
void reset_if_self_became_bool(State& state) {
  if constexpr (CAF_GOSSIP_CAF_1 == 0
                && std::conjunction_v<
                    std::is_default_constructible<State>,
                    std::is_constructible<State, int with_self::*>,
                    std::negation<std::is_constructible<State, pointer_to<Actor>>>>) {
    std::destroy_at(std::addressof(state));
    std::construct_at(std::addressof(state));
  }
}

} // namespace detail

/// `Actor` is a `caf::stateful_actor`.
template <class Actor, class Key, class Make>
class entity final : public entity_base<Actor>, public entity_body {
public:
  /// The constructor of the state gets the `arguments`.
  template <class... Arguments>
  entity(caf::actor_config& cfg, Make make, std::shared_ptr<entity_home> home,
         Arguments&&... arguments)
      : entity_base<Actor>(cfg, std::forward<Arguments>(arguments)...),
        make_(std::move(make)),
        home_(std::move(home)) {
    detail::reset_if_self_became_bool<Actor>(compat::state_of(static_cast<Actor*>(this)));
  }

  /// The same with `self` in front of the `arguments`.
  template <class... Arguments>
  entity(caf::actor_config& cfg, detail::with_self, Make make, std::shared_ptr<entity_home> home,
         Arguments&&... arguments)
      : entity(cfg, std::move(make), std::move(home), static_cast<Actor*>(this),
               std::forward<Arguments>(arguments)...) {}

  /// CAF lets an actor keep its worker until its mailbox is empty. An entity yields after a time
  /// slice, so that a backlog starves neither other actors nor the library's timers.
  caf::resumable::resume_result resume(detail::execution_unit* ctx,
                                       std::size_t messages_max) override {
    using clock = std::chrono::steady_clock;
    constexpr std::size_t messages_per_check_max = 8;
    constexpr std::chrono::milliseconds time_slice{1};
    const auto slice_end = clock::now() + time_slice;
    for (std::size_t count = 1;; count = std::min(2 * count, messages_per_check_max)) {
      const auto result = entity_base<Actor>::resume(ctx, std::min(messages_max, count));
      if (result != caf::resumable::resume_later || messages_max <= count
          || clock::now() >= slice_end)
        return result;
      messages_max -= count;
    }
  }

protected:
  typename Actor::behavior_type make_behavior() override {
    const auto ready = from_bytes<Key>(home_->identity()).and_then([this](Key&& key) {
      key_ = std::move(key);
      return home_->restore(*this);
    });
    if (ready) {
      std::optional<typename Actor::behavior_type> behavior;
      // NOLINTNEXTLINE(bugprone-unchecked-optional-access): not cleaned up yet
      home_->enter_factory(*this, [&] { behavior.emplace((*make_)(this, key_)); });
      return std::move(*behavior);
    }
    this->quit(to_caf(ready.error()));
#if CAF_GOSSIP_CAF_1
    return {caf::unsafe_behavior_init, caf::behavior {}}; // The state's own would run otherwise.
#else
    return Actor::make_behavior();
#endif
  }

private:
  caf::scheduled_actor& as_actor() override {
    return *this;
  }
  caf::invoke_message_result handle(caf::mailbox_element& what) override {
    return this->call_handler_for(what);
  }
  caf::invoke_message_result take_turn(caf::mailbox_element& element) override {
    return home_->consume(*this, element);
  }
  void on_missed(const caf::mailbox_element& element) override {
    home_->missed(element);
  }
  void on_ended(const caf::error& reason) override {
    home_->ended(*this, reason);
  }
  /// The factory may hold an actor that holds this one.
  void on_cleaned_up() override {
    make_.reset();
  }
  [[nodiscard]] bool waits_for_answers() const override {
    return !this->awaited_responses_.empty() || !this->multiplexed_responses_.empty();
  }
  void* state_address() override {
    return std::addressof(compat::state_of(static_cast<Actor*>(this)));
  }
  entity_home* home() override {
    return home_.get();
  }
  caf::strong_actor_ptr durability_barrier() override {
    return home_->durability_barrier(this->system());
  }

  std::optional<Make> make_;
  Key key_{};
  const std::shared_ptr<entity_home> home_;
};

} // namespace caf_gossip
