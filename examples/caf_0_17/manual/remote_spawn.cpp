/// A program of docs/guide/actors.md, for CAF 0.17.6.
#include <chrono>
#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf_gossip/cluster.hpp>

using namespace std::chrono_literals;

caf::behavior adder(caf::event_based_actor*, int addend) {
  return {[addend](int number) { return number + addend; }};
}

int main() {
  caf::actor_system_config cfg;
  cfg.add_actor_type("adder", adder); // on each node that may run it
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  auto cluster = caf_gossip::cluster::of(sys);
  if (!cluster.start() || !cluster.await_joined(10s))
    return 1;
  const auto add_five =
      cluster.choose_member(caf_gossip::route::random{}).and_then([&](const auto& member) {
        return cluster.spawn_on(member, "adder", caf::make_message(5));
      });
  if (!add_five)
    return 1;
  caf::scoped_actor self{sys};
  self->request(*add_five, 10s, 37)
      .receive([](int sum) { std::cout << sum << std::endl; },
               [&](const caf::error& failure) { std::cerr << sys.render(failure) << std::endl; });
}
