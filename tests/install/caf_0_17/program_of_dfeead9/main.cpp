// Everything that the documents of dfeead9 offer to programs: its README.md, docs/sharing-state.md
// and docs/configuration.md. Do not bring it up to date: it shows that such programs go on working.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <optional>
#include <string>
#include <vector>

#include <actors/cluster.hpp>
#include <actors/error.hpp>
#include <actors/messages.hpp>
#include <actors/module.hpp>
#include <caf/all.hpp>
#include <caf_gossip/base/config.hpp>
#include <caf_gossip/state/map_codec.hpp>
#include <caf_gossip/state/member_heartbeat.hpp>

using namespace std::chrono_literals;

namespace {

void require(bool holds, const std::string& what) {
  if (holds)
    return;
  std::cerr << "failed: " << what << '\n';
  std::exit(1);
}

struct load {
  int jobs = 0;
};

template <class Inspector>
auto inspect(Inspector& f, load& x) {
  return f(x.jobs);
}

/// The README's actor. This one also tells `observer` what it has seen.
caf::behavior watch(caf::event_based_actor* self, const caf_gossip::cluster& cluster,
                    const caf::actor& observer) {
  self->set_default_handler(caf::drop); // there are more kinds of events
  cluster.subscribe(caf::actor_cast<caf::strong_actor_ptr>(self), caf_gossip::start_with::snapshot);
  return {
      [=](const caf_gossip::topology_updated& event) {
        caf::aout(self) << event.update.members.size() << " members\n";
        self->send(observer, static_cast<std::int32_t>(event.update.members.size()));
      },
      [=](const caf_gossip::gossip_update& event) {
        if (event.key == "load")
          self->send(observer, event.member_id);
      },
  };
}

/// The other way to subscribe.
caf::behavior member_of_the_group(caf::event_based_actor* self, const caf_gossip::cluster& cluster,
                                  const caf::actor& observer) {
  self->set_default_handler(caf::drop);
  self->join(cluster.events());
  return {
      [=](const caf_gossip::gossip_update& event) {
        if (event.key == "load")
          self->send(observer, event.member_id);
      },
  };
}

caf::behavior reader_of_a_key(caf::event_based_actor* self, const caf_gossip::cluster& cluster,
                              const caf::actor& observer) {
  self->set_default_handler(caf::drop);
  cluster.subscribe_state(caf::actor_cast<caf::strong_actor_ptr>(self), "load", false,
                          caf_gossip::start_with::snapshot);
  return {
      [=](const caf_gossip::gossip_update& event) { self->send(observer, event.member_id); },
  };
}

struct node_config : caf::actor_system_config {
  node_config(const std::string& id, const std::vector<std::string>& seeds) {
    set("scheduler.policy", caf::atom("sharing"));
    caf_gossip::load(*this);
    set("gossip.node-id", id);
    set("gossip.seeds", seeds);
    set("gossip.interval", caf::timespan{100ms});
    // The names of these settings have changed.
    set("gossip.reunion-interval", caf::timespan{5s});
    set("gossip.isolation-patience", caf::timespan{20s});
  }
};

std::uint64_t read_leader(const std::vector<caf_gossip::byte_buffer>& values) {
  return values.at(0).at(0);
}

void share_state(caf_gossip::cluster& cluster, caf::actor_system& sys) {
  cluster.set("load", load{7});
  auto loads = cluster.get<load>("load");
  require(loads && loads->at(cluster.self().id).jobs == 7, "read the own value");
  auto bytes = caf_gossip::to_bytes(sys, load{3});
  require(bytes.has_value(), "write a value");
  require(caf_gossip::from_bytes<load>(sys, *bytes)->jobs == 3, "read it back");
  cluster.set_map_state("topics", "orders", *bytes);
  const auto all = cluster.get_state("topics");
  const auto map = caf_gossip::decode_map(all->at(cluster.self().id).value);
  require(map && map->at("orders") == *bytes, "decode a map");
  cluster.await_state([](const auto& now) { return now.template get<load>("load")->size() == 2; },
                      10s);
  cluster.await_converged(10s);
  const auto beat = cluster.get_state(cluster.self().id, "heartbeat");
  require(beat && caf_gossip::decode_heartbeat(beat->value), "decode a heartbeat");
  cluster.set_state("leader", {5});
  auto check =
      cluster.register_consensus_check<std::uint64_t>({"leader"}, read_leader, [](const auto&) {});
  require(check.has_value(), "register a check");
}

void send_messages(caf::scoped_actor& self, const caf_gossip::cluster& cluster) {
  self->request(cluster.gossiper(), 5s, caf_gossip::get_gossiper_status{})
      .receive(
          [](const caf_gossip::gossiper_status& now) { require(now.peers == 1, "have a peer"); },
          [](const caf::error& why) { require(false, to_string(caf_gossip::from_caf(why))); });
  self->request(cluster.gossiper(), 5s, caf_gossip::set_state{"colour", {1}})
      .receive([] {}, [](const caf::error&) { require(false, "set by a message"); });
}

void run_two_nodes() {
  node_config first_settings{"a", {}};
  caf::actor_system first{first_settings};
  auto a = caf_gossip::cluster::of(first);
  require(a.start().has_value(), "start a node");
  require(a.await_joined(10s).has_value(), "form a cluster");

  caf::scoped_actor self{first};
  std::vector<caf::actor> actors{first.spawn(watch, a, caf::actor{self}),
                                 first.spawn(member_of_the_group, a, caf::actor{self}),
                                 first.spawn(reader_of_a_key, a, caf::actor{self})};
  self->receive([](std::int32_t members) { require(members == 1, "see itself"); });

  node_config second_settings{"b", {to_string(a.self().address)}};
  caf::actor_system second{second_settings};
  auto b = caf_gossip::cluster::of(second);
  if (auto started = b.start(); !started)
    std::cerr << to_string(started.error()) << '\n';
  require(b.await_joined(10s).has_value(), "join");
  self->receive([](std::int32_t members) { require(members == 2, "see the other one"); });
  b.set("load", load{9});
  share_state(a, first);
  for (std::size_t i = 0; i < actors.size(); ++i)
    self->receive([](const std::string& member) { require(member == "b", "hear of a value"); },
                  caf::after(10s) >> [] { require(false, "hear of a value by each way"); });
  send_messages(self, a);

  require(b.stop().has_value(), "leave");
  require(a.stop().has_value(), "leave");
  for (const auto& one : actors)
    caf::anon_send_exit(one, caf::exit_reason::user_shutdown);
}

void caf_main(caf::actor_system& sys) {
  auto cluster = caf_gossip::cluster::of(sys);
  require(cluster.start().has_value() && cluster.await_joined(10s).has_value(),
          "start with CAF_MAIN");
  run_two_nodes();
}

} // namespace

static_assert(std::is_same_v<decltype(caf_gossip::protoactor_go()), caf_gossip::config>);

CAF_MAIN(caf_gossip::module)
