/// The durable program of README.md, for CAF 1.x.
#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/caf_main.hpp>
#include <caf/scoped_actor.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/entities.hpp>
#include <caf_gossip/once.hpp>
#include <caf_gossip/program_end.hpp>
#include <caf_gossip/sqlite_store.hpp>

caf::behavior account(caf::stateful_actor<int>* self, const std::string& /*id*/) {
  return {[self](int amount) { return self->state() += amount; }}; // responds after the commit
}

int caf_main(caf::actor_system& sys) {
  const caf_gossip::leave_on_return leaving{sys};
  auto cluster = caf_gossip::cluster::of(sys);
  const auto store = caf_gossip::sqlite_store::open("bank.db").value();
  const auto accounts = cluster.entities<std::string>("account", account, {.store = store});
  if (const auto started = accounts.and_then([&](auto&) { return cluster.start(); }); !started)
    return std::cerr << started.error().text << '\n', 1;
  caf::scoped_actor self{sys};
  const auto print_error = [](const caf::error& failure) {
    std::cerr << to_string(failure) << '\n';
  };
  self->mail("anna", 100)
      .request(caf_gossip::once(*accounts, "salary-may"), std::chrono::seconds{40})
      .receive([](int /*balance*/) {}, print_error);
  self->mail("anna", 5)
      .request(*accounts, std::chrono::seconds{10}) // on whichever node owns "anna"
      .receive([](int balance) { std::cout << "balance " << balance << '\n'; }, print_error);
  return 0;
}

CAF_MAIN(caf_gossip::node_module)
