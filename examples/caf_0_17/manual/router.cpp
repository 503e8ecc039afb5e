/// A program of docs/guide/actors.md, for CAF 0.17.6.
#include <chrono>
#include <iostream>
#include <string>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/leaving.hpp>

caf::behavior worker(caf::event_based_actor*, int number) {
  return {[number](const std::string& /*customer*/) { return number; }};
}

int main() {
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  const caf_gossip::leave_on_return leaving{sys};
  auto cluster = caf_gossip::cluster::of(sys);
  if (!cluster.start() || !cluster.publish("worker", sys.spawn(worker, 1))
      || !cluster.publish("worker", sys.spawn(worker, 2)))
    return 1;
  // Consistent hashing: the messages of one customer go to one worker.
  const auto router =
      cluster.router("worker", caf_gossip::route::by_key_of<std::string>(
                                   [](const std::string& customer) { return customer; }));
  if (!router)
    return 1;
  caf::scoped_actor self{sys};
  for (const std::string customer : {"anna", "ben", "anna"})
    self->request(*router, std::chrono::seconds{10}, customer)
        .receive([&](int number) { std::cout << customer << ": worker " << number << std::endl; },
                 [&](const caf::error& failure) { std::cerr << sys.render(failure) << std::endl; });
}
