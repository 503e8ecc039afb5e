#include "simulator/seats/seat_entities.hpp"

#include <algorithm>
#include <chrono>
#include <sstream>
#include <type_traits>
#include <utility>
#include <variant>

#include "caf_gossip/entities/entity_record.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

constexpr std::size_t seat_entity_count = 12;

} // namespace

/// Also the response.
struct seat_entities::request final : entity_payload {
  [[nodiscard]] bool is_request() const override { return true; }
  [[nodiscard]] std::size_t bytes() const override { return sizeof *this; }
  [[nodiscard]] static const request& of(const entity_payload& payload) {
    return static_cast<const request&>(payload);
  }

  std::size_t number = 0;
  std::string key;
  bool is_read = false;
  /// What was acknowledged when it was sent, and the state that it has met and left.
  count floor;
  count before;
  count after;
};

void seat_entities::start(host number) {
  entity_config config;
  config.type = "counter";
  config.shards = 8;
  config.replicas = 1;
  processes_[number].core = std::make_unique<entity_core>(
      std::move(config), partition_policy::majority, world_.random().bits() | 1U);
}

void seat_entities::forget(host number) {
  const auto ended = processes_.extract(number);
  if (!ended)
    return;
  has_lost_host |= !ended.mapped().has_handed_over;
  may_start_empty_ |= std::ranges::none_of(processes_, [&](const auto& other) {
    return other.second.core->stats().slots > 0
           && world_.node(other.first).process == process_state::running
           && !world_.network.is_cut(number, other.first, world_.now());
  });
}

void seat_entities::follow(host number, const snapshot_ptr& membership) {
  processes_.at(number).membership = membership;
  refresh(number);
}

void seat_entities::refresh(host number) {
  auto& self = processes_.at(number);
  if (!self.membership)
    return;
  const bool is_host =
      self.membership->joined && !self.is_leaving && !are_tables_catching_up(number);
  if (std::exchange(self.is_host, is_host) != is_host)
    for (const auto& [other, unused] : processes_)
      wires_.later(other, 2ms, [this, other = other] { refresh(other); });
  entity_view view{self.membership, {}, self.membership->joined};
  for (const auto& member : self.membership->members) {
    const auto& id = member.rec.id;
    const auto other = processes_.find(world_.number_of(id));
    if (other != processes_.end() && wires_.reaches(number, other->first))
      self.hosts[id] = other->second.is_host;
    if (const auto known = self.hosts.find(id); known != self.hosts.end())
      view.reachable.push_back({{id, member.rec.incarnation, {}}, known->second});
  }
  self.core->set_view(view, world_.now());
  const auto incarnation = self.membership->self.incarnation;
  if (const bool is_new = std::exchange(self.wished_as, incarnation) != incarnation;
      std::exchange(self.wish, self.core->wish()) != self.core->wish() || is_new)
    tell_membership(number, [wish = self.wish](membership_coordinator& core, time_point now) {
      core.wish_type("counter", wish, now);
    });
  drive(number);
}

void seat_entities::drive(host number) {
  auto& self = processes_.at(number);
  while (self.core->pending_actions() > 0)
    for (auto& action : self.core->take_actions())
      execute(number, action);
  const auto next = std::min(self.core->next_deadline(), world_.now() + 250ms);
  if (next >= self.armed)
    return;
  self.armed = next;
  wires_.later(number, std::max<duration>(next - world_.now(), 1us), [=, this] {
    auto& same = processes_.at(number);
    if (same.armed != next)
      return;
    same.armed = never;
    same.core->tick(world_.now());
    refresh(number);
  });
}

void seat_entities::transmit(host from, const member_ref& to,
                             std::function<void(entity_core&)> call) {
  const auto number = world_.number_of(to.id);
  wires_.transmit(from, number, [=, this, call = std::move(call)] {
    const auto receiver = processes_.find(number);
    if (receiver == processes_.end()
        || world_.node(number).membership->self().incarnation != to.incarnation)
      return;
    call(*receiver->second.core);
    drive(number);
  });
}

void seat_entities::execute(host number, entity_action::any& action) {
  namespace act = entity_action;
  auto& self = processes_.at(number);
  auto& core = *self.core;
  const auto now = world_.now();
  const auto pass_on = [this](host from, const member_ref& to, const entity_message& message) {
    transmit(
        from, to,
        [this, header = message.header, copy = request::of(*message.payload)](entity_core& other) {
          other.receive({header, std::make_unique<request>(copy)}, world_.now());
        });
  };
  if (const auto* control = std::get_if<act::send_control>(&action)) {
    transmit(number, control->to,
             [this, from = control->from, message = control->message](entity_core& other) {
               other.receive(from, message, world_.now());
             });
  } else if (const auto* forward = std::get_if<act::forward>(&action)) {
    pass_on(number, forward->to, forward->message);
  } else if (const auto* recall = std::get_if<act::recall>(&action)) {
    const auto holder = world_.number_of(recall->from.id);
    transmit(number, recall->from,
             [=, this, origin = self.membership->self, what = recall->request](entity_core& other) {
               const auto messages = other.recall(what);
               if (!messages)
                 return;
               for (const auto& message : *messages)
                 pass_on(holder, origin, message);
               transmit(holder, origin, [this, acknowledged = what.number](entity_core& same) {
                 same.recall_acknowledged(acknowledged, world_.now());
               });
             });
  } else if (const auto* activate = std::get_if<act::activate>(&action)) {
    auto& state = self.running[activate->key] = {};
    std::istringstream{std::string{decode_record(activate->state).value().state}} >> state.life
        >> state.writes;
  } else if (const auto* deliver = std::get_if<act::deliver>(&action)) {
    auto response = std::make_unique<request>(request::of(*deliver->message.payload));
    const auto key = response->key;
    auto& state = self.running.at(key);
    response->before = state;
    turn_result result;
    if (!response->is_read) {
      state = {state.life == 0 ? ++requests_ : state.life, state.writes + 1};
      result.record = record_change::replaced{
          encode_record({}, std::to_string(state.life) + " " + std::to_string(state.writes))};
    }
    response->after = state;
    result.outputs.push_back({std::move(response), false});
    core.commit(key, result, now);
  } else if (const auto* passivate = std::get_if<act::passivate>(&action)) {
    if (self.running.erase(passivate->key) > 0)
      core.terminated(passivate->key);
  } else if (const auto* reap = std::get_if<act::reap>(&action)) {
    core.reaped(reap->key, {}, now);
  } else if (const auto* respond = std::get_if<act::respond>(&action);
             respond && !respond->failure) {
    acknowledge(number, request::of(*respond->payload));
  }
}

void seat_entities::acknowledge(host number, const request& done) {
  ++responses;
  if (done.number < checked_from_)
    return;
  auto& newest = acknowledged_[done.key];
  const bool has_other_life = done.before.life == 0 || done.before.life > done.floor.life;
  if (has_other_life ? done.floor.life != 0 && !may_start_empty_ : done.before < done.floor)
    report(number, "entity " + done.key + " responds with " + std::to_string(done.before.writes)
                       + " writes of life " + std::to_string(done.before.life) + " after "
                       + std::to_string(done.floor.writes) + " of life "
                       + std::to_string(done.floor.life));
  newest = std::max(newest, done.after);
}

void seat_entities::send(host number, std::size_t entity, bool is_read) {
  auto payload = std::make_unique<request>();
  const auto key = std::to_string(entity);
  payload->number = ++requests_;
  payload->key = key;
  payload->is_read = is_read;
  payload->floor = acknowledged_[key];
  processes_.at(number).core->send(key, std::move(payload), world_.now());
  drive(number);
}

void seat_entities::work(host number) {
  if (!processes_.at(number).is_leaving)
    send(number, world_.random().below(seat_entity_count), world_.random().below(2) == 0);
}

bool seat_entities::hand_over(host number) {
  auto& self = processes_.at(number);
  if (!std::exchange(self.is_leaving, true)) {
    self.core->begin_leave(10s, world_.now());
    refresh(number);
    return false;
  }
  if (!self.core->is_empty())
    return false;
  self.has_handed_over = !self.core->is_stopped() && self.core->finish_leave() == 0;
  return true;
}

bool seat_entities::all_respond(host number) {
  const auto before = responses;
  for (std::size_t entity = 0; entity < seat_entity_count; ++entity)
    send(number, entity, false);
  return world_.run_until([&] { return responses >= before + seat_entity_count; }, 6s);
}

std::size_t seat_entities::lost_shards() const {
  std::size_t result = 0;
  for (const auto& [number, self] : processes_)
    result += self.core->stats().lost_shards;
  return result;
}

void seat_entities::accept_loss() {
  checked_from_ = requests_ + 1;
  acknowledged_.clear();
  for (auto& [number, self] : processes_) {
    self.core->accept_loss(world_.now());
    refresh(number);
  }
}

} // namespace caf_gossip::test
