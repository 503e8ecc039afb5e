/// One replicated actor for each user, which keeps its state while nodes join, leave and crash.
///
///     sessions --gossip.port=4711              clicks once per user for each line of input
///     sessions --gossip.seeds=127.0.0.1:4711   a further host
#include <iostream>
#include <string>
#include <vector>

#include <caf_gossip/entities.hpp>
#include <caf_gossip/main.hpp>

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using caf_gossip::or_throw, compat::state_of;

struct session {
  int clicks = 0;
  int last_round = 0; // So a click that is repeated counts once.
};

template <class Inspector>
auto inspect(Inspector& f, session& x) {
  return compat::fields(f, x, "clicks", x.clicks, "last_round", x.last_round);
}

caf::behavior make_session(caf::stateful_actor<session>* self, const std::string& /*user*/) {
  return {[&state = state_of(self)](int round) {
    state.clicks += round > state.last_round ? 1 : 0;
    state.last_round = round;
    return state.clicks;
  }};
}

/// Returns the clicks of a user. A request fails if its host crashes. With a store, `once` would
/// replace this loop and `last_round`.
int click(const caf::scoped_actor& self, const caf::actor& users, const std::string& user,
          int round) {
  int total = 0;
  for (int tries = 0; total == 0 && tries < 5; ++tries)
    total = compat::call<int>(self, users, 10s, user, round).value_or(0);
  return total;
}

int run_users(caf::actor_system& sys, const caf::actor& users) {
  const caf::scoped_actor self{sys};
  std::cout << "Enter lets 100 users click, and Ctrl-D exits." << std::endl;
  int round = 0;
  int wrong = 0;
  for (std::string line; std::getline(std::cin, line);) {
    ++round;
    for (int i = 0; i < 100; ++i)
      wrong += click(self, users, "user " + std::to_string(i), round) == round ? 0 : 1;
    std::cout << "round " << round << " done" << std::endl;
  }
  std::cout << 100 * round << " clicks of 100 users: " << wrong << " wrong totals\n";
  return wrong == 0 ? 0 : 1;
}

int caf_main(caf::actor_system& sys) {
  auto node = caf_gossip::cluster::of(sys);
  const auto users =
      or_throw(node.entities<std::string>("user", make_session, {.request_age_max = 9s}));
  or_throw(node.start());
  or_throw(node.await_joined(60s));
  std::cout << "ready at " << to_string(node.self().address) << std::endl;
  if (get_or(sys.config(), "gossip.seeds", std::vector<std::string>{}).empty())
    return run_users(sys, users);
  caf_gossip::wait_for_signal();
  return 0;
}

CAF_GOSSIP_MAIN()
