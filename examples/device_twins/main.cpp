/// One actor for each device, which raises an alarm when its device falls silent. Each alarm fires
/// once while nodes join, leave and crash.
///
///     device_twins --gossip.port=4711              adds devices for each line of input
///     device_twins --gossip.seeds=127.0.0.1:4711   a further host
#include <chrono>
#include <iostream>
#include <string>
#include <thread>
#include <vector>

#include <caf_gossip/entities.hpp>
#include <caf_gossip/main.hpp>
#include <caf_gossip/reminders.hpp>

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using caf_gossip::or_throw, compat::state_of;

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
  return compat::fields(f, x, "temperature", x.temperature, "alarms", x.alarms);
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

int run_fleet(caf::actor_system& sys, const caf::actor& twins) {
  const caf::scoped_actor self{sys};
  std::cout << "Enter adds 200 devices, and Ctrl-D counts their alarms." << std::endl;
  int devices = 0;
  int rounds = 0;
  for (std::string line; std::getline(std::cin, line);) {
    for (int i = 0; i < 200; ++i) // Each device reports once, and then falls silent.
      devices += compat::call<int>(self, twins, 10s, devices, 21.5) ? 1 : 0;
    std::cout << "round " << ++rounds << " done" << std::endl;
  }
  int fired = 0;
  const auto deadline = std::chrono::steady_clock::now() + 60s;
  while (fired < devices && std::chrono::steady_clock::now() < deadline)
    if (compat::call<int>(self, twins, 10s, fired, caf::get_atom_v).value_or(0) == 1)
      ++fired;
    else
      std::this_thread::sleep_for(100ms);
  std::cout << fired << " of " << devices << " alarms fired\n";
  return devices > 0 && fired == devices ? 0 : 1;
}

int caf_main(caf::actor_system& sys) {
  auto node = caf_gossip::cluster::of(sys);
  const auto twins =
      or_throw(node.entities<int>("twin", make_twin, {.copies = 2, .request_age_max = 9s}));
  or_throw(node.start());
  or_throw(node.await_joined(60s));
  std::cout << "ready at " << to_string(node.self().address) << std::endl;
  if (get_or(sys.config(), "gossip.seeds", std::vector<std::string>{}).empty())
    return run_fleet(sys, twins);
  caf_gossip::wait_for_signal();
  return 0;
}

CAF_GOSSIP_MAIN(caf::id_block::twins)
