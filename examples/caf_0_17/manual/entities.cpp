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

using namespace std::chrono_literals;

struct session {
  int clicks = 0;
};

template <class Inspector>
auto inspect(Inspector& f, session& x) {
  return f(x.clicks);
}

caf::behavior make_session(caf::stateful_actor<session>* self, const std::string& /*user*/) {
  return {[self](int more) { return self->state.clicks += more; }};
}

int main() {
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  const caf_gossip::leave_on_return leaving{sys};
  auto cluster = caf_gossip::cluster::of(sys);
  // This node hosts its share of the users.
  const auto users = cluster.entities<std::string>("user", make_session);
  if (!users || !cluster.start())
    return 1;
  int result = 1;
  caf::scoped_actor self{sys};
  self->request(*users, 10s, std::string{"anna"}, 1)
      .receive(
          [&](int clicks) {
            std::cout << "anna has clicked " << clicks << " times, and runs on "
                      << cluster.owner("user", std::string{"anna"}).value() << std::endl;
            result = 0;
          },
          [&](const caf::error& failure) { std::cout << sys.render(failure) << std::endl; });
  return result;
}

void click(caf::event_based_actor* self, const std::string& user) {
  const auto users = caf_gossip::cluster::of(self->system()).entities<std::string>("user");
  if (!users)
    return;
  self->request(*users, 10s, user, 1)
      .then([](int clicks) { std::cout << clicks << std::endl; },
            [=](const caf::error& failure) {
              if (caf_gossip::not_delivered(failure)) // No entity has seen it, so a retry is safe.
                self->delayed_anon_send(*users, 1s, user, 1);
            });
}

auto host_replicated_users(caf_gossip::cluster cluster) {
  return cluster.entities<std::string>("user", make_session, {.copies = 2, .needs_majority = true});
}
