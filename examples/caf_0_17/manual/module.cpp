/// Loads the module, spawns the gossiper by name, and receives the topology from the event group.
#include <chrono>
#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/messages.hpp>

int main() {
  constexpr std::chrono::seconds timeout{10};
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  const auto gossiper = sys.spawn<caf_gossip::gossiper_handle>("gossip", caf::make_message());
  if (!gossiper)
    return std::cerr << sys.render(gossiper.error()) << '\n', 1;
  caf::scoped_actor self{sys};
  self->join(caf_gossip::cluster::of(sys).events());
  self->request(*gossiper, timeout, caf_gossip::start_gossip{})
      .receive([] {}, [&](const caf::error& failure) { std::cerr << sys.render(failure) << '\n'; });
  int result = 0;
  self->receive(
      [](const caf_gossip::topology_updated& event) {
        std::cout << caf::deep_to_string(event) << '\n';
      },
      caf::after(timeout) >> [&] { result = 1; });
  return result;
}
