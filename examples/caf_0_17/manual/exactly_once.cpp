// The program of docs/guide/keyed-requests.md for CAF 0.17.
#include <chrono>
#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/stateful_actor.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/entities.hpp>
#include <caf_gossip/leaving.hpp>
#include <caf_gossip/sqlite_store.hpp>
#include <caf_gossip/transaction.hpp>

caf::behavior make_account(caf::stateful_actor<int>* self, int /*id*/) {
  auto& balance = self->state;
  return {[&balance](int amount) { return balance += amount; },
          [&balance, self](int payee, int amount) {
            caf_gossip::send_durable(self, caf_gossip::entities_handle_of(self), payee, amount);
            return balance -= amount;
          },
          [&balance](caf_gossip::returned, int /*payee*/, int amount) { balance += amount; }};
}

using account = caf_gossip::participant<int, int>; // the state type and the id type

caf_gossip::expected<int> move_money(const account& from, const account& to, int amount) {
  if (*from < amount)
    return caf_gossip::fail(caf_gossip::errc::application_error, "insufficient funds");
  *from -= amount;
  *to += amount;
  return *from;
}

int main() {
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  const caf_gossip::leave_on_return leaving{sys};
  auto node = caf_gossip::cluster::of(sys);
  const auto store = caf_gossip::sqlite_store::open("accounts.db").value();
  const caf_gossip::entity_options options{.store = store,
                                           .on_poison = caf_gossip::poison_policy::block_sender};
  const auto accounts = node.entities<int>("account", make_account, options).value();
  const auto transfer = caf_gossip::transaction(node, "transfer", move_money, accounts, accounts);
  if (const auto started = transfer.and_then([&](auto&) { return node.start(); }); !started)
    return std::cerr << started.error().text << '\n', 1;
  caf::scoped_actor self{sys};
  const auto call = [&](const caf::actor& receiver, auto... values) {
    self->request(receiver, std::chrono::seconds{40}, values...)
        .receive([](int balance) { std::cout << balance << '\n'; },
                 [](const caf::error& x) { std::cerr << caf_gossip::from_caf(x).text << '\n'; });
  };
  call(caf_gossip::once(accounts, "salary-may"), 1, 100); // 100
  call(caf_gossip::once(accounts, "salary-may"), 1, 100); // 100 again
  call(caf_gossip::once(accounts), 1, 2, 10);             // 90; account 2 gets 10 soon
  call(*transfer, 1, 2, 30);                              // 60
  return 0;
}
