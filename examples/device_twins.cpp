/// One actor for each device, which raises an alarm when its device falls silent. Without seeds
/// this program starts further nodes, and returns 0 if each alarm fires once while hosts change.
#include <chrono>
#include <csignal>
#include <deque>
#include <iostream>
#include <thread>

#include <caf/all.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/reminders.hpp"
#include "examples/node_process.hpp"

using namespace std::chrono_literals;
using alarm_atom = caf::atom_constant<caf::atom("alarm")>;

struct twin {
  double temperature = 0;
  int alarms = 0;
};

template <class Inspector>
auto inspect(Inspector& f, twin& x) {
  return f(x.temperature, x.alarms);
}

caf::behavior make_twin(caf::stateful_actor<twin>* self, int /*device*/) {
  const auto report = [self](double temperature) {
    self->state.temperature = temperature;
    // Replaces the reminder of the previous report. It moves and is replicated with the state.
    caf_gossip::set_reminder(self, "silence", 3s, alarm_atom::value);
    return self->state.alarms;
  };
  return {report, [self](alarm_atom) { ++self->state.alarms; },
          [self](caf::get_atom) { return self->state.alarms; }};
}

int run_fleet(caf::actor_system& sys, const caf_gossip::cluster& node, const caf::actor& twins) {
  const std::vector seeds{"--gossip.seeds=[\"" + to_string(node.self().address) + "\"]"};
  std::deque<caf_gossip::examples::node_process> hosts;
  const auto add_host = [&] {
    hosts.emplace_back(caf_gossip::examples::sibling_program("device_twins"), seeds);
    if (!node.await_actors("caf.entities/twin", hosts.size() + 1, 30s))
      throw std::runtime_error{"a host has not joined: " + hosts.back().errors()};
  };
  caf::scoped_actor self{sys};
  const auto call = [&](int device, const auto& message) { // Returns the alarms, or -1.
    int alarms = -1;
    self->request(twins, 10s, device, message)
        .receive([&](int x) { alarms = x; }, [](caf::error&) {});
    return alarms;
  };
  int devices = 0;
  const auto add_devices = [&] { // Each device reports once, and then falls silent.
    for (int i = 0; i < 200; ++i)
      devices += call(devices, 21.5) >= 0 ? 1 : 0;
  };
  add_host();
  add_host();
  add_devices();
  add_host();
  add_devices();
  hosts[0].send("leave");
  hosts[0].wait_for_exit(60s);
  add_devices();
  hosts[1].signal(SIGKILL);
  int fired = 0;
  const auto deadline = std::chrono::steady_clock::now() + 60s;
  while (fired < devices && std::chrono::steady_clock::now() < deadline)
    if (call(fired, caf::get_atom::value) == 1)
      ++fired;
    else
      std::this_thread::sleep_for(100ms);
  std::cout << fired << " of " << devices << " alarms fired through a join, a leave and a kill\n";
  return devices > 0 && fired == devices ? 0 : 1;
}

int main(int argc, char** argv) try {
  caf::actor_system_config cfg;
  cfg.set("scheduler.policy", caf::atom("sharing"));
  caf_gossip::load(cfg);
  if (const auto parsed = caf_gossip::parse(cfg, argc, argv); !parsed)
    throw std::runtime_error{parsed.error().text};
  if (cfg.cli_helptext_printed)
    return 0;
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  const auto twins = node.entities<int>("twin", make_twin, {.copies = 2});
  if (const auto started = twins.and_then([&](auto&) { return node.start(); }); !started)
    throw std::runtime_error{started.error().text};
  if (get_or(cfg, "gossip.seeds", std::vector<std::string>{}).empty())
    return run_fleet(sys, node, *twins);
  std::cin.get(); // After a line, the end of the actor system leaves the cluster.
  return 0;
} catch (const std::exception& failure) {
  std::cerr << "device_twins: " << failure.what() << '\n';
  return 1;
}
