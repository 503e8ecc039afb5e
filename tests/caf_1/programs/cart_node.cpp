/// A program in the usual form of CAF 1.x. It adds each number of its input to one entity, and
/// prints the total.
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>

#include <caf/actor_from_state.hpp>
#include <caf/actor_system.hpp>
#include <caf/caf_main.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/type_id.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/leaving.hpp"

struct add_items {
  std::int32_t count = 0;
};

template <class Inspector>
bool inspect(Inspector& f, add_items& x) {
  return f.object(x).fields(f.field("count", x.count));
}

CAF_BEGIN_TYPE_ID_BLOCK(shop, first_custom_type_id)
CAF_ADD_TYPE_ID(shop, (add_items))
CAF_END_TYPE_ID_BLOCK(shop)

namespace {

using namespace std::chrono_literals;

struct cart {
  caf::behavior make_behavior() {
    return {[this](add_items request) { return total += request.count; }};
  }

  std::int32_t total = 0;
};

template <class Inspector>
bool inspect(Inspector& f, cart& x) {
  return f.object(x).fields(f.field("total", x.total));
}

int caf_main(caf::actor_system& sys) {
  const caf_gossip::leave_on_return leaving{sys};
  auto node = caf_gossip::cluster::of(sys);
  const auto carts = node.start().and_then([&] { return node.await_joined(30s); }).and_then([&] {
    return node.entities<std::string>("cart", caf::actor_from_state<cart>, {.wait = 30s});
  });
  if (!carts) {
    std::cerr << carts.error().text << '\n';
    return 1;
  }
  std::cout << R"({"event":"joined","member":")" << node.self().id << R"(","address":")"
            << to_string(node.self().address) << R"("})" << std::endl;
  const caf::scoped_actor self{sys};
  for (std::int32_t count = 0; std::cin >> count && count != 0;)
    self->mail(std::string{"anna"}, add_items{count})
        .request(*carts, 30s)
        .receive(
            [](std::int32_t total) {
              std::cout << R"({"event":"added","total":)" << total << '}' << std::endl;
            },
            [](const caf::error& reason) { std::cerr << to_string(reason) << '\n'; });
  return 0;
}

} // namespace

CAF_MAIN(caf_gossip::node_module, caf::id_block::shop)
