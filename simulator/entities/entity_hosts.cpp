#include "simulator/entities/entity_hosts.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <variant>

#include "simulator/seeded_nodes.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

entity_hosts::entity_hosts(simulator& nodes, std::size_t shards)
    : world_(nodes), wires_(nodes), shards_(shards) {
  wires_.on_called = [this](host number) { settle(*processes_.at(number)); };
  world_.on_hand_over = [this](const sim_node& who) { hand_over(who.number); };
  world_.on_end = [this](const sim_node& who) {
    if (const auto ended = processes_.extract(who.number))
      failed_leaves_ += ended.mapped()->is_leave_incomplete ? 1U : 0U;
    on_exit(who.number);
    for (const auto& [other, one] : processes_)
      break_connection(other, who.number);
  };
  world_.on_event = [this](const sim_node& who, const membership_event& what) {
    if (processes_.contains(who.number))
      notice(*processes_.at(who.number), what);
  };
}

entity_hosts::~entity_hosts() {
  world_.on_event = nullptr;
  world_.on_hand_over = world_.on_end = nullptr;
}

void entity_hosts::run(duration span, duration gap) {
  for (const auto end = world_.now() + span; world_.now() < end; world_.run_for(gap)) {
    if (!world_.network.is_whole())
      last_cut_ = world_.now();
    if (changes_shares && world_.random().below(50) == 0)
      change_any_share();
    if (const auto from = any(); world_.node(from).process == process_state::running)
      send_any(from);
  }
}

void entity_hosts::join() {
  const auto seeds = staying_;
  const auto number = world_.add();
  world_.start(number, seeds);
  start(number);
}

/// Starts a node again whose process has ended, or ends soon.
void entity_hosts::restart(host number) {
  for (const auto limit = world_.now() + 10s; processes_.contains(number) && world_.now() < limit;)
    run(50ms, 25ms);
  world_.kill(number);
  run(50ms, 25ms); // until all have what the last process has published
  start_again(number, {0, 1});
}

void entity_hosts::start_again(host number, const std::vector<host>& seeds) {
  on_restart(number);
  if (shares_.contains(simulator::id_of(number)))
    set_share(number, configured_share());
  for (auto& [other, node] : processes_)
    node->hosts.erase(simulator::id_of(number));
  if (arranged_seeds != nullptr)
    arranged_seeds->start(number);
  else
    world_.start(number, seeds);
  start(number);
}

void entity_hosts::leave(host number) {
  std::erase(staying_, number);
  processes_.at(number)->is_leave_incomplete = true;
  partitioned_leaves_ += world_.network.is_whole() ? 0U : 1U;
  if (const auto begun = world_.stop(number); !begun)
    report("node " + std::to_string(number) + " cannot stop: " + begun.error().text);
}

void entity_hosts::leave(host number, duration limit) {
  for (auto* core : processes_.at(number)->cores)
    core->begin_leave(limit, world_.now());
  leave(number);
}

void entity_hosts::kill(host number) {
  std::erase(staying_, number);
  ++crashes_;
  before_crash(number);
  world_.kill(number);
}

void entity_hosts::lose_host(host number) {
  std::erase(staying_, number);
  ++crashes_;
  before_crash(number);
  world_.lose_host(number);
}

void entity_hosts::pause(host number, duration span) {
  world_.pause(number, span);
  processes_.at(number)->calm_since = world_.node(number).paused_until;
}

void entity_hosts::set_share(host number, detail::host_share share) {
  const auto id = simulator::id_of(number);
  shares_[id] = share;
  for (const auto& [other, node] : processes_)
    later(other, other == number ? duration{} : up_to(50ms), [id, this](process& self) {
      self.shares[id] = shares_.at(id);
      follow_soon(self);
    });
}

void entity_hosts::change_any_share() {
  constexpr std::array<std::uint32_t, 6> weights{0, 0, 10, 100, 100, 400};
  auto& random = world_.random();
  const detail::host_share share{weights.at(random.below(weights.size())), random.below(3) == 0};
  for (const auto number : random.below(8) == 0 ? staying_ : std::vector{any()})
    set_share(number, share);
}

detail::host_share entity_hosts::configured_share() const {
  return {world_.cfg.host_weight, world_.cfg.host_share_capped};
}

bool entity_hosts::is_drained(host number) const {
  const auto share = shares_.find(simulator::id_of(number));
  return share != shares_.end() && share->second.weight == 0;
}

void entity_hosts::settle_down() {
  const auto is_calm = [this] { return world_.members_converged() && disorder().empty(); };
  if (!world_.run_until(is_calm, 2min))
    report("the entities do not come to rest: " + disorder() + world_.divergence());
}

void entity_hosts::start(host number) {
  auto& self = launch(number, ++launches_);
  self.number = number;
  self.views = detail::view_schedule{self.cores.front()->settings().small_cluster};
  self.shares = shares_;
  processes_[number] = &self;
  for (const auto other : staying_)
    self.hosts[simulator::id_of(other)] = true;
  staying_.push_back(number);
  publish(number, true);
}

/// Each learns it at another time.
void entity_hosts::publish(host number, bool is_host) {
  for (const auto& [other, one] : processes_)
    later(other, up_to(25ms), [=, this](process& self) {
      self.hosts.try_emplace(simulator::id_of(number), true).first->second &= is_host;
      is_host ? follow_join(self) : follow_soon(self);
    });
}

void entity_hosts::hand_over(host number) {
  publish(number, false);
  later(number, 30ms, [this](process& self) {
    for (auto* core : self.cores)
      core->await_delivery(world_.now());
    leave_if_empty(self);
  });
}

void entity_hosts::leave_if_empty(process& self) {
  const auto number = self.number;
  if (is_awaited(number) || !std::ranges::all_of(self.cores, &entity_core::is_empty))
    return later(number, 5ms, [this](process& again) { leave_if_empty(again); });
  self.is_leave_incomplete = false;
  for (auto* core : self.cores) { // A host without a majority can hand nothing over, and says so.
    const auto count = core->finish_leave();
    self.is_leave_incomplete |= count > 0;
    if (count > 0 && disputed_.empty() && !core->is_stopped())
      report("node " + std::to_string(number) + " leaves with " + std::to_string(count)
             + " states");
  }
  world_.handed_over(number);
}

void entity_hosts::notice(process& self, const membership_event& what) {
  const auto* moved = std::get_if<member_status_changed>(&what);
  if (moved == nullptr)
    return;
  const auto other = world_.number_of(moved->member.id);
  for (auto* core : self.cores)
    core->observe(*moved);
  if (moved->to == member_status::dead && world_.node(other).is_alive())
    disputed_.insert({moved->member.id, moved->member.incarnation, {}});
  if (is_final(moved->to))
    break_connection(self.number, other);
  is_active(moved->to) && !moved->has_crashed ? follow_join(self) : follow_soon(self);
}

void entity_hosts::follow_join(process& self) {
  const auto members = membership(self).table().active_count();
  if (self.views.age_max(members) == duration{})
    follow_soon(self);
  else if (const auto due = self.views.defer(members, {}, world_.now()); due != never)
    later(self.number, due - world_.now(), [this](process& same) {
      same.views.on_timer(world_.now());
      follow_soon(same);
    });
}

bool entity_hosts::keep_view(process& self) {
  const auto now = world_.now();
  const auto keeps = [&](entity_core* core) { return core->keep_view(wall_offset, now); };
  if (self.is_view_due || self.has_founded
      || self.views.is_outdated(membership(self).table().active_count(), now)
      || !std::ranges::all_of(self.cores, keeps))
    return false;
  if (self.views.is_deferring())
    for (auto* core : self.cores)
      core->expect_growth(now);
  return true;
}

/// Reading a view takes time, and covers all changes that have arrived meanwhile.
void entity_hosts::follow_soon(process& self) {
  if (!std::exchange(self.is_view_due, true))
    later(self.number, 20us * std::ssize(processes_), [this](process& same) {
      same.is_view_due = false;
      follow(same);
    });
}

void entity_hosts::send_control(process& self, std::size_t type,
                                entity_action::send_control action) {
  const auto delay = action.delay_max;
  send_bundles(self.number, self.outbox.add(std::to_string(type), std::move(action)));
  if (!self.outbox.is_empty() && !std::exchange(self.is_flush_due, true))
    later(self.number, delay, [this](process& same) {
      same.is_flush_due = false;
      send_bundles(same.number, same.outbox.flush());
    });
}

void entity_hosts::send_bundles(host from,
                                const std::vector<detail::control_outbox::outgoing>& bundles) {
  for (const auto& due : bundles) {
    auto encoded = detail::encode_bundle(due.bundle);
    traffic.count(encoded.size());
    const auto to = world_.number_of(due.to.id);
    wires_.transmit(from, to, [this, to, bytes = std::move(encoded)] {
      auto bundle = detail::decode_bundle(bytes).value();
      for (auto& [type, message] : bundle.entries)
        processes_.at(to)->cores[std::stoul(type)]->receive(bundle.from, std::move(message),
                                                            world_.now());
    });
  }
}

/// A node that has founded a cluster sees the members that find it before it sees their actors.
bool entity_hosts::knows_actors_of(process& self, const node_id& member) {
  self.has_founded |= world_.node(self.number).run > 1 && membership(self).has_formed();
  return !self.has_founded || member == simulator::id_of(self.number)
         || world_.now() >= self.met_at.try_emplace(member, world_.now()).first->second + 100ms;
}

void entity_hosts::follow(process& self) {
  self.views.on_read(world_.now());
  entity_view view{std::make_shared<membership_snapshot>(membership(self).snapshot()),
                   {},
                   membership(self).is_joined()};
  view.wall_offset = wall_offset;
  for (const auto& one : view.membership->members) {
    const auto said = self.hosts.find(one.rec.id);
    if (knows_actors_of(self, one.rec.id))
      view.reachable.push_back(
          {{one.rec.id, one.rec.incarnation, {}}, said != self.hosts.end() && said->second});
    else
      view.gaps.missing.insert(one.rec.id);
    const auto other = processes_.find(world_.number_of(one.rec.id));
    if (self.cores.front()->is_stopped() && other != processes_.end()
        && wires_.reaches(self.number, other->first))
      view.hosts.emplace_back(other->second->cores.front()->stats()).member = one.rec.id;
  }
  for (auto& entry : view.reachable) {
    const auto share = self.shares.find(entry.member.id);
    entry.share = share == self.shares.end() ? configured_share() : share->second;
  }
  const auto was =
      std::exchange(self.name, {view.membership->self.id, view.membership->self.incarnation, {}});
  // A side that begins anew before it has heard of the other one is still a side.
  for (const auto& [number, other] : processes_)
    if (was != self.name && !self.knows.contains(other->name)
        && strangers_.contains(std::minmax(was, other->name)))
      strangers_.insert(std::minmax(self.name, other->name));
  const auto before = std::exchange(self.knows, {});
  for (const auto& one : view.living())
    self.knows.insert(one.member);
  if (self.knows != before)
    self.calm_since = std::max(self.calm_since, world_.now());
  const auto is_common = [&](const member_ref& who) { return self.knows.contains(who); };
  if (!disputed_.empty() || !second_cluster_.empty())
    for (const auto& [number, other] : processes_)
      if (std::none_of(other->knows.begin(), other->knows.end(), is_common))
        strangers_.insert(std::minmax({self.name, other->name}));
  for (auto* core : self.cores)
    core->set_view(view, world_.now());
  pass_on_wishes(self);
}

void entity_hosts::pass_on_wishes(process& self) {
  for (const auto* core : self.cores) {
    const std::pair wish{core->wish(), self.name.incarnation};
    const auto& type = core->settings().type;
    if (const auto sent = std::exchange(self.wishes[type], wish);
        sent != wish && (sent.first || wish.first))
      later(self.number, {}, [=, this](const process& same) {
        world_.call(same.number, [&](sim_node& node, time_point now) {
          node.membership->wish_type(type, wish.first, now);
        });
      });
  }
}

void entity_hosts::later(host number, duration after, std::function<void(process&)> call) {
  wires_.later(number, after, [=, this, call = std::move(call)] { call(*processes_.at(number)); });
}

void entity_hosts::settle(process& self) {
  const auto next = run_actions(self.number);
  if (next >= self.armed)
    return;
  self.armed = next;
  later(self.number, std::max(duration{1us}, next - world_.now()), [=, this](process& same) {
    if (same.armed != next)
      return;
    same.armed = never;
    if (!keep_view(same))
      follow(same);
    for (auto* core : same.cores)
      core->tick(world_.now());
  });
}

std::string entity_hosts::disorder() const {
  std::uint64_t slots = 0;
  constexpr std::ptrdiff_t replicas_max = 2;
  const auto undrained =
      std::ranges::count_if(staying_, [this](host number) { return !is_drained(number); });
  for (const auto& [number, one] : processes_)
    for (const auto* core : one->cores) {
      const auto has = core->stats();
      slots += has.slots + has.lost_shards;
      if (!has.coming.empty() || !has.going.empty() || has.waiting > 0 || !has.problem.empty())
        return "node " + std::to_string(number) + " still waits. " + has.problem;
      if (is_drained(number)
          && (undrained > replicas_max ? !core->is_empty() : undrained > 0 && has.slots > 0))
        return "node " + std::to_string(number) + " is drained, but not empty. ";
    }
  if (processes_.size() != staying_.size())
    return "a node cannot leave. ";
  return slots == shards_ ? "" : std::to_string(slots) + " slots run. ";
}

} // namespace caf_gossip::test
