#include "simulator/entities/effects/durable_hosts.hpp"

#include <algorithm>
#include <chrono>
#include <variant>

#include "caf_gossip/entities/call_queue_key.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

class model_transaction final : public detail::transaction_call {
public:
  model_transaction(durable_program& program, std::size_t number, const model_call& call)
      : attempt(number), program_(program), values_(call.values) {
    key = call.key.value();
    key.id.insert(0, 1, 't'); // A call to its first participant may have the same derived key.
    participants = program.participants_of(values_);
    if (call.queued)
      respond_in_group({call.queued->request->sender.type, call.queued->queue},
                       *call.queued->request);
  }

  expected<detail::transaction_output> run(durable_program::participant_records records) override {
    return program_.run_transaction(values_, records);
  }

  const std::size_t attempt;

private:
  durable_program& program_;
  const std::string values_;
};

} // namespace

durable_hosts::durable_hosts(simulator& nodes, std::vector<std::string> types,
                             const entity_config& config, partition_policy policy,
                             std::optional<std::size_t> store_calls)
    : entity_hosts(nodes, types.size() * config.shards),
      store(nodes, [this] { return wall(); }),
      callers(nodes, wires_),
      types_(std::move(types)),
      config_(config),
      policy_(policy),
      store_calls_(store_calls) {
  store.inboxes.settles_lazily = nodes.random().below(2) == 0;
  wires_.on_end = [this](host first, host second) { callers.disconnected(first, second); };
  callers.send = [this](std::size_t attempt, auto& call) { send_attempt(attempt, call); };
}

entity_hosts::process& durable_hosts::launch(host number, std::uint64_t) {
  auto& self = hosts_.try_emplace(number, world_.random().bits(), store_calls_).first->second;
  const auto wakeups = std::make_shared<detail::host_wakeups>();
  for (auto config = config_; const auto& type : types_) {
    config.type = type;
    config.service = type.starts_with(detail::service_type_prefix) ? config_.service : std::nullopt;
    auto& added =
        self.regions.try_emplace(type, number, config, policy_, world_.random().bits(), wakeups)
            .first->second;
    added.client = self.calls.add(added.core, store.table_of(type));
    added.environment.emplace(actor_environment{
        world_, wires_, number, added.core,
        [this, &added](const std::string& key) { schedule(added, key); },
        [this, number](std::size_t attempt, const model_response& response) {
          callers.respond(number, attempt, response);
        },
        [this, number](model_call call) { callers.start(number, std::move(call)); }});
    self.cores.push_back(&added.core);
  }
  self.coordinator_client = self.calls.add(self.coordinator, store.table_of(types_.front()));
  return self;
}

void durable_hosts::resume_parked() {
  for (auto& [number, self] : hosts_) {
    for (auto* core : self.cores)
      core->resume_parked(std::nullopt, world_.now());
    settle(self);
  }
}

std::optional<host> durable_hosts::host_of(const row_id& entity) const {
  for (const auto& [number, self] : hosts_)
    if (self.regions.at(entity.type).actors.contains(entity.key))
      return number;
  return std::nullopt;
}

bool durable_hosts::has_suspects() const {
  for (const auto& [number, self] : hosts_)
    for (const auto* core : self.cores)
      if (core->delivery().suspects > 0)
        return true;
  return false;
}

bool durable_hosts::may_run_suspect(host number, const row_id& entity) const {
  if (const auto active_on = host_of(entity))
    return *active_on == number;
  const auto found = hosts_.find(number);
  return found != hosts_.end()
         && found->second.regions.at(entity.type).core.delivery().suspects > 0;
}

time_point durable_hosts::run_actions(host number) {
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

void durable_hosts::transmit(const region& from, host to, std::function<void(region&)> arrive) {
  wires_.send(from.number, to, [this, to, type = from.config.type, arrive = std::move(arrive)] {
    arrive(hosts_.at(to).regions.at(type));
  });
}

void durable_hosts::transmit(const region& from, host to, const entity_message& message) {
  auto request = model_request::of(*message.payload);
  if (request.call)
    request.call = std::make_shared<detail::keyed_call>(*request.call);
  if (callers.route(request.id, from.number, to))
    transmit(from, to, [this, request, header = message.header](region& peer) {
      peer.core.receive({header, std::make_unique<model_request>(request)}, world_.now());
    });
}

duration durable_hosts::store_latency() {
  return up_to(happens(200) ? 200ms : store.meter.profile.latency_max / 2);
}

void durable_hosts::call_store(durable_host& self,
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

void durable_hosts::run_call(durable_host& self,
                             const std::shared_ptr<scheduled_store::call>& running) {
  const auto finish = [this, &self, running] { self.calls.finish(*running, world_.now()); };
  if (running->lane != detail::store_lane::commit || !happens(200))
    return call_store(self, running, finish);
  // The store repeats the call after it has reconnected.
  call_store(self, running, [=, this, &self] {
    wires_.later(self.number, up_to(1s), [=, this, &self] { call_store(self, running, finish); });
  });
}

// -- calls and transactions -----------------------------------------------------------------------

void durable_hosts::start_call(host from, model_call call) {
  callers.start(from, std::move(call));
  settle(hosts_.at(from));
}

host durable_hosts::coordinator_for(host caller, const detail::coordinator_choice& choice) const {
  const auto& self = hosts_.at(caller);
  const auto rank = [&](const node_id& member) {
    return choice.rank(member, std::ranges::count(staying_, world_.number_of(member)) == 0);
  };
  const node_id own_id = simulator::id_of(caller); // A host has no name before its first view.
  const auto* best = &own_id;
  for (const auto& member : self.knows)
    if (rank(member.id) < rank(*best))
      best = &member.id;
  return world_.number_of(*best);
}

void durable_hosts::send_attempt(std::size_t attempt, model_callers::caller& call) {
  auto& origin = hosts_.at(call.origin);
  if (const auto& [type, key] = call.target; !type.empty()) {
    auto request = std::make_unique<model_request>(attempt, call.values);
    if (call.key)
      request->call = std::make_shared<detail::keyed_call>(*call.key);
    return origin.regions.at(type).core.send(key, std::move(request), world_.now());
  }
  // The callers disagree about the coordinator now and then, also without a partition.
  const auto to = happens(20) ? call.origin : coordinator_for(call.origin, call.coordinator);
  for (const auto& member : origin.knows)
    if (world_.number_of(member.id) == to)
      call.coordinator.choose(member.id);
  if (callers.route(attempt, call.origin, to))
    wires_.send(call.origin, to, [this, to, attempt, request = static_cast<model_call&>(call)] {
      hosts_.at(to).coordinator.submit(
          std::make_unique<model_transaction>(program(), attempt, request), world_.now());
    });
}

void durable_hosts::run_coordinator(durable_host& self) {
  auto actions = self.coordinator.proceed(world_.now());
  for (auto& [type, loans] : actions.notices)
    self.regions.at(type).core.notify_owners(std::move(loans), world_.now());
  for (auto& [type, receivers] : actions.receivers)
    self.regions.at(type).core.note_sent(std::move(receivers), world_.now());
  for (const auto& result : actions.responses)
    callers.respond(
        self.number, static_cast<model_transaction&>(*result.call).attempt,
        {result.response, result.is_in_doubt || result.response.has_value(), result.is_final});
  for (const auto& [entity, status] : actions.uninitialized)
    uninitialized.insert(entity);
  self.calls.offer(self.coordinator_client, actions, world_.now());
}

// -- activations ----------------------------------------------------------------------------------

model_actor& durable_hosts::schedule(region& self, const std::string& key) {
  auto& actor = self.actors.at(key);
  if (std::exchange(actor.is_scheduled, true))
    return actor;
  const bool is_starved = happens(200);
  const auto delay = up_to(is_starved ? starvation_max : 1ms);
  if (is_starved)
    actor.starved_until = world_.now() + delay;
  wires_.later(self.number, delay, [this, &self, key] { work(self, key); });
  return actor;
}

void durable_hosts::work(region& self, const std::string& key) {
  const auto found = self.actors.find(key);
  if (found == self.actors.end())
    return;
  auto& actor = found->second;
  actor.note_worker();
  if (stuck == row_id{self.config.type, key}) {
    stuck_host = self.number;
    return wires_.later(self.number, 100ms, [this, &self, key] { work(self, key); });
  }
  actor.is_scheduled = false;
  if (actor.next_input() == nullptr)
    return;
  if (happens(400))
    actor.kill();
  else if (happens(400))
    actor.execute(entity_action::passivate{key, passivation_mode::at_once});
  actor.work();
  if (actor.next_input() != nullptr)
    schedule(self, key);
  if (actor.context().has_crashed_host)
    world_.at(world_.now(), [this, number = self.number] { kill(crashed.emplace_back(number)); });
}

// -- the actions of the cores ---------------------------------------------------------------------

void durable_hosts::execute(region& self, entity_action::send_control& action) {
  send_control(hosts_.at(self.number), self.client, std::move(action));
}

void durable_hosts::execute(region& self, entity_action::forward& action) {
  transmit(self, world_.number_of(action.to.id), action.message);
}

void durable_hosts::execute(region& self, entity_action::recall& action) {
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

void durable_hosts::execute(region& self, entity_action::reject& action) {
  callers.respond(self.number, model_request::of(*action.message.payload).id,
                  model_response::rejection(action.reason));
}

void durable_hosts::execute(region&, entity_action::respond& action) {
  model_output::release(*action.payload, action.failure);
}

void durable_hosts::execute(region& self, entity_action::replay& action) {
  ++replays;
  const bool is_deferred =
      !action.response && action.response.error().cause == failure_cause::deferred;
  callers.respond(self.number, model_request::of(*action.request).id,
                  {action.response, true, !is_deferred});
}

void durable_hosts::execute(region& self, entity_action::activate& action) {
  self.actors.try_emplace(action.key, *self.environment, program(), action);
}

void durable_hosts::execute(region& self, entity_action::deliver& action) {
  schedule(self, action.message.header.key).execute(action);
}

void durable_hosts::execute(region& self, entity_action::reap& action) {
  auto unread = self.actors.at(action.key).take_unread();
  auto successor = self.actors.at(action.key).successor();
  self.actors.erase(action.key);
  if (successor && self.core.restart(action.key, unread, world_.now()))
    execute(self, *successor);
  else
    self.core.reaped(action.key, std::move(unread), world_.now());
}

void durable_hosts::execute(region& self, entity_action::abandon& action) {
  auto& actor = self.actors.at(action.key);
  // Delayed workers can outlast a short leave. Every other activation must terminate in time.
  const bool was_starved = actor.starved_until > world_.now() - starvation_max;
  const bool lacks_worker = was_starved && actor.next_input() != nullptr;
  if (!action.is_leaving || !lacks_worker)
    report("an activation is abandoned, although it reacts");
  actor.abandon();
}

void durable_hosts::execute(region& self, entity_action::notify& action) {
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

void durable_hosts::execute(region& self, entity_action::hint& action) {
  hosts_.at(self.number)
      .regions.at(action.type)
      .core.notify_owners({std::move(action.keys)}, world_.now());
}

void durable_hosts::execute(region& self, entity_action::offer& action) {
  hosts_.at(self.number).calls.offer(self.client, action, world_.now());
}

void durable_hosts::execute(region& self, entity_action::poll& action) {
  hosts_.at(self.number).calls.offer(self.client, action, world_.now());
}

void durable_hosts::execute(region& self, entity_action::write_finally& action) {
  store.meter.begin_call();
  (void)store.table_of(self.config.type).write(action.writes);
}

} // namespace caf_gossip::test
