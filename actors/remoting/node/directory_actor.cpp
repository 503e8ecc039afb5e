#include "actors/remoting/node/directory_actor.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_config.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/notify.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/remoting/links/relay_router.hpp"
#include "actors/remoting/messages/topic_messages.hpp"
#include "actors/remoting/node/node_service.hpp"
#include "actors/remoting/relay/route_planner.hpp"
#include "caf_gossip/base/config/shutdown_budget.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "seam/sending.hpp"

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

expected<void> check_can_serve_clients(const config& cfg) {
  if (cfg.actors_message_bytes_max >= note_bytes_max(cfg))
    return {};
  return fail(errc::disabled,
              "to serve clients, the member needs a gossip.actors-message-bytes-max of "
                  + std::to_string(note_bytes_max(cfg)) + " or more");
}

expected<void> admit_if_alive(const std::weak_ptr<actor_directory>& directory,
                              const net::caller& peer) {
  const auto found = directory.lock();
  return found ? admit_peer(*found, peer) : fail(errc::already_stopped, "this node is terminating");
}

} // namespace

expected<void> admit_peer(actor_directory& directory, const net::caller& peer) {
  if (auto member = directory.require_member("be called"); !member)
    return member;
  const auto may_call = [&](auto& runs) { return runs.may_call(peer.who, peer.is_client); };
  if (auto allowed = directory.monitors().ask(may_call); !allowed)
    return allowed;
  if (const auto link = directory.wire()->find_peer(caf_node_of(peer.who.id));
      link && link->is_blocked())
    return tl::unexpected{from_caf(link->block_reason())};
  if (directory.is_leaving())
    return fail(errc::already_stopped, "this node is leaving the cluster");
  return {};
}

directory_actor::directory_actor(caf::actor_config& cfg, directory_context context)
    : apart(cfg, context.thread), context_(std::move(context)) {
  compat::set_default_handler(*this, caf::drop);
  const auto post = poster(ctrl());
  context_.directory->run_in(post);
  auto& directory = *context_.directory;
  const auto& wire = directory.wire();
  if (!wire)
    return;
  observe_links(post);
  spawner_ = std::make_shared<remote_spawner>(context_.directory, context_.counter);
  shutdown_.emplace(shutdown_driver::dependencies{*this, *wire, directory.local(),
                                                  directory.remote(), *context_.upper, post,
                                                  directory.is_client()});
  wire->start(
      [this, post](const std::shared_ptr<peer_connection>& link) {
        post([this, link] {
          if (dials_.add(link))
            ++context_.directory->wire()->counters().dials_deferred;
        });
      },
      [weak = std::weak_ptr{context_.directory},
       can_serve = check_can_serve_clients(context_.cfg)](const net::caller& guest) {
        return guest.is_client && !can_serve ? can_serve : admit_if_alive(weak, guest);
      });
}

/// `tick` follows all that is posted.
void directory_actor::observe_links(const actor_directory::executor& post) {
  const auto& wire = context_.directory->wire();
  const auto wake = [post] { post([] {}); };
  const auto inform = [this](follow_upstream what, const std::function<void()>& then) {
    compat::request(this, context_.membership, caf::infinite, std::move(what))
        .then(
            [this, then] {
              then();
              tick();
            },
            [](const caf::error&) {});
  };
  if (is_client(context_.cfg))
    client_links_.emplace(context_.cfg, context_.view, context_.state, inform);
  else
    upstream_.emplace(wire, context_.view, context_.state, wake);
  const auto read = [this, post](const std::shared_ptr<peer_connection>& from,
                                 const remoting::note& what) {
    post([=, this] {
      upstream_ ? upstream_->receive(from, *what) : client_links_->receive(from, *what);
    });
  };
  wire->observe(read, wake);
  if (client_links_)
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
    compat::request(this, caf::actor_cast<caf::actor>(gate), caf::infinite, std::move(subscription))
        .then([finish] { finish({}); },
              [finish](const caf::error& failure) { finish(tl::unexpected{from_caf(failure)}); });
  };
  const auto& topics = context_.topics;
  subscriptions_.emplace(topics, context_.directory, ask);
  topics->observe([post] { post([] {}); });
}

/// The first ones at once, and then once a second.
void directory_actor::report_losses() {
  if (auto what = context_.directory->wire()->losses().take()) {
    context_.directory->print_loss(*what);
    if (!context_.directory->is_closed())
      context_.directory->report("messages of actors", std::move(*what));
    compat::send_after(this, this, std::chrono::seconds{1},
                       directory_call{[this] { report_losses(); }});
  }
}

void directory_actor::dismiss_spawned() {
  if (spawner_)
    spawner_->dismiss_all();
}

void directory_actor::on_exit() {
  context_.upper->clear();
  context_.directory->remote().clear();
  if (spawner_)
    spawner_->terminate_all();
  context_.directory->clear();
  if (gate_)
    compat::send_exit(gate_);
  shutdown_.reset();
  gate_ = nullptr;
  upstream_.reset();
  client_links_.reset();
  subscriptions_.reset();
  routes_.reset();
  dials_ = {};
  context_ = {};
}

directory_actor::behavior_type directory_actor::make_behavior() {
  const auto me = caf::actor_cast<caf::strong_actor_ptr>(this);
  compat::tell(context_.events, subscribe_events{me, start_with::live});
  if (context_.directory->wire()) {
    compat::tell(context_.events, subscribe_state{me, std::string{actors_key}});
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
      [this](const prepare_leave& what) { return begin_shutdown(what); },
      [this](const farewell&) { return on_drain_request(); },
      [this](const gossip_update& update) { follow(update); },
      [this](const member_status_changed& what) {
        follow(what);
        tick();
      },
      // All updates before it have arrived here.
      [this](const state_received& what) { context_.state->followed(what.incarnation); },
      [this](const startup&) {
        started();
        tick();
      },
      [this](const shutdown&) { stopped(); },
  };
}

// -- this node ------------------------------------------------------------------------------------

void directory_actor::open() {
  auto& directory = *context_.directory;
  gate_ = spawn_node_service(system(), {spawner_, context_.topics, context_.upper,
                                        caf::weak_actor_ptr{ctrl()}, context_.service_thread});
  if (const auto* owner = cluster_module::of(system()))
    owner->supervision().watch(gate_, "node service actor");
  directory.wire()->exposed().give(gate_, remoting::gate_number);
  (void)directory.publish(gate_name, gate_, {});
}

/// The directory publishes what it has got before.
void directory_actor::started() {
  const auto self = context_.state->read([](const gossiper& core) { return core.self(); });
  if (self.incarnation == 0)
    return;
  self_ = self;
  context_.directory->on_node_started(self);
}

// -- members --------------------------------------------------------------------------------------

void directory_actor::follow(const member_status_changed& what) {
  const auto& who = what.member;
  if (!context_.directory->remote().member_changed(what))
    return;
  if (is_final(what.to)) {
    if (client_links_)
      client_links_->remove(who.id);
    if (upstream_ && self_)
      upstream_->tell_death(who.id);
    return;
  }
  if (const auto link =
          client_links_ ? context_.directory->remote().add_peer(who.id, who.incarnation) : nullptr)
    client_links_->add(who.id, link);
  if (self_ && who.id == self_->id && who.incarnation > self_->incarnation)
    started(); // this node has come back
}

void directory_actor::follow(const gossip_update& update) {
  auto& directory = *context_.directory;
  const auto gates = subscriptions_ ? directory.index().find(gate_name) : nullptr;
  if (const auto accepted = directory.remote().entry_changed(update); !accepted)
    directory.report_loss("refused member", accepted.error().text);
  if (gates && gates != directory.index().find(gate_name))
    tick();
}

void directory_actor::stopped() {
  self_.reset();
  context_.directory->local().end_drain();
  for (const auto& who : context_.directory->monitors().ask(&member_runs::members))
    follow(member_status_changed{{}, who, member_status::up, member_status::removed, {}, false});
  context_.directory->remote().clear();
  context_.directory->local().park();
}

// -- connections ----------------------------------------------------------------------------------

void directory_actor::start_relaying(const actor_directory::executor& post) {
  const auto& wire = context_.directory->wire();
  const auto admit = [directory = std::weak_ptr{context_.directory}](const net::caller& caller) {
    return admit_if_alive(directory, caller);
  };
  const auto dial = [this, post](const std::shared_ptr<peer_connection>& link) {
    post([this, link] { routes_->dial(link); });
  };
  const bool is_enabled = allows_relaying(context_.cfg);
  wire->relays().start({is_enabled, context_.cfg.actors_message_bytes_max,
                        [view = context_.view] { return view->summary().self; }, admit, dial,
                        [post] { post([] {}); }});
  const auto member_of = [this](const peer_connection& peer) {
    return context_.directory->is_leaving() ? std::nullopt : member_at(peer);
  };
  const auto on_stuck = [this](const peer_connection& peer) {
    context_.directory->report_loss(
        "connection to " + peer.peer_id(),
        "closed as stuck, so its messages in transit are lost; the member responds on new "
        "connections, so check the proxies and firewalls between the nodes");
  };
  const auto call = [this, member_of](const std::shared_ptr<peer_connection>& link) {
    if (const auto member = member_of(*link))
      context_.directory->wire()->call(*member, link, [](const error&) {});
  };
  const auto on_leaving = [this](const std::shared_ptr<peer_connection>& link) {
    context_.directory->remote().drain(link->node(), actor_down_cause::withdrawn, {});
  };
  routes_.emplace(
      wire, dials_, call, on_leaving, [this] { return context_.upper->is_host(); },
      detail::connection_watchdog{wire, {is_client(context_.cfg), member_of, on_stuck}});
}

time_point directory_actor::start_dials() {
  const auto now = clock().now();
  for (const auto& link : dials_.take_due(std::mem_fn(&peer_connection::is_connecting), now))
    connect(link, now + connect_limit);
  return dials_.next_deadline();
}

void directory_actor::connect(const std::shared_ptr<peer_connection>& link, time_point give_up_at) {
  if (const auto pause = link->paused_until() - clock().now(); pause > duration::zero())
    return compat::send_after(this, this, pause, directory_call{[=, this] {
                                if (link->is_connecting())
                                  connect(link, give_up_at);
                              }});
  const auto whom = member_at(*link);
  if (!whom)
    return retry(link, give_up_at, {errc::unknown_authority, "no member hosts this actor"});
  const auto me = caf::strong_actor_ptr{ctrl()};
  context_.directory->wire()->call(*whom, link, [=, this](const error& why) {
    compat::tell(caf::actor_cast<directory_actor_handle>(me),
                 directory_call{[=, this] { retry(link, give_up_at, why); }});
  });
}

std::optional<member_ref> directory_actor::member_at(const peer_connection& link) const {
  const auto id = link.peer_id(); // It saves a cryptographic hash for each member.
  for (auto& member : context_.directory->monitors().ask(&member_runs::members))
    if ((id.empty() || member.id == id) && caf_node_of(member.id) == link.node())
      return std::move(member);
  return std::nullopt;
}

void directory_actor::retry(const std::shared_ptr<peer_connection>& link, time_point give_up_at,
                            const error& why) {
  if (!link->is_connecting())
    return;                              // the member has called meanwhile, or is gone
  if (why.code == errc::already_stopped) // the member leaves
    return context_.directory->remote().drain(link->node(), actor_down_cause::withdrawn, {});
  const auto whom = member_at(*link);
  const bool is_refused = client_links_ && whom && is_refusal_of_client(why.code);
  if (is_refused && why.code == errc::disabled) // as long as it runs
    client_links_->remove(whom->id);
  if (is_refused)
    compat::tell(context_.membership, client_refused{whom->address, why});
  else if (why.code != errc::not_authentic && clock().now() < give_up_at)
    return compat::send_after(this, this, retry_pause,
                              directory_call{[=, this] { connect(link, give_up_at); }});
  if (whom && !is_refused && why.code != errc::not_authentic) // Monitors need a connection.
    compat::send_after(this, this, connect_limit, directory_call{[link] {
                         if (link->is_monitored())
                           link->demand_connection();
                       }});
  if (whom)
    return link->on_connect_failed(
        to_caf({why.code, "the member at " + to_string(whom->address)
                              + " is up, but its actors are unreachable: " + why.text}));
  context_.directory->remote().abandon(*link);
}

// -- those who wait -------------------------------------------------------------------------------

caf::result<caf::strong_actor_ptr> directory_actor::await(const await_actor& what) {
  auto& directory = *context_.directory;
  auto found = directory.find(what.name, what.interface);
  if (found || found.error().code != errc::actor_not_found)
    return to_result(std::move(found));
  if (!directory.index().has_room_for_waiter())
    return to_caf(
        {errc::limit_reached, std::to_string(name_index::waiters_max)
                                  + " requests are already waiting for actors to be published"});
  auto answer = make_response_promise<caf::strong_actor_ptr>();
  auto deliver = [=, &directory](bool is_listed) mutable {
    auto now = directory.find(what.name, what.interface);
    if (now)
      answer.deliver(std::move(*now));
    else if (is_listed)
      answer.deliver(to_caf(now.error()));
    else
      answer.deliver(to_caf(directory.not_published(errc::timeout, what.name, what.limit)));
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
  const auto link = context_.directory->remote().link_to(what.member);
  if (!is_here && !link)
    return to_caf({errc::unknown_authority,
                   "no member with the id " + in_quotes(what.member) + " is reachable"});
  const auto gate = is_here ? gate_ : link->proxy_of(remoting::gate_number, {});
  auto answer = make_response_promise<caf::strong_actor_ptr>();
  compat::request(this, caf::actor_cast<caf::actor>(gate), what.limit,
                  spawn_at_gate{what.type, what.arguments, what.name})
      .then(
          [=](const spawned_at_gate& made) mutable {
            answer.deliver(is_here ? made.local : link->proxy_of(made.id, made.interface));
          },
          [=](const caf::error& why) mutable { answer.deliver(why); });
  return answer;
}

void directory_actor::tick() {
  const auto next_step = shutdown_ ? shutdown_->poll() : never;
  auto& names = context_.directory->index();
  names.expire(clock().now());
  if (upstream_)
    upstream_->look();
  const auto next_look = client_links_ ? client_links_->look() : never;
  const auto next_dial = start_dials();
  const auto next_poll = routes_ ? routes_->poll(clock().now()) : never;
  const auto next_retry = subscriptions_ ? subscriptions_->poll(clock().now()) : never;
  const auto& wire = context_.directory->wire();
  const auto next_sweep = wire && self_ ? wire->poll(clock().now()) : never;
  wake_at(std::min({names.next_deadline(), next_sweep, next_look, next_dial, next_poll, next_retry,
                    next_step}),
          directory_tick{});
}

// -- graceful shutdown ----------------------------------------------------------------------------

caf::result<void> directory_actor::begin_shutdown(const prepare_leave& request) {
  if (!shutdown_)
    return {};
  auto promise = make_response_promise<void>();
  const auto singletons = shutdown_budget_of(context_.cfg).singletons;
  shutdown_->begin({request.limit, request.stall, singletons}, promise);
  tick();
  return promise;
}

caf::result<void> directory_actor::on_drain_request() {
  // A busy node may read the request after its sender has restarted under the same id. The proxies
  // of the previous incarnation have terminated then.
  if (!shutdown_ || !current_sender() || has_ended(*current_sender()->get()))
    return {};
  const auto peer = current_sender()->node(); // The promise takes the sender.
  auto promise = make_response_promise<void>();
  shutdown_->on_drain_request(peer, promise);
  return promise;
}

} // namespace caf_gossip
