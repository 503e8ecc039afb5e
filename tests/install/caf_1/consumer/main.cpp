// Uses the installed package as a program for CAF 1.x does: CAF_MAIN, a type id block, a typed
// entity from a state class, and an observable.

#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>

#include <caf/actor_from_state.hpp>
#include <caf/actor_system.hpp>
#include <caf/caf_main.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/entities.hpp>
#include <caf_gossip/flows.hpp>
#include <caf_gossip/leaving.hpp>

#ifndef CAF_GOSSIP_BUILT_FOR_CAF_1
#  error "the package has not passed its definitions"
#endif

using namespace std::literals;

struct deposit {
  std::int32_t cents = 0;
};

template <class Inspector>
bool inspect(Inspector& f, deposit& x) {
  return f.object(x).fields(f.field("cents", x.cents));
}

CAF_BEGIN_TYPE_ID_BLOCK(consumer, first_custom_type_id)
CAF_ADD_TYPE_ID(consumer, (deposit))
CAF_END_TYPE_ID_BLOCK(consumer)

struct account_trait {
  using signatures = caf::type_list<caf::result<std::int32_t>(deposit)>;
};

struct account_state {
  std::int32_t cents = 0;

  caf::typed_actor<account_trait>::behavior_type make_behavior() {
    return {[this](deposit request) { return cents += request.cents; }};
  }
};

template <class Inspector>
bool inspect(Inspector& f, account_state& x) {
  return f.object(x).fields(f.field("cents", x.cents));
}

int caf_main(caf::actor_system& sys) {
  const caf_gossip::leave_on_return leaving{sys};
  auto cluster = caf_gossip::cluster::of(sys);
  const auto accounts =
      cluster.entities<std::string>("account", caf::actor_from_state<account_state>);
  if (!accounts || !cluster.start() || !cluster.await_joined(30s))
    return std::cerr << "the node has not started\n", 1;

  caf::scoped_actor self{sys};
  sys.spawn([cluster, receiver = caf::actor{self}](caf::event_based_actor* watcher) {
    using caf_gossip::topology_updated;
    caf_gossip::observe<topology_updated>(cluster, watcher, caf_gossip::start_with::snapshot)
        .take(1)
        .for_each([=](const topology_updated& event) {
          watcher->mail(event.update.members.size() == 1).send(receiver);
        });
  });
  bool is_alone = false;
  self->receive([&](bool observed) { is_alone = observed; }, caf::after(30s) >> [] {});
  const auto balance = self->mail("anna"s, deposit{7}).request(*accounts, 30s).receive();
  std::cout << "alone: " << is_alone << ", balance: " << balance.value_or(-1) << '\n';
  return is_alone && balance == 7 ? 0 : 1;
}

CAF_MAIN(caf_gossip::node_module, caf::id_block::consumer)
