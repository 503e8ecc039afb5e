/// A program for CAF 1.x only: typed shopping carts as entities, and members, shared state and a
/// topic as observables. Run it in this directory, where it finds caf-application.conf.
///
///     observables --gossip.port=4711              returns 0 when it has observed a second node
///     observables --gossip.seeds=127.0.0.1:4711   the second node; start it within 30 s
#include <chrono>
#include <cstdint>
#include <iostream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_from_state.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/caf_main.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/entities.hpp>
#include <caf_gossip/flows.hpp>
#include <caf_gossip/program_end.hpp>

using namespace std::literals;

struct add_item {
  std::int32_t cents = 0;
};

template <class Inspector>
bool inspect(Inspector& f, add_item& x) {
  return f.object(x).fields(f.field("cents", x.cents));
}

struct order_placed {
  std::string user;
  std::int32_t cents = 0;
};

template <class Inspector>
bool inspect(Inspector& f, order_placed& x) {
  return f.object(x).fields(f.field("user", x.user), f.field("cents", x.cents));
}

struct check_out {};

CAF_BEGIN_TYPE_ID_BLOCK(shop, first_custom_type_id)
CAF_ADD_TYPE_ID(shop, (add_item))
CAF_ADD_TYPE_ID(shop, (check_out))
CAF_ADD_TYPE_ID(shop, (order_placed))
CAF_END_TYPE_ID_BLOCK(shop)

struct cart_trait {
  using signatures =
      caf::type_list<caf::result<std::int32_t>(add_item), caf::result<void>(check_out)>;
};
using cart_actor = caf::typed_actor<cart_trait>;

struct cart_state {
  cart_state(cart_actor::pointer own, std::string id) : self(own), user(std::move(id)) {}

  cart_actor::behavior_type make_behavior() {
    return {[this](add_item item) { return cents += item.cents; },
            [this](check_out) {
              if (const auto orders = caf_gossip::cluster::of(self->system()).topic("orders"))
                orders->publish(order_placed{user, std::exchange(cents, 0)});
            }};
  }

  cart_actor::pointer self;
  std::string user;
  std::int32_t cents = 0;
};

/// Names what migrates and is replicated.
template <class Inspector>
bool inspect(Inspector& f, cart_state& x) {
  return f.object(x).fields(f.field("cents", x.cents));
}

/// Sends one line to `display` for each item of three observables.
void observe_shop(caf::event_based_actor* self, const caf::actor& display) {
  using caf_gossip::start_with, caf_gossip::topology_updated;
  using region_changed = caf_gossip::state_changed<std::string>;
  auto cluster = caf_gossip::cluster::of(self->system());
  const auto show = [self, display](std::string line) {
    self->mail(std::move(line)).send(display);
  };
  caf_gossip::observe<topology_updated>(cluster, self, start_with::snapshot)
      .map([](const topology_updated& event) { return event.update.members.size(); })
      .for_each([show](std::size_t count) { show("members: " + std::to_string(count)); });
  caf_gossip::observe_state<std::string>(cluster, self, "region", start_with::snapshot)
      .filter([](const region_changed& change) { return change.value.has_value(); })
      .for_each(
          [show](const region_changed& change) { show("another node is in " + *change.value); });
  caf_gossip::observe_topic<order_placed>(cluster.topic("orders").value(), self)
      .for_each([show](const order_placed& order) {
        show(order.user + " has paid " + std::to_string(order.cents));
      });
  show("observing");
}

/// Prints the lines that arrive, until all of `missing` have.
bool display(caf::scoped_actor& self, std::set<std::string> missing) {
  bool is_late = false;
  while (!missing.empty() && !is_late)
    self->receive(
        [&](const std::string& line) {
          std::cout << line << std::endl;
          missing.erase(line);
        },
        caf::after(30s) >> [&] { is_late = true; });
  for (const auto& line : missing)
    std::cerr << "observables: expected the line '" << line << "'\n";
  return missing.empty();
}

bool go_shopping(caf::actor_system& sys,
                 const caf_gossip::entities_handle<std::string, cart_actor>& carts) {
  caf::scoped_actor self{sys};
  sys.spawn(observe_shop, caf::actor{self});
  if (!display(self, {"observing"}))
    return false;
  if (!display(self, {"members: 2", "another node is in eu"}))
    return false;
  // The id comes first in each message. The cart runs on either node.
  return self->mail("anna"s, add_item{250}).request(carts, 30s).receive() == 250
         && self->mail("anna"s, add_item{100}).request(carts, 30s).receive() == 350
         && self->mail("anna"s, check_out{}).request(carts, 30s).receive()
         && display(self, {"anna has paid 350"});
}

int caf_main(caf::actor_system& sys) {
  const caf_gossip::leave_on_return leaving{sys}; // completes the observables, too
  auto cluster = caf_gossip::cluster::of(sys);
  const auto carts = cluster.entities<std::string>("cart", caf::actor_from_state<cart_state>,
                                                   {.copies = 1, .request_age_max = 27s});
  const auto joined = carts.and_then([&](const auto&) { return cluster.start(); })
                          .and_then([&] { return cluster.await_joined(30s); })
                          .and_then([&] { return cluster.set("region", "eu"s); });
  if (!joined)
    return std::cerr << "observables: " << to_string(joined.error()) << '\n', 1;
  if (cluster.members("checkout").empty())
    return std::cerr << "observables: run it in the directory of its caf-application.conf\n", 1;
  std::cout << "ready at " << to_string(cluster.self().address) << std::endl;
  if (get_or(sys.config(), "gossip.seeds", std::vector<std::string>{}).empty())
    return go_shopping(sys, *carts) ? 0 : 1;
  caf_gossip::wait_for_signal();
  return 0;
}

CAF_MAIN(caf_gossip::node_module, caf::id_block::shop)
