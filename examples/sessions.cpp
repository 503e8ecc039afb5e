/// One actor for each user, which moves with its state while nodes come, leave and are killed.
/// Without seeds this program starts further nodes, and returns 0 when no total is wrong.
#include <csignal>
#include <deque>
#include <iostream>
#include <string>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "example_seam/portable.hpp"
#include "examples/node_process.hpp"

namespace examples = caf_gossip::examples;
using namespace std::chrono_literals;
using caf_gossip::compat::state_of;
using examples::mail;

struct session {
  int clicks = 0;
  int last_round = 0; // So a click that is repeated counts once.
};

template <class Inspector>
auto inspect(Inspector& f, session& x) {
  return examples::fields(f, x.clicks, x.last_round);
}

caf::behavior make_session(caf::stateful_actor<session>* self, const std::string& /*user*/) {
  return {[&state = state_of(self)](int round) {
    state.clicks += round > state.last_round ? 1 : 0;
    state.last_round = round;
    return state.clicks;
  }};
}

/// Returns the clicks of a user. A request fails if it is on its way to a node that is killed.
int click(caf::scoped_actor& self, const caf::actor& users, const std::string& who, int round) {
  int total = 0;
  for (int tries = 0; total == 0 && tries < 5; ++tries)
    mail(self, who, round)
        .request(users, 10s)
        .receive([&](int x) { total = x; }, [](caf::error&) {});
  return total;
}

int show(caf::actor_system& sys, const caf_gossip::cluster& node, const caf::actor& users) {
  const std::vector seeds{"--gossip.seeds=[\"" + to_string(node.self().address) + "\"]"};
  std::deque<examples::node_process> others;
  caf::scoped_actor self{sys};
  int wrong = 0;
  for (int round = 1; round <= 30; ++round) {
    if (round % 5 == 0 && round < 20) {
      others.emplace_back(examples::sibling_program("sessions"), seeds);
      if (!node.await_actors("caf.entities/user", others.size() + 1, 30s))
        return std::cerr << "sessions: a node did not join: " << others.back().errors() << '\n', 1;
    }
    if (round == 20)
      others[0].send("leave");
    if (round == 25)
      others[1].signal(SIGKILL);
    for (int i = 0; i < 100; ++i)
      wrong += click(self, users, "user " + std::to_string(i), round) == round ? 0 : 1;
  }
  std::cout << "3000 clicks of 100 users, while 3 nodes joined, one left and one was killed: "
            << wrong << " wrong totals\n";
  return wrong == 0 ? 0 : 1;
}

// NOLINTNEXTLINE(bugprone-exception-escape): an exception ends the example
int main(int argc, char** argv) {
  caf::actor_system_config cfg;
  examples::use_work_sharing(cfg);
  caf_gossip::load(cfg);
  if (const auto done = caf_gossip::parse(cfg, argc, argv); !done)
    return std::cerr << "sessions: " << done.error().text << '\n', 2;
  if (examples::helptext_printed(cfg))
    return 0;
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  const auto users =
      node.entities<std::string>("user", make_session, {.copies = 1, .request_age_max = 9s});
  if (const auto started = users.and_then([&](auto&) { return node.start(); }); !started)
    return std::cerr << "sessions: " << started.error().text << '\n', 1;
  if (get_or(cfg, "gossip.seeds", std::vector<std::string>{}).empty())
    return show(sys, node, *users);
  std::cin.get(); // After a line the end of the actor system leaves the cluster.
  return 0;
}
