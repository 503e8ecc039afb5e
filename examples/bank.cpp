/// Transfers between durable account entities while their hosts are killed. Returns 0 if the total
/// stays right. Uses the SQLite file bank.db, or PostgreSQL with --postgres="host=... dbname=...".
#include <deque>
#include <future>
#include <iostream>
#include <map>
#include <random>
#include <thread>

#include <caf/all.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "examples/node_process.hpp"

using namespace std::chrono_literals;
using transfer_atom = caf::atom_constant<caf::atom("transfer")>;
using deposit_atom = caf::atom_constant<caf::atom("deposit")>;

constexpr int account_count = 20;
constexpr int opening_balance = 100;

struct account {
  int balance = opening_balance;
  // The amounts by transfer id, so that a retry changes nothing. A real bank would expire them.
  std::map<std::uint64_t, int> debits, credits;
};

template <class Inspector>
auto inspect(Inspector& f, account& x) {
  return f(x.balance, x.debits, x.credits);
}

caf::behavior make_account(caf::stateful_actor<account>* self, int /*number*/) {
  const auto accounts = caf_gossip::cluster::of(self->system()).entities<int>("account").value();
  auto& state = self->state;
  // Returns the amount that was moved, which is 0 if the balance was too low.
  const auto transfer = [=, &state](transfer_atom, std::uint64_t id, int payee, int amount) {
    if (state.debits.emplace(id, amount <= state.balance ? amount : 0).second)
      state.balance -= state.debits[id];
    auto promise = self->make_response_promise();
    const auto fail = [promise](const caf::error& reason) mutable { promise.deliver(reason); };
    const auto pay = [=, debited = state.debits[id]] {
      self->request(accounts, 10s, payee, deposit_atom::value, id, debited)
          .then([promise = promise](int credited) mutable { promise.deliver(credited); }, fail);
    };
    // Without this wait, a crash could undo the debit after the payee has received the money.
    caf_gossip::when_durable(self).then(pay, fail);
    return promise;
  };
  const auto deposit = [&state](deposit_atom, std::uint64_t id, int amount) {
    if (state.credits.emplace(id, amount).second)
      state.balance += amount;
    return amount; // The library holds each response until the state is committed.
  };
  return {transfer, deposit, [&state](caf::get_atom) { return state.balance; }};
}

/// A failed request may or may not have been applied. Ours are idempotent, so a retry is safe.
template <class... Ts>
int call(caf::actor_system& sys, const caf::actor& accounts, const Ts&... message) {
  caf::scoped_actor self{sys};
  caf::error last_error;
  for (int attempt = 0, result = -1; attempt < 50; ++attempt) {
    self->request(accounts, 15s, message...)
        .receive([&](int x) { result = x; }, [&](caf::error& reason) { last_error = reason; });
    if (result >= 0)
      return result;
    std::this_thread::sleep_for(100ms);
  }
  throw std::runtime_error{sys.render(last_error)};
}

void run_teller(caf::actor_system& sys, const caf::actor& accounts) {
  std::mt19937_64 random{std::random_device{}()};
  const auto pick = [&] { return std::uniform_int_distribution{1, account_count}(random); };
  for (int i = 0; i < 25; ++i)
    call(sys, accounts, pick(), transfer_atom::value, std::uint64_t{random()}, pick(), pick());
}

int run_bank(caf::actor_system& sys, caf_gossip::cluster node, std::vector<std::string> options) {
  const auto accounts = node.entities<int>("account").value();
  options.push_back("--gossip.seeds=[\"" + to_string(node.self().address) + "\"]");
  std::deque<caf_gossip::examples::node_process> hosts; // Removing a host kills its process.
  const auto start_hosts = [&] {
    while (hosts.size() < 3)
      hosts.emplace_back(caf_gossip::examples::sibling_program("bank"), options);
    if (!node.await_actors("caf.entities/account", 3, 30s))
      throw std::runtime_error{"a host has not joined: " + hosts.back().errors()};
  };
  for (int round = 0; round < 5; ++round) {
    start_hosts();
    std::vector<std::future<void>> tellers(8);
    for (auto& teller : tellers)
      teller = std::async(std::launch::async, run_teller, std::ref(sys), accounts);
    tellers[0].wait_for(50ms);
    hosts.pop_front();
    for (auto& teller : tellers)
      teller.get();
  }
  hosts.clear(); // Now only the database has the accounts.
  start_hosts();
  int total = 0;
  for (int number = 1; number <= account_count; ++number)
    total += call(sys, accounts, number, caf::get_atom::value);
  std::cout << "1000 transfers while 5 hosts were killed, and then all: the total is " << total
            << " of " << account_count * opening_balance << '\n';
  return total == account_count * opening_balance ? 0 : 1;
}

std::shared_ptr<caf_gossip::entity_store> open_store(const std::string& postgres) {
  const auto fail = [](const caf_gossip::error& reason) { throw std::runtime_error{reason.text}; };
  if (postgres.empty())
    return caf_gossip::sqlite_store::open("bank.db").or_else(fail).value();
#ifdef CAF_GOSSIP_WITH_POSTGRES
  return caf_gossip::postgres_store::open(postgres).or_else(fail).value();
#else
  throw std::runtime_error{"--postgres requires a build with libpq"};
#endif
}

struct settings : caf::actor_system_config {
  settings() { custom_options_.add<std::string>("global", "postgres", "connection string"); }
};

int main(int argc, char** argv) try {
  settings cfg;
  cfg.set("scheduler.policy", caf::atom("sharing"));
  caf_gossip::load(cfg);
  if (const auto parsed = caf_gossip::parse(cfg, argc, argv); !parsed)
    throw std::runtime_error{parsed.error().text};
  if (cfg.cli_helptext_printed)
    return 0;
  const auto store = open_store(get_or(cfg, "postgres", ""));
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  if (const auto started = node.start(); !started)
    throw std::runtime_error{started.error().text};
  if (get_or(cfg, "gossip.seeds", std::vector<std::string>{}).empty())
    return run_bank(sys, node, {argv + 1, argv + argc});
  node.entities<int>("account", make_account, {.store = store}).value();
  std::cin.get(); // A host runs until it is killed, or until the first process exits.
  return 0;
} catch (const std::exception& failure) {
  std::cerr << "bank: " << failure.what() << '\n';
  return 1;
}
