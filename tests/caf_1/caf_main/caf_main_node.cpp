// A program as CAF 1.x users write it. Starts a node, and prints its id and a message of its own.
#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/caf_main.hpp>
#include <caf/message.hpp>
#include <caf/type_id.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/leaving.hpp"

struct deposit {
  int cents = 0;
};

template <class Inspector>
bool inspect(Inspector& f, deposit& x) {
  return f.object(x).fields(f.field("cents", x.cents));
}

CAF_BEGIN_TYPE_ID_BLOCK(shop, first_custom_type_id)
CAF_ADD_TYPE_ID(shop, (deposit))
CAF_END_TYPE_ID_BLOCK(shop)

int caf_main(caf::actor_system& sys) {
  const caf_gossip::leave_on_return leave{sys};
  auto node = caf_gossip::cluster::of(sys);
  if (const auto started = node.start(); !started) {
    std::cout << started.error().text << '\n';
    return 2;
  }
  std::cout << node.self().id << " has " << caf::to_string(caf::make_message(deposit{5})) << '\n';
  return 0;
}

// NOLINTNEXTLINE(bugprone-exception-escape): an exception fails the test
CAF_MAIN(caf_gossip::node_module, caf::id_block::shop)
