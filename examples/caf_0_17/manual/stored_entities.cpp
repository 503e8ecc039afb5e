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
#include <caf_gossip/sqlite_store.hpp>

using namespace std::chrono_literals;

struct account {
  int balance = 0;
};

template <class Inspector>
auto inspect(Inspector& f, account& x) {
  return f(x.balance);
}

caf::behavior make_account(caf::stateful_actor<account>* self, const std::string& /*owner*/) {
  return {
      [self](int amount) { return self->state.balance += amount; }, // responds after the commit
      [self](int amount, const caf::actor& mailer) {
        self->state.balance += amount;
        caf_gossip::when_durable(self).then(
            [=] { self->send(mailer, "deposit received"); },
            [=](const caf::error&) { self->send(mailer, "unknown"); });
      },
  };
}

int main() {
  const auto store = caf_gossip::sqlite_store::open("accounts.db");
  if (!store)
    return std::cerr << store.error().text << '\n', 1;
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  const caf_gossip::leave_on_return leaving{sys};
  auto cluster = caf_gossip::cluster::of(sys);
  const auto accounts = cluster.entities<std::string>("account", make_account, {.store = *store});
  if (!accounts || !cluster.start())
    return 1;
  caf::scoped_actor self{sys};
  self->send(*accounts, std::string{"anna"}, 5, caf::actor{self});
  self->receive([](const std::string& mail) { std::cout << mail << std::endl; });
  self->request(*accounts, 10s, std::string{"anna"}, 0)
      .receive(
          [](int balance) {
            std::cout << "balance " << balance << std::endl;
          }, // 5 more with each run
          [&](const caf::error& failure) { std::cerr << sys.render(failure) << std::endl; });
  if (const auto stopped = cluster.stop(); !stopped) // says how many states were not saved
    return std::cerr << stopped.error().text << '\n', 1;
}

#include <caf_gossip/reminders.hpp>

using expire_atom = caf::atom_constant<caf::atom("expire")>;

caf::behavior make_deposit(caf::stateful_actor<account>* self, const std::string& /*id*/) {
  return {
      [self](int amount) {
        self->state.balance = amount;
        caf_gossip::set_reminder(self, "expiry", 30min, expire_atom::value); // with the same commit
      },
      [self](caf::ok_atom) { caf_gossip::cancel_reminder(self, "expiry"); },
      [self](expire_atom) { self->state.balance = 0; },
  };
}

caf::behavior make_poller(caf::stateful_actor<account>* self, const std::string& /*id*/) {
  self->send(self, caf::tick_atom::value);
  return {[](caf::ok_atom) {}, // The first message activates it.
          [self](caf::tick_atom) { self->delayed_send(self, 10s, caf::tick_atom::value); }};
}

auto host_pollers(caf_gossip::cluster cluster) {
  return cluster.entities<std::string>("poller", make_poller, {.copies = 1, .remember = true});
}

// Deletes the users whose state this program cannot read.
caf_gossip::expected<void> purge(caf_gossip::cluster cluster) {
  std::string cursor;
  do {
    const auto page = cluster.list_entities<std::string>("user", cursor);
    if (!page)
      return tl::unexpected{page.error()};
    for (const auto& id : page->ids)
      if (const auto info = cluster.describe_entity<std::string>("user", id);
          info && !info->problem.empty())
        if (const auto deleted = cluster.delete_entity<std::string>("user", id); !deleted)
          return deleted;
    cursor = page->next;
  } while (!cursor.empty());
  return {};
}
