#include "tests/support/state/state_cluster.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <variant>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip::test {

namespace {

byte_buffer bytes_of(const std::string& text) {
  return {text.begin(), text.end()};
}

std::string line_of(const gossip_update& what) {
  std::string result = what.member_id + " " + what.key + "/" + what.map_key.value_or("") + "=";
  result.append(what.value.begin(), what.value.end());
  return result + " #" + std::to_string(what.sequence_number) + "\n";
}

void add_to(content_hash& sum, const gossip_state& what) {
  for (const auto& [id, state] : what.members) {
    sum.add(id).add(state.incarnation);
    for (const auto& [key, entry] : state.entries)
      sum.add(key)
          .add(std::string{entry.value.begin(), entry.value.end()})
          .add(entry.sequence_number)
          .add(entry.removed ? 1U : 0U);
  }
}

} // namespace

state_cluster::state_cluster(std::uint64_t seed, network_model how)
    : numbered_nodes(seed, std::move(how), stream_model::like_datagrams) {}

// -- nodes ----------------------------------------------------------------------------------------

state_cluster::node& state_cluster::start(int number) {
  auto& fresh = launch(number, id_of(number), ++last_incarnation_);
  fresh = {};
  fresh.number = number;
  fresh.life = ++starts_;
  fresh.self = process_of(number).self;
  fresh.core = process_of(number).state;
  accounting_.lives(fresh.self.incarnation, fresh.life);
  const auto interval = duration{cfg.gossip_interval}.count();
  const duration earlier{random().below(static_cast<std::uint64_t>(interval))};
  call(number, [&](gossiper& core, time_point when) {
    (void)core.start(fresh.self.id, when - earlier);
    core.set_self(fresh.self, when);
    core.formed_cluster(living().size() == 1, when);
  });
  return fresh;
}

void state_cluster::start_all(int count) {
  for (int number = 1; number <= count; ++number)
    start(number);
  announce();
}

void state_cluster::renew(int number) {
  auto& who = at(number);
  who.self.incarnation = ++last_incarnation_;
  accounting_.lives(who.self.incarnation, who.life);
  who.checks = {};
  who.checks.follow(who.topology);
  call(number, [&](gossiper& core, time_point when) { core.set_self(who.self, when); });
}

std::vector<member_ref> state_cluster::members() const {
  std::vector<member_ref> result;
  for (const auto number : living())
    result.push_back(at(number).self);
  std::sort(result.begin(), result.end());
  return result;
}

void state_cluster::announce() {
  const auto all = members();
  const auto delay_max = static_cast<std::uint64_t>(topology_delay.count()) + 1;
  for (const auto number : living())
    set_members_at(at(number), all, now() + duration{random().below(delay_max)});
}

void state_cluster::share_all() {
  gossip_state all;
  for (const auto number : living()) {
    const auto& self = at(number).self;
    auto& own = all.members[self.id];
    own.incarnation = self.incarnation;
    for (const auto& entry : at(number).core->read_updates("", true))
      if (entry.member_id == self.id && !entry.map_key)
        own.entries[entry.key] = {entry.value, entry.sequence_number, 0};
  }
  for (const auto number : living()) {
    envelope head;
    head.sender = at(number == *living().begin() ? *living().rbegin() : *living().begin()).self;
    call(number, [&](gossiper& core, time_point when) {
      (void)core.receive(head, {head.sender.id, all}, when);
    });
  }
  for (const auto number : living())
    for (const auto other : living())
      at(number).core->heard(at(other).self, at(other).core->state_hash(), now());
}

void state_cluster::set_members(int number, const std::vector<int>& numbers) {
  std::vector<member_ref> chosen;
  for (const auto each : numbers)
    chosen.push_back(at(each).self);
  std::sort(chosen.begin(), chosen.end());
  set_members_at(at(number), std::move(chosen), now());
}

void state_cluster::set_members_at(node& who, std::vector<member_ref> all, time_point when) {
  who.announced_until = std::max(who.announced_until, when);
  simulator::at(who.announced_until,
                [this, number = who.number, life = who.life, all = std::move(all)] {
                  auto& target = at(number);
                  if (!alive(number) || target.life != life)
                    return;
                  target.topology = all;
                  if (thorough)
                    target.checks.follow(all);
                  call(number, [&](gossiper& core, time_point then) {
                    std::map<node_id, std::string> remote;
                    for (const auto& member : all)
                      if (const auto other = host_of(number_of(member.id));
                          network.crosses_zones(host_of(number), other))
                        remote.emplace(member.id, zone_name(other));
                    if (!has_older_zone || network.crosses_zones(0, host_of(number)))
                      core.set_remote_zones(std::move(remote));
                    core.set_topology(all, then);
                  });
                });
}

// -- writing --------------------------------------------------------------------------------------

std::string state_cluster::new_value(const node& owner, const std::string& stored_key) {
  auto value = owner.self.id + ":" + std::to_string(++writes_);
  accounting_.wrote(owner.self.id, stored_key, value, owner.life);
  return value;
}

std::string state_cluster::set(int number, const std::string& key,
                               std::optional<milliseconds> ttl) {
  auto value = new_value(at(number), key);
  const auto done = call(number, [&](auto& core, time_point now) {
    return core.set_state(key, bytes_of(value), now, ttl);
  });
  if (!done)
    report(at(number), done.error().text);
  return value;
}

std::optional<std::string> state_cluster::set_map(int number, const std::string& key,
                                                  const std::string& map_key,
                                                  std::optional<milliseconds> ttl) {
  auto value = new_value(at(number), map_entry_key(key, map_key));
  const auto done = call(number, [&](auto& core, time_point now) {
    return core.set_entry(to_stored_key(key, map_key), bytes_of(value), now, ttl);
  });
  return done ? std::optional{value} : std::nullopt;
}

// -- in the place of the membership ---------------------------------------------------------------

void state_cluster::on_tick(const sim_node& who) {
  auto& each = notes_on(who);
  if (who.deadline <= now())
    report(each, "wants to be ticked again at once");
  if (std::exchange(each.rounds, each.core->ticks()) == each.core->ticks())
    return;
  confirm_alive(each);
  send_frames(each);
}

/// The failure detector takes the members for alive whose messages can arrive.
void state_cluster::confirm_alive(const node& who) {
  call(who.number, [&](gossiper& core, time_point when) {
    for (const auto& member : who.topology) {
      const auto number = number_of(member.id);
      if (alive(number) && at(number).self == member
          && !network.is_cut(host_of(number), host_of(who.number), when))
        core.confirm_alive(member, when);
    }
  });
}

void state_cluster::send_frames(const node& from) {
  const auto& ring = from.topology;
  const auto self = std::find(ring.begin(), ring.end(), from.self);
  if (self == ring.end())
    return;
  const auto place = static_cast<std::size_t>(self - ring.begin());
  const envelope head{cfg.cluster_name, from.self, 0, 0, 0, from.core->state_hash()};
  for (std::size_t i = 1; i <= std::min(frames, ring.size() - 1); ++i) {
    const auto& to = ring[(place + i) % ring.size()];
    send_for(host_of(from.number), {to.address, to.id, head, heartbeat{}});
  }
}

bool state_cluster::lets_pass(const sim_message& what) {
  const auto* state = std::get_if<state_payload>(&what.body);
  return state == nullptr || !std::holds_alternative<gossip_request>(*state)
         || !black_holes_.contains(what.target);
}

// -- checks ---------------------------------------------------------------------------------------

void state_cluster::report(const node& who, const std::string& what) {
  simulator::report(process_of(who.number), what);
}

void state_cluster::on_outcome(const sim_node& who, const node_outcome& what, planes of) {
  if (of != planes::state)
    return;
  auto& from = notes_on(who);
  std::vector<std::string> found;
  if (thorough)
    from.checks.check(*from.core, what.state_events, accounting_, found);
  for (const auto& problem : found)
    report(from, problem);
  from.requests = 0;
  for (const auto& out : what.state_outbounds)
    note_sent(from, out);
  if (std::exchange(from.checked_rounds, from.core->ticks()) != from.core->ticks()
      && from.requests > std::uint64_t{network.zones > 1 ? 3U : 1U} * cfg.gossip_fan_out)
    report(from, "sent " + std::to_string(from.requests) + " requests in one round");
}

void state_cluster::note_sent(node& from, const outbound_state& what) {
  if (const auto* response = std::get_if<gossip_response>(&what.payload)) {
    if (response->state)
      check_message(from, what.receiver, *response->state, response->findings.has_value());
    return;
  }
  const auto& request = std::get<gossip_request>(what.payload);
  check_message(from, what.receiver, request.state, request.question.has_value());
  if (!what.expects_reply) {
    ++broadcasts_;
    return check_updates(from, request.state);
  }
  ++requests_;
  ++from.requests;
  const member_ref target{what.receiver, what.head.receiver_incarnation, what.target};
  if (on_request)
    on_request(from, {target, what.head.correlation, what.head, request});
}

/// A broadcast is not empty, and has no heartbeats. The simulator checks the sizes of all messages.
void state_cluster::check_updates(const node& from, const gossip_state& what) {
  std::size_t entries = 0;
  for (const auto& [id, state] : what.members) {
    entries += state.entries.size();
    if (state.entries.contains(std::string{heartbeat_key}))
      report(from, "broadcasts a heartbeat of " + id);
  }
  if (entries == 0)
    report(from, "sends an empty broadcast");
}

/// Only in a comparison a member gets what others hold of it.
void state_cluster::check_message(const node& from, const node_id& to, const gossip_state& what,
                                  bool is_comparison) {
  largest_message_ = std::max(largest_message_, what.members.size());
  content_hash sum;
  sum.add(static_cast<std::uint64_t>(now().time_since_epoch().count())).add(from.self.id).add(to);
  add_to(sum, what);
  sent_ = mix(sent_, sum.finish());
  if (!is_comparison && what.members.contains(to))
    report(from, "sends " + to + " its own entries");
  std::vector<std::string> found;
  if (thorough)
    accounting_.check_message(from.self, what, cfg, found);
  for (const auto& problem : found)
    report(from, problem);
}

// -- queries --------------------------------------------------------------------------------------

std::string state_cluster::contents(int number) const {
  std::string result;
  const auto& core = *at(number).core;
  for (const auto& entry : core.read_updates("", true))
    if (entry.key != heartbeat_key)
      result += line_of(entry);
  // Only this call also returns the implied heartbeats.
  for (const auto& [id, beat] : core.get_state(heartbeat_key).value_or(gossip_values{}))
    result += id + " heartbeat/=" + std::string{beat.value.begin(), beat.value.end()} + "\n";
  return result;
}

/// S2.5.5: a subscriber that only gets the updates knows the same as a reader.
bool state_cluster::has_reported_contents(const node& who) const {
  state_invariants::view read;
  for (const auto& entry : who.core->read_updates("", true))
    if (entry.member_id != who.self.id)
      read[{entry.member_id, entry.map_key ? map_entry_key(entry.key, *entry.map_key)
                                           : entry.key}] = {entry.value, entry.sequence_number};
  const auto& reported = who.checks.reported();
  return std::equal(read.begin(), read.end(), reported.begin(), reported.end(),
                    [](const auto& a, const auto& b) {
                      return a.first == b.first && a.second.value == b.second.value;
                    });
}

bool state_cluster::converged() {
  const auto all = members();
  const auto hash = at(*living().begin()).core->state_hash();
  for (const auto number : living()) {
    const auto& core = *at(number).core;
    if (at(number).topology != all || core.peers().size() + 1 != all.size()
        || core.state_hash() != hash)
      return false;
  }
  const auto first = contents(*living().begin());
  for (const auto number : living()) {
    if (contents(number) != first)
      report(at(number), "has equal hashes but unequal contents");
    if (thorough && !has_reported_contents(at(number)))
      report(at(number), "has reported other contents than it has");
  }
  return true;
}

bool state_cluster::converges_within(duration limit) {
  return run_until([this] { return converged(); }, limit);
}

bool state_cluster::falls_silent_within(duration limit) {
  const auto end = now() + limit;
  while (now() < end) {
    const auto before = requests_ + broadcasts_;
    run_for(std::chrono::seconds{5});
    if (before == requests_ + broadcasts_)
      return true;
  }
  return false;
}

std::size_t state_cluster::holders_of(int owner, const std::string& key,
                                      const std::string& value) const {
  const auto has = [&](int number) {
    const auto found = at(number).core->get_state(id_of(owner), key);
    return found && found->value == bytes_of(value);
  };
  return static_cast<std::size_t>(std::count_if(living().begin(), living().end(), has));
}

} // namespace caf_gossip::test
