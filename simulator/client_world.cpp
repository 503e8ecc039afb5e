#include "simulator/client_world.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

namespace caf_gossip::test {

namespace {

/// TCP notices a lost host after this time.
constexpr std::chrono::seconds keep_alive{90};

} // namespace

client_world::client_world(simulator& nodes) : world_(nodes), wires_(nodes) {
  wires_.on_called = [this](host number) {
    if (clients_.contains(number))
      look(number);
    else
      answer(number);
  };
  wires_.on_end = [this](host one, host other) {
    if (!clients_.contains(one))
      std::swap(one, other);
    disconnect(one, other);
  };
  world_.on_event = [this](const sim_node& who, const membership_event& what) {
    if (const auto* moved = std::get_if<member_status_changed>(&what))
      wires_.later(who.number, {},
                   [this, number = who.number, change = *moved] { notice(number, change); });
  };
  world_.on_turn = [this](const sim_node& who) {
    if (!clients_.contains(who.number) && woken_.insert(who.number).second)
      wires_.later(who.number, {}, [this, member = who.number] { woken_.erase(member); });
  };
  world_.on_end = [this](const sim_node& who) {
    woken_.erase(who.number);
    const auto after = who.process == process_state::host_lost ? duration{keep_alive} : duration{};
    for (auto& [number, one] : clients_)
      if (const auto found = one.links.find(who.number); found != one.links.end())
        wires_.later(number, after,
                     [this, from = number, to = who.number, stream = found->second.is.stream] {
                       const auto& links = clients_.at(from).links;
                       if (stream && links.contains(to) && links.at(to).is.stream == stream)
                         wires_.end(from, to);
                     });
  };
}

client_world::~client_world() {
  world_.on_event = nullptr;
  world_.on_turn = world_.on_end = nullptr;
}

host client_world::add(const std::vector<host>& seeds) {
  const auto number = world_.add();
  const auto of_members = world_.cfg;
  world_.cfg.mode = "client";
  world_.cfg.node_id = simulator::id_of(number);
  clients_.emplace(number, client{client_sync{world_.cfg}});
  world_.start(number, seeds);
  world_.cfg = of_members;
  return number;
}

void client_world::notice(host number, const member_status_changed& what) {
  const auto found = clients_.find(number);
  if (found == clients_.end()) {
    client_news news;
    news.dead = what.member.id;
    for (const auto& [to, one] : clients_)
      if (is_final(what.to) && one.links.contains(number) && one.links.at(number).is.stream)
        tell(number, to, news);
    return;
  }
  auto& self = found->second;
  const auto member = world_.number_of(what.member.id);
  const auto known = self.links.contains(member) ? self.links.at(member).incarnation : 0;
  if (is_final(what.to) ? known > what.member.incarnation : known == what.member.incarnation)
    return;
  wires_.end(number, member);
  self.links.erase(member);
  self.core.remove(what.member.id);
  if (is_final(what.to))
    return;
  self.links[member] = {what.member.incarnation};
  self.core.add(what.member.id, world_.node(number).local(world_.now()));
}

// -- clients --------------------------------------------------------------------------------------

void client_world::look(host number) {
  auto& self = clients_.at(number);
  const auto link_to = [&](const node_id& who) { return self.links.at(world_.number_of(who)).is; };
  const auto out = world_.call(number, [&](sim_node& who, time_point now) {
    if (auto roster = who.membership->snapshot();
        !self.roster || roster.version != self.roster->version)
      self.roster = std::make_shared<membership_snapshot>(std::move(roster));
    return self.core.tick(link_to, self.roster, *who.state, now);
  });
  for (const auto& who : out.calls)
    connect(number, world_.number_of(who));
  if (out.question) {
    const auto member = world_.number_of(out.question->first);
    send(number, member,
         [&self, member, what = out.question->second] { self.links.at(member).question = what; });
  }
  if (out.members)
    wires_.later(number, {}, [this, &self, number, what = *out.members] {
      (void)world_.call(number, [&](sim_node& who, time_point now) {
        return who.membership->follow(what.upstream, what.members, now);
      });
      self.core.followed(what.number);
    });
  const auto next = world_.node(number).global(out.next_deadline);
  if (next < self.armed || (self.armed <= world_.now() && next != never)) {
    self.armed = next;
    wires_.later(number, next - world_.now(), [] {});
  }
}

/// Only the run of a member that the client knows lets it in.
void client_world::connect(host number, host member) {
  auto& links = clients_.at(number).links;
  links.at(member).is.is_connecting = true;
  wires_.later(number, 2 * world_.network.latency(world_.random()), [=, this, &links] {
    const auto found = links.find(member);
    if (found == links.end() || !std::exchange(found->second.is.is_connecting, false))
      return;
    const auto& other = world_.node(member);
    if (wires_.reaches(number, member) && other.process == process_state::running
        && other.membership->self().incarnation == found->second.incarnation)
      found->second.is.stream = std::make_shared<bool>();
  });
}

void client_world::disconnect(host number, host member) {
  auto& links = clients_.at(number).links;
  if (const auto found = links.find(member); found != links.end())
    found->second = {found->second.incarnation};
  wires_.later(number, {}, [] {});
}

// -- members --------------------------------------------------------------------------------------

void client_world::answer(host member) {
  const auto& upstream = world_.node(member);
  for (auto& [number, one] : clients_) {
    const auto found = one.links.find(member);
    auto* const asked = found == one.links.end() ? nullptr : &found->second;
    if (asked == nullptr || !asked->is.stream)
      continue;
    if (asked->incarnation != upstream.membership->self().incarnation) {
      wires_.end(number, member); // That run has ended.
    } else if (asked->question) {
      const auto news =
          answer_client(*asked->question, upstream.membership->snapshot(), *upstream.state);
      if (!news)
        continue;
      asked->question.reset();
      tell(member, number, *news);
    }
  }
}

void client_world::tell(host member, host number, const client_news& what) {
  send(member, number, [=, this] {
    clients_.at(number).core.receive(simulator::id_of(member), what,
                                     world_.node(number).local(world_.now()));
  });
}

void client_world::send(host from, host to, connections::action call) {
  if (world_.node(to).process != process_state::host_lost)
    wires_.transmit(from, to, std::move(call));
}

std::string client_world::divergence() const {
  const auto members = world_.living();
  for (const auto& [number, one] : clients_) {
    const auto& node = world_.node(number);
    const auto& table = node.membership->table();
    const auto is_known = [&](host member) {
      const auto& who = world_.node(member).membership->self();
      const auto* entry = table.find(who.id);
      return entry != nullptr && entry->status() == member_status::up
             && entry->rec->incarnation == who.incarnation;
    };
    if (!node.membership->is_joined() || table.active_count() != members.size()
        || !std::ranges::all_of(members, is_known))
      return "the client " + node.self.id + " has other members\n";
    // Members with equal state may differ in which of the empty heartbeats they only imply.
    const auto is_copied = [&](host member) {
      return world_.node(member).state->mirror_hash() == node.state->mirror_hash();
    };
    if (!node.state->is_whole() || std::ranges::none_of(members, is_copied))
      return "the client " + node.self.id + " has another state\n";
  }
  return {};
}

} // namespace caf_gossip::test
