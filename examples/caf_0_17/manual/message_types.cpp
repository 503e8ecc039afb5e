/// A program of docs/guide/serialization.md, for CAF 0.17.6.
#include <chrono>
#include <map>
#include <optional>
#include <string>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/entities.hpp>
#include <caf_gossip/leaving.hpp>
#include <caf_gossip/std_optional.hpp>

using namespace std::chrono_literals;

struct order {
  std::string item;
  std::optional<int> quantity;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, order& x) {
  return f(x.item, x.quantity);
}

using cart = std::map<std::string, int>; // a state that needs no `inspect`

caf::behavior make_cart(caf::stateful_actor<cart>* self, const std::string& /*user*/) {
  return {[self](const order& x) { return self->state[x.item] += x.quantity.value_or(1); }};
}

int main() {
  caf::actor_system_config cfg;
  cfg.add_message_type<order>("order");
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  const caf_gossip::leave_on_return leaving{sys};
  auto cluster = caf_gossip::cluster::of(sys);
  const auto carts = cluster.entities<std::string>("cart", make_cart);
  if (!carts || !cluster.start())
    return 1;
  int apples = 0;
  caf::scoped_actor self{sys};
  self->request(*carts, 10s, std::string{"anna"}, order{"apple", 3})
      .receive([&](int count) { apples = count; }, [](const caf::error&) {});
  return apples == 3 ? 0 : 1;
}
