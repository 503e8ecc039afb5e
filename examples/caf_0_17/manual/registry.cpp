/// A program of docs/guide/actors.md, for CAF 0.17.6.
#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf_gossip/cluster.hpp>

using namespace std::chrono_literals;

using doubler = caf::typed_actor<caf::replies_to<int>::with<int>>;

doubler::behavior_type doubling(doubler::pointer, int factor) {
  return {[factor](int number) { return factor * number; }};
}

/// Uses a doubler wherever it runs, and quits when it has the response.
caf::behavior user(caf::event_based_actor* self, const caf_gossip::cluster& cluster) {
  // Brings an actor_up for each present and future actor with this name.
  if (!cluster.watch("doubler", self))
    self->quit();
  return {
      [=](const caf_gossip::actor_up& found) {
        self->request(found.as<doubler>(), 5s, 21).then([=](int result) {
          std::cout << result << " from " << found.member.id << std::endl;
          self->quit();
        });
      },
      [=](const caf_gossip::actor_down& gone) { std::cout << gone.name << " is gone\n"; },
  };
}

int main() {
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  auto cluster = caf_gossip::cluster::of(sys);
  if (!cluster.start())
    return 1;
  if (!cluster.publish("doubler", sys.spawn<caf::hidden>(doubling, 2)))
    return 1;
  sys.spawn(user, cluster);
  return 0; // the destructor of the actor system waits for `user`
}
