#include "simulator/effects/effect_world.hpp"

#include <algorithm>
#include <chrono>
#include <variant>

namespace caf_gossip::test {

using namespace std::chrono_literals;

effect_world::effect_world(simulator& nodes, const entity_config& config, partition_policy policy,
                           std::optional<std::size_t> store_calls)
    : entity_hosts(nodes, types.size() * config.shards),
      store(nodes, [this] { return wall(); }),
      history(nodes, store),
      config_(config),
      policy_(policy),
      store_calls_(store_calls),
      accounts_(2 + nodes.random().below(12)) {
  history.may_overtake_poison = !config.blocks_behind_poison;
  store.inboxes.settles_lazily = nodes.random().below(2) == 0;
  wires_.on_end = [this](host first, host second) { disconnected(first, second); };
  for (const auto number : world_.living())
    start(number);
}

entity_hosts::process& effect_world::launch(host number, std::uint64_t) {
  auto& self = hosts_.try_emplace(number, world_.random().bits(), store_calls_).first->second;
  const auto wakeups = std::make_shared<detail::host_wakeups>();
  for (auto config = config_; const auto* type : types) {
    config.type = type;
    auto& added =
        self.regions.try_emplace(type, number, config, policy_, world_.random().bits(), wakeups)
            .first->second;
    added.client = self.calls.add(added.core, store.table_of(type));
    self.cores.push_back(&added.core);
  }
  self.coordinator_client = self.calls.add(self.coordinator, store.table_of(types.front()));
  return self;
}

void effect_world::resume_parked() {
  for (auto& [number, self] : hosts_) {
    for (auto* core : self.cores)
      core->resume_parked(std::nullopt, world_.now());
    settle(self);
  }
}

std::optional<host> effect_world::host_of(const row_id& account) const {
  for (const auto& [number, self] : hosts_)
    if (self.regions.at(account.type).actors.contains(account.key))
      return number;
  return std::nullopt;
}

bool effect_world::has_suspects() const {
  for (const auto& [number, self] : hosts_)
    for (const auto* core : self.cores)
      if (core->delivery().suspects > 0)
        return true;
  return false;
}

time_point effect_world::run_actions(host number) {
  auto& self = hosts_.at(number);
  run_coordinator(self);
  do {
    for (auto& item : self.regions)
      for (auto& action : item.second.core.take_actions())
        std::visit([&](auto& alternative) { execute(item.second, alternative); }, action);
    while (const auto running = self.calls.start(world_.now()))
      run_call(self, running);
  } while (std::ranges::any_of(self.cores, &entity_core::pending_actions));
  auto next = std::min(self.calls.next_deadline(), self.coordinator.next_deadline());
  for (const auto* core : self.cores)
    next = std::min(next, core->next_deadline());
  return next;
}

// -- connections and the store --------------------------------------------------------------------

void effect_world::transmit(host from, host to, connections::action arrive) {
  if (from == to)
    wires_.later(to, {}, std::move(arrive));
  else
    wires_.transmit(from, to, std::move(arrive));
}

void effect_world::transmit(const region& from, host to, std::function<void(region&)> arrive) {
  transmit(from.number, to, [this, to, type = from.config.type, arrive = std::move(arrive)] {
    arrive(hosts_.at(to).regions.at(type));
  });
}

void effect_world::transmit(const region& from, host to, const entity_message& message) {
  auto request = account_payload::of(*message.payload);
  if (request.call)
    request.call = std::make_shared<detail::keyed_call>(*request.call);
  if (route_attempt(request.attempt, from.number, to))
    transmit(from, to, [this, request, header = message.header](region& peer) {
      peer.core.receive({header, std::make_unique<account_payload>(request)}, world_.now());
    });
}

duration effect_world::store_latency() {
  return up_to(happens(200) ? 200ms : store.meter.profile.latency_max / 2);
}

void effect_world::call_store(account_host& self,
                              const std::shared_ptr<scheduled_store::call>& running,
                              connections::action finish) {
  if (happens(5000))
    self.outage_until = world_.now() + up_to(7s);
  const auto latency = store_latency();
  for (const auto& exchange : running->exchanges)
    if (const auto* write = std::get_if<detail::write_request>(&exchange.request))
      for (const auto& group : write->groups)
        store.begin_commit(group, world_.now() + latency);
  wires_.later(self.number, latency, [this, &self, running, finish = std::move(finish)]() mutable {
    const bool is_reachable = world_.now() >= self.outage_until;
    store.meter.begin_call();
    if (is_reachable)
      self.calls.execute(*running);
    if (!is_reachable || store.meter.is_overdue())
      scheduled_store::time_out(*running);
    wires_.later(self.number, store.meter.elapsed() + store_latency(), std::move(finish));
  });
}

void effect_world::run_call(account_host& self,
                            const std::shared_ptr<scheduled_store::call>& running) {
  const auto finish = [this, &self, running] { self.calls.finish(*running, world_.now()); };
  if (running->lane != detail::store_lane::commit || !happens(200))
    return call_store(self, running, finish);
  // The store repeats the call after it has reconnected.
  call_store(self, running, [=, this, &self] {
    wires_.later(self.number, up_to(1s), [=, this, &self] { call_store(self, running, finish); });
  });
}

// -- transactions ---------------------------------------------------------------------------------

void effect_world::run_coordinator(account_host& self) {
  auto actions = self.coordinator.proceed(world_.now());
  for (auto& [type, loans] : actions.notices)
    self.regions.at(type).core.notify_owners(std::move(loans), world_.now());
  for (auto& [type, receivers] : actions.receivers)
    self.regions.at(type).core.note_sent(std::move(receivers), world_.now());
  for (const auto& result : actions.responses)
    reply(self.number, static_cast<account_transaction&>(*result.call).request, result.response,
          result.is_in_doubt, result.is_final);
  self.calls.offer(self.coordinator_client, actions, world_.now());
}

// -- activations ----------------------------------------------------------------------------------

account_actor& effect_world::schedule(region& self, const std::string& key) {
  auto& actor = self.actors.at(key);
  if (!std::exchange(actor.is_scheduled, true))
    wires_.later(self.number, up_to(happens(200) ? 100ms : 1ms),
                 [this, &self, key] { work(self, key); });
  return actor;
}

void effect_world::work(region& self, const std::string& key) {
  const auto found = self.actors.find(key);
  if (found == self.actors.end())
    return;
  if (std::exchange(found->second.awaits_worker, false))
    self.core.wakeup_started(key, world_.now());
  if (stuck == row_id{self.config.type, key}) {
    stuck_host = self.number;
    return wires_.later(self.number, 100ms, [this, &self, key] { work(self, key); });
  }
  auto& actor = found->second;
  if (happens(200)) // An exit message.
    return actor.stop();
  actor.is_scheduled = false;
  const auto promises = actor.promises();
  if (actor.work(wall()) && (!actor.mailbox.empty() || actor.signal))
    schedule(self, key);
  if (actor.promises() > promises)
    wires_.later(self.number, up_to(40ms), [this, &self, key] {
      if (self.actors.contains(key))
        schedule(self, key).fulfill_promise();
    });
  if (const auto service_time = actor.take_request())
    wires_.later(self.number, *service_time, [this, &self, key] {
      if (self.actors.contains(key))
        schedule(self, key).receive_response();
    });
  if (actor.has_crashed_host)
    world_.at(world_.now(), [this, number = self.number] { kill(crashed.emplace_back(number)); });
}

// -- the actions of the cores ---------------------------------------------------------------------

void effect_world::execute(region& self, entity_action::send_control& action) {
  send_control(hosts_.at(self.number), self.client, std::move(action));
}

void effect_world::execute(region& self, entity_action::forward& action) {
  transmit(self, world_.number_of(action.to.id), action.message);
}

void effect_world::execute(region& self, entity_action::recall& action) {
  transmit(self, world_.number_of(action.from.id),
           [this, from = self.number, request = action.request](region& peer) {
             const auto messages = peer.core.recall(request);
             if (!messages)
               return;
             for (const auto& message : *messages)
               transmit(peer, from, message);
             transmit(peer, from, [this, number = request.number](region& origin) {
               origin.core.recall_acknowledged(number, world_.now());
             });
           });
}

void effect_world::execute(region& self, entity_action::reject& action) {
  reply(self.number, *action.message.payload, tl::unexpected<error>{action.reason}, false);
}

void effect_world::execute(region& self, entity_action::respond& action) {
  const expected<std::string> response =
      std::to_string(account_payload::of(*action.payload).execution);
  reply(self.number, *action.payload,
        action.failure ? tl::unexpected<error>{*action.failure} : response, true);
}

void effect_world::execute(region& self, entity_action::replay& action) {
  ++history.totals.replays;
  reply(self.number, *action.request, action.response, true, true);
}

void effect_world::execute(region& self, entity_action::activate& action) {
  self.actors.try_emplace(action.key, world_, history, self.core, self.config, action);
}

void effect_world::execute(region& self, entity_action::deliver& action) {
  auto& actor = schedule(self, action.message.header.key);
  actor.mailbox.emplace_back(std::move(action.message));
}

void effect_world::execute(region& self, entity_action::deliver_durable& action) {
  auto& actor = schedule(self, action.key);
  actor.mailbox.emplace_back(action);
  actor.awaits_worker |= action.reports_start;
}

void effect_world::execute(region& self, entity_action::wake& action) {
  schedule(self, action.key).mailbox.emplace_back(action);
}

void effect_world::execute(region& self, entity_action::suspend& action) {
  schedule(self, action.key).mailbox.emplace_back(action);
}

void effect_world::execute(region& self, entity_action::resume& action) {
  schedule(self, action.key).resumption = action;
}

void effect_world::execute(region& self, entity_action::passivate& action) {
  schedule(self, action.key).signal = action.mode;
}

void effect_world::execute(region& self, entity_action::reap& action) {
  std::vector<entity_message> unread;
  for (auto& input : self.actors.at(action.key).mailbox)
    if (auto* message = std::get_if<entity_message>(&input))
      unread.push_back(std::move(*message));
  self.actors.erase(action.key);
  self.core.reaped(action.key, std::move(unread), world_.now());
}

void effect_world::execute(region& self, entity_action::notify& action) {
  const auto send = [this, &self, to = world_.number_of(action.to.id), content = *action.notice] {
    transmit(self, to, [this, content, from = hosts_.at(self.number).name](region& peer) {
      peer.core.receive(from, content, world_.now());
      hosts_.at(peer.number).coordinator.granted(peer.config.type, content.granted, world_.now());
    });
  };
  if (!happens(300))
    send();
  if (happens(500))
    wires_.later(self.number, up_to(50ms), send);
}

void effect_world::execute(region& self, entity_action::hint& action) {
  hosts_.at(self.number)
      .regions.at(action.type)
      .core.notify_owners({std::move(action.keys)}, world_.now());
}

void effect_world::execute(region& self, entity_action::offer& action) {
  hosts_.at(self.number).calls.offer(self.client, action, world_.now());
}

void effect_world::execute(region& self, entity_action::poll& action) {
  hosts_.at(self.number).calls.offer(self.client, action, world_.now());
}

void effect_world::execute(region& self, entity_action::write_finally& action) {
  store.meter.begin_call();
  (void)store.table_of(self.config.type).write(action.writes);
}

} // namespace caf_gossip::test
