/// A program of docs/guide/actors.md, for CAF 0.17.6.
#include <iostream>
#include <string>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf_gossip/cluster.hpp>

using printer = caf::typed_actor<caf::reacts_to<std::string, int>>;

printer::behavior_type print_one_order(printer::pointer self, const std::string& label) {
  return {[self, label](const std::string& item, int count) {
    std::cout << label << count << " x " << item << std::endl;
    self->quit(); // ends the subscription, as `unsubscribe(self)` would
  }};
}

int main() {
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  auto cluster = caf_gossip::cluster::of(sys);
  const auto orders = cluster.topic("orders");
  if (!orders || !cluster.start() || !orders->subscribe(sys.spawn(print_one_order, "order: ")))
    return 1;
  orders->publish("tea", 2);
}
