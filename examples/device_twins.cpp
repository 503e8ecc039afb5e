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
#include "example_seam/portable.hpp"
#include "examples/node_process.hpp"

namespace examples = caf_gossip::examples;
using namespace std::chrono_literals;
using caf_gossip::compat::state_of;
using examples::mail;

struct silence {};

CAF_BEGIN_TYPE_ID_BLOCK(twins, first_custom_type_id)
CAF_ADD_TYPE_ID(twins, (silence))
CAF_END_TYPE_ID_BLOCK(twins)

struct twin {
  double temperature = 0;
  int alarms = 0;
};

template <class Inspector>
auto inspect(Inspector& f, twin& x) {
  return examples::fields(f, x.temperature, x.alarms);
}

caf::behavior make_twin(caf::stateful_actor<twin>* self, int /*device*/) {
  const auto report = [self](double temperature) {
    state_of(self).temperature = temperature;
    // Replaces the reminder of the previous report. It moves and is replicated with the state.
    caf_gossip::set_reminder(self, "silence", 3s, silence{});
    return state_of(self).alarms;
  };
  return {report, [self](silence) { ++state_of(self).alarms; },
          [self](caf::get_atom) { return state_of(self).alarms; }};
}

int run_fleet(caf::actor_system& sys, const caf_gossip::cluster& node, const caf::actor& twins) {
  const std::vector seeds{"--gossip.seeds=[\"" + to_string(node.self().address) + "\"]"};
  std::deque<examples::node_process> hosts;
  const auto add_host = [&] {
    hosts.emplace_back(examples::sibling_program("device_twins"), seeds);
    if (!node.await_actors("caf.entities/twin", hosts.size() + 1, 30s))
      throw std::runtime_error{"a host has not joined: " + hosts.back().errors()};
  };
  caf::scoped_actor self{sys};
  const auto call = [&](int device, const auto& message) { // Returns the alarms, or -1.
    int alarms = -1;
    mail(self, device, message)
        .request(twins, 10s)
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
    if (call(fired, caf::get_atom_v) == 1)
      ++fired;
    else
      std::this_thread::sleep_for(100ms);
  std::cout << fired << " of " << devices << " alarms fired through a join, a leave and a kill\n";
  return devices > 0 && fired == devices ? 0 : 1;
}

int main(int argc, char** argv) try {
  caf::actor_system_config cfg;
  examples::use_work_sharing(cfg);
  examples::add_message_types<caf::id_block::twins>(cfg);
  caf_gossip::load(cfg);
  if (const auto parsed = caf_gossip::parse(cfg, argc, argv); !parsed)
    throw std::runtime_error{parsed.error().text};
  if (examples::helptext_printed(cfg))
    return 0;
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  const auto twins = node.entities<int>("twin", make_twin, {.copies = 2, .request_age_max = 9s});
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
