/// A program of docs/guide/actors.md, for CAF 0.17.6.
#include <chrono>
#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/leaving.hpp>
#include <caf_gossip/sqlite_store.hpp>

caf::behavior scheduler(caf::event_based_actor*, caf_gossip::fencing_token token) {
  return {[token](caf::get_atom /*request*/) { return token; }};
}

int main() {
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  const caf_gossip::leave_on_return leaving{sys};
  auto cluster = caf_gossip::cluster::of(sys);
  // The store is optional. Without it, the factory takes no token.
  const auto router =
      cluster.singleton("scheduler",
                        [](caf::actor_system& in, caf_gossip::fencing_token token) {
                          return in.spawn(scheduler, token);
                        },
                        {.store = caf_gossip::sqlite_store::open("leases.db").value()});
  if (!router || !cluster.start())
    return 1;
  caf::scoped_actor self{sys};
  self->request(*router, std::chrono::seconds{30}, caf::get_atom::value)
      .receive([](caf_gossip::fencing_token token) { std::cout << "token " << token << std::endl; },
               [&](const caf::error& failure) { std::cerr << sys.render(failure) << std::endl; });
}
