/// Starting, stopping and disturbing the nodes of a simulation.
#include <algorithm>
#include <utility>

#include "caf_gossip/base/incarnation.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

namespace {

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

} // namespace

authority simulator::address_of(std::uint32_t number) {
  return {"10." + std::to_string(number >> 16U) + "." + std::to_string(number >> 8U & 255U) + "."
              + std::to_string(number & 255U),
          first_port};
}

node_id simulator::id_of(std::uint32_t number) {
  auto digits = std::to_string(number);
  return "node-" + std::string(5 - std::min<std::size_t>(digits.size(), 5), '0') + digits;
}

std::uint32_t simulator::number_of(const node_id& id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? size() : found->second;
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
  who.thorough = thorough ? std::make_unique<invariants>() : nullptr;
  who.updates = thorough ? std::make_unique<sent_updates>(cfg.dissemination_retransmit) : nullptr;
  who.deaths = std::make_unique<death_watch>(cfg);
  who.self.id = id;
  who.self.incarnation = incarnation;
  by_id_.try_emplace(id, number);
  const auto now = who.local(now_);
  const unix_clock clock{now, unix_time{std::chrono::floor<std::chrono::milliseconds>(
                                  now_.time_since_epoch() + unix_start + who.unix_offset)}};
  auto own = cfg;
  own.node_id = who.self.id;
  who.core = std::make_unique<node_core>(own, random_.bits(), clock, keys_of(who.self.id));
  who.membership = &who.core->membership();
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
  if (with_state) {
    (void)who.core->start(who.self, std::move(contacts), now);
  } else {
    (void)who.membership->start_member(who.self, std::move(contacts), now);
    who.core->tick(now);
  }
  settle(who);
}

expected<void> simulator::stop(std::uint32_t number) {
  return call(number, [](sim_node& who, time_point now) { return who.core->stop(now); });
}

void simulator::take(sim_node& who, stop_step step) {
  if (step == stop_step::hand_over) {
    call(who.number, [step](sim_node& same, time_point now) { same.core->done(step, now); });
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
    at(now_ + network.latency(random_), [this, of, run = each.run, number = each.number] {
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

} // namespace caf_gossip::test
