/// A program of docs/guide/serialization.md, for CAF 0.17.6.
#include <cstdint>
#include <iostream>
#include <string>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/entities.hpp>
#include <caf_gossip/leaving.hpp>

struct account_v0 {
  std::int32_t euros = 0;
};

struct account_v1 {
  std::int64_t cents = 0;
};

struct account {
  std::int64_t cents = 0;
  std::string currency = "EUR";
};

template <class Inspector>
auto inspect(Inspector& f, account_v0& x) {
  return f(x.euros);
}

template <class Inspector>
auto inspect(Inspector& f, account_v1& x) {
  return f(x.cents);
}

template <class Inspector>
auto inspect(Inspector& f, account& x) {
  return f(x.cents, x.currency);
}

caf::behavior make_account(caf::stateful_actor<account>* self, const std::string& /*owner*/) {
  return {[self](std::int64_t cents) { return self->state.cents += cents; }};
}

int main() {
  using caf_gossip::downgrade, caf_gossip::upgrade;
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  const caf_gossip::leave_on_return leaving{sys};
  auto cluster = caf_gossip::cluster::of(sys);
  const auto accounts = cluster.entities<std::string>(
      "account", make_account,
      {.state_version = 2,
       .upgrades =
           {upgrade(0, 1, [](account_v0 old) { return account_v1{std::int64_t{old.euros} * 100}; }),
            upgrade(1, 2,
                    [](account_v1 old) {
                      return account{old.cents, "EUR"};
                    })},
       // Only in the first of two releases; see below.
       .downgrade = downgrade(2, 1, [](const account& state) { return account_v1{state.cents}; })});
  if (!accounts) // names a conversion that does not fit the others
    return std::cerr << accounts.error().text << '\n', 1;
  return cluster.start() ? 0 : 1;
}
