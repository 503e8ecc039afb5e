#include "actors/directory/directory_actor.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_config.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/message_handler.hpp>
#include <caf/sec.hpp>
#include <caf/send.hpp>

#include "actors/entities/entity_types.hpp"
#include "actors/entities/shard_region.hpp"
#include "actors/error.hpp"
#include "actors/links/relay/relay_router.hpp"
#include "actors/links/relay/route_planner.hpp"
#include "actors/module/module.hpp"
#include "actors/notify.hpp"
#include "actors/topics/topic_channel.hpp"
#include "actors/topics/topic_messages.hpp"
#include "actors/topics/topic_registry.hpp"
#include "caf_gossip/base/text/rough_time.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip {

namespace {

/// A connection that does not come about within this time fails the messages that wait for it. The
/// next message tries again.
constexpr std::chrono::seconds connect_limit{5};
constexpr std::chrono::milliseconds retry_pause{50};

actor_directory::executor poster(caf::actor_control_block* self) {
  return notify<directory_actor_handle, directory_call>(self);
}

/// The next call would get the same answer.
bool is_refusal_of_client(errc code) {
  return code == errc::limit_reached || code == errc::not_authentic
         || code == errc::authority_conflict || code == errc::disabled;
}

expected<void> check_guide(const config& cfg) {
  if (cfg.actors_message_bytes_max >= note_bytes_max(cfg))
    return {};
  return fail(errc::disabled, "for clients the member needs a gossip.actors-message-bytes-max of "
                                  + std::to_string(note_bytes_max(cfg)) + " or more");
}

/// Spawns an actor for another node.
caf::result<spawned_at_gate> spawn_here(caf::event_based_actor* self, actor_directory& directory,
                                        spawn_at_gate& what) {
  const auto& types = self->system().config().actor_factories;
  const auto type = types.find(what.type);
  if (type == types.end())
    return to_caf({errc::invalid_argument,
                   in_quotes(what.type) + " is no type of actors that this node has registered"});
  caf::actor_config cfg{self->context()};
  caf::actor_factory_result result;
  if (const auto thrown = thrown_by([&] { result = type->second(cfg, what.arguments); }))
    return to_caf({errc::invalid_argument,
                   "the constructor of " + in_quotes(what.type) + " has thrown: " + *thrown});
  auto& [made, interface] = result;
  if (!made)
    return to_caf({errc::invalid_argument, in_quotes(what.type) + " does not take the arguments "
                                               + caf::to_string(what.arguments)});
  const auto number = directory.host(made);
  if (!what.name.empty())
    if (auto published = directory.publish(what.name, made, interface); !published) {
      caf::anon_send_exit(made, caf::exit_reason::kill);
      return to_caf(published.error());
    }
  return spawned_at_gate{number, std::move(interface)};
}

/// Makes this member the gateway of a client for one topic.
expected<void> subscribe_client(caf::actor_system& sys, const client_subscription& request) {
  const auto* module = cluster_module::of(sys);
  if (module == nullptr)
    return fail(errc::already_stopped, "this node is terminating");
  if (!request.inbox || request.inbox->node() == sys.node())
    return fail(errc::invalid_argument, "expected an actor of the client as the subscriber");
  return module->topics()->channel(request.topic).and_then([&](const auto& channel) {
    return channel->subscribe_client(request.inbox);
  });
}

/// The actor that answers for its node, and spawns actors for others. Every member may use it.
/// `follower` is the directory actor.
caf::behavior gate(caf::event_based_actor* self, const std::weak_ptr<actor_directory>& directory,
                   const caf::weak_actor_ptr& follower) {
  caf::message_handler result{
      [self, follower](const farewell& what) -> caf::result<void> {
        if (const auto to = follower.lock())
          return self->delegate(caf::actor_cast<directory_actor_handle>(to), what);
        return {};
      },
      [self, directory](spawn_at_gate& what) -> caf::result<spawned_at_gate> {
        if (const auto found = directory.lock())
          return spawn_here(self, *found, what);
        return to_caf({errc::already_stopped, "this node is ending"});
      },
      [self](const client_subscription& request) {
        return to_result(subscribe_client(self->system(), request));
      },
  };
  return result.or_else(entity_handlers(self, directory));
}

} // namespace

directory_actor::directory_actor(caf::actor_config& cfg, directory_context context)
    : in_turn(cfg, context.thread, context.state), context_(std::move(context)) {
  set_default_handler(caf::drop);
  const auto post = poster(ctrl());
  context_.directory->run_in(post);
  if (context_.directory->wire())
    observe_links(post);
  if (const auto& wire = context_.directory->wire())
    wire->start(
        [this, post](const std::shared_ptr<member_link>& link) {
          post([this, link] { connect(link, clock().now() + connect_limit); });
        },
        [directory = std::weak_ptr{context_.directory},
         guides = check_guide(context_.cfg)](const net::caller& guest) {
          if (guest.is_client && !guides)
            return guides;
          const auto found = directory.lock();
          return found ? found->let_in(guest) : fail(errc::already_stopped, "this node is ending");
        });
}

/// `tick` follows all that is posted.
void directory_actor::observe_links(const actor_directory::executor& post) {
  const auto& wire = context_.directory->wire();
  const auto wake = [post] { post([] {}); };
  const auto inform = [this](follow_guide what, const std::function<void()>& then) {
    request(context_.membership, caf::infinite, std::move(what))
        .then(
            [this, then] {
              then();
              tick();
            },
            [](const caf::error&) {});
  };
  if (is_client(context_.cfg))
    follower_.emplace(context_.cfg, context_.view, context_.state, inform);
  else
    guide_.emplace(wire, context_.view, context_.state, wake);
  const auto read = [this, post](const std::shared_ptr<member_link>& from,
                                 const actor_wire::note& what) {
    post([=, this] { guide_ ? guide_->receive(from, *what) : follower_->receive(from, *what); });
  };
  wire->observe(read, wake);
  if (follower_)
    observe_topics(post);
  start_relaying(post);
  wire->losses().on_first([this, post] { post([this] { report_losses(); }); });
}

void directory_actor::observe_topics(const actor_directory::executor& post) {
  const auto ask = [this](const caf::strong_actor_ptr& gate, client_subscription subscription,
                          const client_subscriptions::response_handler& handler) {
    const auto finish = [this, handler](const expected<void>& result) {
      handler(result);
      tick();
    };
    request(caf::actor_cast<caf::actor>(gate), caf::infinite, std::move(subscription))
        .then([finish] { finish({}); },
              [finish](const caf::error& failure) { finish(tl::unexpected{from_caf(failure)}); });
  };
  const auto& topics = cluster_module::of(system())->topics();
  subscriptions_.emplace(topics, context_.directory, ask);
  topics->observe([post] { post([] {}); });
}

/// The first ones at once, and then once a second.
void directory_actor::report_losses() {
  if (auto what = context_.directory->wire()->losses().take()) {
    context_.directory->report("messages of actors", std::move(*what));
    delayed_send(this, std::chrono::seconds{1}, directory_call{[this] { report_losses(); }});
  }
}

void directory_actor::on_exit() {
  context_.directory->clear();
  if (gate_)
    caf::anon_send_exit(gate_, caf::exit_reason::user_shutdown);
  gate_ = nullptr;
  guide_.reset();
  follower_.reset();
  subscriptions_.reset();
  routes_.reset();
  context_ = {};
}

directory_actor::behavior_type directory_actor::make_behavior() {
  const auto me = caf::actor_cast<caf::strong_actor_ptr>(this);
  caf::anon_send(context_.events, subscribe_events{me, start_with::live});
  if (context_.directory->wire()) {
    caf::anon_send(context_.events, subscribe_state{me, std::string{endpoint_key}});
    caf::anon_send(context_.events, subscribe_state{me, std::string{actors_key}});
    open();
  }
  auto& directory = *context_.directory;
  return {
      [&directory](const publish_actor& what) {
        return to_result(directory.publish(what.name, what.who, what.interface));
      },
      [&directory](const withdraw_actor& what) {
        return to_result(directory.withdraw(what.name, what.who));
      },
      [this](const await_actor& what) { return await(what); },
      [&directory](const watch_name& what) {
        return to_result(directory.watch(what.name, what.subscriber));
      },
      [this](const spawn_on_member& what) { return spawn(what); },
      [&directory](const unwatch_names& what) {
        directory.unwatch(caf::actor_cast<caf::actor_addr>(what.subscriber));
      },
      [&directory](const monitor_member& what) {
        return to_result(directory.monitor(what.member, what.subscriber));
      },
      [this](const directory_call& call) {
        call.what();
        tick();
      },
      [this](const directory_tick&) { tick(); },
      [this](const prepare_leave& what) { return prepare(what); },
      [this](const farewell& what) { return part(what); },
      [this](const gossip_update& update) { follow(update); },
      [this](const member_status_changed& what) {
        follow(what);
        tick();
      },
      // All updates before it have arrived here.
      [this](const state_received& what) { context_.state->followed(what.incarnation); },
      [this](const startup&) { started(); },
      [this](const shutdown&) { stopped(); },
  };
}

// -- this node ------------------------------------------------------------------------------------

void directory_actor::open() {
  auto& directory = *context_.directory;
  gate_ = caf::actor_cast<caf::strong_actor_ptr>(system().spawn<caf::hidden>(
      gate, std::weak_ptr<actor_directory>{context_.directory}, caf::weak_actor_ptr{ctrl()}));
  directory.wire()->exposed().give(gate_, actor_wire::gate_number);
  (void)directory.publish(gate_name, gate_, {});
}

/// The directory publishes what it has got before.
void directory_actor::started() {
  const auto self = context_.state->read([](const gossiper& core) { return core.self(); });
  if (self.incarnation == 0)
    return;
  self_ = self;
  context_.directory->node_started(self);
}

// -- members --------------------------------------------------------------------------------------

void directory_actor::follow(const member_status_changed& what) {
  const auto& who = what.member;
  if (!context_.directory->follow(what))
    return;
  if (is_final(what.to)) {
    if (follower_)
      follower_->remove(who.id);
    if (guide_ && self_)
      guide_->tell_death(who.id);
    return;
  }
  if (const auto link = follower_ ? context_.directory->meet(who.id, who.incarnation) : nullptr)
    follower_->add(who.id, link);
  if (self_ && who.id == self_->id && who.incarnation > self_->incarnation)
    started(); // this node has come back
}

void directory_actor::follow(const gossip_update& update) {
  auto& directory = *context_.directory;
  const auto gates = subscriptions_ ? directory.index().find(gate_name) : nullptr;
  directory.entry_changed(update);
  if (gates && gates != directory.index().find(gate_name))
    tick();
}

void directory_actor::stopped() {
  self_.reset();
  context_.directory->finish_leave();
  for (const auto& who : context_.directory->monitors().ask(&member_runs::members))
    follow(member_status_changed{{}, who, member_status::up, member_status::removed, {}, false});
  context_.directory->node_stopped();
  context_.directory->let_go();
}

// -- connections ----------------------------------------------------------------------------------

void directory_actor::start_relaying(const actor_directory::executor& post) {
  const auto& wire = context_.directory->wire();
  const auto admit = [directory = std::weak_ptr{context_.directory}](const net::caller& caller) {
    const auto found = directory.lock();
    return found ? found->let_in(caller) : fail(errc::already_stopped, "this node is ending");
  };
  const auto dial = [this, post](const std::shared_ptr<member_link>& link) {
    post([this, link] { routes_->dial(link); });
  };
  const bool is_enabled = allows_relaying(context_.cfg);
  wire->relays().start({is_enabled, context_.cfg.actors_message_bytes_max,
                        [view = context_.view] { return view->summary().self; }, admit, dial,
                        [post] { post([] {}); }});
  if (!is_enabled)
    return;
  const auto call = [this](const std::shared_ptr<member_link>& link) {
    if (const auto member = member_at(link->node()); member && !context_.directory->is_leaving())
      context_.directory->wire()->call(*member, link, [](const error&) {});
  };
  routes_.emplace(wire, call, [this](const std::shared_ptr<member_link>& link) {
    context_.directory->part_from(link->node(), actor_down_cause::withdrawn, {});
  });
}

void directory_actor::connect(const std::shared_ptr<member_link>& link, time_point give_up_at) {
  const auto whom = member_at(link->node());
  if (!whom)
    return retry(link, give_up_at, {errc::unknown_authority, "no member has this actor"});
  const auto me = caf::strong_actor_ptr{ctrl()};
  context_.directory->wire()->call(*whom, link, [=, this](const error& why) {
    caf::anon_send(caf::actor_cast<directory_actor_handle>(me),
                   directory_call{[=, this] { retry(link, give_up_at, why); }});
  });
}

std::optional<member_ref> directory_actor::member_at(const caf::node_id& node) const {
  for (auto& one : context_.directory->monitors().ask(&member_runs::members))
    if (caf_node_of(one.id) == node)
      return std::move(one);
  return std::nullopt;
}

void directory_actor::retry(const std::shared_ptr<member_link>& link, time_point give_up_at,
                            const error& why) {
  if (!link->is_connecting())
    return;                              // the member has called meanwhile, or is gone
  if (why.code == errc::already_stopped) // the member leaves
    return context_.directory->part_from(link->node(), actor_down_cause::withdrawn, {});
  const auto whom = member_at(link->node());
  const bool is_refused = follower_ && whom && is_refusal_of_client(why.code);
  if (is_refused && why.code == errc::disabled) // as long as it runs
    follower_->remove(whom->id);
  if (is_refused)
    caf::anon_send(context_.membership, client_refused{whom->address, why});
  else if (why.code != errc::not_authentic && clock().now() < give_up_at)
    return delayed_send(this, retry_pause,
                        directory_call{[=, this] { connect(link, give_up_at); }});
  if (whom && !is_refused && why.code != errc::not_authentic) // Monitors need a connection.
    delayed_send(this, connect_limit, directory_call{[link] {
                   if (link->is_monitored())
                     link->use();
                 }});
  if (whom)
    return link->not_connected(
        to_caf({why.code, "the member at " + to_string(whom->address)
                              + " is up, but its actors cannot be reached: " + why.text}));
  context_.directory->give_up(*link);
}

// -- those who wait -------------------------------------------------------------------------------

caf::result<caf::strong_actor_ptr> directory_actor::await(const await_actor& what) {
  auto& directory = *context_.directory;
  auto found = directory.find(what.name, what.interface);
  if (found || found.error().code != errc::actor_not_found)
    return to_result(std::move(found));
  if (!directory.index().has_room_for_waiter())
    return to_caf({errc::limit_reached, std::to_string(name_index::waiters_max)
                                            + " requests wait for actors with some name already"});
  auto answer = make_response_promise<caf::strong_actor_ptr>();
  auto deliver = [=, &directory](bool is_listed) mutable {
    auto now = directory.find(what.name, what.interface);
    if (now)
      answer.deliver(std::move(*now));
    else if (is_listed)
      answer.deliver(to_caf(now.error()));
    else
      answer.deliver(to_caf({errc::timeout, "no actor was published as " + in_quotes(what.name)
                                                + " within " + rough(what.limit)}));
  };
  // Whoever publishes the actor calls this.
  directory.await(what.name, clamp_limit(what.limit),
                  [deliver, post = poster(ctrl())](bool is_listed) {
                    post([deliver, is_listed]() mutable { deliver(is_listed); });
                  });
  return answer;
}

caf::result<caf::strong_actor_ptr> directory_actor::spawn(const spawn_on_member& what) {
  const bool is_here = self_ && what.member == self_->id;
  const auto link = context_.directory->link_to(what.member);
  if (!is_here && !link)
    return to_caf({errc::unknown_authority,
                   "no member with the id " + in_quotes(what.member) + " can be reached"});
  const auto gate = is_here ? gate_ : link->handle_of(actor_wire::gate_number, {});
  auto answer = make_response_promise<caf::strong_actor_ptr>();
  request(caf::actor_cast<caf::actor>(gate), what.limit,
          spawn_at_gate{what.type, what.arguments, what.name})
      .then(
          [=, this](const spawned_at_gate& made) mutable {
            answer.deliver(is_here ? context_.directory->wire()->exposed().find(made.id).who
                                   : link->handle_of(made.id, made.interface));
          },
          [=](const caf::error& why) mutable { answer.deliver(why); });
  return answer;
}

void directory_actor::tick() {
  auto& names = context_.directory->index();
  names.expire(clock().now());
  if (guide_)
    guide_->look();
  const auto next_look = follower_ ? follower_->look() : never;
  const auto next_poll = routes_ ? routes_->poll(clock().now()) : never;
  const auto next_retry = subscriptions_ ? subscriptions_->poll(clock().now()) : never;
  wake_at(std::min({names.next_deadline(), next_look, next_poll, next_retry}), directory_tick{});
}

// -- leaving without losing requests --------------------------------------------------------------

// It asks each node that uses its actors to send no more requests, and to say when all answers have
// come. Those choose other actors meanwhile. Then its singletons end, so that the next member can
// run them, and its own requests to others get their answers.

namespace {

/// A node that does not answer learns from the state that the actors are withdrawn. It gets this
/// long for the answers that it waits for.
constexpr std::chrono::milliseconds silent_guest_limit{500};

/// Singletons get at least this long to end.
constexpr std::chrono::milliseconds singleton_limit{500};

} // namespace

std::shared_ptr<void> directory_actor::until_released(std::function<void()> then) {
  return {nullptr, [post = poster(ctrl()), then = std::move(then)](void*) { post(then); }};
}

std::shared_ptr<void> directory_actor::until_released(std::function<void()> then,
                                                      time_point deadline) {
  const auto once = [what = std::make_shared<std::function<void()>>(std::move(then))] {
    if (const auto call = std::exchange(*what, nullptr))
      call();
  };
  scheduled_send(this, deadline, directory_call{once});
  return until_released(once);
}

caf::result<void> directory_actor::prepare(const prepare_leave& what) {
  if (!context_.directory->wire())
    return {};
  auto answer = make_response_promise<void>();
  const auto deadline = clock().now() + what.limit;
  const auto outcome = std::make_shared<expected<void>>();
  const auto end_own_requests = [=, this] {
    const auto done = [answer, outcome]() mutable {
      if (*outcome)
        fulfil(answer);
      else
        answer.deliver(to_caf(outcome->error()));
    };
    context_.directory->part_from({}, actor_down_cause::member_gone,
                                  until_released(done, deadline));
  };
  // Once more, for what was sent and who was called meanwhile.
  const auto end_messages = [=, this] {
    say_farewell(what.limit, until_released(end_own_requests, deadline));
  };
  const auto end_singletons = [=, this] {
    const auto limit = std::max(deadline, clock().now() + singleton_limit);
    const auto open = until_released(end_messages, limit);
    hand_over_singletons(open);
    hand_over_entities(what.limit, open); // The last letters go back to their senders.
  };
  const auto end_requests = [=, this] {
    *outcome = context_.directory->entities().finish_leave(context());
    const auto open = until_released(end_singletons, deadline);
    say_farewell(what.limit, open);
    hand_over_entities(what.limit, open); // Those that have not moved in time end at once.
  };
  // Others can still send to the entities while these move.
  hand_over_entities(what.limit, until_released(end_requests, deadline));
  return answer;
}

void directory_actor::hand_over_entities(std::chrono::milliseconds limit,
                                         const std::shared_ptr<void>& open) {
  for (const auto& kind : context_.directory->entities().all())
    request(kind.manager, limit, hand_over{})
        .then([open, region = kind.region] { region->subscriptions().delay_leave(open); },
              [open](const caf::error&) {});
}

/// Only who has ended its actor lets others start theirs.
void directory_actor::hand_over_singletons(const std::shared_ptr<void>& open) {
  for (const auto& manager : context_.directory->singleton_managers())
    request(caf::actor_cast<caf::actor>(manager), caf::infinite, hand_over{})
        .then(
            [=, this] {
              (void)open;
              if (context_.directory->is_leaving()) // and has not started again meanwhile
                context_.directory->withdraw_elsewhere(
                    [&](const listed_actor& one) { return one.local == manager; });
            },
            [open](const caf::error&) {});
}

/// Its answer shows, too, that all earlier messages have arrived.
void directory_actor::say_farewell(std::chrono::milliseconds limit,
                                   const std::shared_ptr<void>& open) {
  for (const auto& to : context_.directory->begin_leave())
    request(caf::actor_cast<caf::actor>(to->handle_of(actor_wire::gate_number, {})), limit,
            farewell{})
        .then([open] {},
              [=, this](const caf::error& why) {
                if (why != caf::sec::request_receiver_down
                    && from_caf(why).code != errc::send_failed)
                  delayed_send(this, silent_guest_limit, directory_call{[open] {}});
              });
}

caf::result<void> directory_actor::part(const farewell&) {
  if (!current_sender())
    return {};
  const auto leaver = current_sender()->node(); // the promise takes the sender
  auto answer = make_response_promise<void>();
  context_.directory->part_from(leaver, actor_down_cause::withdrawn,
                                until_released([answer]() mutable { fulfil(answer); }));
  return answer;
}

} // namespace caf_gossip
