#include "simulator/simulator.hpp"

#include <algorithm>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/incarnation.hpp"
#include "caf_gossip/membership/trust/member_trust.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "simulator/budgets.hpp"
#include "simulator/checks/received.hpp"
#include "simulator/printing.hpp"
#include "simulator/toy_signatures.hpp"

namespace caf_gossip::test {

namespace {

/// More often is a busy loop.
constexpr std::uint32_t wakes_at_once_max = 1000;

/// What the kernel and the transport keep for a process that does not read.
constexpr std::size_t waiting_datagrams_max = 256;
constexpr std::size_t waiting_max = 8192;

constexpr std::uint16_t first_port = 7000;

/// "Now" on the first day, so that unix times look like unix times.
constexpr std::chrono::hours unix_start{400'000};

/// As a real node: microseconds since 1970 at its start, by its own clock.
std::uint64_t incarnation_at(time_point now, duration unix_offset) {
  const auto since_1970 = now.time_since_epoch() + unix_start + unix_offset;
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::microseconds>(since_1970).count());
}

duration within(duration spread, random_source& random) {
  const auto part = random.fraction() - 0.5;
  return duration{static_cast<std::int64_t>(part * static_cast<double>(spread.count()))};
}

/// Of a member that others have found up and that has said nothing new itself.
constexpr std::uint64_t usual_version = 1;

/// As the transport of a real node.
constexpr std::chrono::seconds stream_idle_max{30};
constexpr std::chrono::milliseconds connect_timeout{2000};

/// A stream that is cut repeats so often: after 200, 400, 800 ms ...
constexpr std::uint32_t stream_tries_max = 4;

constexpr std::size_t idle_streams_min = 1024;

std::string text_of(errc why) {
  switch (why) {
    case errc::connection_refused:
      return "connection refused";
    case errc::unreachable:
      return "no connection in time";
    case errc::timeout:
      return "no answer";
    default:
      return "not delivered";
  }
}

std::uint64_t stream_key(host from, host to) {
  return std::uint64_t{from} << 32U | to;
}

/// Answers travel over the connection that the question came by.
bool is_answer(const sim_message& what) {
  return what.head.correlation != 0 && !what.expects_reply;
}

planes plane_of(const sim_message& what) {
  return std::holds_alternative<state_payload>(what.body) ? planes::state : planes::membership;
}

constexpr std::size_t violations_max = 20;

bool is_own_finding(const cause& why) {
  return why.kind == cause_kind::silence || why.kind == cause_kind::suspicion_timeout;
}

} // namespace

simulator::simulator(std::uint64_t seed, config how) : cfg(std::move(how)), random_(seed) {}

// -- time -----------------------------------------------------------------------------------------

void simulator::run_for(duration span) {
  const auto end = now_ + span;
  while (agenda_.next() <= end)
    step();
  now_ = end;
}

bool simulator::run_until(const std::function<bool()>& done, duration limit, duration pause) {
  const auto end = now_ + limit;
  while (!done()) {
    if (now_ >= end)
      return false;
    run_for(std::min(pause, end - now_));
  }
  return true;
}

void simulator::at(time_point when, std::function<void()> action) {
  actions_.push_back(std::move(action));
  agenda_.add(std::max(when, now_), task_kind::act, 0, actions_.size() - 1);
}

void simulator::step() {
  const auto next = agenda_.take();
  now_ = std::max(now_, next.at);
  ++steps_;
  run(next);
}

void simulator::run(const task& what) {
  switch (what.kind) {
    case task_kind::wake:
      return wake(nodes_[what.node], what.at);
    case task_kind::arrive:
      return arrive(what);
    case task_kind::open:
      return open(what);
    case task_kind::handle:
      if (!defer(nodes_[what.node], what))
        handle(nodes_[what.node], what.item);
      return;
    case task_kind::fail:
      if (!defer(nodes_[what.node], what))
        fail_now(nodes_[what.node], what.item);
      return;
    case task_kind::expire:
      if (!defer(nodes_[what.node], what))
        expire(nodes_[what.node], what.item);
      return;
    case task_kind::resume:
      return resume(nodes_[what.node]);
    case task_kind::act:
      return std::exchange(actions_[what.item], nullptr)();
  }
}

// -- processes ------------------------------------------------------------------------------------

/// Keeps what comes to a paused process, within bounds. Returns whether the process is paused.
bool simulator::defer(sim_node& who, const task& what) {
  if (who.process != process_state::paused)
    return false;
  const bool is_message = what.kind == task_kind::handle;
  const bool is_datagram = is_message && slots_[what.item].via == channel::datagram;
  if (is_message
      && (who.waiting.size() >= waiting_max
          || (is_datagram && who.waiting_datagrams >= waiting_datagrams_max))) {
    ++counted_.overflows;
    who.overflowed = true;
    release(what.item);
    return true;
  }
  who.waiting_datagrams += is_datagram ? 1 : 0;
  who.waiting.push_back(what);
  return true;
}

/// Timers and messages race when a process goes on: either may come first.
void simulator::resume(sim_node& who) {
  if (who.process != process_state::paused || now_ < who.paused_until)
    return;
  who.process = process_state::running;
  who.paused_until = never;
  who.waiting_datagrams = 0;
  const auto waiting = std::exchange(who.waiting, {});
  if (std::exchange(who.overflowed, false))
    who.membership->overloaded(who.local(now_));
  const bool timers_first = random_.below(2) == 0;
  who.armed = now_;
  if (timers_first)
    wake(who, now_);
  for (const auto& each : waiting)
    run(each);
  if (!timers_first && who.process == process_state::running) {
    who.armed = now_;
    wake(who, now_);
  }
}

void simulator::wake(sim_node& who, time_point at) {
  if (at != who.armed || who.process != process_state::running)
    return;
  who.armed = who.armed_for = never;
  const auto now = who.local(now_);
  if (who.deadline > now) { // An input has come first.
    arm(who);
    return on_tick(who);
  }
  trace_ = mix(trace_, static_cast<std::uint64_t>(now_.time_since_epoch().count()) ^ who.number);
  for (const auto which : {planes::state, planes::membership})
    if (who.is_alive() && who.core->next_deadline(which) <= now)
      turn(who, which);
  on_tick(who);
  who.wakes_at_once = who.last_wake == now_ ? who.wakes_at_once + 1 : 0;
  who.last_wake = now_;
  if (who.wakes_at_once > wakes_at_once_max)
    throw std::logic_error("time does not go on at " + id_of(who.number));
}

// -- effects --------------------------------------------------------------------------------------

void simulator::turn(sim_node& who, planes which) {
  if (who.is_alive() && (who.state != nullptr || which == planes::membership)) {
    who.core->tick(who.local(now_), which);
    settle(who, which);
  }
}

void simulator::after_input(sim_node& who, planes whose) {
  if (whose != planes::state)
    turn(who, planes::membership);
  if (whose == planes::both)
    turn(who, planes::state);
  else if (whose == planes::state)
    settle(who, whose);
}

void simulator::settle(sim_node& who, planes which) {
  auto outcome = who.core->take_outcome(who.local(now_), which);
  observe(who, outcome);
  on_outcome(who, outcome, which);
  if (outcome.membership.watched)
    who.watched = std::move(*outcome.membership.watched);
  if (outcome.membership.voters_to_save)
    save_voters(who, *outcome.membership.voters_to_save);
  outcome.send_by([&](auto out) { send(who, to_sim_message(std::move(out))); });
  who.deadline = who.core->next_deadline();
  check_cores(who);
  arm(who);
  if (on_turn)
    on_turn(who);
  if (!outcome.membership.replies.empty())
    who.core->done(stop_step::leave, who.local(now_));
  if (outcome.wakes_other_plane || !outcome.membership.replies.empty())
    turn(who, which == planes::state ? planes::membership : planes::state);
  take(who, outcome.stopping);
}

/// As in a real node, only the write of a leave blocks. A kill loses a write in flight.
void simulator::save_voters(sim_node& who, const detail::saved_voters& voters) {
  constexpr std::chrono::milliseconds write_time{20};
  if (!who.membership->is_joined()) {
    who.saved_voters = voters;
    return;
  }
  at(now_ + write_time, [this, voters, number = who.number, run = who.run] {
    auto& node = nodes_[number];
    if (!node.is_alive() || node.run != run
        || std::holds_alternative<life::leaving>(node.membership->life()))
      return;
    if (node.process == process_state::paused)
      return save_voters(node, voters);
    node.saved_voters = voters;
    call(number,
         [&](sim_node& same, time_point now) { same.membership->voters_saved(voters, now); });
  });
}

void simulator::arm(sim_node& who) {
  auto due = std::max(who.global(who.deadline), now_);
  if (due >= who.armed_for || who.process != process_state::running)
    return;
  who.armed_for = due;
  if (who.is_slow())
    due += who.slow_min
           + duration{random_.below(
               static_cast<std::uint64_t>((who.slow_max - who.slow_min).count()) + 1)};
  if (due >= who.armed)
    return;
  who.armed = due;
  agenda_.add(due, task_kind::wake, who.number);
}

// -- nodes and their faults -----------------------------------------------------------------------

authority simulator::address_of(std::uint32_t number) {
  return {"10." + std::to_string(number >> 16U) + "." + std::to_string(number >> 8U & 255U) + "."
              + std::to_string(number & 255U),
          first_port};
}

authority simulator::balancer_address() {
  return {"172.16.0.1", first_port};
}

node_id simulator::id_of(std::uint32_t number) {
  auto digits = std::to_string(number);
  return "node-" + std::string(5 - std::min<std::size_t>(digits.size(), 5), '0') + digits;
}

std::uint32_t simulator::number_of(const node_id& id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? size() : found->second;
}

void simulator::use_zones(std::uint32_t count) {
  network.zones = count;
  zone_names.clear();
  for (std::uint32_t zone = 0; zone < count; ++zone)
    zone_names.push_back("zone-" + std::to_string(zone));
}

std::uint32_t simulator::add() {
  const auto number = size();
  auto& fresh = nodes_.emplace_back();
  fresh.number = number;
  fresh.self = {id_of(number), 0, address_of(number)};
  fresh.unix_offset = within(clock_spread, random_);
  if (clock_spread > duration{})
    fresh.steady_offset = duration{random_.below(static_cast<std::uint64_t>(
        std::chrono::duration_cast<duration>(std::chrono::hours{1000}).count()))};
  by_id_[fresh.self.id] = number;
  by_address_[fresh.self.address] = number;
  counted_.sent_by.resize(nodes_.size());
  counted_.received_by.resize(nodes_.size());
  return number;
}

void simulator::move(std::uint32_t number) {
  auto& address = nodes_[number].self.address;
  ++address.port;
  by_address_[address] = number;
}

void simulator::take_address(std::uint32_t number, std::uint32_t of) {
  nodes_[number].self.address = nodes_[of].self.address;
  by_address_[nodes_[number].self.address] = number;
}

std::uint64_t simulator::next_incarnation(const sim_node& who, time_point when) {
  return incarnation::of_new_process(incarnation_at(when, who.unix_offset), who.self.incarnation);
}

void simulator::launch(std::uint32_t number, const node_id& id, std::uint64_t incarnation) {
  while (size() <= number)
    add();
  auto& who = nodes_[number];
  if (who.membership)
    kill(number);
  ++who.run;
  who.process = process_state::running;
  who.armed = who.armed_for = never;
  who.own_sequence = 0;
  who.dead.clear();
  who.requests.clear();
  who.watched.clear();
  who.sequences.clear();
  who.is_client = is_client(cfg);
  who.thorough = thorough && !who.is_client ? std::make_unique<invariants>() : nullptr;
  who.updates =
      thorough ? std::make_unique<sent_updates>(cfg.dissemination_retransmit, network.zones - 1)
               : nullptr;
  who.deaths = std::make_unique<death_watch>(cfg);
  who.self.id = id;
  who.self.incarnation = incarnation;
  by_id_.try_emplace(id, number);
  const auto now = who.local(now_);
  const unix_clock clock{now, unix_time{std::chrono::floor<std::chrono::milliseconds>(
                                  now_.time_since_epoch() + unix_start + who.unix_offset)}};
  auto own = cfg;
  own.node_id = who.self.id;
  own.zone = zone_name(number);
  who.core = std::make_unique<node_core>(own, random_.bits(), clock, keys_of(who.self.id));
  who.membership = &who.core->membership();
  if (with_actors)
    who.membership->announce_actors();
  if (with_state_dir)
    who.membership->persist_voters(who.saved_voters.value_or(detail::saved_voters{}));
  who.state = with_state ? &who.core->state() : nullptr;
}

void simulator::start(std::uint32_t number, const std::vector<std::uint32_t>& seeds) {
  auto& who = nodes_[number];
  if (who.membership) // first, because it may have taken another incarnation
    kill(number);
  launch(number, who.self.id, next_incarnation(who, now_));
  const auto now = who.local(now_);
  std::vector<authority> contacts;
  contacts.reserve(seeds.size());
  for (const auto seed : seeds)
    contacts.push_back(nodes_[seed].self.address);
  if (with_state)
    (void)who.core->start(who.self, std::move(contacts), now);
  else
    (void)who.membership->start_member(who.self, std::move(contacts), now);
  after_input(who, planes::both);
}

void simulator::start_with(std::uint32_t number, std::vector<authority> seeds,
                           seed_answers answers) {
  auto& who = nodes_[number];
  if (who.membership)
    kill(number);
  launch(number, who.self.id, next_incarnation(who, now_));
  const auto now = who.local(now_);
  (void)who.core->begin_start(who.self.id, now);
  auto how = who.core->listen_at(who.self.address, who.self.incarnation, now).value();
  how.seeds = std::move(seeds);
  how.answers = std::move(answers);
  who.core->finish_start(who.core->enter(how, now).has_value());
  after_input(who, planes::both);
}

expected<void> simulator::stop(std::uint32_t number) {
  return call(number, [](sim_node& who, time_point) { return who.core->stop(); });
}

void simulator::handed_over(std::uint32_t number) {
  call(number, [](sim_node& who, time_point now) { who.core->done(stop_step::hand_over, now); });
}

void simulator::take(sim_node& who, stop_step step) {
  if (step == stop_step::hand_over) {
    if (on_hand_over && who.core->may_await_peers())
      on_hand_over(who);
    else
      handed_over(who.number);
  } else if (step == stop_step::leave) {
    call(who.number,
         [](sim_node& same, time_point now) { (void)same.membership->leave_cluster(now); });
  } else if (step == stop_step::shut_down) { // later, because the caller still uses the core
    at(now_, [this, number = who.number] { kill(number); });
  }
}

void simulator::kill(std::uint32_t number) {
  auto& who = nodes_[number];
  if (who.is_alive())
    end_streams(who.self.address);
  if (who.membership && on_end)
    on_end(who);
  who.process = process_state::dead;
  who.slow_min = who.slow_max = {};
  if (who.membership)
    who.self = who.membership->self().incarnation > 0 ? who.membership->self() : who.self;
  who.membership = nullptr;
  who.state = nullptr;
  who.core.reset();
  who.requests.clear();
  ended_.gone(number, messages_sent_);
  end_run(number, who.self.incarnation);
  who.overflowed = false;
  for (const auto& each : std::exchange(who.waiting, {}))
    if (each.kind != task_kind::expire)
      release(each.item);
}

void simulator::end_streams(const authority& of) {
  const auto gone = by_address_.at(of);
  for (const auto& each : nodes_) {
    if (!each.is_alive() || !each.watched.contains(of) || network.is_cut(gone, each.number, now_))
      continue;
    at(now_ + network.latency(gone, each.number, random_), [this, of, run = each.run,
                                                            number = each.number] {
      if (nodes_[number].process == process_state::running && nodes_[number].run == run)
        call(number, [&](sim_node& who, time_point now) { who.membership->stream_ended(of, now); });
    });
  }
}

void simulator::lose_host(std::uint32_t number) {
  nodes_[number].process = process_state::host_lost;
  kill(number);
  nodes_[number].process = process_state::host_lost;
}

void simulator::pause(std::uint32_t number, duration span) {
  auto& who = nodes_[number];
  if (!who.is_alive())
    return;
  const auto until = now_ + span;
  if (who.process == process_state::paused && who.paused_until >= until)
    return;
  who.process = process_state::paused;
  who.deaths->disturbed();
  who.paused_until = until;
  agenda_.add(until, task_kind::resume, number);
}

void simulator::resume(std::uint32_t number) {
  nodes_[number].paused_until = now_;
  resume(nodes_[number]);
}

void simulator::slow_down(std::uint32_t number, duration from, duration to) {
  nodes_[number].slow_min = from;
  nodes_[number].slow_max = to;
}

expected<void> simulator::set(std::uint32_t number, const std::string& key,
                              const std::string& value) {
  return call(number, [&](sim_node& who, time_point now) {
    return who.state->set_state(key, byte_buffer{value.begin(), value.end()}, now);
  });
}

expected<void> simulator::set_labels(std::uint32_t number, const label_map& labels,
                                     const std::vector<std::string>& remove) {
  return call(number, [&](sim_node& node, time_point now) {
    return node.membership->change_labels(labels, remove, now);
  });
}

// -- a converged start ----------------------------------------------------------------------------

// The nodes get what they would have got in the end, as messages past the network: the whole
// roster as the answer to their join requests, everybody's state as a request, and a heartbeat of
// each member, whose hashes show that all have the same. Meanwhile nothing is sent. Whatever the
// cores make of that, the simulation goes on from there as usual until they agree.

bool simulator::start_converged(std::uint32_t count, duration limit) {
  if (count == 1)
    start(add(), {});
  is_mute_ = count > 1;
  shared_records roster;
  const auto interval = static_cast<std::uint64_t>(duration{cfg.gossip_interval}.count());
  while (size() < count) {
    const auto number = add();
    const auto when = now_ + duration{random_.below(interval)};
    // The incarnation that the start at that moment will have.
    auto& self = nodes_[number].self;
    at(when, [this, number] { start(number, {number == 0 ? 1U : 0U}); });
    record known{self.id,       self.address,      next_incarnation(nodes_[number], when),
                 usual_version, member_status::up, {}};
    if (!zone_name(number).empty())
      known.attrs.emplace(zone_attribute, zone_name(number));
    if (const auto keys = keys_of(self.id))
      sign(known, *keys);
    roster.emplace_back(std::move(known));
  }
  for (std::uint32_t number = 0; number < count; ++number)
    at(now_ + cfg.gossip_interval, [this, number, &roster] { introduce(nodes_[number], roster); });
  run_for(cfg.gossip_interval);
  if (count > 1)
    share_rosters();
  // Until all have told their applications, and each has had a tick.
  run_for(cfg.gossip_interval + cfg.topology_emit_interval);
  if (with_state && count > 1)
    share_state();
  show_hashes();
  is_mute_ = false;
  return run_until([this] { return converged(); }, limit, std::chrono::milliseconds{250});
}

std::shared_ptr<node_signatures> simulator::keys_of(const node_id& who) const {
  if (signatures)
    return signatures(who);
  return trust_of(cfg) == trust_kind::pinned ? std::make_shared<toy_signatures>(who) : nullptr;
}

/// Answers the join request of a node that nobody has heard.
void simulator::introduce(sim_node& who, const shared_records& roster) {
  if (who.requests.empty())
    return;
  join_response answer;
  for (const auto& each : roster)
    if (each->id != who.self.id)
      answer.page.records.push_back(each);
  const auto& seed = nodes_[who.number == 0 ? 1 : 0];
  membership_message message{{}, std::move(answer)};
  message.head.cluster = cfg.cluster_name;
  message.head.sender = seed.self;
  message.head.correlation = who.requests.begin()->first;
  who.requests.clear();
  call(who.number, [&](sim_node& node, time_point) { receive(node, message); });
}

/// Requests of the gossiper end at once, so that nothing waits; of a join the correlation is kept.
/// Who asks for the state of the cluster has it, because `share_state` follows.
void simulator::swallow(sim_node& from, const sim_message& what) {
  if (!what.expects_reply || !std::holds_alternative<state_payload>(what.body))
    return;
  from.requests.erase(what.head.correlation);
  const auto now = from.local(now_);
  if (!std::get<gossip_request>(std::get<state_payload>(what.body)).page_after)
    return from.core->delivery_failed(what.head.correlation, what.target,
                                      {errc::timeout, "not sent"}, now, planes::state);
  gossip_response last;
  last.page = state_page{{}, true, 0};
  last.summary.emplace();
  from.core->receive({cfg.cluster_name, at_address(what.target)->self, 0, what.head.correlation},
                     last, now, planes::state);
}

/// Their own records may have become others than expected.
void simulator::share_rosters() {
  delta all;
  for (const auto& each : nodes_)
    if (const auto* own = each.membership->table().find(each.self.id))
      all.records.push_back(own->rec);
  for (auto& each : nodes_) {
    membership_message message{{}, all};
    message.head.cluster = cfg.cluster_name;
    message.head.sender = nodes_[each.number == 0 ? 1 : 0].membership->self();
    call(each.number,
         [&](sim_node& node, time_point now) { return node.membership->receive(message, now); });
    each.requests.clear();
  }
}

void simulator::share_state() {
  gossip_state all;
  for (const auto& each : nodes_) {
    auto& own = all.members[each.self.id];
    own.incarnation = each.state->self().incarnation;
    if (const auto value = each.state->get_state(each.self.id, heartbeat_key))
      own.entries[std::string{heartbeat_key}] = {value->value, value->sequence_number, 0};
  }
  for (auto& each : nodes_) {
    envelope head;
    head.sender = nodes_[each.number == 0 ? 1 : 0].state->self();
    call(each.number, [&](sim_node& node, time_point now) {
      return node.state->receive(head, {head.sender.id, all}, now);
    });
  }
}

void simulator::show_hashes() {
  std::vector<membership_message> heartbeats;
  for (const auto& each : nodes_) {
    const auto& table = each.membership->table();
    const auto* own = table.find(each.self.id);
    heartbeats.push_back({{cfg.cluster_name, each.membership->self(), 0, 0, table.roster_hash(),
                           each.state ? each.state->state_hash() : 0},
                          heartbeat{own == nullptr ? 0 : own->rec->version, {}}});
  }
  for (auto& each : nodes_)
    call(each.number, [&](sim_node& node, time_point now) {
      for (const auto& message : heartbeats) {
        if (message.head.sender.id == node.self.id)
          continue;
        if (node.state)
          node.state->heard(message.head.sender, message.head.state_hash, now);
        (void)node.membership->receive(message, now);
      }
    });
}

// -- messages under way ---------------------------------------------------------------------------

std::uint64_t simulator::keep(sim_message&& what) {
  if (free_slots_.empty()) {
    slots_.push_back(std::move(what));
    return slots_.size() - 1;
  }
  const auto slot = free_slots_.back();
  free_slots_.pop_back();
  slots_[slot] = std::move(what);
  return slot;
}

void simulator::release(std::uint64_t slot) {
  slots_[slot].body = membership_payload{heartbeat{}};
  free_slots_.push_back(slot);
}

sim_node* simulator::at_address(const authority& where) {
  const auto found = by_address_.find(where);
  return found == by_address_.end() ? nullptr : &nodes_[found->second];
}

// -- sending --------------------------------------------------------------------------------------

void simulator::send_for(std::uint32_t number, membership_outbound out) {
  send(nodes_[number], to_sim_message(std::move(out)));
}

void simulator::send(sim_node& from, sim_message&& what) {
  what.from = from.number;
  what.run = from.run;
  what.number = ++messages_sent_;
  if (what.expects_reply)
    from.requests[what.head.correlation] = {what.target, plane_of(what),
                                            what.via == channel::new_stream};
  if (is_mute_)
    return swallow(from, what);
  if (on_send)
    on_send(what);
  what.bytes = static_cast<std::uint32_t>(sizer(what));
  check_message(from, what);
  if (what.expects_reply)
    agenda_.add(now_ + cfg.gossip_request_timeout, task_kind::expire, from.number,
                what.head.correlation);
  if (!lets_pass(what))
    return;
  if (balancer && what.via != channel::datagram && what.target == balancer_address()) {
    what.target = nodes_[balancer(from.number)].self.address;
    what.is_balanced = true;
  }
  const auto* target = at_address(what.target);
  const auto to = target == nullptr ? from.number : target->number;
  if (what.via == channel::datagram && what.bytes > datagram_bytes_max) {
    what.via = channel::stream;
    ++counted_.datagrams_too_large;
  }
  if ((network.streams == stream_model::lossless || network.passing_datagram_bytes_max)
      && is_answer(what) && what.head.correlation == asked_by_stream_)
    what.via = channel::same_stream;
  const auto via = network.streams == stream_model::like_datagrams ? channel::datagram : what.via;
  const auto slot = keep(std::move(what));
  switch (via) {
    case channel::datagram:
      return send_datagram(slot, to);
    case channel::stream:
    case channel::same_stream:
      return send_stream(slot, to);
    case channel::new_stream:
      return send_new_stream(slot, to);
  }
}

void simulator::count_sent(const sim_message& what, host to, bool is_datagram, bool opens) {
  traffic sent{1, 1, what.bytes + datagram_overhead};
  if (!is_datagram) {
    sent.packets = (what.bytes + segment_bytes - 1) / segment_bytes;
    sent.bytes = what.bytes + sent.packets * segment_overhead;
  }
  if (opens) {
    sent.packets += connection_bytes / segment_overhead;
    sent.bytes += connection_bytes;
    ++counted_.streams_opened;
  }
  counted_.by_kind[kind_of(what.body)] += sent;
  counted_.sent_by[what.from] += sent;
  if (network.crosses_zones(what.from, to))
    counted_.across_zones += sent;
}

void simulator::send_datagram(std::uint64_t slot, host to) {
  const auto from = slots_[slot].from;
  count_sent(slots_[slot], to, true, false);
  for (int copies = network.duplicates(random_) ? 2 : 1; copies > 0; --copies) {
    if (network.filters(slots_[slot].bytes) || network.loses(from, to, random_)) {
      ++counted_.datagrams_lost;
      if (copies == 1)
        release(slot);
      continue;
    }
    auto latency = network.latency(from, to, random_);
    if (network.reordering > 0.0 && random_.fraction() < network.reordering)
      latency *= 10;
    const auto item = copies == 1 ? slot : keep(sim_message{slots_[slot]});
    agenda_.add(now_ + latency, task_kind::arrive, to, item);
  }
}

void simulator::send_stream(std::uint64_t slot, host to) {
  auto& what = slots_[slot];
  auto& way = streams_[stream_key(what.from, to)];
  const bool opens =
      !is_answer(what) && (way.last_use == time_point{} || now_ - way.last_use > stream_idle_max);
  count_sent(what, to, false, opens);
  auto arrival = now_ + network.latency(what.from, to, random_);
  if (opens) {
    // One draw in each statement, because compilers evaluate operands in different orders.
    arrival += network.retransmission(to, what.from, 1, random_);
    arrival += network.retransmission(what.from, to, 1, random_);
    arrival += network.latency(to, what.from, random_);
    arrival += network.latency(what.from, to, random_);
  }
  arrival += network.retransmission(what.from, to, what.bytes / segment_bytes + 1, random_);
  // What hangs in the old stream does not hold up the answer on a new one.
  if (const auto asked = nodes_[to].requests.find(what.head.correlation);
      is_answer(what) && asked != nodes_[to].requests.end() && asked->second.has_own_stream)
    return arrive_by_stream(slot, to, arrival);
  way.last_use = now_;
  way.last_arrival = std::max(way.last_arrival, arrival);
  arrive_by_stream(slot, to, way.last_arrival);
  if (streams_.size() > streams_max_)
    forget_idle_streams();
}

void simulator::arrive_by_stream(std::uint64_t slot, host to, time_point when) {
  agenda_.add(when, task_kind::arrive, to, slot);
  if (network.streams == stream_model::lossless && network.duplicates(random_))
    agenda_.add(when, task_kind::arrive, to, keep(sim_message{slots_[slot]}));
}

void simulator::forget_idle_streams() {
  std::erase_if(streams_, [this](const auto& item) {
    return now_ - item.second.last_use > stream_idle_max && item.second.last_arrival < now_;
  });
  streams_max_ = std::max(idle_streams_min, 2 * streams_.size());
}

void simulator::send_new_stream(std::uint64_t slot, host to) {
  count_sent(slots_[slot], to, false, true);
  connect(slot, to, {});
}

/// The first packet of a call leaves.
void simulator::connect(std::uint64_t slot, host to, duration after) {
  if (network.loses_call(slots_[slot].from, to, random_))
    return not_connected(slot, to, after + call_pause());
  agenda_.add(now_ + after + network.latency(slots_[slot].from, to, random_), task_kind::open, to,
              slot);
}

/// A silent host is called again.
void simulator::not_connected(std::uint64_t slot, host to, duration after) {
  if (++slots_[slot].tries == new_stream_calls)
    return fail_later(slot, errc::unreachable, after);
  connect(slot, to, after);
}

// -- arriving -------------------------------------------------------------------------------------

/// The first packet of a new stream is at the host: what comes of the connection shows now.
void simulator::open(const task& what) {
  const auto slot = what.item;
  auto& message = slots_[slot];
  const auto* target = at_address(message.target);
  const auto from = message.from;
  const bool answered = target != nullptr && target->process != process_state::host_lost
                        && !network.is_cut(from, what.node, now_)
                        && !network.is_cut(what.node, from, now_)
                        && !network.loses_call(what.node, from, random_);
  const auto way_back = network.latency(what.node, from, random_);
  if (!answered)
    return not_connected(slot, what.node, call_pause() - network.latency_min);
  if (!target->is_alive() || target->self.address != message.target)
    return fail_later(slot, errc::connection_refused, way_back);
  message.tries = 0;
  const auto packets = message.bytes / segment_bytes + 1;
  const auto repeated = network.retransmission(from, what.node, packets, random_);
  arrive_by_stream(slot, what.node,
                   now_ + way_back + repeated + network.latency(from, what.node, random_));
}

void simulator::arrive(const task& what) {
  const auto slot = what.item;
  auto& message = slots_[slot];
  const bool is_datagram = message.via == channel::datagram;
  auto* target = at_address(message.target);
  if (target == nullptr || target->process == process_state::host_lost
      || network.is_cut(message.from, what.node, now_)) {
    if (is_datagram || network.streams == stream_model::like_datagrams)
      return release(slot);
    return stall(slot, what);
  }
  if (!target->is_alive() || target->self.address != message.target) {
    if (is_datagram)
      return release(slot);
    return refuse(slot, what.node);
  }
  counted_.received_by[target->number] += traffic{1, 1, message.bytes};
  if (!target->is_slow())
    return run({now_, 0, slot, target->number, task_kind::handle});
  const auto spread = static_cast<std::uint64_t>((target->slow_max - target->slow_min).count());
  const auto begun = now_ + target->slow_min + duration{random_.below(spread + 1)};
  target->busy_until = std::max(target->busy_until, begun);
  agenda_.add(target->busy_until, task_kind::handle, target->number, slot);
}

/// A stream that gets nothing through repeats for a while. What is behind waits.
void simulator::stall(std::uint64_t slot, const task& what) {
  auto& message = slots_[slot];
  auto& way = streams_[stream_key(message.from, what.node)];
  if (message.tries == stream_tries_max) {
    way = {};
    return fail_later(slot, errc::send_failed, {});
  }
  const auto again = now_ + retransmission_min * (1 << message.tries++);
  way.last_arrival = std::max(way.last_arrival, again);
  agenda_.add(again, task_kind::arrive, what.node, slot);
}

void simulator::refuse(std::uint64_t slot, host by) {
  const auto& message = slots_[slot];
  streams_.erase(stream_key(message.from, by));
  if (network.is_cut(by, message.from, now_))
    return fail_later(slot, errc::send_failed, connect_timeout);
  const auto why =
      message.via == channel::new_stream ? errc::connection_refused : errc::send_failed;
  fail_later(slot, why, network.latency(by, message.from, random_));
}

// -- failing --------------------------------------------------------------------------------------

void simulator::fail_later(std::uint64_t slot, errc why, duration after) {
  slots_[slot].failure = why;
  agenda_.add(now_ + after, task_kind::fail, slots_[slot].from, slot);
}

void simulator::fail_now(sim_node& who, std::uint64_t slot) {
  const auto message = std::move(slots_[slot]);
  release(slot);
  if (!who.is_alive() || who.run != message.run)
    return;
  if (message.expects_reply && !who.requests.contains(message.head.correlation))
    return;
  fail_request(who, message.head.correlation,
               {message.is_balanced ? balancer_address() : message.target, plane_of(message)},
               {message.failure, text_of(message.failure)});
}

void simulator::expire(sim_node& who, std::uint64_t correlation) {
  const auto found = who.requests.find(correlation);
  if (found == who.requests.end() || !who.is_alive())
    return;
  const auto sent = found->second;
  fail_request(who, correlation, sent, {errc::timeout, text_of(errc::timeout)});
}

void simulator::fail_request(sim_node& who, std::uint64_t correlation, const sent_request& sent,
                             const error& why) {
  who.requests.erase(correlation);
  if (why.code == errc::connection_refused)
    who.deaths->refused(*who.membership, sent.target);
  who.core->delivery_failed(correlation, sent.target, why, who.local(now_), sent.by);
  after_input(who, sent.by);
}

// -- receiving ------------------------------------------------------------------------------------

void simulator::handle(sim_node& who, std::uint64_t slot) {
  auto message = std::move(slots_[slot]);
  release(slot);
  if (who.is_alive())
    receive(who, message);
}

void simulator::receive(sim_node& who, sim_message& what) {
  trace_ = mix(trace_, static_cast<std::uint64_t>(now_.time_since_epoch().count())
                           ^ (std::uint64_t{who.number} << 40U) ^ (std::uint64_t{what.from} << 20U)
                           ^ what.bytes ^ what.head.roster_hash ^ what.head.state_hash);
  handling_ = what.number;
  asked_by_stream_ = what.via == channel::datagram ? 0 : what.head.correlation;
  who.requests.erase(what.head.correlation);
  if (auto* payload = std::get_if<membership_payload>(&what.body))
    receive(who, {std::move(what.head), std::move(*payload)});
  else
    who.core->receive(what.head, std::get<state_payload>(what.body), who.local(now_),
                      planes::state);
  after_input(who, plane_of(what));
  handling_ = asked_by_stream_ = 0;
}

void simulator::receive(sim_node& who, const membership_message& what) {
  const received_message watched{*who.membership, what};
  if (who.thorough && watched.brings_roster())
    who.thorough->gets_roster();
  if (!who.core->receive(what, who.local(now_), planes::membership))
    return;
  std::vector<std::string> found;
  watched.accepted(*who.membership, *who.deaths, found);
  for (const auto& text : found)
    report(who, text);
}

// -- checks of events -----------------------------------------------------------------------------

void simulator::report(const sim_node& who, const std::string& what) {
  if (violations_.size() >= violations_max)
    return;
  const auto seconds = std::chrono::duration<double>(now_.time_since_epoch()).count();
  violations_.push_back(who.self.id + " at " + std::to_string(seconds) + " s: " + what);
}

void simulator::observe(sim_node& who, const node_outcome& outcome) {
  const bool begins_again = who.membership->self().incarnation > who.incarnation;
  if (begins_again)
    who.sequences.clear(); // everything is heard again
  if (!outcome.membership.empty())
    observe(who, outcome.membership);
  std::vector<std::string> found;
  if (who.thorough)
    who.thorough->check(*who.membership, outcome.membership, who.local(now_), found);
  for (const auto& what : found)
    report(who, what);
  for (const auto& out : outcome.state_outbounds)
    if (out.head.correlation == 0)
      check_updates(who, std::get<gossip_request>(out.payload).state);
  for (const auto& event : outcome.state_events)
    observe(who, event);
  if (begins_again && who.updates) // what it has sent until here was from before
    who.updates = std::make_unique<sent_updates>(cfg.dissemination_retransmit, network.zones - 1);
}

void simulator::observe(sim_node& who, const membership_outcome& outcome) {
  counted_.events += outcome.events.size();
  for (const auto& event : outcome.events) {
    // A client takes deaths from its upstream, and may take them back.
    if (const auto* changed = std::get_if<member_status_changed>(&event); changed && !who.is_client)
      follow(who, *changed);
    else if (const auto* updated = std::get_if<topology_updated>(&event))
      follow(who, updated->update);
    if (on_event)
      on_event(who, event);
  }
  if (who.is_client)
    return;
  std::vector<std::string> found;
  // Whether a loss hits a node shows in nothing else.
  if (who.is_slow() || network.loss > 0.0 || network.passing_datagram_bytes_max
      || !network.is_whole())
    who.deaths->disturbed();
  who.deaths->check(*who.membership, outcome.events, who.local(now_), found);
  for (const auto& what : found)
    report(who, what);
}

void simulator::follow(sim_node& who, const member_status_changed& event) {
  // Two processes may have one name.
  const bool is_self = event.member.id == who.self.id && event.member.address == who.self.address;
  const auto number = is_self ? who.number : number_of(event.member.id);
  if (number >= size())
    return report(who, "tells of the unknown " + event.member.id);
  const incarnation_key key{number, event.member.incarnation};
  if (event.to == member_status::suspect) {
    ++(is_own_finding(event.why) ? counted_.suspicions : counted_.suspicions_heard);
    counted_.suspected.insert(key);
  } else if (event.to == member_status::dead) {
    note_death(who, event, number);
  } else if (event.from == member_status::suspect && event.to == member_status::up) {
    ++counted_.refutations;
  }
  if (!ended_.seen(key, who.number, is_active(event.to), handling_, messages_sent_))
    report(who, "brings back what all had buried: " + describe(membership_event{event}));
  if (is_final(event.to))
    who.dead.insert(key);
  else if (who.dead.contains(key))
    report(who, "came back to life: " + describe(membership_event{event}));
}

void simulator::follow(sim_node& who, const topology& update) {
  ++counted_.view_changes;
  if (!thorough)
    return;
  for (const auto* gone : {&update.left, &update.dead})
    for (const auto& member : *gone)
      forget_sequences(who, member.id);
}

void simulator::note_death(sim_node& who, const member_status_changed& event,
                           std::uint32_t victim) {
  auto [found, is_first] = counted_.deaths.try_emplace({victim, event.member.incarnation});
  auto& what = found->second;
  what.seen.emplace_back(who.number, now_);
  if (!is_first)
    return;
  const auto& node = nodes_[victim];
  what.first = now_;
  what.by = who.number;
  what.why = event.why.kind;
  what.was_alive =
      node.is_alive() && node.membership->self().incarnation == event.member.incarnation;
  what.was_paused = node.process == process_state::paused;
  if (promises_no_false_death && what.was_alive && !what.was_paused)
    report(who, "false death: " + describe(membership_event{event}));
}

void simulator::observe(sim_node& who, const state_event& event) {
  if (const auto* block = std::get_if<member_blocked>(&event))
    forget_sequences(who, block->id);
  const auto* update = std::get_if<gossip_update>(&event);
  if (update == nullptr)
    return;
  if (on_update)
    on_update(who, *update);
  if (!who.thorough)
    return;
  auto& newest = who.sequences[{update->member_id, update->key + update->map_key.value_or("")}];
  if (update->removed && newest == 0)
    return; // The member is gone with all its keys.
  if (update->sequence_number <= newest)
    report(who, update->member_id + " " + update->key + " fell from " + std::to_string(newest)
                    + " to " + std::to_string(update->sequence_number));
  newest = update->sequence_number;
  const auto owner = number_of(update->member_id);
  if (owner < size() && nodes_[owner].run == 1 && newest > nodes_[owner].own_sequence)
    report(who, update->member_id + " never wrote #" + std::to_string(newest));
}

/// What a member has published is forgotten when it goes, and may be heard again.
void simulator::forget_sequences(sim_node& who, const node_id& id) {
  auto& known = who.sequences;
  known.erase(known.lower_bound({id, {}}), known.lower_bound({id + '\0', {}}));
  if (who.updates)
    who.updates->forget(id);
}

void simulator::check_updates(sim_node& who, const gossip_state& told) {
  if (!who.updates)
    return;
  std::vector<std::string> found;
  who.updates->told(*who.state, told, found);
  for (const auto& what : found)
    report(who, what);
}

// -- checks after every input ---------------------------------------------------------------------

void simulator::check_cores(sim_node& who) {
  const auto incarnation = who.membership->self().incarnation;
  if (incarnation < who.incarnation)
    report(who, "its incarnation fell");
  if (incarnation > who.incarnation) {
    who.dead.clear(); // Who returns takes the word of the others.
    end_run(who.number, who.incarnation);
  }
  who.incarnation = std::max(who.incarnation, incarnation);
  if (who.state) {
    const auto written = who.state->own_sequence();
    if (written < who.own_sequence)
      report(who, "its sequence number fell");
    who.own_sequence = written;
  }
  if (who.process == process_state::running && who.last_wake == now_
      && who.deadline <= who.local(now_) && who.wakes_at_once > 2)
    report(who, "wants to be ticked again at once");
}

void simulator::check_message(const sim_node& who, const sim_message& what) {
  if (what.target == who.self.address)
    report(who, "sends to itself");
  std::vector<std::string> found;
  check_budgets(what, cfg, found);
  for (const auto& text : found)
    report(who, text);
}

void simulator::end_run(std::uint32_t number, std::uint64_t incarnation) {
  if (incarnation == 0)
    return;
  const auto& id = nodes_[number].self.id;
  ended_runs::nodes holders;
  for (const auto& each : nodes_) {
    const auto* entry = each.is_member() ? each.membership->table().find(id) : nullptr;
    if (entry != nullptr && is_active(entry->rec->status) && entry->rec->incarnation == incarnation)
      holders.insert(each.number);
  }
  ended_.end({number, incarnation}, std::move(holders), messages_sent_);
}

// -- agreement ------------------------------------------------------------------------------------

std::vector<std::uint32_t> simulator::living() const {
  std::vector<std::uint32_t> result;
  for (const auto& each : nodes_)
    if (each.is_member())
      result.push_back(each.number);
  return result;
}

/// Equal hashes mean equal rosters, so that one roster needs to be looked at.
bool simulator::members_converged() const {
  const sim_node* first = nullptr;
  std::size_t count = 0;
  for (const auto& each : nodes_) {
    if (!each.is_member())
      continue;
    ++count;
    first = first == nullptr ? &each : first;
    if (each.membership->table().roster_hash() != first->membership->table().roster_hash()
        || each.membership->table().active_count() != first->membership->table().active_count())
      return false;
  }
  if (first == nullptr || first->membership->table().active_count() != count)
    return first == nullptr;
  return std::all_of(nodes_.begin(), nodes_.end(), [&](const sim_node& each) {
    const auto* entry = each.is_member() ? first->membership->table().find(each.self.id) : nullptr;
    return !each.is_member()
           || (entry != nullptr && entry->status() == member_status::up
               && entry->rec->incarnation == each.membership->self().incarnation);
  });
}

bool simulator::converged() const {
  return members_converged() && divergence().empty();
}

std::string simulator::divergence() const {
  std::ostringstream out;
  const auto all = living();
  for (const auto number : all) {
    const auto& each = nodes_[number];
    const auto& first = nodes_[all.front()];
    const auto& table = each.membership->table();
    if (table.active_count() != all.size()
        || table.roster_hash() != first.membership->table().roster_hash())
      out << each.self.id << " sees " << table.active_count() << " of " << all.size()
          << " members\n";
    if (each.state && each.state->peers().size() + 1 != all.size()) {
      out << each.self.id << " exchanges state with " << each.state->peers().size() << " of "
          << all.size() - 1 << " peers";
      for (const auto& block : each.state->blocks())
        if (block.reason != block_reason::removed)
          out << ", " << block.id << " blocked: " << to_string(block.reason);
      out << '\n';
    } else if (each.state && each.state->state_hash() != first.state->state_hash())
      out << each.self.id << " has another state than " << first.self.id << "\n";
    if (out.tellp() > 2000)
      break;
  }
  return out.str();
}

void simulator::reset_counts() {
  counted_ = {};
  counted_.sent_by.resize(nodes_.size());
  counted_.received_by.resize(nodes_.size());
}

} // namespace caf_gossip::test
