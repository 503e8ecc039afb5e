/// A program of docs/guide/entities.md, for CAF 0.17.6.
#include <chrono>
#include <iostream>
#include <string>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/stateful_actor.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/entities.hpp>
#include <caf_gossip/leaving.hpp>

struct cart {
  int price = 0;
};

template <class Inspector>
auto inspect(Inspector& f, cart& x) {
  return f(x.price);
}

caf::behavior make_cart(caf::stateful_actor<cart>* self, const std::string& /*user*/) {
  return {
      [self](caf::add_atom, const std::string& item) {
        const auto prices = caf_gossip::cluster::of(self->system()).topic("prices/" + item);
        return prices && prices->subscribe(self);
      },
      [self](int price) { self->state.price = price; }, // from the topic
  };
}

int main() {
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  const caf_gossip::leave_on_return leaving{sys};
  auto cluster = caf_gossip::cluster::of(sys);
  const auto carts = cluster.entities<std::string>("cart", make_cart);
  if (!carts || !cluster.start())
    return 1;
  caf::scoped_actor self{sys};
  self->request(*carts, std::chrono::seconds{10}, "anna", caf::add_atom::value, "tea")
      .receive([](bool is_subscribed) { std::cout << is_subscribed << std::endl; },
               [&](const caf::error& failure) { std::cerr << sys.render(failure) << std::endl; });
}
